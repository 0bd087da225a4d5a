#!/usr/bin/env bash
# The tests that need an RDMA device, in the guest: builds the bridge and the module, then runs, in one boot, the leak check of
# the bridge and the tests of rdma/src/test/java/.../guest. Nothing is skipped: fails where the guest cannot run. MAVEN_FLAGS and
# JAVA_HOME are passed on, and JVM_FLAGS to the tests. Prints the runners' closing lines; the rest is in rdma/target/guest-out.
#
#   rdma/guest/ci.sh [CLASS...]     # of org.lockstep.rdma.guest; all *InGuest unless given
set -Eeuo pipefail
trap 'echo "${BASH_SOURCE[0]}:$LINENO: failed with code $?: $BASH_COMMAND" >&2' ERR
cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.."
# shellcheck source=rdma/guest/classpath.sh
. rdma/guest/classpath.sh

prepare_tests
pack_classpath
archive_classes "$OUT/tests.jsa" "$CLASSPATH"
(($# > 0)) || set -- $(basename -a -s .java rdma/src/test/java/org/lockstep/rdma/guest/*InGuest.java)
{
    echo 'set -e'
    echo "rdma/target/native/cycles $ADDRESS 20"
    echo rdma/guest/switch.sh
    printf 'export CLASSPATH=%q\n' "$CLASSPATH"
    printf 'setpriv --bounding-set=-ipc_lock ' # or the locked memory limit would not apply to root
    # Unlike the servers of the other scripts, these tests compute enough for early compiling to pay.
    printf '%q ' "${JAVA_COMMAND[@]}" "${EMULATED_JVM[@]}" "-XX:SharedArchiveFile=$OUT/tests.jsa" -Xcheck:jni \
        -XX:CompileThresholdScaling=1 -XX:ErrorFile=/run/guest/crash.log ${JVM_FLAGS:-} "$TESTS.GuestTests" "${@/#/$TESTS.}"
    echo
} >"$OUT/tests.sh"
GUEST_OUT=$OUT rdma/guest/run.sh -t "${GUEST_SECONDS:-720}" bash "$OUT/tests.sh"

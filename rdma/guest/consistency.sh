#!/usr/bin/env bash
# Three servers with transport=rdma in the guest, clients at all of them, and a nemesis that kills and stops them: everything that
# the clients saw must be explained by one correct service, and the log must have gone over RDMA. It is ConsistencyTest of
# compat-tests with other settings; nobody is cut off, because Soft-RoCE knows no network namespaces. SECONDS_OF_FAULTS (default
# 60), SEED (default 18: a freeze, then a kill) and POLICY (default durable) say which run; MAVEN_FLAGS and JAVA_HOME are passed on.
set -euo pipefail
cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.."
# shellcheck source=rdma/guest/classpath.sh
. rdma/guest/classpath.sh

prepare_consistency_test
readonly COUNTER=/sys/class/infiniband/rxe0/ports/1/hw_counters/sent_pkts
readonly TRANSPORT=transport=rdma,rdma.device=rxe0,rdma.ringBytes=1m,rdma.polling=event
readonly ARCHIVE=$OUT/consistency.jsa
pack_classpath
archive_classes "$ARCHIVE" "$CLASSPATH"
flags=("${EMULATED_JVM[@]}" "-XX:SharedArchiveFile=$ARCHIVE")
faults=${SECONDS_OF_FAULTS:-60}
{
    echo 'set -e'
    printf 'export CLASSPATH=%q\n' "$CLASSPATH"
    echo "packets=\$(<$COUNTER)"
    printf '%q ' "${JAVA_COMMAND[@]}" "${flags[@]}" "-Dconsistency.seconds=$faults" \
        "-Dconsistency.seed=${SEED:-18}" "-Dconsistency.policy=${POLICY:-durable}" -Dconsistency.place=loopback \
        -Dconsistency.writes=2 -Dconsistency.pauseMillis=500 -Dconsistency.backSeconds=300 \
        "-Dconsistency.zooCfg=$TRANSPORT,tickTime=1000,failureTimeout=2500,heartbeatMillis=300,lagTimeout=off" \
        "-Dconsistency.jvmFlags=$(printf %s, "${flags[@]}")-Dlockstep.rdma.bridge=$BRIDGE" "$TESTS.GuestTests" \
        org.lockstep.compat.consistency.ConsistencyTest
    echo
    echo "packets=\$((\$(<$COUNTER) - packets))"
    # Two writes a second are the least that the test takes, each of them is a slot to two servers, a slot is two packets or more.
    echo "((packets >= 8 * $faults)) || { echo \"FAILED: the device has sent \$packets packets only\"; exit 1; }"
    echo 'echo "the device has sent $packets packets"'
} >"$OUT/consistency.sh"
GUEST_OUT=$OUT rdma/guest/run.sh -m 3072 -t "${GUEST_SECONDS:-720}" bash "$OUT/consistency.sh"

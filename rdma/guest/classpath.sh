# Sourced, at the top of the repository, by what runs Java in the guest: builds the bridge and the module with its tests.
# shellcheck shell=bash disable=SC2034

readonly OUT=$PWD/rdma/target/guest-out
readonly ADDRESS=10.9.9.1
readonly BRIDGE=$PWD/rdma/native/build/linux-$(uname -m)/liblockstep-rdma.so
readonly CLASS_LIST=$PWD/rdma/target/guest-classes.list
readonly TESTS=org.lockstep.rdma.guest
JAVA_COMMAND=("${JAVA_HOME:+$JAVA_HOME/bin/}java" -Xmx768m --add-opens java.base/sun.nio.ch=ALL-UNNAMED
    "-Dlockstep.rdma.bridge=$BRIDGE")
# Under emulation, most compiling costs more than it saves.
readonly EMULATED_JVM=(-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=4 -XX:-UsePerfData
    -Xshare:auto -Xlog:cds=off -Xlog:class+path=off)

# prepare_tests [MODULE]: sets CLASSPATH to that of the module's tests, rdma's unless given. MAVEN_FLAGS is passed on.
prepare_tests() {
    local module=${1:-rdma}
    rdma/guest/prepare.sh
    make -s -C rdma/native all checks
    mkdir -p "$OUT"
    # shellcheck disable=SC2086
    mvn -q -B --no-transfer-progress ${MAVEN_FLAGS:-} -pl "$module" -am test-compile dependency:build-classpath \
        -Dmdep.outputFile=target/guest.classpath -Dmdep.includeScope=test >"$OUT.maven.log" 2>&1 \
        || { tail -n 40 "$OUT.maven.log" >&2; exit 1; }
    CLASSPATH=$PWD/$module/target/test-classes:$PWD/$module/target/classes:$(<"$module/target/guest.classpath")
}

# Replaces the directories in CLASSPATH with one jar. In the guest, every look into a directory is a slow call to the host.
pack_classpath() {
    local entry jars='' packed=$PWD/rdma/target/guest-classes
    local -a entries
    IFS=: read -ra entries <<<"$CLASSPATH"
    rm -rf "$packed" "$packed.jar"
    mkdir "$packed"
    for entry in "${entries[@]}"; do
        if [[ -d $entry ]]; then
            tar -c -C "$entry" . | tar -x --skip-old-files -C "$packed"
        elif [[ -f $entry && $jars: != *:"$entry":* ]]; then
            jars+=:$entry
        fi
    done
    "${JAVA_HOME:+$JAVA_HOME/bin/}jar" --create --no-compress --no-manifest --file "$packed.jar" -C "$packed" .
    CLASSPATH=$packed.jar$jars
}

# Sets CLASSPATH to what ConsistencyTest and GuestTests need together.
prepare_consistency_test() {
    prepare_tests compat-tests
    CLASSPATH=$CLASSPATH:$PWD/rdma/target/test-classes:$(<rdma/target/guest.classpath)
}

# Writes CLASS_LIST: what servers, clients and JUnit load during a short run over TCP on this machine, and the classes for RDMA.
# The list only saves time, so an old or incomplete one does no harm.
list_classes() (
    local lists=$OUT/class-lists disni
    prepare_consistency_test
    rm -rf "$lists"
    mkdir "$lists"
    "${JAVA_COMMAND[@]}" -XX:TieredStopAtLevel=1 "-XX:DumpLoadedClassList=$lists/test" -cp "$CLASSPATH" -Dconsistency.seconds=1 \
        -Dconsistency.seed=18 -Dconsistency.policy=durable -Dconsistency.place=loopback \
        "-Dconsistency.jvmFlags=-XX:DumpLoadedClassList=$lists/%p" "$TESTS.GuestTests" \
        org.lockstep.compat.consistency.ConsistencyTest >"$lists.log" 2>&1 \
        || echo "guest: the run that lists the classes failed; see $lists.log" >&2
    disni=$(grep -m 1 '/disni-[^/]*\.jar$' <<<"${CLASSPATH//:/$'\n'}")
    {
        sed -e '/ source: /d' -e 's/ id: [0-9]*$//' "$lists"/*
        {
            "${JAVA_HOME:+$JAVA_HOME/bin/}jar" --list --file "$disni"
            find {rdma,ensemble}/target/{classes,test-classes} server/main/target/classes -type f -printf '%P\n'
        } | sed -nE 's,^((com/ibm/disni/(verbs|util)|org/lockstep/(rdma|ensemble/(core|tcp)|server/doctor))/.*)\.class$,\1,p'
    } | awk '!seen[$0]++' >"$CLASS_LIST"
)

# archive_classes FILE CLASSPATH [DIRECTORY]: writes a class archive, with which a JVM in the guest starts several times faster.
# A relative CLASSPATH starts at DIRECTORY.
archive_classes() {
    [[ -s $CLASS_LIST ]] || list_classes
    rm -f "$1"
    env -C "${3:-.}" "${JAVA_HOME:+$JAVA_HOME/bin/}java" -Xshare:dump -XX:+UseSerialGC -Xmx768m "-XX:SharedClassListFile=$CLASS_LIST" \
        "-XX:SharedArchiveFile=$1" -cp "$2" >"$1.log" 2>&1 || echo "guest: no class archive; see $1.log" >&2
}

# Sourced by the scripts that run ZooKeeper's tools for snapshots.
# shellcheck shell=bash
# shellcheck source=bin/common.bash
. "$(dirname "${BASH_SOURCE[0]}")/common.bash"
# shellcheck source=bin/zkEnv.sh
. "$LOCKSTEP_HOME/bin/zkEnv.sh"

# run_snapshot_tool CLASS USAGE ARGUMENT...
run_snapshot_tool() {
    local class=org.apache.zookeeper.server.$1 flags usage="Usage: ${0##*/} $2

A server keeps its snapshots in version-2, below its dataDir. 'lockstep backup' downloads one."
    shift 2
    case ${1:-} in
        '') die 1 "$usage" ;;
        --version) print_version ;;
        -h | --help)
            echo "$usage"
            exit 0
            ;;
    esac
    [[ "$* " != *'.snappy '* || $USERS_CLASSPATH == *snappy* ]] ||
        die 1 "Error: a .snappy file needs the snappy-java jar from ZooKeeper's lib directory; set CLASSPATH to that jar."
    require_cli
    # These tools load the whole tree. As in ZooKeeper, they do not get the small heap of CLIENT_JVMFLAGS.
    read -rd '' -a flags <<<"${JVMFLAGS:-}"
    # The verifier would load snappy-java for any file. Turning it off is deprecated, and the warning would spoil the output.
    flags+=(-XX:+UnlockDiagnosticVMOptions -XX:-PrintWarnings -XX:-BytecodeVerificationRemote)
    exec "$JAVA" -XX:+IgnoreUnrecognizedVMOptions --enable-native-access=ALL-UNNAMED -Dlogback.configurationFile=logback-tools.xml \
        "${flags[@]}" -cp "$TOOLS_CLASSPATH:$USERS_CLASSPATH" "$class" "$@"
}

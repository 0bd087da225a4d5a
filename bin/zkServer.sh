#!/usr/bin/env bash
# Starts, stops and asks a Lockstep server; commands, variables, messages and exit codes are those of ZooKeeper's script.
# docs/troubleshooting.md has the table of exit codes.
set -u

LOCKSTEP_HOME=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.." && pwd)
if (($# > 1)) && [[ $1 == --config ]]; then
    [[ -d $2 ]] || { echo "Error: --config $2 is not a directory" >&2; exit 1; }
    ZOOCFGDIR=$2
    shift 2
fi
# shellcheck source=bin/zkEnv.sh
. "$LOCKSTEP_HOME/bin/zkEnv.sh"

readonly SEEN_MILLIS=1000    # as ZooKeeper's script: a server that lives so long counts as started
readonly START_TENTHS=300    # but wait up to this long for it to answer
readonly PREPARE_SECONDS=10
readonly STOP_TENTHS=300
readonly FEW_CPUS=4
readonly RELOAD_TENTHS=600

readonly COMMANDS=(start start-foreground stop restart reload status doctor recover prepare version print-cmd print-classpath)

usage() {
    cat <<TEXT
Usage: ${0##*/} [--config DIR] COMMAND [zoo.cfg]
Controls a Lockstep server.

Commands:
  start             start the server in the background
  start-foreground  run the server in the foreground
  stop              stop the server
  restart           stop, then start
  reload            apply changes in zoo.cfg to the running server
  status            show the server's mode
  doctor            check the configuration, disks, ports and system limits
  recover           make a new ensemble from this server's data; see recover --help
  prepare           unpack the native libraries, and speed up later starts
  version           print the version
  print-cmd         print the java command that start would run
  print-classpath   print the server's class path

Options:
  --config DIR      the configuration directory (default $ZOOCFGDIR)
  -h, --help        show this help
  --version         print the version

zoo.cfg is a path, or a file name in the configuration directory. See docs/operations.md.
TEXT
}

# Sets CFG. Without any zoo.cfg the sample is used, so that a fresh clone starts.
find_config() {
    local given=${1:-}
    if [[ -n $given ]]; then
        if [[ $given == */* ]]; then CFG=$given; else CFG=$ZOOCFGDIR/$given; fi
        # A file of the current directory, named without a slash, is taken when the configuration directory has none of that name.
        [[ -e $CFG || ! -f $given ]] || CFG=$given
    else
        CFG=$ZOOCFG
        if [[ ! -e $CFG && $CFG == "$ZOOCFGDIR/zoo.cfg" && -f $ZOOCFGDIR/zoo_sample.cfg ]]; then
            echo "No $CFG: using the sample configuration, which stores data in $LOCKSTEP_HOME/data" >&2
            CFG=$ZOOCFGDIR/zoo_sample.cfg
        fi
    fi
    echo "Using config: $CFG" >&2
}

# Who has mistyped the name of a file must not be told what it lacks.
require_config() {
    [[ -r $CFG && ! -d $CFG ]] || die 1 "Error: $CFG cannot be read; give the path of a zoo.cfg, or the name of one in $ZOOCFGDIR."
}

# Sets DATA_DIR, absolute, from CFG; empty when it has none.
find_data_dir() {
    DATA_DIR=$(cfg_directory dataDir "$CFG")
}

# Sets PID_FILE.
find_pid_file() {
    if [[ -n ${ZOOPIDFILE:-} ]]; then
        find_data_dir 2>/dev/null
        PID_FILE=$ZOOPIDFILE
    else
        require_config
        find_data_dir || exit 1
        [[ -n $DATA_DIR ]] || die 1 "Error: $CFG does not set dataDir, which holds the pid file; add dataDir=/path."
        PID_FILE=$DATA_DIR/zookeeper_server.pid
    fi
}

# True when PID_FILE names a process that is a Lockstep server, which alone is told its home: after a reboot its number may be
# somebody else's, and in a directory that was ZooKeeper's it may be ZooKeeper.
is_running() {
    [[ -f $PID_FILE ]] || return 1
    PID=$(<"$PID_FILE")
    [[ $PID =~ ^[0-9]+$ ]] && kill -0 "$PID" 2>/dev/null || return 1
    [[ ! -r /proc/$PID/cmdline ]] || tr '\0' ' ' <"/proc/$PID/cmdline" | grep -q -e '-Dlockstep\.home='
}

# True when the process PID has ended, also where nobody has waited for it, as in a container without an init: it keeps its number.
has_ended() {
    ! kill -0 "$PID" 2>/dev/null || [[ $(cut -d ' ' -f 3 "/proc/$PID/stat" 2>/dev/null) == Z ]]
}

# Prints how many CPUs this process may use, counting a container's CPU limit.
usable_cpus() {
    local cpus quota period
    cpus=$(nproc 2>/dev/null || getconf _NPROCESSORS_ONLN 2>/dev/null || echo 1)
    if { read -r quota period </sys/fs/cgroup/cpu.max; } 2>/dev/null && [[ $quota != max ]] && ((quota < cpus * period)); then
        cpus=$(((quota + period - 1) / period))
    fi
    echo "$cpus"
}

# A container's user may have only a number.
user_name() {
    echo "${USER:-$(id -un 2>/dev/null)}"
}

# Sets CMD, the server's whole command line.
build_command() {
    local log_file=zookeeper-$(user_name)-server-${HOSTNAME:-$(uname -n)}.log
    local -a flags=("${OPENS[@]}" "-Xmx${ZK_SERVER_HEAP:-1000}m" -XX:+HeapDumpOnOutOfMemoryError "-XX:HeapDumpPath=$ZOO_LOG_DIR"
        "-XX:OnOutOfMemoryError=kill -9 %p" "-Dlockstep.home=$LOCKSTEP_HOME" "-Dzookeeper.log.dir=$ZOO_LOG_DIR"
        "-Dzookeeper.log.file=$log_file")
    # The script of release be3bb47 recognizes a server by this class name, and would report it stopped without stopping it.
    flags+=(-Dlockstep.main=org.lockstep.server.Main)
    # G1 never moves what takes half of a region. In smaller ones large znodes would leave no room in one piece for a large answer.
    flags+=(-XX:G1HeapRegionSize=4m)
    if [[ -n $ARCHIVE ]]; then
        flags+=("-XX:SharedArchiveFile=$ARCHIVE" -Xshare:auto -Xlog:cds=off -Xlog:class+path=off)
    else
        # A first start waits for the processor, and half of that is code being optimised which hardly runs again: ten times later will do.
        flags+=(-XX:+IgnoreUnrecognizedVMOptions -XX:Tier4InvocationThreshold=50000 -XX:Tier4MinInvocationThreshold=6000
            -XX:Tier4CompileThreshold=150000 -XX:Tier4BackEdgeThreshold=400000)
    fi
    # On few CPUs, the optimizing compiler would delay a member's writes for a minute after each start. Less inlining cuts its
    # work, and costs some peak throughput.
    if (($(usable_cpus) <= FEW_CPUS)) && grep -Eqs '^[[:space:]]*(server\.|dynamicConfigFile)' "$CFG"; then
        flags+=(-XX:+IgnoreUnrecognizedVMOptions -XX:FreqInlineSize=60 -XX:InlineSmallCode=500 -XX:MaxInlineLevel=4 -XX:LoopOptsCount=5)
    fi
    if [[ -f $ZOOCFGDIR/logback.xml ]]; then
        flags+=("-Dlogback.configurationFile=$ZOOCFGDIR/logback.xml")
    fi
    if [[ ${ZOO_DATADIR_AUTOCREATE_DISABLE:-} ]]; then
        flags+=(-Dzookeeper.datadir.autocreate=false)
    fi
    if [[ -n ${JMXPORT:-} ]]; then
        flags+=("-Dcom.sun.management.jmxremote.port=$JMXPORT" "-Dcom.sun.management.jmxremote.authenticate=${JMXAUTH:-false}"
            "-Dcom.sun.management.jmxremote.ssl=${JMXSSL:-false}"
            "-Dcom.sun.management.jmxremote.local.only=${JMXLOCALONLY:-false}")
        [[ -z ${JMXHOSTNAME:-} ]] || flags+=("-Djava.rmi.server.hostname=$JMXHOSTNAME")
    fi
    # The user's flags are split at blanks, as in ZooKeeper, and come last: the JVM takes the last of two that contradict.
    # shellcheck disable=SC2206
    local -a users=(${SERVER_JVMFLAGS:-} ${JVMFLAGS:-})
    CMD=("$JAVA" "${flags[@]}" "${users[@]}" -cp "$CLASSPATH" "$ZOOMAIN" "$CFG")
}

ready_server() {
    require_server
    find_archive
    use_native_dir
}

# Unpacks the native libraries into the installation. The server then needs no directory that is both writable and executable.
unpack_native_libraries() {
    local dir
    find_native_dir && [[ -w $SERVER_LIB && ! -d $NATIVE_DIR ]] || return 0
    rm -rf "$SERVER_LIB/native/$MACHTYPE"-*
    mkdir -p "$SERVER_LIB/native" && dir=$(mktemp -d "$SERVER_LIB/native/.new.XXXXXX") || return 1
    if "$JAVA" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$SERVER_CLASSPATH" org.lockstep.server.natives.Unpack "$dir"; then
        chmod 755 "$SERVER_LIB/native" "$dir" "$dir"/*
        # Another prepare may have been faster.
        mv -T "$dir" "$NATIVE_DIR" 2>/dev/null
    fi
    rm -rf "$dir"
    use_native_dir
}

# Sets ARCHIVE to the file that spares the JVM half of its start: the server's classes, already parsed and verified. It belongs to
# one JVM and one build; the JVM itself checks that, and starts without if it does not fit. Empty when there is none that fits.
find_archive() {
    ARCHIVE=$SERVER_LIB/lockstep-server-$JAVA_VERSION.jsa
    if [[ -n ${LOCKSTEP_SERVER_JAR:-} || ! -f $ARCHIVE ]] \
        || [[ -n $(find "$SERVER_LIB" -newer "$ARCHIVE" -name '*.jar' -print -quit) ]]; then
        ARCHIVE=
    fi
}

# Writes that file in a trial start on a directory that is thrown away. Without it the server runs just as well, only later.
make_archive() {
    local dir pid tenth
    [[ -w $SERVER_LIB ]] && dir=$(mktemp -d 2>/dev/null || mktemp -d "$SERVER_LIB/.prepare.XXXXXX") || return 0
    printf '%s\n' "dataDir=$dir/data" clientPort=0 clientPortAddress=127.0.0.1 admin.serverPort=0 admin.serverAddress=127.0.0.1 >"$dir/zoo.cfg"
    "$JAVA" "${OPENS[@]}" -XX:ArchiveClassesAtExit="$dir/classes.jsa" \
        -Dlogback.configurationFile="$LOCKSTEP_HOME/conf/logback.xml" \
        -cp "$SERVER_CLASSPATH" "$ZOOMAIN" "$dir/zoo.cfg" >"$dir/out" 2>&1 &
    pid=$!
    for ((tenth = 0; tenth < START_TENTHS; tenth++)); do
        ! grep -qs 'serves ZooKeeper clients' "$dir/out" || break
        kill -0 "$pid" 2>/dev/null || break
        sleep 0.1
    done
    kill "$pid" 2>/dev/null
    wait "$pid" 2>/dev/null
    [[ ! -f $dir/classes.jsa ]] || mv -f "$dir/classes.jsa" "$SERVER_LIB/lockstep-server-$JAVA_VERSION.jsa"
    rm -rf "$dir"
    find_archive
}

# The first start does not wait for that file: it is made for the next one, when this server has had time to begin.
prepare_later() {
    [[ -z $ARCHIVE && -z ${LOCKSTEP_SERVER_JAR:-} && -w $SERVER_LIB ]] || return 0
    (
        sleep "$PREPARE_SECONDS"
        exec nice -n 19 "$LOCKSTEP_HOME/bin/zkServer.sh" prepare
    ) >/dev/null 2>&1 </dev/null &
}

# On a full disk the file stays empty until the server has released the space of lockstep.reserve.
write_pid() {
    local tenth
    for ((tenth = 0; tenth < START_TENTHS; tenth++)); do
        ! echo "$PID" 2>/dev/null >"$PID_FILE" || return 0
        [[ -f $PID_FILE && -w $PID_FILE ]] && ! has_ended || break
        sleep 0.1
    done
    echo "$PID" >"$PID_FILE"
}

start() {
    find_pid_file
    if is_running; then
        echo "Starting zookeeper ... already running as process $PID."
        exit 1
    fi
    ready_server
    build_command
    mkdir -p "$ZOO_LOG_DIR" || die 1 "Error: cannot create $ZOO_LOG_DIR; set ZOO_LOG_DIR to a writable directory."
    if [[ ! ${ZOO_DATADIR_AUTOCREATE_DISABLE:-} ]]; then
        mkdir -p "$(dirname "$PID_FILE")" || die 1 "FAILED TO WRITE PID"
    fi
    local out=$ZOO_LOG_DIR/zookeeper-$(user_name)-server-${HOSTNAME:-$(uname -n)}.out
    # The last words of the run before are often the reason for this one.
    [[ ! -s $out ]] || mv "$out" "$out.1"
    echo -n "Starting zookeeper ... "
    # A session of its own, so that the terminal's end is not its end. Not nohup: SIGHUP tells the server to read CFG again, also
    # when whoever calls this ignores it.
    local -a heed=()
    ! env --default-signal=HUP true 2>/dev/null || heed=(env --default-signal=HUP)
    setsid "${heed[@]}" "${CMD[@]}" >"$out" 2>&1 </dev/null &
    PID=$!
    write_pid || { kill "$PID"; die 1 "FAILED TO WRITE PID"; }
    if await_start; then
        prepare_later
        echo STARTED
        exit 0
    fi
    rm -f "$PID_FILE"
    echo "FAILED TO START"
    tail -n 5 "$out" >&2
    exit 1
}

# To ask by TLS would need a certificate to trust: there it is enough that somebody listens.
answers() {
    if [[ $CLIENT_SSL == true ]]; then
        (exec 3<>"/dev/tcp/$CLIENT_HOST/$CLIENT_PORT") 2>/dev/null
    else
        srvr >/dev/null
    fi
}

# Waits until the server answers; false when its process ends first.
await_start() {
    local tenth
    find_client_port 2>/dev/null || CLIENT_PORT=0
    for ((tenth = 0; tenth < START_TENTHS; tenth++)); do
        sleep 0.1
        kill -0 "$PID" 2>/dev/null || return 1
        ((tenth * 100 >= SEEN_MILLIS)) || continue
        # Port 0 means any free one: there is nobody to ask.
        if ((10#$CLIENT_PORT == 0)) || answers; then
            return 0
        fi
    done
    return 0
}

stop() {
    find_pid_file
    echo -n "Stopping zookeeper ... "
    if [[ ! -f $PID_FILE ]]; then
        echo "no zookeeper to stop (could not find file $PID_FILE)"
        return 0
    fi
    if ! is_running; then
        rm -f "$PID_FILE"
        echo "STOPPED (no such process any more)"
        return 0
    fi
    kill "$PID"
    local tenth
    for ((tenth = 0; tenth < STOP_TENTHS; tenth++)); do
        if has_ended; then
            rm -f "$PID_FILE"
            echo STOPPED
            return 0
        fi
        sleep 0.1
    done
    echo "process $PID is still running after $((STOP_TENTHS / 10)) s"
    return 1
}

# Makes the server read CFG again, and prints what its log says to that where the log is the one that start has opened.
reload() {
    local out=$ZOO_LOG_DIR/zookeeper-$(user_name)-server-${HOSTNAME:-$(uname -n)}.out lines=0 tenths=$RELOAD_TENTHS said
    find_pid_file
    if ! is_running; then
        # systemd and containers run it by start-foreground: there is no pid file, and they have the log.
        find_user_of "$DATA_DIR" || die 1 "Error contacting service. It is probably not running."
        tenths=0
    fi
    [[ ! -r $out ]] || lines=$(wc -l <"$out")
    kill -HUP "$PID" || exit 1
    for (( ; tenths > 0; tenths--)); do
        sleep 0.1
        ! has_ended || die 1 "process $PID has exited; see its log"
        said=$(tail -n +"$((lines + 1))" "$out" 2>/dev/null)
        if [[ $said == *'Configuration read again'* || $said == *'Configuration refused'* ]]; then
            echo "$said"
            [[ $said != *'Configuration refused'* ]]
            exit
        fi
    done
    echo "process $PID was told to read $CFG again; see its log for the result"
}

# Prints what follows the first semicolon in this server's line: that of myid, or the only one. Nothing when there is none.
own_client_address() {
    local id lines line
    lines=$(cfg_servers "$CFG" && cfg_servers "$(cfg_value dynamicConfigFile "$CFG")") || return 1
    [[ $lines == *';'* ]] || return 0
    find_data_dir && id=$(read_myid "$DATA_DIR") || return 1
    line=$(grep -E -m 1 "^server\.0*${id:-none}=" <<<"$lines" || grep -m 1 ';' <<<"$lines")
    [[ $line == *';'* ]] || return 0
    line=${line#*;}
    line=${line%%;*}
    echo "${line// /}"
}

# Sets CLIENT_PORT, CLIENT_HOST and CLIENT_SSL from CFG; false when it has no clientPort, no client port in the server line, and
# no secureClientPort.
find_client_port() {
    local line
    line=$(own_client_address) || return 1
    CLIENT_PORT=$(cfg_value clientPort "$CFG")
    CLIENT_HOST=$(cfg_value clientPortAddress "$CFG")
    CLIENT_PORT=${CLIENT_PORT:-${line##*:}}
    CLIENT_SSL=false
    if [[ -z $CLIENT_PORT ]]; then
        CLIENT_PORT=$(cfg_value secureClientPort "$CFG")
        CLIENT_HOST=$(cfg_value secureClientPortAddress "$CFG")
        CLIENT_SSL=true
    elif [[ -z $CLIENT_HOST && $line == *:* ]]; then
        CLIENT_HOST=${line%:*}
    fi
    CLIENT_HOST=${CLIENT_HOST#[}
    CLIENT_HOST=${CLIENT_HOST%]}
    case $CLIENT_HOST in
        '' | 0.0.0.0 | ::) CLIENT_HOST=localhost ;;
    esac
    [[ $CLIENT_PORT =~ ^[0-9]+$ ]]
}

# Prints the answer to the four-letter word srvr; false without one.
srvr() {
    local answer
    answer=$(
        if [[ $CLIENT_SSL == true ]]; then
            ask_tls "$CLIENT_HOST" "$CLIENT_PORT" srvr
            exit
        fi
        exec 2>/dev/null
        exec 3<>"/dev/tcp/$CLIENT_HOST/$CLIENT_PORT" || exit 1
        printf srvr >&3
        while IFS= read -r -t 5 -u 3 answer_line; do echo "$answer_line"; done
    )
    [[ $answer == *Mode:* ]] && echo "$answer"
}

status() {
    local answer
    require_config
    find_client_port || die 1 "Client port not found in $CFG. Terminating."
    echo "Client port found: $CLIENT_PORT. Client address: $CLIENT_HOST. Client SSL: $CLIENT_SSL."
    [[ $CLIENT_SSL == false ]] || require_cli
    if ! answer=$(srvr); then
        echo "Error contacting service. It is probably not running."
        [[ $CLIENT_SSL == false ]] || echo "The server accepts only TLS: set a trust store in CLIENT_JVMFLAGS (see docs/security.md)." >&2
        exit 1
    fi
    grep Mode <<<"$answer"
    # Who is there, and whether acknowledged writes may be forgotten, is what one looks for.
    grep -iE '^(view|fsync policy):' <<<"$answer"
    exit 0
}

# Looks at what the server would start with, by the same JVM flags but those that open a port or watch the process.
doctor() {
    local word line=()
    ready_server
    build_command
    for word in "${CMD[@]}"; do
        case $word in
            -Dcom.sun.management.jmxremote* | -javaagent:* | -agentlib:* | -agentpath:* | -XX:SharedArchiveFile=*) ;;
            "$ZOOMAIN") line+=(org.lockstep.server.doctor.Doctor) ;;
            *) line+=("$word") ;;
        esac
    done
    exec "${line[@]}"
}

command=${1:-}
[[ $command != recover ]] || exec "$LOCKSTEP_HOME/bin/lockstep" recover --config "$ZOOCFGDIR" "${@:2}"
case ${2:-} in
    -h | --help | --version) command=$2 ;;
    --config) die 1 "Error: --config must come before the command, as in: ${0##*/} --config DIR $command" ;;
    -*) [[ -e $2 || -e $ZOOCFGDIR/$2 ]] || unknown option "$2" --help --version ;;
esac
case $command in
    start | start-foreground | stop | restart | reload | status | doctor | print-cmd) find_config "${2:-}" ;;
    prepare | print-classpath) ;;
    version | --version) print_version ;;
    -h | --help | help)
        usage
        exit 0
        ;;
    '')
        usage >&2
        exit 1
        ;;
    --config) die 1 "Error: --config needs a directory and a command, as in: ${0##*/} --config DIR start" ;;
    -*) unknown option "$command" --config --help --version "${COMMANDS[@]}" ;;
    *) unknown command "$command" "${COMMANDS[@]}" ;;
esac
case $command in
    start) start ;;
    start-foreground)
        ready_server
        build_command
        mkdir -p "$ZOO_LOG_DIR" 2>/dev/null
        prepare_later
        if [[ -n ${ZOO_NOEXEC:-} ]]; then
            "${CMD[@]}"
            exit $?
        fi
        exec "${CMD[@]}"
        ;;
    stop) stop ;;
    restart)
        stop || exit 1
        start
        ;;
    reload) reload ;;
    status) status ;;
    doctor) doctor ;;
    print-cmd)
        find_java
        find_opens
        find_archive
        build_command
        printf '%q ' "${CMD[@]}"
        echo
        ;;
    prepare)
        ready_server
        unpack_native_libraries
        [[ -n $ARCHIVE ]] || make_archive
        ;;
    print-classpath) echo "$CLASSPATH" ;;
esac

#!/usr/bin/env bash
# Starts, stops and asks a Lockstep server; commands, variables, messages and exit codes are those of ZooKeeper's script.
# docs/reference/messages.md has the table of exit codes.
self=${BASH_SOURCE[0]}
while [[ -L $self ]]; do link=$(readlink "$self") && [[ $link == /* ]] && self=$link || self=$(dirname "$self")/$link; done
# shellcheck source=bin/common.bash
. "$(dirname "$self")/common.bash"
[[ ${1:-} != --config || -d ${2:-.} ]] || { echo "Error: --config $2 is not a directory" >&2; exit 1; }
# shellcheck source=bin/zkEnv.sh
. "$LOCKSTEP_HOME/bin/zkEnv.sh"
# shellcheck source=bin/cgroup.bash
. "$LOCKSTEP_HOME/bin/cgroup.bash"
# shellcheck source=bin/jvm.bash
. "$LOCKSTEP_HOME/bin/jvm.bash"

readonly START_TENTHS=300
readonly STOP_TENTHS=300
readonly SNAPSHOT_TENTHS=6000
readonly RELOAD_TENTHS=600
readonly TRAINING_SECONDS=8
readonly LOG_NAME=zookeeper-${USER:-}-server-$HOSTNAME
readonly OUT=$ZOO_LOG_DIR/$LOG_NAME.out

readonly COMMANDS=(start start-foreground stop restart reload status doctor recover prepare version print-cmd print-classpath)

usage() {
    cat <<TEXT
Usage: ${0##*/} [--config DIR] COMMAND [OPTION...] [zoo.cfg]
Controls a Lockstep server.

Commands:
  start             start the server in the background
  start-foreground  run the server in the foreground
  stop              stop the server
  restart           check that the server can start, then stop and start it
  reload            apply changes in zoo.cfg to the running server
  status            show the server's mode
  doctor            check the configuration, disks, ports and system limits
  recover           make a new ensemble from this server's data; see recover --help
  prepare           unpack the native libraries, and speed up later starts
  version           print the version
  print-cmd         print the java command that start would run
  print-classpath   print CLASSPATH= and the server's class path

Options:
  --config DIR      the configuration directory (default $ZOOCFGDIR)
  -h, --help        show this help
  --version         print the version

Options of restart:
  --keep-clients    hand the clients' connections to the new process
  --when-safe       wait until the ensemble can spare this server and no other is restarting
  --timeout SECONDS exit with 75 if --when-safe has waited this long (default 1800)

zoo.cfg is a path, or a file name in the configuration directory. See docs/tasks/start-and-stop.md.
TEXT
}

# Sets JMX_FLAGS. Without a port, local tools attach on demand, so ZooKeeper's flags for that are not needed.
find_jmx() {
    local prefix=-Dcom.sun.management.jmxremote
    JMX_FLAGS=()
    if [[ ${JMXDISABLE:-false} != false ]]; then
        echo "JMX disabled by user request"
        return
    fi
    echo "ZooKeeper JMX enabled by default"
    [[ -n ${JMXPORT:-} ]] || return 0
    printf 'ZooKeeper remote JMX %s set to %s\n' Port "$JMXPORT" authenticate "${JMXAUTH:-false}" ssl "${JMXSSL:=false}" \
        log4j "${JMXLOG4J:-true}" ${JMXHOSTNAME:+Hostname "$JMXHOSTNAME"}
    JMX_FLAGS=("$prefix.port=$JMXPORT" "$prefix.authenticate=${JMXAUTH:-false}" "$prefix.ssl=$JMXSSL")
    if [[ -n ${JMXAUTH:-} ]]; then
        JMX_FLAGS+=("$prefix.local.only=${JMXLOCALONLY:-false}" ${JMXHOSTNAME:+"-Djava.rmi.server.hostname=$JMXHOSTNAME"})
    else
        echo "JMX has no password, so it listens only on 127.0.0.1. For other hosts, set JMXAUTH=true"
        JMX_FLAGS+=("$prefix.local.only=true" "$prefix.host=127.0.0.1" -Djava.rmi.server.hostname=127.0.0.1)
    fi
} >&2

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

# Sets DATA_DIR, absolute.
find_data_dir() {
    require_config
    DATA_DIR=$(cfg_directory dataDir "$CFG") || exit 1
    [[ -n $DATA_DIR ]] || die 1 "Error: $CFG does not set dataDir; add dataDir=/path."
}

# Sets PID_FILE.
find_pid_file() {
    [[ -n ${ZOOPIDFILE:-} ]] || find_data_dir
    PID_FILE=${ZOOPIDFILE:-$DATA_DIR/zookeeper_server.pid}
    # The script of a restart with --keep-clients was killed, and the new process has taken over without it.
    if [[ -f $PID_FILE.new ]] && ! is_running && is_running "$PID_FILE.new"; then
        adopt_successor
    fi
}

# rename FROM TO: never moves FROM into a directory named TO. Only mv -T does that without a race, and BSD lacks it.
rename() {
    mv -fT "$1" "$2" 2>/dev/null || { [[ ! -d $2 ]] && mv -f "$1" "$2"; } # has a fallback
}

# Gives the usual names to the files of a process that has taken over the clients.
adopt_successor() {
    rename "$PID_FILE.new" "$PID_FILE"
    [[ -f $OUT.new ]] || return 0
    [[ ! -s $OUT ]] || mv -f "$OUT" "$OUT.1"
    mv -f "$OUT.new" "$OUT"
}

# True when PID_FILE, or $1, names a process that is a Lockstep server, which alone is told its home: after a reboot its number may be
# somebody else's, and in a directory that was ZooKeeper's it may be ZooKeeper.
is_running() {
    local file=${1:-$PID_FILE} line
    [[ -f $file ]] && PID=$(<"$file") && [[ $PID =~ ^[0-9]+$ ]] || return 1
    ! is_copy_from "$PID" "${file%/*}" || return 1
    if line=$(command_line "$PID"); then [[ $line == *-Dlockstep.home=* ]]; else kill -0 "$PID" 2>/dev/null; fi
}

# True when the process PID, or $1, has ended, also where nobody has waited for it, as in a container without an init: it keeps its number.
has_ended() {
    local pid=${1:-$PID}
    ! kill -0 "$pid" 2>/dev/null || [[ $(cut -d ' ' -f 3 "/proc/$pid/stat" 2>/dev/null) == Z ]]
}

# Sets CMD, the server's whole command line.
build_command() {
    local -a flags=("${OPENS[@]}" -XX:+HeapDumpOnOutOfMemoryError "-XX:HeapDumpPath=$ZOO_LOG_DIR" "-XX:OnOutOfMemoryError=kill -9 %p"
        "-Dlockstep.home=$LOCKSTEP_HOME" "-Dzookeeper.log.dir=$ZOO_LOG_DIR" "-Dzookeeper.log.file=${ZOO_LOG_FILE:-$LOG_NAME.log}")
    # Nothing inside a container can kill its process 1. These flags exit with code 1. ExitOnOutOfMemoryError would exit with 3,
    # which stands for an unusable data directory.
    (($$ != 1)) || flags+=(-XX:+CrashOnOutOfMemoryError -XX:-CreateCoredumpOnCrash "-XX:ErrorFile=$ZOO_LOG_DIR/hs_err_pid%p.log")
    # The script of release be3bb47 recognizes a server by this class name, and would report it stopped without stopping it.
    flags+=(-Dlockstep.main=org.lockstep.server.Main)
    find_tuning "$CFG"
    flags+=("${TUNING[@]}")
    if choose_archive; then
        flags+=("${ARCHIVE_FLAGS[@]}")
    fi
    if [[ -f $ZOOCFGDIR/logback.xml ]]; then
        flags+=("-Dlogback.configurationFile=$ZOOCFGDIR/logback.xml")
    fi
    if [[ ${ZOO_DATADIR_AUTOCREATE_DISABLE:-} ]]; then
        flags+=(-Dzookeeper.datadir.autocreate=false)
    fi
    warn_about_unknown_flags "$SERVER_JVMFLAGS ${JVMFLAGS:-}"
    # The user's flags are split at blanks, as in ZooKeeper, and follow the tuning: the JVM takes the last of two that contradict.
    # shellcheck disable=SC2206
    local -a users=($SERVER_JVMFLAGS ${JVMFLAGS:-})
    find_limit_flags "$(cpu_limit_millicores /proc/self)" "$(memory_limit_bytes /proc/self)"
    # The server warns if the limits in these directories change.
    LOCKSTEP_CGROUPS=$({ cgroup_directories cpu /proc/self; cgroup_directories memory /proc/self; } 2>/dev/null)
    export LOCKSTEP_CGROUPS
    CMD=("$JAVA" "${flags[@]}" "${JMX_FLAGS[@]}" -cp "$CLASSPATH" "${users[@]}" "${LIMIT_FLAGS[@]}" "$ZOOMAIN" "$CFG")
}

ready_server() {
    require_server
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
        rename "$dir" "$NATIVE_DIR" 2>/dev/null
    fi
    rm -rf "$dir"
    use_native_dir
}

# Writes the class archives of the server and of the scripts' helpers, in training runs on a directory that is thrown away.
# Without them everything works, but starts more slowly.
make_archives() {
    [[ -w $SERVER_LIB && -z ${LOCKSTEP_SERVER_JAR:-}${LOCKSTEP_CLI_CLASSPATH:-} ]] || return 0
    ! { find_archive server && find_archive tools && find_archive cache; } || return 0
    unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS NOTIFY_SOCKET
    # They are renamed within one file system, so a concurrent start never maps half a file.
    new=$(mktemp -d "$SERVER_LIB/.prepare.XXXXXX") || return 0
    dir=$(mktemp -d "${TMPDIR:-/tmp}/lockstep.XXXXXX" 2>/dev/null) || dir=$new
    # Background jobs ignore Ctrl-C.
    trap '{ kill -KILL $(jobs -p); wait; } 2>/dev/null; rm -rf "$new" "$dir"' EXIT
    trap 'exit 1' HUP INT TERM
    jvm=("$JAVA" "${OPENS[@]}" -Xmx512m -XX:-UsePerfData)
    if ! { write_archives && write_cache; }; then
        tail -n 3 "$dir/out" >&2
        echo "A class archive could not be written, so the server will start more slowly. Run prepare again with 600 MB of free" \
            "memory, and 150 MB of free space in both $SERVER_LIB and ${dir%/*}." >&2
    fi
}

# start_training LOAD_SECONDS FLAG...: sets trainer to the process id.
start_training() {
    rm -rf "$dir/run" && mkdir "$dir/run"
    "${jvm[@]}" "${@:2}" "-Djava.io.tmpdir=$dir/run" "-Dlogback.configurationFile=$LOCKSTEP_HOME/conf/logback.xml" \
        org.lockstep.server.TrainingRun "$dir/run" "$1" &>"$dir/out" &
    trainer=$!
}

write_archives() {
    # The jar's manifest names the others. With lib/*, an image's archive would depend on the order in which the directory lists them.
    start_training 0 "-XX:ArchiveClassesAtExit=$new/server" -XX:TieredStopAtLevel=1 -cp "$SERVER_JAR"
    until [[ -s $dir/run/zoo.cfg ]] || has_ended "$trainer"; do sleep 0.1; done
    # A JVM cannot write an archive while it uses one.
    name_archive tools
    rm -f "$ARCHIVE"
    if [[ -f $CLI_JAR ]] && USERS_CLASSPATH='' run_java "-XX:ArchiveClassesAtExit=$new/tools" \
        org.lockstep.cli.local.StartWait "$dir/run/zoo.cfg" "$trainer" &>/dev/null; then
        install_archive "$new" tools
    fi
    wait "$trainer" && install_archive "$new" server
}

write_cache() {
    ! find_archive cache || return 0
    # Adapters are machine code, which can crash an image that runs on another CPU than it was built on.
    local flags=("-XX:AOTConfiguration=$new/recording" -XX:+UseG1GC -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching -cp "$SERVER_JAR")
    start_training "$TRAINING_SECONDS" "${flags[@]}" -XX:AOTMode=record
    wait "$trainer" || return 1
    # With -XX:AOTCacheOutput, the training JVM would start this one itself, but it would hold on to its memory meanwhile, and
    # report success for half a cache.
    "${jvm[@]}" "${flags[@]}" -XX:AOTMode=create "-XX:AOTCache=$new/cache" &>"$dir/out" &
    wait $! && install_archive "$new" cache
}

# install_archive DIRECTORY server|tools|cache
install_archive() {
    name_archive "$2"
    # An archive that a power failure has cut short would crash the JVM at every start.
    [[ -f $1/$2 ]] && sync "$1/$2" && chmod 444 "$1/$2" && mv -f "$1/$2" "$ARCHIVE" || return 1
    archive_checksums >"$1/sum" && chmod 444 "$1/sum" && mv -f "$1/sum" "$ARCHIVE.sum"
}

# On a full disk the file stays empty until the server has released the space of lockstep.reserve.
write_pid() {
    local tenth
    for ((tenth = 0; tenth < START_TENTHS; tenth++)); do
        ! echo -n "$PID" 2>/dev/null >"$PID_FILE" || return 0
        [[ -f $PID_FILE && -w $PID_FILE ]] && ! has_ended || break
        sleep 0.1
    done
    echo -n "$PID" >"$PID_FILE"
}

# With ZOO_DATADIR_AUTOCREATE_DISABLE, a missing directory means a missing volume.
require_directories() {
    [[ -n ${ZOO_DATADIR_AUTOCREATE_DISABLE:-} ]] || return 0
    local log
    find_data_dir
    log=$(cfg_directory dataLogDir "$CFG") || exit 1
    [[ -d $DATA_DIR ]] || die 1 "ZooKeeper data directory is missing at $DATA_DIR fix the path or run initialize" 2>&1
    [[ -d ${log:-$DATA_DIR} ]] || die 1 "ZooKeeper txnlog directory is missing at $log fix the path or run initialize" 2>&1
}

# Starts CMD in the background, in a session or at least a process group of its own, so that it outlives the terminal. nohup would
# not do: SIGHUP tells the server to read CFG again, even if this script's caller ignores that signal.
launch_detached() {
    local prefix=()
    if command -v setsid >/dev/null; then prefix=(setsid); else set -m; fi # has a fallback
    ! env --default-signal=HUP true 2>/dev/null || prefix+=(env --default-signal=HUP) # has a fallback
    "${prefix[@]}" "${CMD[@]}" </dev/null &
    set +m
}

start() {
    local note
    require_directories
    find_pid_file
    if is_running; then
        echo "Starting zookeeper ... already running as process $PID."
        exit 1
    fi
    ready_server
    build_command
    mkdir -p "$ZOO_LOG_DIR" || die 1 "Error: cannot create $ZOO_LOG_DIR; set ZOO_LOG_DIR to a writable directory."
    # shellcheck disable=SC2174  # only dataDir itself is private, not its parents
    [[ -n ${ZOOPIDFILE:-} ]] || mkdir -p -m 700 "$DATA_DIR" || die 1 "FAILED TO WRITE PID"
    mkdir -p "$(dirname "$PID_FILE")" || die 1 "FAILED TO WRITE PID"
    # The last words of the run before are often the reason for this one.
    [[ ! -s $OUT ]] || mv "$OUT" "$OUT.1"
    echo -n "Starting zookeeper ... "
    # Appending lets logrotate truncate the file.
    launch_detached >>"$OUT" 2>&1 || die 1 "FAILED TO START" 2>&1
    PID=$!
    write_pid || { kill "$PID"; die 1 "FAILED TO WRITE PID" 2>&1; }
    note=$(run_java org.lockstep.cli.local.StartWait "$CFG" "$PID")
    if has_ended; then
        rm -f "$PID_FILE"
        echo "FAILED TO START"
        tail -n 5 "$OUT" >&2
        exit 1
    fi
    echo STARTED
    [[ -z $note ]] || echo "$note" >&2
}

# stop [restart]: before a restart, the server writes no snapshot.
stop() {
    local tenth limit=$STOP_TENTHS data PID=''
    find_pid_file
    echo -n "Stopping zookeeper ... "
    if [[ ! -f $PID_FILE ]]; then
        echo "no zookeeper to stop (could not find file $PID_FILE)"
        return 0
    fi
    if ! is_running; then
        rm -f "$PID_FILE"
        if has_ended; then
            echo STOPPED
        elif is_copy_from "$PID" "${PID_FILE%/*}"; then
            echo "STOPPED (process $PID serves the original of this data directory, and was left running)"
        else
            echo "STOPPED (process $PID is not a Lockstep server, and was left running)"
        fi
        return 0
    fi
    data=${DATA_DIR:-$(cfg_directory dataDir "$CFG" 2>/dev/null)}
    [[ -z ${1:-} ]] || mark_restart "$data" "$PID"
    kill "$PID" || die 1 "Error: cannot stop process $PID; run this as the user who started it."
    for ((tenth = 0; tenth < limit; tenth++)); do
        if has_ended; then
            rm -f "$PID_FILE" ${data:+"$data/restart.stopping"}
            echo STOPPED
            return 0
        fi
        if [[ -e $data/next-snapshot.tmp || -e $data/next-snapshot.replay || -e $data/version-2/next-snapshot.tmp ]]; then
            limit=$((STOP_TENTHS + SNAPSHOT_TENTHS))
        fi
        sleep 0.1
    done
    echo "process $PID is still running after $((limit / 10)) s"
    return 1
}

# Makes the server read CFG again, and prints what its log says to that where the log is the one that start has opened.
reload() {
    local lines=0 tenths=$RELOAD_TENTHS said
    find_pid_file
    if ! is_running; then
        # systemd and containers run it by start-foreground: there is no pid file, and they have the log.
        [[ -z ${ZOOPIDFILE:-} ]] || find_data_dir
        find_user_of "$DATA_DIR" || die 1 "Error contacting service. It is probably not running."
        tenths=0
    fi
    [[ ! -r $OUT ]] || lines=$(wc -l <"$OUT")
    kill -HUP "$PID" || exit 1
    for (( ; tenths > 0; tenths--)); do
        sleep 0.1
        ! has_ended || die 1 "process $PID has exited; see its log"
        said=$(tail -n +"$((lines + 1))" "$OUT" 2>/dev/null)
        if [[ $said == *'Configuration read again'* || $said == *'Configuration refused'* ]]; then
            echo "$said"
            [[ $said != *'Configuration refused'* ]]
            exit
        fi
    done
    echo "process $PID was told to read $CFG again; see its log for the result"
}

status() {
    require_config
    # For TLS. As in ZooKeeper, the server's flags count too.
    system_properties "${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} $SERVER_JVMFLAGS $CLIENT_JVMFLAGS ${JVMFLAGS:-}"
    run_java "${PROPERTIES[@]}" -Dlogback.configurationFile=logback-tools.xml org.lockstep.cli.local.LocalStatus "$CFG" "${ZOOPIDFILE:-}"
}

# run_trial CLASS: runs that class in place of the server, with the server's JVM and flags. The server may be running.
run_trial() (
    ready_server
    build_command
    mkdir -p "$ZOO_LOG_DIR" 2>/dev/null
    find_trial_flags "${CMD[@]:1:${#CMD[@]}-3}"
    unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
    trap 'rm -f "${TRIAL_LOGS[@]}"' EXIT
    "$JAVA" "${TRIAL_FLAGS[@]}" "$1" "$CFG"
)

command=${1:-}
[[ $command != recover ]] || exec "$LOCKSTEP_HOME/bin/lockstep" recover --config "$ZOOCFGDIR" "${@:2}"
options=(--help --version)
if [[ $command == restart || $command == service-* || $command == check-restart ]]; then
    # shellcheck source=restart.bash
    . "$LOCKSTEP_HOME/bin/restart.bash"
    parse_restart_options "${@:2}"
    set -- "$command" "${OTHER_ARGUMENTS[@]}"
    options+=(--keep-clients --when-safe --timeout)
fi
case ${2:-} in
    -h | --help | --version) command=$2 ;;
    --config) die 1 "Error: --config must come before the command, as in: ${0##*/} --config DIR $command" ;;
    -*) [[ -e $2 || -e $ZOOCFGDIR/$2 ]] || unknown option "$2" "${options[@]}" ;;
esac
case $command in
    start | start-foreground | stop | restart | reload | status | doctor | print-cmd)
        find_jmx
        find_config "${2:-}"
        ;;
    service-reload | service-check | check-restart) { find_jmx && find_config "${2:-}"; } 2>/dev/null ;;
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
        if [[ -n ${ZOO_NOEXEC:-} ]]; then
            "${CMD[@]}"
            exit $?
        fi
        exec "${CMD[@]}"
        ;;
    stop) stop ;;
    restart) restart ;;
    service-reload) service_reload ;;
    # These two are for the package's postinst and for zkEnsemble.sh.
    service-check) check_service ;;
    check-restart) check_restart ;;
    reload) reload ;;
    status) status ;;
    doctor) run_trial org.lockstep.server.doctor.Doctor ;;
    print-cmd)
        find_java
        find_opens
        build_command
        printf '%q ' "${CMD[@]}"
        printf '> %q 2>&1 < /dev/null\n' "$OUT"
        ;;
    prepare)
        ready_server
        unpack_native_libraries
        make_archives
        ;;
    print-classpath) echo "CLASSPATH=$CLASSPATH" ;;
esac

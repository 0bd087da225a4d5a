# Sourced by zkServer.sh: restart, its check, --when-safe and --keep-clients. See docs/tasks/rolling-restart.md.
# shellcheck shell=bash

readonly TIMEOUT_EXIT_CODE=75
readonly ANSWER_SECONDS=30
readonly WARM_UP_SECONDS=120
readonly FROZEN_TENTHS=50
# The least that a new process uses before the old one exits.
readonly SUCCESSOR_MIB=96

# Sets WHEN_SAFE, KEEP_CLIENTS and TIMEOUT from restart's arguments, and OTHER_ARGUMENTS to the rest.
parse_restart_options() {
    WHEN_SAFE=false KEEP_CLIENTS=false TIMEOUT='' REQUEST_ID='' OTHER_ARGUMENTS=()
    while (($# > 0)); do
        case $1 in
            --when-safe) WHEN_SAFE=true ;;
            --keep-clients) KEEP_CLIENTS=true ;;
            --timeout | --timeout=*)
                if [[ $1 == *=* ]]; then TIMEOUT=${1#*=}; else TIMEOUT=${2:-} && shift; fi
                [[ $TIMEOUT =~ ^[1-9][0-9]{0,8}$ ]] || die 1 "Error: --timeout needs a positive number of seconds."
                ;;
            # A mistyped option must not cause an unguarded restart. Other words after zoo.cfg are ignored.
            --when* | --*safe* | --keep* | --*clients*) OTHER_ARGUMENTS=("$1" "${OTHER_ARGUMENTS[@]}") ;;
            *) OTHER_ARGUMENTS+=("$1") ;;
        esac
        shift
    done
    [[ -z $TIMEOUT ]] || $WHEN_SAFE || die 1 "Error: --timeout limits the wait of --when-safe, which is missing."
    TIMEOUT=${TIMEOUT:-1800}
}

restart() {
    find_java
    if ! $WHEN_SAFE && ! $KEEP_CLIENTS; then
        check_restart
        stop restart || exit 1
        start
        return
    fi
    find_data_dir
    find_pid_file
    lock_data_dir
    find_old_process
    if [[ -z $OLD_PID ]]; then
        echo "The server is not running, so it is started at once." >&2
    else
        # A process that takes over the clients checks for itself.
        $KEEP_CLIENTS || require_start
        ! $WHEN_SAFE || { request_turn && await_turn; }
        while $KEEP_CLIENTS; do
            echo -n "Handing clients over ... "
            if [[ -n $UNIT ]]; then
                check_memory "/proc/$OLD_PID" "/proc/$OLD_PID" "$(touched_heap)" && ask_unit "$REQUEST_ID"
            else
                check_memory "/proc/$OLD_PID" /proc/$$ "$(touched_heap)" && hand_over_in_background
            fi
            report_handover && return
            [[ $RESULT != postponed ]] || check_timeout
            [[ $RESULT != unsupported ]] || has_ended "$OLD_PID" || require_start
            # The attempt has taken a while, and another server may have failed meanwhile.
            if $WHEN_SAFE && [[ $RESULT != aborted ]] && ! has_ended "$OLD_PID"; then await_turn; fi
            [[ $RESULT == postponed ]] || break
        done
    fi
    if [[ -n $UNIT ]]; then
        [[ -z $OLD_PID ]] || mark_restart "$DATA_DIR" "$OLD_PID"
        systemctl restart "$UNIT" || exit 1
        echo "Restarting $UNIT ... STARTED"
    else
        stop restart || exit 1
        start 9<&-
    fi
}

# mark_restart DATA_DIR PID: tells that server that a start follows its stop. See RestartMark.java.
mark_restart() {
    [[ -z $1 ]] || (rm -f "$1/restart.stopping" && umask 022 && set -C && echo "$2" >"$1/restart.stopping") 2>/dev/null
}

# Ends the script if the server of the pid file runs, and could not start again.
check_restart() {
    find_pid_file
    is_running || return 0
    OLD_PID=$PID UNIT='' require_start
    # Finding that file takes a JVM. Sparing stop and start theirs makes up for the check's.
    # shellcheck disable=SC2034
    ZOOPIDFILE=$PID_FILE
}

check_service() {
    OLD_PID=$(unit_property lockstep.service MainPID) UNIT=lockstep.service require_start
}

# Ends the script unless a new process could start in place of OLD_PID.
require_start() {
    local RESULT DETAIL
    if [[ -n $UNIT ]]; then
        ask_unit check
    elif mkdir -p "$ZOO_LOG_DIR" 2>/dev/null && [[ -w $ZOO_LOG_DIR ]]; then
        check_start
    else
        RESULT=failed DETAIL="cannot write to $ZOO_LOG_DIR; set ZOO_LOG_DIR to a writable directory"
    fi
    [[ $RESULT != failed ]] || die 1 "Error: the server could not start again: ${DETAIL%.}. The old process $OLD_PID keeps running."
    [[ $RESULT == passed ]] || echo "Warning: the next start was not checked: $DETAIL." >&2
}

# Sets RESULT to passed, failed or unsupported, and DETAIL to the reason.
check_start() {
    local output
    if ! check_memory "/proc/$OLD_PID" /proc/$$; then
        RESULT=unsupported DETAIL=${DETAIL%%;*}
    elif output=$(run_trial org.lockstep.server.StartCheck 2>&1 </dev/null 9<&-); then
        RESULT=passed DETAIL=''
    else
        RESULT=failed DETAIL=$(grep -vE '^[[:space:]]*(at |$)' <<<"$output" | tail -n 5)
        DETAIL=${DETAIL//$'\n'/; }
    fi
}

# Holds a lock on descriptor 9, which no process that outlives the script may inherit. Without flock, a file names the holder.
try_lock() {
    local file=$DATA_DIR/restart.lock holder
    exec 9<"$DATA_DIR"
    if command -v flock >/dev/null; then # has a fallback
        flock -n 9 || (($? != 1)) # has a fallback
        return
    fi
    if read -r holder 2>/dev/null <"$file"; then
        [[ $holder == "$$" || $(command_line "$holder") != *' restart '* ]] || return 1
        rm -f "$file"
    fi
    (umask 022 && set -C && echo $$ >"$file") 2>/dev/null || [[ ! -s $file ]]
}

lock_data_dir() {
    [[ -d $DATA_DIR ]] || return 0
    [[ -w $DATA_DIR ]] || die 1 "Error: cannot write to $DATA_DIR; run this as root or as the server's user."
    if ! try_lock || is_running "$PID_FILE.new"; then
        die 1 "Error: another restart of this server is in progress."
    fi
}

# Sets OLD_PID to the running server, and UNIT to its systemd service. Either may be empty.
find_old_process() {
    OLD_PID='' UNIT=''
    if is_running || find_user_of "$DATA_DIR"; then
        OLD_PID=$PID
        UNIT=$(sed -n 's,.*/\([^/]*\.service\)$,\1,p' "/proc/$OLD_PID/cgroup" 2>/dev/null | head -n 1)
        [[ -n $UNIT && $(unit_property "$UNIT" MainPID) == "$OLD_PID" ]] || UNIT=''
        [[ -n $UNIT ]] || is_running || die 1 "Error: process $OLD_PID runs in the foreground, as in a container," \
            "so only its supervisor can restart it."
        [[ -n $UNIT ]] || require_same_user
    elif [[ $CFG -ef $LOCKSTEP_HOME/conf/zoo.cfg \
        && $(unit_property lockstep.service ExecStart) == *"path=$LOCKSTEP_HOME/bin/zkServer.sh "* ]]; then
        UNIT=lockstep.service
    fi
}

# A server that root has restarted would leave files that its usual user cannot open.
require_same_user() {
    local uid
    uid=$(awk '$1 == "Uid:" { print $3 }' "/proc/$OLD_PID/status" 2>/dev/null || ps -o uid= -p "$OLD_PID" 2>/dev/null)
    uid=$((${uid:-$EUID}))
    ((uid == EUID)) || die 1 "Error: process $OLD_PID runs as $(id -un "$uid" 2>/dev/null || echo "uid $uid"); run this as that user."
}

unit_property() {
    systemctl show --value --property "$2" "$1" 2>/dev/null
}

# Asks for a turn to restart for as long as this script runs. RequestFiles.java describes the two files.
request_turn() {
    local request=$DATA_DIR/restart.request own_id=$((RANDOM << 30 | RANDOM << 15 | RANDOM | 1))
    REQUEST_ID=$own_id REQUESTED_AT=$SECONDS
    # The server's user must be able to read it, even if root writes it.
    (umask 022 && set -C && echo "$OLD_PID $own_id" >"$request.$own_id") && rename "$request.$own_id" "$request" || exit 1
    trap 'rm -f "$DATA_DIR/restart.request" "$DATA_DIR/restart.answer"' EXIT
    (while ! has_ended $$ && grep -qs " $own_id\$" "$request"; do
        touch -ch "$request"
        sleep 1
    done) </dev/null >/dev/null 2>&1 9<&- &
}

# Returns once the ensemble allows the restart.
await_turn() {
    local request=$DATA_DIR/restart.request began=$SECONDS answered=false shown='' id verdict reason
    trap - HUP INT TERM
    while :; do
        ! has_ended "$OLD_PID" || die 1 "Error: process $OLD_PID exited before its turn to restart; see its log."
        [[ -e $request ]] || die 1 "Error: the request to restart has expired, probably while this script was suspended." \
            "Run the command again."
        if read -r id verdict reason 2>/dev/null <"$DATA_DIR/restart.answer" && [[ $id == "$REQUEST_ID" ]]; then
            answered=true
            [[ $verdict != granted ]] || break
            [[ $verdict != refused ]] || die 1 "Error: $reason"
            [[ -z $reason || $reason == "$shown" ]] || echo "Waiting: $reason" >&2
            shown=${reason:-$shown}
        fi
        $answered || ((SECONDS - began < ANSWER_SECONDS)) || die 1 "Error: process $OLD_PID does not answer. It may" \
            "be starting, or belong to a release without --when-safe."
        check_timeout "$shown"
        sleep 0.2
    done
    [[ -z $reason ]] || echo "$reason" >&2
    # A new process carries on without the script, so an interrupted script must not return the grant early.
    trap 'trap - EXIT; exit 1' HUP INT TERM
}

# Exits if the time for --when-safe is up. $1 is what the restart has been waiting for, if that is known.
check_timeout() {
    ((SECONDS - REQUESTED_AT <= TIMEOUT)) || die "$TIMEOUT_EXIT_CODE" "Not restarted: no turn within $TIMEOUT s.${1:+ $1}"
}

# Prints how many MiB of heap a new server fills at once.
touched_heap() {
    ! user_sets '\+AlwaysPreTouch' || users_size "$LEAST_HEAP"
}

# check_memory OLD_PROCESS_DIRECTORY PARENT_DIRECTORY [HEAP_MIB]: sets RESULT and DETAIL and fails, if a new process in the parent's
# cgroup would not fit beside the old one. The kernel would kill the larger of the two, which is the one that serves.
check_memory() {
    local limit used needed=$((SUCCESSOR_MIB + ${3:-0}))
    limit=$(memory_and_swap_limit_bytes "$1")
    [[ -n $limit && $(<"$1/cgroup") == "$(<"$2/cgroup")" ]] || return 0
    limit=$((limit >> 20)) used=$(awk '/^(RssAnon|VmSwap):/ { sum += $2 } END { print int(sum / 1024) }' "$1/status")
    ((used + needed > limit)) || return 0
    RESULT=failed
    DETAIL="the server uses $used of $limit MiB, and a second process needs $needed MiB or more;"
    DETAIL+=" raise the memory limit, or leave out --keep-clients"
    return 1
}

# Prints RESULT and DETAIL of a handover. Returns 1 if another attempt or an ordinary restart must follow.
report_handover() {
    case $RESULT in
        serving | waiting)
            echo "STARTED ($DETAIL)"
            [[ $RESULT == serving ]] || echo "The new process is waiting for a majority of the voters." >&2
            ;;
        failed)
            echo FAILED
            die 1 "Error: ${DETAIL%.}. The old process $OLD_PID keeps running."
            ;;
        postponed)
            echo POSTPONED
            return 1
            ;;
        *)
            LC_ALL=C tr '[:lower:]' '[:upper:]' <<<"$RESULT"
            echo "Clients cannot be kept: ${DETAIL%.}. Doing an ordinary restart." >&2
            return 1
            ;;
    esac
}

# The new process has its own output and pid file until it has taken over.
hand_over_in_background() {
    require_directories
    build_successor_command "$DATA_DIR/restart.status"
    # Without that file, nothing could stop the new process.
    : 2>/dev/null >"$PID_FILE.new" || die 1 "Error: cannot create $PID_FILE.new. The old process $OLD_PID keeps running."
    { : >"$OUT.new" && launch_successor >>"$OUT.new" 2>&1; } || die 1 "Error: cannot write $OUT.new; set ZOO_LOG_DIR to a writable directory."
    echo -n "$NEW_PID" >"$PID_FILE.new"
    await_handover
    if [[ $RESULT == serving || $RESULT == waiting ]]; then
        adopt_successor
    else
        rm -f "$PID_FILE.new"
        mv -f "$OUT.new" "$OUT.failed"
        [[ $RESULT == unsupported ]] || DETAIL="${DETAIL%.} (see $OUT.failed)"
    fi
}

# Only systemd can start a process in the service's cgroup and sandbox while the old one runs: as its reload command.
# $1 is "check" for check_start. Otherwise it is the REQUEST_ID of a handover. Sets RESULT and DETAIL.
ask_unit() {
    local directory
    directory=$(unit_property "$UNIT" RuntimeDirectory)
    if [[ -z $directory || $(unit_property "$UNIT" ExecReload) != *' service-reload'* ]]; then
        RESULT=unsupported DETAIL="$UNIT lacks the ExecReload and RuntimeDirectory of the packaged unit"
        return
    fi
    directory=/run/${directory%% *}
    rm -f "$directory/keep-clients" "$directory/keep-clients.result"
    (umask 022 && set -C && echo "$1" >"$directory/keep-clients") || exit 1
    systemctl --quiet reload "$UNIT"
    rm -f "$directory/keep-clients"
    if read -r RESULT DETAIL 2>/dev/null <"$directory/keep-clients.result"; then
        [[ $RESULT != failed || $1 == check ]] || DETAIL="${DETAIL%.} (see journalctl -u $UNIT)"
    elif [[ $(unit_property "$UNIT" MainPID) == "$OLD_PID" ]]; then
        RESULT=failed DETAIL="the reload of $UNIT failed (see journalctl -u $UNIT)"
    else
        # systemd has stopped the service, and removed the directory.
        RESULT=aborted DETAIL="the new process exited during the handover"
    fi
}

# The unit's ExecReload. It makes the server read its configuration, unless ask_unit has left its mark.
service_reload() {
    local directory=${RUNTIME_DIRECTORY:-}
    directory=${directory%%:*}
    OLD_PID=${MAINPID:-}
    [[ -n $OLD_PID ]] || die 1 "Error: only systemd runs service-reload; use reload."
    if [[ -z $directory || ! -e $directory/keep-clients ]]; then
        kill -HUP "$OLD_PID"
        return
    fi
    read -r REQUEST_ID 2>/dev/null <"$directory/keep-clients" || REQUEST_ID=''
    rm -f "$directory/keep-clients"
    if [[ $REQUEST_ID == check ]]; then
        check_start
        echo "$RESULT $DETAIL" >"$directory/keep-clients.result"
        return
    fi
    build_successor_command "$directory/status"
    launch_successor
    await_handover
    echo "$RESULT $DETAIL" >"$directory/keep-clients.result"
    [[ $RESULT == serving || $RESULT == waiting ]]
}

# Sets CMD for a server that takes over from OLD_PID, and STATUS_FILE to $1, where it reports the outcome.
build_successor_command() {
    local word words=() exports=()
    STATUS_FILE=$1
    rm -f "$STATUS_FILE" "$STATUS_FILE.begun"
    ready_server
    build_command
    mkdir -p "$ZOO_LOG_DIR" 2>/dev/null
    [[ -z $REQUEST_ID ]] || words=("-Dlockstep.handover.turn=$REQUEST_ID")
    for word in "${CMD[@]:1}"; do
        # The JVM would bind the JMX port at once. The server opens it when the old process has exited.
        if [[ $word == -Dcom.sun.management.* ]]; then
            word=-Dlockstep.deferred.${word#-D}
            exports=(--add-exports=jdk.management.agent/jdk.internal.agent=ALL-UNNAMED)
        fi
        words+=("$word")
    done
    CMD=("$JAVA" "-Dlockstep.handover.status=$STATUS_FILE" "-Dlockstep.handover.pid=$OLD_PID" "${exports[@]}" "${words[@]}")
}

# Sets NEW_PID. The process becomes an orphan at once, because systemd sees only the exits of its own children.
launch_successor() {
    NEW_PID=$(launch_detached >&3 3>&- 9<&- && echo $!)
} 3>&1

# Sets RESULT to serving, waiting, failed or postponed (the old process goes on), unsupported or aborted, and DETAIL to
# the reason.
await_handover() {
    local began=$SECONDS leaving=$NEW_PID beat='' last_beat='' silent_tenths=0
    RESULT='' DETAIL="the new process exited without giving a reason"
    echo 2>/dev/null >"$STATUS_FILE.probe"
    until [[ -s $STATUS_FILE ]] || has_ended "$NEW_PID"; do
        if [[ ! -e $STATUS_FILE.begun ]] && ((SECONDS - began > WARM_UP_SECONDS)); then
            kill -KILL "$NEW_PID"
            DETAIL="the new process was not ready within $WARM_UP_SECONDS s"
        fi
        # A frozen process keeps its clients' sockets open. Counting rounds ignores a pause of the whole machine.
        read -r beat 2>/dev/null <"$STATUS_FILE.begun"
        # The script overwrites a file too, so that a disk that stalls or refuses the heartbeat also stops its count.
        [[ -n $beat && $beat == "$last_beat" ]] && echo 2>/dev/null 1<>"$STATUS_FILE.probe" || silent_tenths=0
        last_beat=$beat
        if ((++silent_tenths == FROZEN_TENTHS)); then
            kill -KILL "$NEW_PID"
            DETAIL="the new process stopped responding, and was killed"
        fi
        sleep 0.1
    done
    [[ ! -s $STATUS_FILE ]] || read -r RESULT DETAIL <"$STATUS_FILE"
    RESULT=${RESULT%:}
    [[ $RESULT != serving && $RESULT != waiting ]] || leaving=$OLD_PID
    await_exit "$leaving"
    if [[ $leaving == "$OLD_PID" ]] && has_ended "$NEW_PID"; then
        RESULT=aborted DETAIL="the new process exited after it had taken over"
    elif [[ -z $RESULT && -e $STATUS_FILE.begun ]]; then
        RESULT=aborted
    elif [[ -z $RESULT || $RESULT == failed ]]; then
        if has_ended "$OLD_PID"; then RESULT=aborted; else RESULT=failed; fi
    fi
    [[ $RESULT != aborted ]] || await_exit "$OLD_PID"
    rm -f "$STATUS_FILE" "$STATUS_FILE.begun" "$STATUS_FILE.probe"
}

# Waits as long as stop would.
await_exit() {
    local tenth
    for ((tenth = 0; tenth < STOP_TENTHS; tenth++)); do
        ! has_ended "$1" || break
        sleep 0.1
    done
}

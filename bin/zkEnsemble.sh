#!/usr/bin/env bash
# A local ensemble, for trying out: all servers on this machine, on the loopback address. For real servers see docs/getting-started/three-hosts.md.
# Each server has a directory DIR/N with its zoo.cfg, its data and its logs, and is run by bin/zkServer.sh.
self=${BASH_SOURCE[0]}
while [[ -L $self ]]; do link=$(readlink "$self") && [[ $link == /* ]] && self=$link || self=$(dirname "$self")/$link; done
# shellcheck source=bin/common.bash
. "$(dirname "$self")/common.bash"
# shellcheck source=bin/zkEnv.sh
. "$LOCKSTEP_HOME/bin/zkEnv.sh"

readonly SERVER_SCRIPT=$LOCKSTEP_HOME/bin/zkServer.sh
readonly HOST=127.0.0.1
readonly SERVERS_MAX=9
readonly SERVE_TENTHS=${ZK_ENSEMBLE_WAIT_TENTHS:-300}
readonly KILL_TENTHS=50
readonly PORT_STEP=10
readonly PORT_TRIES=100

usage() {
    cat <<'TEXT'
Usage: zkEnsemble.sh COMMAND [OPTION...] [DIR]
Runs a trial ensemble on this machine's loopback address.

Commands:
  start     create the ensemble if DIR has none, start stopped servers, and wait until all are serving
  stop      stop all servers
  restart   stop, then start
  status    show each server's id, pid, ports, role and view
  kill N    kill server N with SIGKILL; start brings it back
  logs      show the end of each server's log; -f follows the logs

Options for creating an ensemble:
  -n COUNT       number of servers, 1 to 9 (default 3)
  -p PORT        client port of the first server (default 2181, or the next free one)
  -s KEY=VALUE   add a line to every zoo.cfg; can be repeated

Other options:
  -h, --help     show this help
  --version      print the version

DIR defaults to ensemble-data/ in the installation.
TEXT
}

# Sets COMMAND, VICTIM, COUNT, FIRST_PORT, SETTINGS, FOLLOW and DIR from the command line.
parse_arguments() {
    local word
    COMMAND=${1:-} VICTIM='' COUNT='' FIRST_PORT='' FOLLOW='' DIR=''
    SETTINGS=()
    for word in "$@"; do
        if [[ $word == -h || $word == --help || $COMMAND == help ]]; then
            usage
            exit 0
        fi
        [[ $word != --version ]] || print_version
    done
    case $COMMAND in
        start | stop | restart | status | kill | logs) shift ;;
        '')
            usage >&2
            exit 1
            ;;
        -[npsf]) die 1 "Error: $COMMAND must come after the command; see ${0##*/} --help." ;;
        -*) unknown option "$COMMAND" --help --version start stop restart status kill logs ;;
        *) unknown command "$COMMAND" start stop restart status kill logs ;;
    esac
    if [[ $COMMAND == kill ]]; then
        [[ ${1:-} =~ ^[0-9]+$ ]] || die 1 "Error: kill needs the number of a server, as in: $0 kill 2"
        VICTIM=$1
        shift
    fi
    while (($# > 0)); do
        case $1 in
            -n | -p | -s)
                (($# > 1)) || die 1 "Error: $1 needs a value"
                case $1 in
                    -n) COUNT=$2 ;;
                    -p) FIRST_PORT=$2 ;;
                    -s) SETTINGS+=("$2") ;;
                esac
                shift
                ;;
            -f) FOLLOW=-F ;;
            -*) unknown option "$1" --help --version ;;
            *)
                [[ -z $DIR ]] || die 1 "Error: two directories given, $DIR and $1; give only one"
                DIR=$1
                ;;
        esac
        shift
    done
    check_arguments
}

check_arguments() {
    local setting
    [[ -z $COUNT || $COUNT =~ ^[1-$SERVERS_MAX]$ ]] || die 1 "Error: -n $COUNT is not a number of servers from 1 to $SERVERS_MAX"
    [[ -z $FIRST_PORT ]] || { [[ $FIRST_PORT =~ ^[1-9][0-9]{0,4}$ ]] && ((FIRST_PORT + SERVERS_MAX < 65536)); } \
        || die 1 "Error: -p $FIRST_PORT is not a port"
    for setting in "${SETTINGS[@]}"; do
        [[ $setting == ?*=* ]] || die 1 "Error: -s $setting is not of the form KEY=VALUE"
    done
    DIR=$(real_path "${DIR:-$LOCKSTEP_HOME/ensemble-data}")
}

# Prints the ids of the servers that DIR holds, in order; nothing when it holds none.
ids() {
    local id
    for ((id = 1; id <= SERVERS_MAX; id++)); do
        [[ ! -f $DIR/$id/zoo.cfg ]] || echo "$id"
    done
}

require_ensemble() {
    [[ -n $(ids) ]] || die 1 "Error: there is no ensemble in $DIR; make one with: $0 start $DIR"
}

# False for a port that somebody listens on, and for one that this ensemble will.
is_free() {
    [[ " $TAKEN " != *" $1 "* ]] && ! (exec 3<>"/dev/tcp/$HOST/$1") 2>/dev/null
}

# Sets BLOCK to the first port of COUNT free ones in a row, at $1 or behind it, and adds them to TAKEN.
find_ports() {
    local try port
    BLOCK=$1
    for ((try = 0; try < PORT_TRIES; try++)); do
        for ((port = BLOCK; port < BLOCK + COUNT; port++)); do
            if ! is_free "$port"; then
                BLOCK=$((port + PORT_STEP))
                continue 2
            fi
        done
        for ((port = BLOCK; port < BLOCK + COUNT; port++)); do TAKEN+=" $port"; done
        return 0
    done
    die 1 "Error: cannot find $COUNT consecutive free ports at or above $1"
}

# Writes the configuration of COUNT servers below DIR, all or nothing: the directories appear when everything is in them.
make_ensemble() {
    local clients quorum election id lines=() made
    COUNT=${COUNT:-3} TAKEN=''
    find_ports "${FIRST_PORT:-2181}"
    clients=$BLOCK
    [[ -z $FIRST_PORT || $clients == "$FIRST_PORT" ]] \
        || die 1 "Error: ports $FIRST_PORT to $((FIRST_PORT + COUNT - 1)) are not all free; choose another -p"
    # Two ensembles that are made at the same moment need a ZK_ENSEMBLE_PORTS_FROM each.
    find_ports "${ZK_ENSEMBLE_PORTS_FROM:-2888}"
    quorum=$BLOCK
    find_ports "${ZK_ENSEMBLE_PORTS_FROM:-3888}"
    election=$BLOCK
    find_ports "${ZK_ENSEMBLE_PORTS_FROM:-8080}"
    ADMIN_PORT=$BLOCK
    for ((id = 1; id <= COUNT; id++)); do
        lines+=("server.$id=$HOST:$((quorum + id - 1)):$((election + id - 1));$HOST:$((clients + id - 1))")
    done
    mkdir -p "$DIR" && made=$(mktemp -d "$DIR/.new.XXXXXX") || die 1 "Error: cannot write to $DIR; choose another directory"
    for ((id = 1; id <= COUNT; id++)); do
        mkdir -p "$made/$id/data" "$made/$id/logs" \
            && echo "$id" >"$made/$id/data/myid" \
            && print_config "$id" "${lines[@]}" >"$made/$id/zoo.cfg" || die 1 "Error: cannot write to $made"
    done
    mv "$made"/[1-9] "$DIR/" && rmdir "$made" || die 1 "Error: cannot create $DIR/1 to $DIR/$COUNT"
    echo "made an ensemble of $COUNT in $DIR"
}

# print_config ID SERVER_LINE...
print_config() {
    local id=$1 data
    shift
    # Escaped, so that no part of the path is read as a comment.
    # shellcheck disable=SC2001
    data=$(sed 's/[\\#;]/\\&/g' <<<"$DIR/$id/data")
    printf '%s\n' "# Server $id of a local ensemble, made by zkEnsemble.sh. It may be edited while the server is stopped." \
        tickTime=2000 initLimit=10 syncLimit=5 "dataDir=$data" maxClientCnxns=0 '4lw.commands.whitelist=*' \
        "admin.serverAddress=$HOST" "admin.serverPort=$((ADMIN_PORT + id - 1))" \
        "${SETTINGS[@]}" '' '# The same on every server.' "$@"
}

# server ID COMMAND: bin/zkServer.sh for one server.
server() {
    ZOO_LOG_DIR=$DIR/$1/logs ZOOPIDFILE='' "$SERVER_SCRIPT" "$2" "$DIR/$1/zoo.cfg" 2>&1
}

# Sets PID to the process of server $1; false when it does not run.
find_pid() {
    local file=$DIR/$1/data/zookeeper_server.pid
    [[ -f $file ]] || return 1
    PID=$(<"$file")
    # After a reboot the number may be somebody else's.
    [[ $PID =~ ^[0-9]+$ && $(command_line "$PID") == *" $DIR/$1/zoo.cfg "* ]]
}

log_of() {
    local file
    for file in "$DIR/$1/logs/"*.out; do
        [[ ! -f $file ]] || echo "$file"
    done
}

# Sets PORTS to the host:port for servers and CLIENTS to that for clients of server $1.
find_addresses() {
    local line
    line=$(cfg_value "server.$1" "$DIR/$1/zoo.cfg")
    CLIENTS=${line#*;}
    PORTS=${line%%;*}
    PORTS=${PORTS%:participant}
    PORTS=${PORTS%:observer}
    PORTS=${PORTS%:*}
}

start() {
    local id pids=() failed=0 have
    have=$(ids | grep -c .)
    if ((have == 0)); then
        make_ensemble
    elif [[ -n $COUNT$FIRST_PORT || ${#SETTINGS[@]} -gt 0 ]]; then
        if [[ -n $FIRST_PORT || ${#SETTINGS[@]} -gt 0 || $COUNT != "$have" ]]; then
            die 1 "Error: $DIR holds an ensemble of $have already, but -n, -p and -s apply only to a new one;" \
                "remove them, or choose another directory"
        fi
    fi
    # Builds what is not built, once and not in every server at a time.
    "$SERVER_SCRIPT" version >/dev/null || exit 1
    for id in $(ids); do
        if find_pid "$id"; then
            echo "server $id is already running as process $PID"
        else
            server "$id" start >"$DIR/$id/logs/start.txt" </dev/null &
            pids+=("$id:$!")
        fi
    done
    for id in "${pids[@]}"; do
        if ! wait "${id#*:}"; then
            echo "server ${id%:*} did not start:" >&2
            sed 's/^/    /' "$DIR/${id%:*}/logs/start.txt" >&2
            failed=1
        fi
    done
    ((failed == 0)) || exit 1
    await_serving
    print_web_page
    status
}

# Prints the address of the first server's web page, which shows the whole ensemble.
print_web_page() {
    local file enabled host port scheme=http
    file=$DIR/$(ids | head -n 1)/zoo.cfg
    enabled=$(cfg_value admin.enableServer "$file")
    host=$(cfg_value admin.serverAddress "$file")
    port=$(cfg_value admin.serverPort "$file")
    [[ ${enabled:-true} == [Tt][Rr][Uu][Ee] && $port != 0 ]] || return 0
    [[ $(cfg_value admin.forceHttps "$file") != [Tt][Rr][Uu][Ee] ]] || scheme=https
    case $host in
        '' | 0.0.0.0 | ::) host=$HOST ;;
        [!\[]*:* | :*) host=[$host] ;;
    esac
    echo "web page: $scheme://$host:${port:-8080}/"
}

# Waits until every server serves clients; those that do not are named by status.
await_serving() {
    local id tenth
    for ((tenth = 0; tenth < SERVE_TENTHS; tenth += 2)); do
        for id in $(ids); do
            server "$id" status >/dev/null || {
                sleep 0.2
                continue 2
            }
        done
        return 0
    done
}

stop() {
    local id pids=() failed=0
    for id in $(ids); do
        server "$id" stop >"$DIR/$id/logs/stop.txt" </dev/null &
        pids+=("$id:$!")
    done
    for id in "${pids[@]}"; do
        if wait "${id#*:}"; then
            echo "server ${id%:*} is stopped"
        else
            echo "server ${id%:*}: $(tail -n 1 "$DIR/${id%:*}/logs/stop.txt")" >&2
            failed=1
        fi
    done
    return $failed
}

# Prints the table; false unless every server serves.
status() {
    local id answer mode view pid all='' failed=0 column=mode
    # Scripts read ZooKeeper's modes.
    [[ ! -t 0 || ! -t 1 ]] || column=role
    printf '%-3s %-8s %-21s %-21s %-12s %s\n' id pid clients servers $column view
    for id in $(ids); do
        find_addresses "$id"
        all+=,$CLIENTS mode=down view='' pid=-
        if find_pid "$id"; then
            pid=$PID mode='not serving'
        fi
        if answer=$(server "$id" status); then
            mode=$(sed -n 's/^Mode: //p' <<<"$answer")
            view=$(sed -n 's/^View: //p' <<<"$answer")
            case $column:$mode:$view in
                role:*'; rank '*) mode=member ;;
                role:follower:*) mode=standby ;;
            esac
        else
            failed=1
        fi
        printf '%-3s %-8s %-21s %-21s %-12s %s\n' "$id" "$pid" "$CLIENTS" "$PORTS" "$mode" "$view" | sed 's/ *$//'
        [[ $mode != 'not serving' ]] || tail -n 1 "$(log_of "$id" | tail -n 1)" 2>/dev/null | sed 's/^/    last log line: /'
    done
    if ((failed == 0)); then
        echo "connect with: bin/zkCli.sh -server ${all#,}"
    else
        echo "not every server serves clients; see: $0 logs $DIR" >&2
    fi
    return $failed
}

kill_server() {
    [[ -f $DIR/$VICTIM/zoo.cfg ]] || die 1 "Error: $DIR has no server $VICTIM; it has: $(ids | tr '\n' ' ')"
    find_pid "$VICTIM" || die 1 "Error: server $VICTIM is not running"
    kill -9 "$PID" || die 1 "Error: cannot kill process $PID of server $VICTIM"
    local tenth
    for ((tenth = 0; tenth < KILL_TENTHS; tenth++)); do
        kill -0 "$PID" 2>/dev/null || break
        sleep 0.1
    done
    echo "server $VICTIM (process $PID) is killed; bring it back with: $0 start $DIR"
}

logs() {
    local id file files=()
    for id in $(ids); do
        while IFS= read -r file; do [[ -z $file ]] || files+=("$file"); done <<<"$(log_of "$id")"
    done
    ((${#files[@]} > 0)) || die 1 "Error: no server in $DIR has been started yet"
    exec tail -n 20 ${FOLLOW:+"$FOLLOW"} "${files[@]}"
}

parse_arguments "$@"
[[ $COMMAND == start ]] || require_ensemble
case $COMMAND in
    start) start ;;
    stop) stop ;;
    restart)
        for id in $(ids); do server "$id" check-restart >&2 || exit 1; done
        stop || exit 1
        start
        ;;
    status) status ;;
    kill) kill_server ;;
    logs) logs ;;
esac

# Sourced, at the top of the repository, by what runs whole servers in the guest, and there by what does it.
# shellcheck shell=bash disable=SC2034

# One processor or two, emulated, for three JVMs: so servers do not poll, and nobody is suspected for a second of silence.
readonly SERVER_SETTINGS=(transport=rdma rdma.ringBytes=1m rdma.polling=event failureTimeout=4000 lagTimeout=off
    admin.enableServer=false heartbeatMillis=500 loneClientSpinMicros=0)
SERVER_ENVIRONMENT=(${JAVA_HOME:+"JAVA_HOME=$JAVA_HOME"} ZK_SERVER_HEAP=256
    "SERVER_JVMFLAGS=-Dlockstep.rdma.bridge=$PWD/rdma/native/build/linux-$(uname -m)/liblockstep-rdma.so -XX:+UseSerialGC \
-XX:TieredStopAtLevel=1")
readonly WORK=/tmp/servers

# Builds the bridge, and the archive of the server's classes: with it servers start in half the time.
prepare_servers() {
    rdma/guest/prepare.sh
    make -s -C rdma/native all
    bin/zkServer.sh prepare
}

# ---- in the guest: SERVERS holds the server.N lines

declare -A PIDS

fail() {
    exec >&2
    echo "FAILED after $SECONDS s: $*"
    tail -n 25 "$WORK"/*/logs/* 2>/dev/null || true
    exit 1
}

# start_server ID SETTING...: without asking whether it has started, since each look takes processor time from it.
start_server() {
    local id=$1 dir=$WORK/$1
    shift
    mkdir -p "$dir/data" "$dir/logs"
    echo "$id" >"$dir/data/myid"
    printf '%s\n' tickTime=2000 initLimit=10 syncLimit=5 "dataDir=$dir/data" '4lw.commands.whitelist=*' \
        "${SERVERS[@]}" "${SERVER_SETTINGS[@]}" "$@" >"$dir/zoo.cfg"
    ZOO_LOG_DIR=$dir/logs bin/zkServer.sh start-foreground "$dir/zoo.cfg" >>"$dir/logs/out" 2>&1 &
    PIDS[$id]=$!
}

# address ID: the host:port for clients in its line.
address() {
    local line
    for line in "${SERVERS[@]}"; do
        [[ $line != "server.$1="* ]] || echo "${line##*;}"
    done
}

# metric ID NAME: a value of mntr; nothing when the server does not answer.
metric() {
    local at
    at=$(address "$1")
    { exec 3<>"/dev/tcp/${at%:*}/${at#*:}" && printf mntr >&3 && awk -v name="zk_$2" '$1 == name {print $2}' <&3; } 2>/dev/null \
        || true
    exec 3<&- 3>&-
}

# await_metric NAME VALUE ID...: until each of these servers reports that value. Each question costs the guest about a second.
await_metric() {
    local name=$1 value=$2 id tries
    shift 2
    for ((tries = 0; tries < 150; tries++)); do
        sleep 3
        for id in "$@"; do [[ $(metric "$id" "$name") == "$value" ]] || continue 2; done
        return
    done
    fail "waited in vain for servers $* to report $name $value"
}

# begin_cli ID: starts the one zkCli of the run, at that server; each start of one takes seconds in the guest.
begin_cli() {
    mkfifo "$WORK/cli.in"
    bin/zkCli.sh -server "$(address "$1")" <"$WORK/cli.in" >"$WORK/cli" 2>&1 &
    exec 4>"$WORK/cli.in"
}

# cli COMMAND...: has zkCli run them one after the other, and prints what it answers.
cli() {
    local end=/answer-$SRANDOM from tries
    from=$(wc -c <"$WORK/cli")
    printf '%s\n' "$@" "ls $end" >&4
    for ((tries = 0; tries < 480; tries++)); do
        if grep -q "Node does not exist: $end\$" "$WORK/cli"; then
            tail -c "+$((from + 1))" "$WORK/cli"
            return
        fi
        sleep 0.5
    done
    tail -n 20 "$WORK/cli" >&2
    fail "zkCli does not answer: $*"
}

# shows VALUE: whether that is a line of the input, all of which is read.
shows() {
    grep -x "$1" >/dev/null
}

#!/usr/bin/env bash
# Sourced by the tests on real platforms. CLIENT_CLASSPATH must name this module's test classes and an installation's jars.

say() { echo "== $* ($SECONDS s)"; }

fail() {
    echo "FAILED: $*" >&2
    exit 1
}

set -E
trap '((BASH_SUBSHELL > 0)) || echo "FAILED: ${BASH_SOURCE[0]##*/}:$LINENO: $BASH_COMMAND" >&2' ERR

# await WHAT COMMAND...: repeats the command until it succeeds, for up to PATIENCE seconds.
await() {
    local deadline=$((SECONDS + ${PATIENCE:-180}))
    until "${@:2}"; do
        ((SECONDS < deadline)) || fail "timed out waiting until $1"
        sleep 0.5
    done
}

# Reads a server's log. Other warnings are left out, because a busy machine causes some.
assert_nothing_denied() {
    if grep -E ' ERROR |Cannot use '; then fail "the server lacks something"; fi
}

# run_java CLASS ARGUMENT...: runs a program of this module. CLIENT_FLAGS has further flags for the JVM.
run_java() {
    # shellcheck disable=SC2086
    java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider \
        -Dslf4j.internal.verbosity=ERROR ${CLIENT_FLAGS:-} -cp "$CLIENT_CLASSPATH" "org.lockstep.dist.$1" "${@:2}"
}

# start_clients ADDRESS: see Clients.java.
start_clients() {
    coproc CLIENTS { run_java Clients "$1"; }
    await_writes
}

# Waits until every client has written again. Sets DISCONNECTIONS and GAP_MILLIS, which count since the previous call.
await_writes() {
    [[ -n ${CLIENTS_PID:-} ]] || fail "a client has lost its session or a write"
    echo >&"${CLIENTS[1]}"
    read -r -t "${PATIENCE:-180}" DISCONNECTIONS GAP_MILLIS <&"${CLIENTS[0]}" || fail "the clients have stopped writing"
    echo "the clients write: $DISCONNECTIONS disconnections, at most $GAP_MILLIS ms without a write"
}

stop_clients() {
    await_writes
    local input=${CLIENTS[1]} pid=$CLIENTS_PID
    exec {input}>&-
    wait "$pid"
}

# property NAME: prints a property of the systemd unit UNIT.
property() { systemctl show --value --property "$1" "${UNIT:-lockstep}"; }

keep_clients() {
    local old
    old=$(property MainPID)
    await_writes
    zkServer.sh restart --when-safe --keep-clients
    await_writes
    ((DISCONNECTIONS == 0 && $(property MainPID) != old))
    [[ $(property ActiveState) == active && $(property NRestarts) == 0 ]]
}

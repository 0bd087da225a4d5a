#!/usr/bin/env bash
# In one of two guests: servers 1 and 2, or server 3; see rdma/guest/two.sh.
set -euo pipefail

# shellcheck source=rdma/guest/server-start.sh
. rdma/guest/server-start.sh

readonly SENT_PACKETS=/sys/class/infiniband/rxe0/ports/1/hw_counters/sent_pkts
readonly SERVERS=('server.1=10.9.9.1:2888:3888;10.9.9.1:2181' 'server.2=10.9.9.1:2889:3889;10.9.9.1:2182'
    'server.3=10.9.9.2:2888:3888;10.9.9.2:2181')

if [[ $1 == 2 ]]; then
    start_server 3 rdma.address=10.9.9.2
    tail -n +1 -F "$WORK/3/logs/out" 2>/dev/null &
    wait "${PIDS[3]}" || true
    fail "server 3 has ended"
fi
start_server 1 rdma.address=10.9.9.1
start_server 2 rdma.address=10.9.9.1
await_metric lockstep_rdma_lanes 2 1 2
packets=$(<"$SENT_PACKETS")
begin_cli 1
commands=("create /a one")
for i in {1..10}; do commands+=("set /a $(printf 'x%.0s' {1..4000})$i"); done
cli "${commands[@]}" "set /a two" "get /a" | shows two || fail "server 1 does not show what it was told"
sent=$(metric 1 lockstep_rdma_bytes_sent) slots=$(metric 1 lockstep_rdma_slots_sent)
((slots >= 22 && sent > 2 * 10 * 4000)) || fail "server 1 has sent $slots slots, $sent bytes over RDMA"
(($(<"$SENT_PACKETS") - packets > sent / 4096)) || fail "the device has not sent them"
echo "ok: after $SECONDS s: three servers in two guests; server 1 has sent $slots slots in $sent bytes over RDMA"

kill "${PIDS[2]}"
wait "${PIDS[2]}" || true
cli "set /a three" >/dev/null
start_server 2 rdma.address=10.9.9.1 standby=true
await_metric lockstep_standby 1 2
cli "connect $(address 2)" "get /a" "set /a four" | shows three || fail "server 2 does not show what it has missed"
echo "ok: after $SECONDS s: server 2 was stopped, and serves as standby"

touch "$GUEST_OUT/ready"
await_metric lockstep_standby 0 2
await_metric lockstep_rdma_lanes 1 1 2
cli "connect $(address 1)" "get /a" "set /a five" "get /a" | grep -cx 'four\|five' | shows 2 \
    || fail "server 1 does not show what it and server 2 were told"
echo "ok: after $SECONDS s: the other guest is gone, and the standby has taken its place"

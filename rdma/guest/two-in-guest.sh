#!/usr/bin/env bash
# In one of two guests: servers 1 and 2, or server 3; see rdma/guest/two.sh.
set -euo pipefail

# shellcheck source=rdma/guest/server-start.sh
. rdma/guest/server-start.sh

readonly SENT_PACKETS=/sys/class/infiniband/rxe0/ports/1/hw_counters/sent_pkts
readonly SERVERS=('server.1=10.9.9.1:2888:3888;10.9.9.1:2181' 'server.2=10.9.9.1:2889:3889;10.9.9.1:2182'
    'server.3=10.9.9.2:2888:3888;10.9.9.2:2181')

second_guest() {
    # The others dial, so their smaller MTU counts and RDMA works. The doctor must notice the difference all the same.
    ip link set eth0 mtu 9000
    start_service 3
    tail -n +1 -F "$WORK"/3/logs/{out,systemd} 2>/dev/null &

    await_file run-doctor
    for _ in 1 2 3; do # on a busy emulator, the doctor's connection can time out
        env -C / "JAVA_TOOL_OPTIONS=-XX:SharedArchiveFile=$INSTALLED/guest.jsa" "$INSTALLED/bin/zkServer.sh" doctor \
            >"$WORK/doctor" 2>&1 || true
        grep -q 'not checked for server 1' "$WORK/doctor" || break
    done
    mv "$WORK/doctor" "$GUEST_OUT/doctor.part"
    mv "$GUEST_OUT/doctor.part" "$GUEST_OUT/doctor"

    await_file stop-service
    service 3 stop
    await_file start-service
    service 3 start
    wait "${PIDS[3]}" || true
    fail "systemd has ended"
}

first_guest() {
    local packets line
    # Server 2 is dialed by server 1 and dials server 3, so the old release is tested in both roles.
    start_server 1
    start_old_server 2 rdma.address=10.9.9.1
    await_metric lockstep_rdma_lanes 2 1 2 3
    echo "ok: after $SECONDS s: RDMA between a server from the package, one under systemd in the other guest, and one of the last release"
    packets=$(<"$SENT_PACKETS")
    replace_over_rdma 1 '' one
    replace_over_rdma 2 one two
    (($(<"$SENT_PACKETS") - packets > 2 * 2 * 10 * 10000 / 4096)) || fail "the device has not sent the writes"
    echo "ok: after $SECONDS s: both releases have replicated their writes over RDMA"

    touch "$GUEST_OUT/run-doctor"
    kill "${PIDS[2]}"
    wait "${PIDS[2]}" || true
    replace 3 two three
    start_server 2 rdma.address=10.9.9.1 standby=true
    await_metric lockstep_standby 1 2
    replace 2 three four
    echo "ok: after $SECONDS s: server 2 was upgraded, and serves as standby"

    await_file doctor
    for line in 'ok +RDMA device +10.9.9.2 .rxe0/1. on eth0 is usable for server 1' 'ok +locked memory' \
        'ok +RDMA device +10.9.7.2 .bnxt_re0/1. is active but unused' 'warn +RDMA MTU +.* server 1 accepts only 1500,'; do
        grep -Eq "^$line" "$GUEST_OUT/doctor" || fail "the doctor did not print '$line': $(<"$GUEST_OUT/doctor")"
    done
    echo "ok: after $SECONDS s: the doctor has checked the device, the MTU and locked memory"

    touch "$GUEST_OUT/stop-service"
    await_metric lockstep_standby 0 2
    touch "$GUEST_OUT/start-service"
    await_metric lockstep_standby 1 2
    await_metric lockstep_rdma_lanes 1 1 3
    echo "ok: after $SECONDS s: systemd has stopped and started server 3, and the standby stood in meanwhile"

    touch "$GUEST_OUT/ready"
    await_metric lockstep_standby 0 2
    await_metric lockstep_rdma_lanes 1 1 2
    replace 1 four five
    echo "ok: after $SECONDS s: the other guest is gone, and the standby has taken its place"
}

# The first device by name is active, but leads nowhere.
ip link add eth7 up type dummy
ip address add "10.9.7.$1/24" dev eth7
rdma link add bnxt_re0 type rxe netdev eth7

install_package
if [[ $1 == 1 ]]; then first_guest; else second_guest; fi

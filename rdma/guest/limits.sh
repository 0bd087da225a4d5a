#!/usr/bin/env bash
# In the guest: checks that zkServer.sh finds its limits under cgroup v2, whose controllers the host may lack.
set -euo pipefail
[[ -d /run/guest ]] || { echo "Usage: rdma/guest/run.sh $0" >&2; exit 2; }

readonly INSTALLED=/usr/share/lockstep CGROUPS=/sys/fs/cgroup UNITS=/run/units COMMAND_FILE=/run/java-command

# expect PLACE FLAG...
expect() {
    local flag
    for flag in "${@:2}"; do
        grep -qF -- " $flag " "$COMMAND_FILE" || { echo "FAILED: no $flag in $1: $(<"$COMMAND_FILE")" >&2; exit 1; }
    done
    echo "ok: after $SECONDS s: the start script has found the cgroup v2 limits of $1"
}

in_container() (
    mkdir "$CGROUPS/container"
    echo 150000 100000 >"$CGROUPS/container/cpu.max"
    echo 512M >"$CGROUPS/container/memory.max"
    echo "$BASHPID" >"$CGROUPS/container/cgroup.procs"
    unshare --cgroup --mount sh -c "umount $CGROUPS && mount -t cgroup2 cgroup2 $CGROUPS && $INSTALLED/bin/zkServer.sh print-cmd"
)

# The packaged unit, with its sandbox. It runs as root, because other users may have no access to the JDK.
in_service() {
    mkdir -p "$UNITS/lockstep.service.d"
    cp tools/dist/src/deb/lockstep.service "$UNITS"
    cat >"$UNITS/lockstep.service.d/limits.conf" <<UNIT
[Unit]
DefaultDependencies=no
SuccessAction=exit-force
FailureAction=exit-force
[Service]
CPUQuota=49%
MemoryMax=384M
Type=oneshot
Restart=no
User=root
Group=root
Environment="PATH=$PATH"
ExecStart=
ExecStart=$INSTALLED/bin/zkServer.sh print-cmd
StandardOutput=truncate:$COMMAND_FILE
UNIT
    unshare --pid --fork --mount-proc env container=guest "SYSTEMD_UNIT_PATH=$UNITS" SYSTEMD_GENERATOR_PATH=/nonexistent \
        /lib/systemd/systemd --unit=lockstep.service --log-target=kmsg
}

mkdir -p "$INSTALLED"
cp -r bin "$INSTALLED"
mount -t cgroup2 cgroup2 "$CGROUPS"
echo +cpu +memory >"$CGROUPS/cgroup.subtree_control"

in_container &>"$COMMAND_FILE" || true
expect "a container" -Dlockstep.limits.millicores=1500 -Dlockstep.limits.mebibytes=512
in_service || true
expect "the systemd unit" -Dlockstep.limits.millicores=490 -Dlockstep.limits.mebibytes=384 -XX:TieredStopAtLevel=1

# Sourced, at the top of the repository, by what runs whole servers in the guest, and there by what does it.
# shellcheck shell=bash disable=SC2034

# shellcheck source=rdma/guest/classpath.sh
. rdma/guest/classpath.sh

# One processor or two, emulated, for three JVMs: so servers do not poll, and nobody is suspected for a second of silence.
readonly SERVER_SETTINGS=(transport=rdma rdma.polling=event failureTimeout=6000 lagTimeout=off
    admin.enableServer=false heartbeatMillis=500 loneClientSpinMicros=0)
readonly PACKAGE=$PWD/rdma/target/package
readonly INSTALLED=/usr/share/lockstep
readonly OLD_RELEASE=$PWD/target/releases/4c27eff24
readonly OLD_JAR=$OLD_RELEASE/server/main/target/lockstep-server.jar
readonly WORK=/tmp/servers

# Unpacks the Debian package, builds the old release, and archives the classes of both.
prepare_servers() {
    local -a debs=(tools/dist/target/lockstep_*.deb)
    [[ -f ${debs[0]} ]] || { echo "There is no package to test. Run: mvn -B -DskipTests package" >&2; exit 2; }
    rdma/guest/prepare.sh
    make -s -C rdma/native all
    .ci/build-releases >/dev/null
    mkdir -p "$OUT"
    rm -rf "$PACKAGE"
    dpkg -x "${debs[0]}" "$PACKAGE"
    "$PACKAGE$INSTALLED/bin/zkServer.sh" prepare # as the package's postinst does
    # An archive fits only its own class path. This one is relative, so it fits servers in the guest that start in /.
    archive_classes "$PACKAGE$INSTALLED/guest.jsa" "${INSTALLED#/}/lib/lockstep-server.jar:${INSTALLED#/}/lib/*" "$PACKAGE"
    archive_classes "$OUT/old-release.jsa" "$OLD_JAR"
}

# ---- in the guest: SERVERS holds the server.N lines

declare -A PIDS

fail() {
    exec >&2
    echo "FAILED after $SECONDS s: $*"
    tail -n 25 "$WORK"/*/logs/* 2>/dev/null || true
    exit 1
}

# Puts the package's files where dpkg would, without its scripts, which start a JVM.
install_package() {
    mkdir -p "$INSTALLED" "$WORK"
    mount --bind "$PACKAGE$INSTALLED" "$INSTALLED"
    cp -r "$PACKAGE/etc/lockstep" /etc/
    printf '%s\n' ${JAVA_HOME:+"JAVA_HOME=$JAVA_HOME"} ZK_SERVER_HEAP=256 \
        "SERVER_JVMFLAGS='${EMULATED_JVM[*]} -XX:SharedArchiveFile=$INSTALLED/guest.jsa'" >>/etc/lockstep/zookeeper-env.sh
}

# configure ID FILE DATA_DIR SETTING...
configure() {
    mkdir -p "$3" "$WORK/$1/logs"
    echo "$1" >"$3/myid"
    printf '%s\n' tickTime=2000 initLimit=10 syncLimit=5 "dataDir=$3" '4lw.commands.whitelist=*' \
        "${SERVERS[@]}" "${SERVER_SETTINGS[@]}" "${@:4}" >"$2"
}

# launch ID SETTING... runs the script in LAUNCHER, without asking whether it has started: each look takes processor time from it.
launch() {
    local dir=$WORK/$1
    configure "$1" "$dir/zoo.cfg" "$dir/data" rdma.ringBytes=1m "${@:2}"
    env -C / "ZOO_LOG_DIR=$dir/logs" "${LAUNCHER[@]}" start-foreground "$dir/zoo.cfg" >>"$dir/logs/out" 2>&1 &
    PIDS[$1]=$!
}

# start_server ID SETTING...
start_server() {
    local LAUNCHER=("$INSTALLED/bin/zkServer.sh")
    launch "$@"
}

# start_old_server ID SETTING...: of the release that sends no probe. Its jar has no bridge.
start_old_server() {
    local LAUNCHER=("LOCKSTEP_SERVER_JAR=$OLD_JAR" ZK_SERVER_HEAP=256
        "SERVER_JVMFLAGS=${EMULATED_JVM[*]} -XX:SharedArchiveFile=$OUT/old-release.jsa -Dlockstep.rdma.bridge=$BRIDGE"
        "$OLD_RELEASE/bin/zkServer.sh")
    launch "$@"
}

# start_service ID SETTING...: under a systemd that knows only the package's unit and its drop-in for RDMA. The default rings need
# more locked memory than the 8 MiB that this systemd starts with.
start_service() {
    local units=/run/units
    getent passwd lockstep >/dev/null || useradd --system --user-group lockstep
    configure "$1" /etc/lockstep/zoo.cfg /var/lib/lockstep "${@:2}"
    mkdir -p "$units/lockstep.service.d"
    cp "$PACKAGE/lib/systemd/system/lockstep.service" "$units"
    ln -s "$INSTALLED/systemd/rdma.conf" "$units/lockstep.service.d"
    printf '%s\n' '[Unit]' DefaultDependencies=no '[Service]' Restart=no "StandardOutput=append:$WORK/$1/logs/out" \
        >"$units/lockstep.service.d/guest.conf"
    (
        ulimit -l 8192
        exec unshare --pid --fork --mount-proc env container=guest "SYSTEMD_UNIT_PATH=$units" SYSTEMD_GENERATOR_PATH=/nonexistent \
            /lib/systemd/systemd --unit=lockstep.service --log-target=kmsg
    ) >"$WORK/$1/logs/systemd" 2>&1 &
    PIDS[$1]=$!
}

# service ID COMMAND: runs systemctl in the namespaces of that systemd.
service() {
    nsenter --mount="/proc/${PIDS[$1]}/ns/mnt" --pid="/proc/${PIDS[$1]}/ns/pid_for_children" systemctl "$2" lockstep.service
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
        ((tries == 0)) || sleep 3
        for id in "$@"; do [[ $(metric "$id" "$name") == "$value" ]] || continue 2; done
        return
    done
    fail "waited in vain for servers $* to report $name $value"
}

# await_file FILE: until two.sh has passed on that sign from the other guest.
await_file() {
    until [[ -e $GUEST_OUT/$1 ]]; do sleep 2; done
}

# replace ID OLD NEW: at that server, checks that a znode holds OLD, and writes NEW to it ten times, padded to 10 kB.
replace() {
    /usr/bin/python3 -I rdma/guest/replace.py "$(address "$1")" "$2" "$3" || fail "could not replace $2 with $3 at server $1"
}

# replace_over_rdma ID OLD NEW: the same, until all ten writes have gone to both peers over RDMA. A stall of the emulator can
# send a server back to TCP for a moment.
replace_over_rdma() {
    local old=$2 tries before
    for ((tries = 0; tries < 5; tries++)); do
        await_metric lockstep_rdma_lanes 2 "$1"
        before=$(metric "$1" lockstep_rdma_bytes_sent)
        replace "$1" "$old" "$3"
        (($(metric "$1" lockstep_rdma_bytes_sent) - before < 2 * 10 * 10000)) || return 0
        old=$3
    done
    fail "server $1 does not replicate over RDMA"
}

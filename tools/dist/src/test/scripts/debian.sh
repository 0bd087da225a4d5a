#!/usr/bin/env bash
# Under systemd (systemd.sh): the life of the Debian package, from its installation to its removal.
# /given has the package, last-release.deb, common.sh and test-classes/.
# shellcheck source=common.sh
. /given/common.sh
readonly ADDRESS=127.0.0.1:2181 ZNODES=10000
dpkg -x /given/lockstep_*.deb /given/client
CLIENT_CLASSPATH='/given/test-classes:/given/client/usr/share/lockstep/lib/*:/given/client/usr/share/lockstep/lib/cli/*'

# Searches the log since the service was last started.
logged() { journalctl --sync && journalctl --output cat "_SYSTEMD_INVOCATION_ID=$(property InvocationID)" | grep "$@"; }

metric() (
    exec 3<>/dev/tcp/127.0.0.1/2181
    echo mntr >&3
    awk -v name="zk_$1" '$1 == name { print $2 }' <&3
)

# Small checkpoints lead to merges sooner.
configure() { printf '%s\n' 4lw.commands.whitelist=srvr,mntr checkpointBytes=256k >>/etc/lockstep/zoo.cfg; }

# Writes until the server has merged its checkpoints, and reads everything back after a restart.
written=()
load_and_restart() {
    local path
    while path=/load${#written[@]} && (($(metric state_merges) == 0)); do
        ((${#written[@]} < 20)) || fail "the load leads to no merge"
        [[ $(run_java Load write $ADDRESS "$path" $ZNODES) == "$ZNODES" ]]
        written+=("$path")
    done
    [[ $(property NRestarts) == 0 ]]
    "$@"
    systemctl restart lockstep
    for path in "${written[@]}"; do run_java Load verify $ADDRESS "$path" $ZNODES; done
}

warned_once() { for facility; do [[ $(logged --count "Cannot use $facility") == 1 ]]; done; }

nothing_denied() { logged '' | assert_nothing_denied; }

# drop_in LINE...: replaces the operator's changes to the unit.
drop_in() {
    mkdir -p /etc/systemd/system/lockstep.service.d
    printf '%s\n' "$@" >/etc/systemd/system/lockstep.service.d/override.conf
    systemctl daemon-reload
}

# Makes a unit like the packaged one, with ports and directories of its own.
copy_service() {
    cp -a /etc/lockstep "/etc/lockstep$1"
    sed -i "s|/lockstep$|&$1|; s|^clientPort=.*|clientPort=218$1\nadmin.enableServer=false|" "/etc/lockstep$1/zoo.cfg"
    rm "/etc/lockstep$1/zoo.cfg.members"
    systemctl cat lockstep | sed "s|Directory=lockstep\b.*|Directory=lockstep$1|; s|^\[Service]|&\nEnvironment=ZOOCFGDIR=/etc/lockstep$1|" \
        >"/etc/systemd/system/lockstep$1.service"
}

# list_servers SUFFIX ID: does what a role does after the package has started the server.
list_servers() {
    local id
    for id in 1 2 3; do echo "server.$id=127.0.0.1:288$id:388$id;218$id"; done >>"/etc/lockstep$1/zoo.cfg"
    echo "$2" >"/var/lib/lockstep$1/myid"
}

all_serve() { lockstep status | grep '^3 of 3 voters are serving'; }

# Given too old a Java, the package skips its class archives. They take a CPU minute, and the first installation has tested them.
install_untrained() { JAVA_HOME=$(compgen -G '/usr/lib/jvm/java-17-openjdk-*') dpkg --install "$@"; }

purge() {
    dpkg --purge lockstep
    [[ $(stat -c %U /var/lib/lockstep/lockstep-3) == lockstep ]]
    [[ ! -e /var/lib/lockstep-members && ! -e /etc/lockstep && ! -e /usr/share/lockstep && $(property LoadState) == not-found ]]
    # Without data, a purge removes the user too.
    find /var/lib/lockstep -mindepth 1 -delete
    dpkg-deb --ctrl-tarfile /given/lockstep_*.deb | tar -xO ./postrm | sh -s purge
    [[ ! -e /var/lib/lockstep ]]
    if getent passwd lockstep; then fail "the user is left"; fi
}

say install
dpkg --install /given/lockstep_*.deb
[[ $(stat -c %U:%a /var/lib/lockstep) == lockstep:750 && $(property ActiveState) == inactive ]]
compgen -G '/usr/share/lockstep/lib/*.jsa'
configure
systemctl enable --now lockstep
property StatusText | grep 'serves ZooKeeper clients on '
# The service can write the file in which it remembers its ensemble.
nsenter --target "$(property MainPID)" --mount runuser -u lockstep -- test -w "$(dirname "$(readlink /etc/lockstep/zoo.cfg.members)")"

say three servers that were started alone form an ensemble
copy_service 2
copy_service 3
systemctl daemon-reload
systemctl start lockstep2 lockstep3
zkCli.sh -server 127.0.0.1:2183 ls / 2>/dev/null | grep '^\[zookeeper]'
cp /etc/lockstep/zoo.cfg /given/standalone.cfg
list_servers '' 1
list_servers 2 2
list_servers 3 3
systemctl kill --signal KILL --kill-whom main lockstep3
systemctl restart lockstep lockstep2
await "the ensemble serves" all_serve
ls -d /var/lib/lockstep{,2,3}/standalone-*
zkCli.sh create /hello ensemble 2>&1 | grep Created
systemctl stop lockstep lockstep2 lockstep3

say a reset server starts empty
cp /given/standalone.cfg /etc/lockstep/zoo.cfg
zkServer-initialize.sh --force
systemctl start lockstep

say the commands
zkCli.sh create /hello world 2>&1 | grep Created
zkCli.sh get /hello 2>/dev/null | grep world
zkServer.sh status 2>&1 | grep Mode
zkTop.sh -n 1 | grep standalone
lockstep status | grep standalone
for file in $(dpkg -L lockstep | grep /bash-completion/completions/); do
    # shellcheck source=/dev/null
    (. "$file" && complete -p "${file##*/}")
done

say load and restart
start_clients $ADDRESS
load_and_restart nothing_denied

say reload
echo maxClientCnxns=77 >>/etc/lockstep/zoo.cfg
systemctl reload lockstep
await "the setting is read" logged 'maxClientCnxns is now 77'

say keep clients
keep_clients

say a killed server is restarted
systemctl kill --signal KILL --kill-whom main lockstep
await_writes
[[ $(property NRestarts) == 1 ]]
stop_clients

say a stricter unit, whose filter kills
drop_in '[Service]' SystemCallFilter= SystemCallFilter=@system-service 'SystemCallFilter=~@privileged @resources' \
    SystemCallErrorNumber= ProcSubset=pid
systemctl restart lockstep
load_and_restart warned_once mincore setpriority /proc/sys/kernel/random/boot_id
start_clients $ADDRESS
keep_clients
stop_clients
systemd-run --wait --pipe --uid lockstep --property ProcSubset=pid zkServer.sh doctor | grep '^ok  *disk .* MiB free'

say the same without the program that tries setpriority
drop_in '[Service]' SystemCallFilter= SystemCallFilter=@system-service SystemCallErrorNumber= InaccessiblePaths=/usr/bin/nice
systemctl restart lockstep
warned_once mincore setpriority
drop_in

say a configuration error is final
echo tickTime=never >>/etc/lockstep/zoo.cfg
if systemctl restart lockstep; then fail "the server has started"; fi
[[ $(property ActiveState) == failed && $(property ExecMainStatus) == 2 ]]
sed -i '$d' /etc/lockstep/zoo.cfg
systemctl start lockstep

say remove
dpkg --remove lockstep
[[ -d /var/lib/lockstep/lockstep-3 && -f /etc/lockstep/zoo.cfg && ! -e /usr/bin/zkCli.sh ]]
if pgrep --uid lockstep; then fail "the server still runs"; fi
purge

say upgrade from the last release
install_untrained /given/last-release.deb
configure
systemctl enable --now lockstep
[[ $(run_java Load write $ADDRESS /before $ZNODES) == "$ZNODES" ]]
# An upgrade also starts a service that has failed.
echo tickTime=never >>/etc/lockstep/zoo.cfg
if systemctl restart lockstep; then fail "the server has started"; fi
sed -i '$d' /etc/lockstep/zoo.cfg
install_untrained --force-confold /given/lockstep_*.deb
[[ $(property ActiveState) == active ]]
run_java Load verify $ADDRESS /before $ZNODES
purge

say nothing is left

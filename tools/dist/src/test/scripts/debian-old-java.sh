#!/usr/bin/env bash
# Under systemd (systemd.sh): an upgrade of the package leaves the server running if its next start would fail.
# /given has the package, last-release.deb, common.sh and test-classes/.
# shellcheck source=common.sh
. /given/common.sh
readonly ADDRESS=127.0.0.1:2181 ZNODES=100
dpkg -x /given/lockstep_*.deb /given/client
CLIENT_CLASSPATH='/given/test-classes:/given/client/usr/share/lockstep/lib/*:/given/client/usr/share/lockstep/lib/cli/*'
old_java=JAVA_HOME=$(compgen -G '/usr/lib/jvm/java-17-openjdk-*')

say install the last release
dpkg --install /given/last-release.deb
systemctl enable --now lockstep
[[ $(run_java Load write $ADDRESS /before $ZNODES) == "$ZNODES" ]]
start_clients $ADDRESS
old=$(property MainPID)

say the scripts name Java 17
echo "$old_java" >>/etc/lockstep/zookeeper-env.sh
dpkg --install --force-confold /given/lockstep_*.deb &>/given/upgrade
grep 'is Java 17; Lockstep needs 25' /given/upgrade
grep 'was not restarted' /given/upgrade
if zkServer.sh restart --keep-clients; then fail "the restart was not refused"; fi
sed -i '$d' /etc/lockstep/zookeeper-env.sh

say the unit names Java 17
drop_in=/run/systemd/system/lockstep.service.d/java.conf
mkdir -p ${drop_in%/*}
printf '[Service]\nEnvironment=%s\n' "$old_java" >$drop_in
systemctl daemon-reload
dpkg --install --force-confold /given/lockstep_*.deb &>/given/upgrade
grep 'is Java 17; Lockstep needs 25' /given/upgrade
await_writes
((DISCONNECTIONS == 0 && $(property MainPID) == old))

say the unit has a flag that Java refuses, in a file that only systemd reads
echo SERVER_JVMFLAGS=-Djava.security.manager=allow >/run/lockstep.env
printf '[Service]\nEnvironmentFile=/run/lockstep.env\n' >$drop_in
dpkg --install --force-confold /given/lockstep_*.deb &>/given/upgrade
grep 'could not start again: .*Security Manager' /given/upgrade
grep 'was not restarted' /given/upgrade
if zkServer.sh restart --when-safe; then fail "the restart was not refused"; fi

say only root can read a key store
: >/run/lockstep.env
cp /etc/lockstep/zoo.cfg /given/zoo.cfg
install -m 600 /dev/null /etc/lockstep/keys.pem
printf '%s\n' secureClientPort=2281 ssl.clientAuth=none ssl.keyStore.location=/etc/lockstep/keys.pem >>/etc/lockstep/zoo.cfg
dpkg --install --force-confold /given/lockstep_*.deb &>/given/upgrade
grep -i 'could not start again: .*keys.pem.*\(denied\|readable\|permission\)' /given/upgrade || fail "$(</given/upgrade)"
cat /given/zoo.cfg >/etc/lockstep/zoo.cfg
await_writes
((DISCONNECTIONS == 0 && $(property MainPID) == old))

say restart on the default Java
rm $drop_in
systemctl daemon-reload
keep_clients
stop_clients
run_java Load verify $ADDRESS /before $ZNODES
say the data has survived

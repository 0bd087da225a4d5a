#!/usr/bin/env bash
# Under systemd (systemd.sh): replaces Debian's zookeeperd, first in ways that endanger the data, and then as the manual says.
# /given has the package, zookeeperd-packages/, common.sh, and the manual's commands in the file recipe.
# shellcheck source=common.sh
. /given/common.sh

# Searches the log since the service was last started.
logged() {
    journalctl --sync
    journalctl --output cat "_SYSTEMD_INVOCATION_ID=$(systemctl show --value --property InvocationID lockstep)" | grep "$1"
}

warns() { logged "$1" && lockstep doctor | grep "^warn .*$1"; }

has() { zkCli.sh ls / 2>/dev/null | grep -Fx "[$1, zookeeper]"; }

create() { zkCli.sh create "$1" 2>&1 | grep -E 'Created|already exists'; }

use_data_dir() {
    systemctl stop lockstep
    systemctl reset-failed
    sed "s,^dataDir=.*,dataDir=$1," /etc/zookeeper/conf/zoo.cfg >/etc/lockstep/zoo.cfg
}

assert_refused() {
    if systemctl start lockstep; then fail "the server has started"; fi
    journalctl --sync
    journalctl --output cat --unit lockstep | grep --max-count 1 "$1"
}

say ZooKeeper with its stock configuration
dpkg --install --force-unsafe-io --ignore-depends=default-jre /given/zookeeperd-packages/*.deb /given/lockstep_*.deb >/dev/null
systemctl daemon-reload
systemctl start zookeeper
await "ZooKeeper serves" create /old
systemctl stop zookeeper

say the same configuration under our unit
use_data_dir /tmp/zookeeper
assert_refused '/tmp/zookeeper is in a temporary directory.*move the data'

say a temporary directory that the service is told to use
use_data_dir /tmp/writable
mkdir /etc/systemd/system/lockstep.service.d
printf '%s\n' '[Service]' Environment=ZOO_ALLOW_TEMPORARY_DATA=true >/etc/systemd/system/lockstep.service.d/temporary.conf
systemctl daemon-reload
cp -r /tmp/zookeeper /tmp/writable
chown -R lockstep /tmp/writable
systemctl start lockstep
create /new
systemctl restart lockstep
has 'new, old'
warns 'dataDir /tmp/writable is in a temporary directory'

say a home directory, and one that the old package deletes
install -d -o lockstep /home/data /var/log/zookeeper/txn
use_data_dir /home/data
assert_refused '/home/data.*ReadWritePaths='
use_data_dir /home/data
echo dataLogDir=/var/log/zookeeper/txn >>/etc/lockstep/zoo.cfg
printf '%s\n' '[Service]' 'ReadWritePaths=/home/data /var/log/zookeeper' >/etc/systemd/system/lockstep.service.d/override.conf
systemctl daemon-reload
systemctl start lockstep
[[ -d /home/data/lockstep-3 ]]
warns "Purging Debian's zookeeper package would delete dataLogDir"
warns 'zookeeper service is still enabled'

say an upgrade spares data in the private /tmp of an older unit
use_data_dir /tmp/private
printf '%s\n' '[Service]' ReadWritePaths= PrivateTmp=yes >/etc/systemd/system/lockstep.service.d/override.conf
systemctl daemon-reload
systemctl start lockstep
create /private
/var/lib/dpkg/info/lockstep.postinst configure 0.6.0 2>&1 | grep 'was not restarted'
has private
systemctl stop lockstep
systemctl revert lockstep

say the recipe
systemctl start zookeeper
await "ZooKeeper serves" create /last
# shellcheck source=/dev/null
. /given/recipe
[[ ! -e /var/lib/zookeeper && ! -e /etc/init.d/zookeeper ]]
rm -r /tmp/zookeeper
create /new
systemctl is-enabled lockstep
systemctl restart lockstep
has 'last, new, old'
if logged "Debian's\|temporary directory"; then fail "a warning is left"; fi
say the data has survived

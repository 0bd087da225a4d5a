#!/usr/bin/env bash
# Under systemd (systemd.sh): a host's cleanup jobs and its policy-rc.d. /given has the package, common.sh and test-classes/.
# shellcheck source=common.sh
. /given/common.sh
readonly ADDRESS=127.0.0.1:2181 ZNODES=100 DATA=/var/lib/lockstep
dpkg -x /given/lockstep_*.deb /given/client
CLIENT_CLASSPATH='/given/test-classes:/given/client/usr/share/lockstep/lib/*:/given/client/usr/share/lockstep/lib/cli/*'

main_pid() { systemctl show --value --property MainPID lockstep; }

logged() { journalctl --sync && journalctl --output cat --unit lockstep | grep "$@"; }

write() { [[ $(run_java Load write $ADDRESS "$1" $ZNODES) == "$ZNODES" ]]; }

has_no_old_file() { [[ -z $(find $DATA -type f -mtime +1) ]]; }

say install
dpkg --install /given/lockstep_*.deb
systemctl enable --now lockstep
write /first
pid=$(main_pid)

say policy-rc.d forbids restarts
find $DATA -type f -exec touch --no-create --date '10 days ago' {} +
printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d
chmod +x /usr/sbin/policy-rc.d
dpkg --install /given/lockstep_*.deb
[[ $(main_pid) == "$pid" ]]
write /second

say cleanup jobs
await "the server has renewed its files" has_no_old_file
find $DATA -name 'log.*' -delete
rm $DATA/lockstep-3/{FORMAT,tail.0}
await "the server has restored its files" logged 'Restored deleted files.*tail\.0'
[[ $(main_pid) == "$pid" && -f $DATA/lockstep-3/FORMAT && $(stat -c %h $DATA/lockstep-3/log.mdb) == 2 ]]

say policy-rc.d allows restarts
rm /usr/sbin/policy-rc.d
dpkg --install /given/lockstep_*.deb
[[ $(main_pid) != "$pid" ]]
for path in /first /second; do run_java Load verify $ADDRESS $path $ZNODES; done
say the data has survived

say policy-rc.d forbids the stop at a removal
pid=$(main_pid)
printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d
chmod +x /usr/sbin/policy-rc.d
dpkg --remove lockstep
kill -0 "$pid"

#!/usr/bin/env bash
# Under systemd (systemd.sh): lockstep-backup.service, on a small disk of its own. /given has the package and common.sh.
# shellcheck source=common.sh
. /given/common.sh
readonly BACKUPS=/var/lib/lockstep-backup

UNIT=lockstep-backup

# Searches the log since the service was last started.
logged() { journalctl --sync && journalctl --output cat "_SYSTEMD_INVOCATION_ID=$(property InvocationID)" | grep "$@"; }

restorable() (
    exec 3<>/dev/tcp/127.0.0.1/7001
    printf 'GET /metrics HTTP/1.0\r\n\r\n' >&3
    awk '$1 == "lockstep_backup_restorable_timestamp_seconds" { print $2 }' <&3
)

restorable_after() { (($(restorable) > $1)); }

say the backup is off until it is enabled, and waits for the server
dpkg --install /given/lockstep_*.deb
[[ $(property UnitFileState) == disabled && $(property ActiveState) == inactive ]]
mkdir $BACKUPS
mount -t tmpfs -o size=4m backups $BACKUPS
systemctl enable --now lockstep-backup
await "the backup has tried" logged 'Cannot start a new backup'
[[ $(restorable) == 0 ]]
systemctl start lockstep
await "the backup is verified" logged ^Verified
logged '' | assert_nothing_denied

say a full disk pauses it
if cat /dev/zero >$BACKUPS/filler; then fail "the disk is not full"; fi
printf 'create /app %09000d\ncreate /app/child precious\n' 0 | zkCli.sh 2>&1 | grep 'Created /app/child'
await "the backup pauses" logged 'paused.*No space left'
paused=$(restorable)
sleep 2
[[ $(restorable) == "$paused" ]]
rm $BACKUPS/filler
await "the backup continues" restorable_after "$paused"
[[ $(property NRestarts) == 0 ]]

say a killed backup resumes, and a delete is undone
systemctl kill --signal KILL lockstep-backup
await "the backup resumes" logged ^Resuming
zkCli.sh deleteall /app >/dev/null
await "the backup has the delete" restorable_after "$(date +%s)"
runuser -u lockstep -- lockstep restore --undelete /app --server 127.0.0.1:2181 $BACKUPS
zkCli.sh get /app/child 2>/dev/null | grep precious

say an upgrade restarts it, here with other settings
mkdir /etc/systemd/system/lockstep-backup.service.d
printf '[Service]\nEnvironment=BACKUP_ROTATE=2s BACKUP_KEEP=1\n' >/etc/systemd/system/lockstep-backup.service.d/override.conf
dpkg --install /given/lockstep_*.deb
await "the first backup is deleted" logged ^Deleted

dpkg --purge lockstep
[[ $(property ActiveState) == inactive && ! -L /etc/systemd/system/multi-user.target.wants/lockstep-backup.service ]]
[[ $(stat -c %U $BACKUPS/state.* | sort -u) == root ]]
say a purge keeps the backups

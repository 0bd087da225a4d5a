#!/usr/bin/env bash
# systemd.sh SCRIPT [FILE...]: boots systemd in a throw-away copy of debian-tree.sh's system, and runs SCRIPT there as root.
# Each FILE is copied to /given. Prints the script's output, and the journal if it fails. Needs root and systemd-container.
set -eu
scripts=$(dirname "$(readlink -f "$0")")

if [[ $1 != --isolated ]]; then
    exec "$scripts/isolate.sh" "$scripts/systemd.sh" --isolated "$("$scripts/debian-tree.sh")" "$@"
fi
mkdir changes work root
mount -t overlay overlay -o "lowerdir=$2,upperdir=changes,workdir=work" root
mkdir root/given
cp -r "${@:3}" root/given/
cat >root/etc/systemd/system/test.service <<EOF
[Unit]
Requires=multi-user.target
After=multi-user.target
SuccessAction=exit
FailureAction=exit
[Service]
ExecStart=/bin/bash -eu /given/${3##*/}
StandardOutput=file:/given/output
EOF
status=0
systemd-nspawn --quiet --register=no --keep-unit --private-network --console=passive --machine=test --directory=root \
    --boot -- --unit=test.service &>console || status=$?
((status == 0)) || journalctl --directory=root/var/log/journal --no-pager --unit=lockstep --unit=lockstep-backup --lines=60
cat root/given/output || cat console
exit $status

#!/usr/bin/env bash
# overlay.sh DIRECTORY... -- SCRIPT: runs SCRIPT with bash and throws away what it changes in the directories.
# Unlike scratch-machine.sh, it keeps the network, so Maven can download what it lacks. Needs root.
set -eu

if [[ -z ${IN_OVERLAY:-} ]]; then
    IN_OVERLAY=yes exec unshare --mount --pid --fork --mount-proc --kill-child "$0" "$@"
fi
changes=$(mktemp -d)
mount -t tmpfs overlay "$changes"
trap 'umount --lazy "$changes" && rmdir "$changes"' EXIT
while [[ $1 != -- ]]; do
    mount -t overlay overlay -o "lowerdir=$1,upperdir=$(mktemp -d -p "$changes"),workdir=$(mktemp -d -p "$changes")" "$1"
    shift
done
# The working directory may still be the one below an overlay.
cd /
bash -euc "$2"

#!/usr/bin/env bash
# scratch-machine.sh [--with DIRECTORY]... SCRIPT [FILE...]: runs SCRIPT as root on a throw-away copy of this machine: an overlay of
# its file system, and a network with only the loopback address. Each FILE is copied to /tmp/given. Each DIRECTORY is visible at its
# own path, even if it is on another mount or below /tmp; changes to it are thrown away too. Needs root.
set -eu

if [[ -z ${IN_SCRATCH:-} ]]; then
    IN_SCRATCH=yes exec unshare --mount --net --pid --fork --kill-child "$0" "$@"
fi
ip link set lo up
directories=()
while [[ $1 == --with ]]; do
    directories+=("$2")
    shift 2
done
# The files below temporary directories must be seen inside: they are handed in, the copy's own are empty.
script=$(cat "$1")
shift
top=$(mktemp -d)
mount -t tmpfs scratch "$top"
mkdir "$top/changes" "$top/work" "$top/root" "$top/given"
for file in "$@"; do cp -r "$file" "$top/given/"; done
mount -t overlay scratch -o "lowerdir=/,upperdir=$top/changes,workdir=$top/work" "$top/root"
mount -t proc proc "$top/root/proc"
mount --rbind /dev "$top/root/dev"
mount -t tmpfs run "$top/root/run"
mount -t tmpfs tmp "$top/root/tmp"
mkdir "$top/root/tmp/given"
cp -r "$top"/given/. "$top/root/tmp/given/"
chmod -R a+rX "$top/root/tmp"
chmod 1777 "$top/root/tmp"
for directory in "${directories[@]}"; do
    mkdir -p "$top/root$directory"
    mount -t overlay scratch -o "lowerdir=$directory,upperdir=$(mktemp -d -p "$top"),workdir=$(mktemp -d -p "$top")" "$top/root$directory"
done
cd /
exec chroot "$top/root" /bin/bash -euc "$script" scratch

#!/usr/bin/env bash
# container.sh UID GID [SOURCE:TARGET:rw|ro]... -- COMMAND...: runs COMMAND on a scratch machine as a hardened container would.
# Only the given directories are writable, and they are mounted noexec. The user has no capabilities and no other groups.
set -eu

if [[ $1 != --inside ]]; then
    exec unshare --mount "$0" --inside "$@"
fi
uid=$2 gid=$3
shift 3
while [[ $1 != -- ]]; do
    IFS=: read -r source target mode <<<"$1"
    mkdir -p "$target"
    mount --bind "$source" "$target"
    mount -o "remount,bind,noexec,$mode" "$target"
    [[ $target != /tmp ]] || has_tmp=yes
    shift
done
shift
[[ -n ${has_tmp:-} ]] || mount -o remount,bind,ro /tmp
for directory in /run /dev/shm /; do
    ! mountpoint -q $directory || mount -o remount,bind,ro $directory
done
exec setpriv --reuid "$uid" --regid "$gid" --clear-groups --no-new-privs --bounding-set -all "$@"

#!/usr/bin/env bash
# Stands in for ZooKeeper's script that deletes old snapshots and logs, so that cron jobs keep working.
# zkCleanup.sh [-n COUNT]
self=${BASH_SOURCE[0]}
while [[ -L $self ]]; do link=$(readlink "$self") && [[ $link == /* ]] && self=$link || self=$(dirname "$self")/$link; done
[[ ${1:-} != --version ]] || exec "$(dirname "$self")/zkServer.sh" version
echo "Nothing to clean up: the server deletes its old snapshots and log entries itself."

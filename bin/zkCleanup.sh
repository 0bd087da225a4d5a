#!/usr/bin/env bash
# Stands in for ZooKeeper's script that deletes old snapshots and logs, so that cron jobs keep working.
# zkCleanup.sh [-n COUNT]
[[ ${1:-} != --version ]] || exec "$(dirname "$(readlink -f "$0")")/zkServer.sh" version
echo "Nothing to clean up: Lockstep keeps no snapshots, and the server deletes old log entries itself."

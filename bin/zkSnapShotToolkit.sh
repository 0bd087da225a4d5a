#!/usr/bin/env bash
# Runs ZooKeeper's tool of this name on backups or other snapshots; see docs/reference/cli.md.
self=${BASH_SOURCE[0]}
while [[ -L $self ]]; do link=$(readlink "$self") && [[ $link == /* ]] && self=$link || self=$(dirname "$self")/$link; done
# shellcheck source=bin/snapshots.bash
. "$(dirname "$self")/snapshots.bash"

run_snapshot_tool SnapshotFormatter '[-d | -json] FILE
Lists the znodes and sessions in a snapshot.

  -d     also print the data, in Base64
  -json  print the tree with its sizes as JSON' "$@"

#!/usr/bin/env bash
# Runs ZooKeeper's tool of this name on backups or other snapshots; see docs/reference/cli.md.
self=${BASH_SOURCE[0]}
while [[ -L $self ]]; do link=$(readlink "$self") && [[ $link == /* ]] && self=$link || self=$(dirname "$self")/$link; done
# shellcheck source=bin/snapshots.bash
. "$(dirname "$self")/snapshots.bash"

run_snapshot_tool SnapshotComparer '-l FILE -r FILE -b BYTES -n COUNT [-d] [-i]
Lists the subtrees whose size differs between two snapshots.

  -l, -r  the left and the right snapshot
  -b      list those that differ by more than BYTES of data
  -n      list those that differ by more than COUNT znodes
  -d      print details of the comparison
  -i      go through the tree interactively' "$@"

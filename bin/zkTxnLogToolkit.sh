#!/usr/bin/env bash
# Stands in for ZooKeeper's tool of this name, and says what to use instead.
self=${BASH_SOURCE[0]}
while [[ -L $self ]]; do link=$(readlink "$self") && [[ $link == /* ]] && self=$link || self=$(dirname "$self")/$link; done
[[ ${1:-} != --version ]] || exec "$(dirname "$self")/zkServer.sh" version
message="zkTxnLogToolkit.sh: there are no ZooKeeper transaction logs in Lockstep. To see who created, changed or deleted znodes, use bin/lockstep history PATH. The server checks its own log at every start and reports any damage."
if [[ ${1:-} == -h || ${1:-} == --help ]]; then
    echo "$message"
    exit 0
fi
echo "$message" >&2
exit 1

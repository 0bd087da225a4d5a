#!/usr/bin/env bash
# The same as "lockstep import"; see docs/reference/cli.md.
self=${BASH_SOURCE[0]}
while [[ -L $self ]]; do link=$(readlink "$self") && [[ $link == /* ]] && self=$link || self=$(dirname "$self")/$link; done
# shellcheck source=bin/lockstep
. "$(dirname "$self")/lockstep" import "$@"

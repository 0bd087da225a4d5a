#!/usr/bin/env bash
# Prints a directory with Debian's zookeeperd and what it needs on debian-tree.sh's system. Downloads them on the first call.
# The graphical JRE is left out, because only ZooInspector uses it.
set -euo pipefail
tree=$("$(dirname "$(readlink -f "$0")")/debian-tree.sh")
packages=${tree%/*}/zookeeperd-packages

download() {
    apt-get install -qq --download-only --no-install-recommends -o "Dir::State::status=$tree/var/lib/dpkg/status" \
        -o "Dir::Cache=$PWD" -o "Dir::Cache::archives=$PWD" -o Debug::NoLocking=true adduser libzookeeper-java &&
        apt-get download -qq zookeeper zookeeperd
}

if [[ ! -d $packages ]]; then
    mkdir -p "$packages.new/partial"
    (cd "$packages.new" && { download || { apt-get update -qq && download; }; } && rm -f ./*.bin) >&2
    mv "$packages.new" "$packages"
fi
echo "$packages"

#!/usr/bin/env bash
# Prints the directory of a minimal Debian system with a JRE and systemd, and creates it on the first call. The tests
# boot it, and use it as the image's base. Needs root and mmdebstrap.
# Debian 12 has only Java 17, which a test needs as one that is too old. The default is a copy of this machine's Java, as a vendor would package it.
set -euo pipefail
readonly JRE=/opt/java/openjdk
scripts=$(dirname "$(readlink -f "$0")")
tree=$scripts/../../../../../target/tools/debian-tree
mkdir -p "${tree%/*}"
tree=$(readlink -f "$tree")

install_jre() {
    local jdk
    jdk=${JAVA_HOME:-$(dirname "$(dirname "$(readlink -f "$(command -v java)")")")}
    mkdir -p "$1$JRE"
    tar -c --dereference --ignore-failed-read --exclude={src.zip,ct.sym,'classes_*.jsa'} -C "$jdk" bin conf lib release |
        tar -x --no-same-owner -C "$1$JRE"
    "$scripts/java-package.sh" "$1/tmp/jre.deb"
    chroot "$1" dpkg --install /tmp/jre.deb
    chroot "$1" update-alternatives --install /usr/bin/java java "$JRE/bin/java" 2500
    rm "$1/tmp/jre.deb"
}

exec 9>"$tree.lock"
flock 9
if [[ ! -d $tree ]]; then
    rm -rf "$tree.new"
    mmdebstrap --quiet --variant=apt --include=openjdk-17-jre-headless,systemd,dbus,passwd,procps bookworm "$tree.new" >&2
    install_jre "$tree.new" >&2
    mv "$tree.new" "$tree"
fi
echo "$tree"

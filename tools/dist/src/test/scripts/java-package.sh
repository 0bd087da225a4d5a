#!/usr/bin/env bash
# java-package.sh DEB: builds an empty package that tells dpkg of a Java 25 which was installed without it.
set -euo pipefail
package=$(mktemp -d)
trap 'rm -r "$package"' EXIT
mkdir -m 755 "$package/DEBIAN"
chmod 755 "$package"
printf '%s\n' 'Package: local-jre' 'Version: 25' 'Architecture: all' 'Provides: java25-runtime-headless' \
    'Maintainer: Lockstep <lockstep@localhost>' 'Description: Java 25, installed by hand' >"$package/DEBIAN/control"
dpkg-deb --build "$package" "$1"

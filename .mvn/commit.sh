#!/bin/sh
# Prints the commit of these sources, with "-dirty" if tracked files have changed, or "unknown" without git.
# This is for scripts. Maven must work without a shell, so pom.xml follows the same rules by itself.

cd "$(dirname "$0")/.." || exit 1
read -r archived <.mvn/archived-commit
case $archived in
    # Without --git-dir, a copy inside another repository would get that repository's commit.
    '$'*) git --git-dir=.git describe --always --dirty --abbrev=8 --exclude='*' 2>/dev/null || echo unknown ;;
    *) printf '%.8s\n' "$archived" ;;
esac

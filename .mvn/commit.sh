#!/bin/sh
# Prints the commit of these sources, with "-dirty" if tracked files have changed, or "unknown" without git.

# git archive replaces this with the commit; see .gitattributes.
# shellcheck disable=SC2016
archived='$Format:%H$'

cd "$(dirname "$0")/.." || exit 1
case $archived in
    # Without --git-dir, a copy inside another repository would get that repository's commit.
    '$'*) git --git-dir=.git describe --always --dirty --abbrev=8 --exclude='*' 2>/dev/null || echo unknown ;;
    *) printf '%.8s\n' "$archived" ;;
esac

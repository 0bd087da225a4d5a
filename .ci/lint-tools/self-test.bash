# shellcheck shell=bash disable=SC2154,SC2034
# Sourced by `.ci/lint --self-test`, whose functions and variables it shares. It builds a small repository with old,
# moved and new files, and lints it twice: first with clean new files only, then with violations planted.

readonly MAIN=app/core/src/main/java/demo TESTS=app/core/src/test/java/demo

test_failed() {
    echo "lint self-test FAILED: $*" >&2
    tail -n 30 "$scratch"/*.log >&2
    exit 1
}

commit() {
    git add --all
    git -c user.name=lint -c user.email=lint@localhost -c commit.gpgSign=false commit -q --no-verify -m "$1"
}

# Prints a class named $1 that breaks the rules of every Java check. $2 makes its lines unlike those of other classes.
untidy_class() {
    echo "package demo; import java.util.*; class $1 {"
    printf "  String Field_$2_%s=null;\n" {1..20}
    echo "}"
}

# Prints a well-formatted class named $1 with the annotation $2, if any, and a method $3 that returns $4.
tidy_class() {
    printf 'package demo;\n\n'
    [[ -z $2 ]] || printf 'import org.jspecify.annotations.%s;\n\n@%s\n' "$2" "$2"
    printf 'final class %s {\n    String %s() {\n        return %s;\n    }\n}\n' "$1" "$3" "$4"
}

expect_finding() {
    [[ " ${failed_checks[*]} " == *" $1 "* ]] || test_failed "the $1 check passed despite a planted violation"
    grep -qE "$2" "$scratch/$1.log" || test_failed "the $1 check did not report $2"
}

fetch_tools
# The tools depend on JSpecify, and the small repository needs nothing else.
fixed_classpath=$(<"$TOOLS_CLASSPATH")
git init -q "$scratch/repository"
cd "$scratch/repository" || exit
mkdir -p "$MAIN" "$TESTS" before

untidy_class Old a >"$MAIN/Old.java"
untidy_class Moved b >before/Moved.java
untidy_class MovedUncommitted c >before/MovedUncommitted.java
printf '#!/bin/sh\ncd build\n' >old.sh
commit "Add the old files"
first_commit=$(git rev-parse HEAD)
mv before/Moved.java "$MAIN"
commit "Move a file"
untidy_class Moved rewritten >"$MAIN/Moved.java"
tidy_class Clean NullMarked name 'new Old().toString()' >before/Clean.java
commit "Rewrite the moved file and add a new one"
mv before/Clean.java "$MAIN"
commit "Move the new file"
mv before/MovedUncommitted.java "$MAIN"
printf '#!/bin/sh\ncd build || exit\n' >clean.sh

select_files "$first_commit"
[[ $(<"$scratch/new") == "$MAIN/Clean.java"$'\n'clean.sh ]] || test_failed "wrong new files: $(<"$scratch/new")"
run_checks
((${#failed_checks[@]} == 0)) || test_failed "clean files failed these checks: ${failed_checks[*]}"

tidy_class Unformatted '' name '1+""' >"$TESTS/Unformatted.java"
tidy_class BadName '' Bad_name '""' >"$TESTS/BadName.java"
tidy_class ReturnsNull NullMarked name null >"$MAIN/ReturnsNull.java"
tidy_class Unmarked '' name '""' >"$MAIN/Unmarked.java"
echo '// Base64.getMimeDecoder()' >>"$MAIN/Old.java"
printf '#!/usr/bin/env bash\ncd build\n' >no-extension
mkdir bin
cat >bin/unportable.sh <<'SCRIPT'
set -eu
echo "${list[@]}"
echo "${name^^}"
mapfile -t lines
local -A map
read -r line < <(ls)
setsid java
readlink -m file
sed -i s/a/b/ file
SCRIPT

select_files "$first_commit"
run_checks
expect_finding format 'Unformatted\.java'
expect_finding style 'BadName\.java.*\[MethodName]'
expect_finding nullness 'ReturnsNull\.java.*error: \[NullAway]'
expect_finding nullness 'Unmarked\.java.*error: \[RequireExplicitNullMarking]'
expect_finding scripts 'no-extension.*SC2164'
expect_finding base64 'Old\.java.*getMimeDecoder'
for line in {2..9}; do
    expect_finding portability "unportable\.sh:$line:"
done
echo "lint self-test: the ${#CHECKS[@]} checks accept clean files and reject planted violations ($SECONDS s)"

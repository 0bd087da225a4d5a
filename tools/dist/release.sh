#!/usr/bin/env bash
# Builds all files of a release from the current commit. It runs no tests, and publishes nothing.
#
#   tools/dist/release.sh [--key KEY] [--output DIRECTORY]
#
#   --key KEY           sign with this GnuPG key
#   --output DIRECTORY  a new or empty directory; the default is target/release-COMMIT
#
# See docs/internals/releasing.md.
set -euo pipefail
shopt -s inherit_errexit
ROOT=$(readlink -f "$(dirname "$(readlink -f "$0")")/../..")
readonly ROOT

# The archives would otherwise depend on the caller's settings.
umask 022
export TZ=UTC LC_ALL=C.UTF-8
unset CC CFLAGS SOURCE_DATE_EPOCH

die() {
    echo "release: $*" >&2
    exit 1
}

parse_arguments() {
    key='' output=''
    while (($# > 0)); do
        case $1 in
            --key) key=${2:-} ;;
            --output) output=${2:-} ;;
            -h | --help) sed -n '2,9s/^# \?//p' "$0" && exit ;;
            *) die "unknown argument $1; see --help" ;;
        esac
        [[ -n ${2:-} ]] || die "$1 needs a value; see --help"
        shift 2
    done
}

sign() { gpg --batch --local-user "$key" --armor --detach-sign "$@"; }

check_preconditions() {
    local program
    for program in mvn gcc ${key:+gpg}; do
        command -v "$program" >/dev/null || die "$program is not on the PATH; install it"
    done
    [[ ! -e $output || -z $(ls -A "$output") ]] || die "$output is not empty; remove it, or choose another with --output"
    [[ -z $key ]] || sign </dev/null >/dev/null || die "GnuPG cannot sign with $key; see gpg --list-secret-keys"
    mkdir -p "$output" || die "cannot create $output; choose another directory with --output"
    [[ -z $(git -C "$ROOT" status --porcelain) ]] || echo "release: warning: uncommitted changes are not included" >&2
}

# Builds in the current directory, which is empty, so nothing that is left over in the clone can get into a package.
build() {
    # Without test sources there are no tests to compile, but the test jars that other modules depend on still exist.
    git -C "$ROOT" -c tar.umask=022 archive "$commit" | tar -x --no-same-owner --exclude='*/src/test'
    git -C "$ROOT" -c tar.umask=022 archive "$commit" examples | tar -x --no-same-owner
    mvn -B --no-transfer-progress package -pl tools/dist -am -Prelease-files -DskipTests -Drdma.bridge=required -Dlockstep.noArchives \
        -Dproject.build.outputTimestamp="$(git -C "$ROOT" log -1 --no-show-signature --format=%ct "$commit")" >build.log 2>&1 || {
        tail -n 40 build.log >&2
        trap - EXIT
        die "Maven failed; its whole output is in $PWD/build.log"
    }
    read -r _ version _ <tools/dist/target/VERSION
}

collect_packages() {
    cp tools/dist/target/*.{tar.gz,deb,tgz} "$output"
    # The plugin names the SBOM's root after the Maven module.
    sed -e 's/"name" : "dist"/"name" : "lockstep"/' -e 's,/org\.lockstep/dist@,/org.lockstep/lockstep@,' \
        tools/dist/target/bom.json >"$output/lockstep-$version.cdx.json"
    {
        echo "Lockstep $version (commit $commit)"
        "${JAVA_HOME:+$JAVA_HOME/bin/}java" --version | grep Runtime
        mvn -B --version 2>&1 | grep -o 'Apache Maven [0-9.]*'
        gcc --version | sed -n 1p
    } >"$output/BUILD-INFO.txt"
}

# add_to_repository FILE ARTIFACT SUFFIX. "mvn deploy" would add the internal modules, and metadata with the time of day.
add_to_repository() {
    local file=$output/maven/org/lockstep/$2/$version/$2-$version$3 algorithm
    install -D -m 644 "$1" "$file"
    for algorithm in md5 sha1; do
        "${algorithm}sum" <"$file" | cut -d ' ' -f 1 >"$file.$algorithm"
    done
    [[ -z $key ]] || sign "$file"
}

collect_library() {
    local suffix
    add_to_repository pom.xml lockstep .pom
    add_to_repository testing/dependency-reduced-pom.xml lockstep-testing .pom
    add_to_repository testing/target/bom.json lockstep-testing -cyclonedx.json
    for suffix in .jar -sources.jar -javadoc.jar; do
        add_to_repository "testing/target/lockstep-testing-$version$suffix" lockstep-testing "$suffix"
    done
}

# A signature contains its time, so the list leaves signatures out.
write_checksums() {
    (cd "$output" && find . -type f ! -name '*.asc' -printf '%P\n' | sort | xargs sha256sum) >SHA256SUMS
    cp SHA256SUMS "$output"
    [[ -z $key ]] || sign "$output/SHA256SUMS"
}

report() {
    echo "Lockstep $version is in $output:"
    find "$output" -type f ! -name '*.md5' ! -name '*.sha1' -printf '    %P\n' | sort
    [[ -n $key ]] || echo "Nothing is signed, because no --key was given."
    { [[ -s LICENSE ]] && grep -q '<licenses>' pom.xml; } || echo "Missing: a licence. Add the file LICENSE, and <licenses> to pom.xml."
    # Deeper elements, such as a licence, have URLs too.
    grep -q '^  <url>' pom.xml || echo "Missing: a project URL. Add <url> to pom.xml."
    grep -q '<developers>' pom.xml || echo "Missing: the developers, which Maven Central requires. Add <developers> to pom.xml."
    grep -q '<scm[ >]' pom.xml || echo "Missing: the source repository, which Maven Central requires. Add <scm> to pom.xml."
    [[ -s SECURITY.md ]] || echo "Missing: a security contact. Add the file SECURITY.md."
    ! grep -q '^Maintainer:.*@localhost' tools/dist/src/deb/control/control ||
        echo "Missing: the Debian package's maintainer. Replace the placeholder in tools/dist/src/deb/control/control."
}

parse_arguments "$@"
commit=$(git --git-dir="$ROOT/.git" rev-parse HEAD) || die "a release is built from a commit; install git, and run this in a clone"
output=$(readlink -m "${output:-$ROOT/target/release-${commit:0:8}}")
check_preconditions

scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
cd "$scratch"
echo "Building commit ${commit:0:8} in $scratch"
build
collect_packages
collect_library
write_checksums
report

#!/usr/bin/env bash
# Builds the current commit twice with release.sh, compares the results, and uses them as their recipients would.
# Needs what release.sh needs, and gpg, faketime, jq, dpkg-deb and helm. It does not need root.
set -euo pipefail
shopt -s inherit_errexit
cd "$(dirname "$(readlink -f "$0")")/../../../../.."

readonly KEY=release-test@example.org

fail() {
    echo "FAILED: $*" >&2
    exit 1
}

clean_up() {
    local code=$?
    gpgconf --kill gpg-agent
    rm -rf "$tmpfs"
    if ((code == 0)); then rm -rf "$scratch"; else echo "The builds and their logs are in $scratch" >&2; fi
}

# expect_refusal MESSAGE ARGUMENT...
expect_refusal() {
    local output
    ! output=$(tools/dist/release.sh "${@:2}" 2>&1) || fail "release.sh accepted: ${*:2}"
    [[ $output == *"$1"* ]] || fail "expected '$1', but got: $output"
}

bad_arguments_are_refused() {
    expect_refusal "unknown argument" --sign
    expect_refusal "needs a value" --key ''
    expect_refusal "is not empty" --output "$scratch"
    expect_refusal "cannot sign" --key "$KEY" --output "$release"
}

a_signed_release_builds() {
    gpg --batch --quiet --passphrase '' --quick-generate-key "$KEY" ed25519 sign
    tools/dist/release.sh --key "$KEY" --output "$release" | tee "$scratch/release.log"
    read -r _ version _ <"$release/BUILD-INFO.txt"
    library=$release/maven/org/lockstep/lockstep-testing/$version/lockstep-testing-$version
    home=$scratch/lockstep-$version
    tar -xzf "$release/lockstep-$version.tar.gz" -C "$scratch"
}

checksums_and_signatures_match() {
    local file
    (cd "$release" && sha256sum --check --quiet SHA256SUMS)
    diff <(cut -d ' ' -f 3 "$release/SHA256SUMS" | sort) <(find "$release" -type f ! -name '*.asc' ! -name SHA256SUMS -printf '%P\n' | sort)
    for file in "$release/SHA256SUMS" "$release"/maven/org/lockstep/*/*/*.{jar,pom,json}; do
        gpg --batch --verify "$file.asc" "$file" 2>>"$scratch/gpg.log" || fail "$file has no valid signature"
    done
}

# expect_present_or_reported WHAT COMMAND...: the command succeeds if the release has it.
expect_present_or_reported() {
    if grep -q "^Missing: $1" "$scratch/release.log"; then
        ! "${@:2}" >/dev/null || fail "the release has $1, but release.sh reports it as missing"
    else
        "${@:2}" >/dev/null || fail "the release lacks $1, and release.sh does not say so"
    fi
}

missing_details_are_reported() {
    expect_present_or_reported "a licence" test -s "$home/LICENSE"
    expect_present_or_reported "a security contact" test -s "$home/SECURITY.md"
    expect_present_or_reported "the developers" grep '<developer>' "$release/maven/org/lockstep/lockstep/$version/lockstep-$version.pom"
    expect_present_or_reported "the source repository" jq -e 'any(.metadata.component.externalReferences[]?; .type == "vcs")' "$library-cyclonedx.json"
    expect_present_or_reported "a project URL" jq -e 'any(.metadata.component.externalReferences[]?; .type == "website")' "$library-cyclonedx.json"
}

the_packages_work() {
    "$home/bin/lockstep" --version | grep -F "$version" | grep "${commit:0:8}"
    jar tf "$home/lib/rdma-$version.jar" | grep liblockstep-rdma.so
    dpkg-deb --extract "$release/lockstep_${version}_"*.deb "$scratch/deb"
    diff -r "$home/lib" "$scratch/deb/usr/share/lockstep/lib"
    helm lint --strict --quiet "$release/lockstep-$version.tgz"
    helm template "$release/lockstep-$version.tgz" | grep "image: .*lockstep:$version"
    jar tf "$library-sources.jar" | grep -x org/lockstep/testing/LockstepEnsemble.java
    jar tf "$library-javadoc.jar" | grep -x org/lockstep/testing/LockstepEnsemble.html
}

# expect_in_sbom SBOM JAR...
expect_in_sbom() {
    local hashes jar hash
    hashes=$(jq -r 'select(.bomFormat == "CycloneDX") | .components[].hashes[]?.content' "$1")
    for jar in "${@:2}"; do
        hash=$(sha256sum <"$jar")
        [[ $hashes == *"${hash%% *}"* ]] || fail "$1 does not list $jar"
    done
}

the_sboms_list_the_bundled_jars() {
    local sbom=$release/lockstep-$version.cdx.json jars=("$home"/lib/{,cli/}*.jar)
    jq -e '.metadata.component as $root | $root.name == "lockstep" and any(.dependencies[]; .ref == $root.purl)' "$sbom" >/dev/null ||
        fail "the root of $sbom is not lockstep"
    expect_in_sbom "$sbom" "${jars[@]}"
    [[ $(jq '.components | length' "$sbom") == "${#jars[@]}" ]] || fail "$sbom lists jars that the tarball lacks"
    expect_in_sbom "$library-cyclonedx.json" "$home"/lib/{lockstep-server,lmdbjava-*,netty-buffer-*}.jar
}

# shellcheck disable=SC2016 # the backquotes are Markdown
xml_in_page() { sed -n '/^```xml/,/^```$/{/^```/!p}' "$home/docs/$1"; }

# The project follows the manual. Its local repository is empty, so the library can come only from the release.
a_fresh_project_runs_the_examples() {
    local project=$scratch/project
    cp -r tools/dist/src/test/consumer "$project"
    cp -r "$home/examples/src" "$project"
    xml_in_page getting-started/testing.md >"$scratch/dependency.xml"
    xml_in_page internals/releasing.md | sed "s,/path/to/release,$release," >"$scratch/repository.xml"
    sed -i -e "/<!-- lockstep-testing -->/r $scratch/dependency.xml" -e "/<\/name>/r $scratch/repository.xml" "$project/pom.xml"
    (cd "$project" && MAVEN_OPTS="${MAVEN_OPTS:-} -XX:TieredStopAtLevel=1" \
        mvn -B --no-transfer-progress test -P curator "-Dmaven.repo.local=$scratch/repository") >"$scratch/project.log" 2>&1 ||
        fail "the project's build: $(tail -n 40 "$scratch/project.log")"
    ! grep 'Could not validate integrity.* file:' "$scratch/project.log" || fail "Maven rejects the repository's checksums"
    grep 'Tests run: [1-9].*Skipped: 0.* org.lockstep.examples' "$scratch/project.log"
}

# The clone, the build directory, the year, the time zone, the locale and the umask differ. A tmpfs also lists files in another order.
a_second_build_has_the_same_bytes() (
    umask 077
    git clone -q --shared --no-checkout -c core.autocrlf=true . "$scratch/another clone"
    git -C "$scratch/another clone" checkout -q --detach "$commit"
    # With libfaketime's workaround for monotonic clocks, the JVM's timed waits would spin.
    TMPDIR=$tmpfs TZ=Asia/Tokyo LC_ALL=C FAKETIME_FORCE_MONOTONIC_FIX=0 faketime -m --exclude-monotonic -f +400d \
        "$scratch/another clone/tools/dist/release.sh" --output "$scratch/another release" >"$scratch/another.log"
    grep 'Nothing is signed' "$scratch/another.log"
    diff -rq --exclude='*.asc' "$release" "$scratch/another release"
)

PATH=${JAVA_HOME:+$JAVA_HOME/bin:}$PATH
for program in gpg faketime jq dpkg-deb helm; do
    command -v "$program" >/dev/null || fail "$program is not on the PATH; install it"
done
commit=$(git rev-parse HEAD)
scratch=$(mktemp -d)
tmpfs=$(mktemp -d -p /dev/shm)
release=$scratch/release
export GNUPGHOME=$scratch/gnupg
mkdir -m 700 "$GNUPGHOME"
trap clean_up EXIT

for check in bad_arguments_are_refused a_signed_release_builds checksums_and_signatures_match missing_details_are_reported \
    the_packages_work the_sboms_list_the_bundled_jars a_fresh_project_runs_the_examples a_second_build_has_the_same_bytes; do
    echo "== ${check//_/ }"
    "$check"
done
echo "The release passed all checks ($SECONDS s)"

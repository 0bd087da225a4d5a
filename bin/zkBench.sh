#!/usr/bin/env bash
# Loads a server that speaks ZooKeeper's protocol, or compares Lockstep with Apache ZooKeeper: zkBench.sh --help
# Builds what is not built. Honours JAVA_HOME, and JVMFLAGS for the JVM of the generator itself.
self=${BASH_SOURCE[0]}
while [[ -L $self ]]; do link=$(readlink "$self") && [[ $link == /* ]] && self=$link || self=$(dirname "$self")/$link; done
# shellcheck source=bin/common.bash
. "$(dirname "$self")/common.bash"
set -eo pipefail

root=$LOCKSTEP_HOME
jar_of() { find "$root/tools/bench/target" -maxdepth 1 -name 'bench-*.jar' 2>/dev/null | head -n 1; }

if [[ -n "${JAVA_HOME:-}" ]]; then
    java="$JAVA_HOME/bin/java"
else
    java="$(command -v java || true)"
fi
if [[ ! -x "$java" ]]; then
    echo "zkBench: java not found. Put JDK 25 or later on the PATH, or set JAVA_HOME." >&2
    exit 1
fi

build() {
    echo "zkBench: $1, running mvn package ..." >&2
    # Maven would leave the jars of an earlier version on the class path.
    rm -rf "$root/tools/bench/target/lib" "$root"/tools/bench/target/bench-*.jar
    (cd "$root" && mvn -q -B -DskipTests -pl tools/bench,tools/cli -am package) >&2
}

# Prints the modules whose sources are newer than their jar.
outdated_modules() {
    local module built
    for module in "$root"/{*,*/*,server/*/*}/src/main; do
        built="$({ find "${module%/src/main}/target" -maxdepth 1 -name '*.jar' ! -name '*-tests.jar' 2>/dev/null || true; } | sort | tail -n 1)"
        if [[ -n "$built" && -n "$(find "$module" -type f -newer "$built" | head -n 1)" ]]; then
            echo "${module#"$root"/}"
        fi
    done
}

# Prints the commit of the sources, with "-dirty" if anything but the manual has changed.
source_commit() {
    local commit changes
    commit=$(sh "$root/.mvn/commit.sh")
    if [[ -e $root/.git ]] && changes=$(cd "$root" && git diff --name-only HEAD -- . ':!docs' ':!*.md' \
        && git ls-files --others --exclude-standard -- '*/src/main/*'); then
        commit=${commit%-dirty}${changes:+-dirty}
    fi
    echo "$commit"
}

properties=(-Dzkbench.serverJar="$root/server/main/target/lockstep-server.jar")
jars=("$root"/tools/bench/target/bench-*.jar)
if [[ ${#jars[@]} != 1 || ! -f ${jars[0]} || ! -d "$root/tools/bench/target/lib" ]]; then
    build "not built yet"
fi
if [[ " $* " == *" --report"[\ =]* ]]; then
    # A report names a commit, so it must not measure older jars.
    [[ -z $(outdated_modules) && ! $root/pom.xml -nt $(jar_of) ]] || build "the sources are newer than the jars"
    "$root/bin/zkServer.sh" prepare >&2 # a build that runs the tests writes no class archives
    properties+=(-Dzkbench.commit="$(source_commit)")
else
    for module in $(outdated_modules); do
        echo "zkBench: WARNING: files in $module are newer than the jar being measured." \
            "Rebuild with: mvn -q -DskipTests -pl tools/bench -am package" >&2
    done
fi

# One thread works and its garbage is little: the plainest collector takes the least from the server under test.
# shellcheck disable=SC2086  # JVMFLAGS holds several words
exec "$java" -XX:+UseSerialGC -Xms128m -Xmx512m -XX:MaxDirectMemorySize=1g -Dlogback.configurationFile=logback-bench.xml \
    -XX:+IgnoreUnrecognizedVMOptions -XX:-UseBASE64Intrinsics "${properties[@]}" ${JVMFLAGS:-} \
    -cp "$(jar_of):$root/tools/bench/target/lib/*" org.lockstep.bench.ZkBench "$@"

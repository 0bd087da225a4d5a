# Sourced by the scripts beside it, which run at the top of the repository.
# shellcheck shell=bash

readonly RELEASES_PAGE=docs/reference/releases.md BUDGET_PAGE=docs/internals/contributing.md MAVEN_RELEASE=3.10.3

# Begins a step, and prints the times of the previous one. A step's own CPU time counts the processes that it has waited for.
# That of the machine adds daemons and containers, but also the stages that run beside it.
step() {
    end_step
    step_name=$* step_began=$SECONDS step_began_cpu=$(children_cpu $$) step_began_machine=$(machine_cpu)
    printf '\n== %s (%s s)\n' "$*" "$SECONDS"
}

# .ci/run prints the file CI_TIMES at its end.
end_step() {
    [[ -z ${step_name:-} ]] ||
        printf -- '-- %4d s, %4d s of CPU, %4d s of CPU on the whole machine: %s\n' $((SECONDS - step_began)) \
            $(($(children_cpu $$) - step_began_cpu)) $(($(machine_cpu) - step_began_machine)) "$step_name" | tee -a "${CI_TIMES:-/dev/null}"
    step_name=''
}

# Prints the CPU seconds of the children of process $1. The fields count from the end of its name, which may contain spaces.
children_cpu() { sed 's/.*) //' "/proc/$1/stat" | awk -v tick="$(getconf CLK_TCK)" '{ print int(($14 + $15) / tick) }'; }

machine_cpu() { awk -v tick="$(getconf CLK_TCK)" '$1 == "cpu" { print int(($2 + $3 + $4 + $7 + $8) / tick) }' /proc/stat; }

# Prints the costliest test classes in the file CI_COSTS, which run_tests fills.
print_costs() {
    [[ -s $CI_COSTS ]] || return 0
    printf '\n== the costliest test classes, with their child processes (all are in %s)\n' "${CI_COSTS#"$PWD"/}"
    sort -rn "$CI_COSTS" | awk 'NR <= 20 { printf "-- %4.0f s, %4.0f s of CPU: %s (%s)\n", $2, $1, $3, $4 }'
}

# Compares the costs in CI_COSTS with the rows of BUDGET_PAGE that end in CPU seconds. Each names the stages that it covers.
# It never fails, because a slow host needs more CPU time for the same tests.
print_budget() {
    printf '\n== the CPU time of the test classes, and their budget in %s\n' "$BUDGET_PAGE"
    awk -F ' *[|] *' '
        FILENAME == ARGV[1] { split($0, words, " "); costs["`" words[4] "`"] += words[1]; next }
        $4 ~ /^[0-9,]+ s$/ {
            budget = $4; gsub(/[^0-9]/, "", budget); cost = 0
            for (stage in costs) if (index($3, stage)) cost += costs[stage]
            printf "-- %4.0f s of %4d s (%3.0f %%): %s%s\n", cost, budget, 100 * cost / budget, $2, (cost > budget + 0 ? ", OVER BUDGET" : "")
            over += cost > budget + 0
        }
        END { if (over) print "If all rows are high, the host is slow. Otherwise move tests to the release tier." }' "$CI_COSTS" "$BUDGET_PAGE"
}

# with_costs LABEL COMMAND...: runs a Maven command with the listener of .ci/test-costs, and adds its results to CI_COSTS.
with_costs() {
    local directory code=0
    [[ -n ${PRECOMPILED:-} ]] || mvn -B -q -f .ci/test-costs/pom.xml compile || return
    # The tests may run as another user.
    directory=$(mktemp -d) && cp -r .ci/test-costs/target/classes "$directory" && : >"$directory/costs" &&
        chmod -R a+rX "$directory" && chmod a+w "$directory/costs" || return
    TEST_COSTS=$directory/costs MAVEN_OPTS="${MAVEN_OPTS:-} -Dmaven.test.additionalClasspath=$directory/classes" "${@:2}" || code=$?
    sed "s/\$/ $1/" "$directory/costs" >>"${CI_COSTS:-/dev/null}"
    rm -rf "$directory"
    return "$code"
}

# Copies its input to standard error, and to the file CI_FAILURES, which finish repeats.
report() { tee -a "${CI_FAILURES:-/dev/null}" >&2; }

fail() {
    report <<<"FAILED: $*"
    exit 1
}

# finish EXIT_CODE: ends a run of many stages.
finish() {
    if (($1 == 0)); then
        printf '\nPASSED (%s s)\n' "$SECONDS"
    else
        printf '\n== all failures\n%s\n\nFAILED (%s s)\n' "$(<"$CI_FAILURES")" "$SECONDS" >&2
        exit 1
    fi
}

# Installs those of the named Debian packages that are missing, as root or with a sudo that asks for no password.
require_packages() {
    local package
    local -a missing=() root=()
    for package; do
        dpkg-query -W -f '${Status}' "$package" 2>/dev/null | grep -q 'ok installed' || missing+=("$package")
    done
    ((${#missing[@]} > 0)) || return 0
    if ! command -v apt-get >/dev/null; then
        echo "This is not Debian. Make sure that the programs of these packages are installed: $*"
        return 0
    fi
    ((EUID == 0)) || root=(sudo -n)
    "${root[@]}" true 2>/dev/null || fail "packages are missing. Run: sudo apt-get install --no-install-recommends ${missing[*]}"
    echo "installing ${missing[*]}"
    mkdir -p target
    {
        "${root[@]}" apt-get update -q
        "${root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends "${missing[@]}"
    } >target/ci-apt.log 2>&1 || fail "apt-get could not install ${missing[*]}; see target/ci-apt.log"
}

# require_conda_packages NAME PACKAGE=VERSION...: installs them from conda-forge in target/tools/NAME.
require_conda_packages() {
    local prefix=$PWD/target/tools/$1
    shift
    [[ $(cat "$prefix/installed" 2>/dev/null) != "$*" ]] || return 0
    command -v micromamba >/dev/null ||
        fail "Debian 12 lacks $*. Put micromamba (one file, which needs no root) on the PATH, and run this again"
    echo "installing $*"
    mkdir -p target/tools
    rm -rf "$prefix"
    micromamba create -y -q -p "$prefix" --override-channels -c conda-forge "$@" </dev/null >target/ci-conda.log 2>&1 ||
        fail "micromamba could not install $*; see target/ci-conda.log"
    echo "$*" >"$prefix/installed"
}

# require_npm_packages NAME PACKAGE@VERSION...: installs them in target/tools/NAME, without running their scripts.
require_npm_packages() {
    local prefix=$PWD/target/tools/$1
    shift
    PATH=$PWD/target/tools/node/bin:$PATH
    node -e 'process.exit(parseInt(process.versions.node) < 26 ? 1 : 0)' 2>/dev/null || { require_conda_packages node nodejs=26.10.0 && hash -r; }
    [[ $(cat "$prefix/installed" 2>/dev/null) != "$*" ]] || return 0
    echo "installing $*"
    rm -rf "$prefix"
    mkdir -p "$prefix"
    npm install --prefix "$prefix" --ignore-scripts --no-audit --no-fund --no-update-notifier "$@" </dev/null >target/ci-npm.log 2>&1 ||
        fail "npm could not install $*; see target/ci-npm.log"
    echo "$*" >"$prefix/installed"
}

# Prints the home of a JDK 25 from JAVA_HOME, /usr/lib/jvm or target/tools.
jdk_home() {
    local home
    for home in "${JAVA_HOME:-}" /usr/lib/jvm/* "$PWD/target/tools/jdk/lib/jvm"; do
        if [[ -x $home/bin/javac ]] && grep -qs '^JAVA_VERSION="25[."]' "$home/release"; then
            echo "$home"
            return 0
        fi
    done
    return 1
}

has_maven() { mvn -B --version 2>/dev/null | grep -E 'Apache Maven (3\.[1-9][0-9]|[4-9])\.' >/dev/null; }

# Debian's Maven is too old for the build, but it can download a newer one.
install_maven() {
    local tools=$PWD/target/tools
    command -v mvn >/dev/null || require_packages maven
    echo "installing Maven $MAVEN_RELEASE"
    mkdir -p "$tools"
    (cd "$tools" && mvn -B -q org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy -DoutputDirectory="$tools" \
        "-Dartifact=org.apache.maven:apache-maven:$MAVEN_RELEASE:tar.gz:bin" && tar -xzf "apache-maven-$MAVEN_RELEASE-bin.tar.gz") \
        >target/ci-maven.log 2>&1 || fail "could not download Maven; see target/ci-maven.log. Put Maven 3.10 or later on the PATH"
}

# Installs JDK 25 and Maven 3.10 if they are missing. Exports JAVA_HOME, and puts both on the PATH.
require_jdk_and_maven() {
    jdk_home >/dev/null || require_conda_packages jdk openjdk=25.0.2
    JAVA_HOME=$(jdk_home) || fail "JDK 25 is missing. Install it, and set JAVA_HOME"
    export JAVA_HOME PATH=$JAVA_HOME/bin:$PWD/target/tools/apache-maven-$MAVEN_RELEASE/bin:$PATH
    has_maven || { install_maven && hash -r; }
}

# Prints the commit of each release in the table of RELEASES_PAGE, the oldest first.
release_commits() { sed -nE 's/^\| ([0-9a-f]{7,40}) \|.*/\1/p' "$RELEASES_PAGE"; }

last_release() { release_commits | tail -n 1; }

# Copies the working tree, without what git ignores, into the directory $1.
copy_sources() {
    git ls-files -z --cached --others --exclude-standard | tar -c --null --ignore-failed-read -T - | tar -x -C "$1"
}

declare -A background=()

# start_background NAME COMMAND...: the command gets a process group, so that it can be ended whole.
start_background() {
    mkdir -p target
    set -m
    "${@:2}" </dev/null >"target/ci-$1.out" 2>&1 &
    background[$1]=$!
    set +m
    trap 'kill -- "${background[@]/#/-}" 2>/dev/null' EXIT
}

# await_background NAME: prints the output of that command, and returns its exit code.
await_background() {
    local code=0
    wait "${background[$1]}" || code=$?
    unset "background[$1]"
    cat "target/ci-$1.out"
    return "$code"
}

# run_tests LABEL COMMAND...: runs a Maven command and prints its summary lines; the whole output is in target/ci-LABEL.log.
# Fails unless at least one test ran, all passed, and none was skipped.
run_tests() {
    local label=$1 log=target/ci-$1.log began=$SECONDS code tests failed skipped
    shift
    mkdir -p target
    with_costs "$label" "$@" >"$log" 2>&1
    code=$?
    grep -aE 'Tests run:.*Failures|^\[INFO\] (BUILD|Total time)|SUCCESS \[|FAILURE \[|SKIPPED$' "$log" | sed 's/^\[[A-Z]*\] //'
    read -r tests failed skipped < <(awk '/Tests run:.*Skipped: [0-9]+$/ { tests += $4; failed += $6 + $8; skipped += $10 }
        END { print tests + 0, failed + 0, skipped + 0 }' "$log")
    printf '== %s: %d tests, %d failed, %d skipped, %d s\n' "$label" "$tests" "$failed" "$skipped" $((SECONDS - began))
    if ((code != 0 || failed > 0)); then
        grep -aE '^\[ERROR\]' "$log" | head -n 60 | report
        # Maven marks only the first line of a failure's message. The last output of a failed process is in the others.
        sed -nE '/^\[ERROR\] (Failures|Errors):/,/^\[ERROR\] Tests run:/{/^\[/!s/^/[ERROR]     /p}' "$log" \
            | cut -c 1-400 | head -n 40 | report
        fail "$label tests; the whole output is in $log"
    fi
    ((tests > 0)) || fail "$label ran no test"
    ((skipped == 0)) || fail "$label skipped $skipped tests: a check that did not run proves nothing"
}

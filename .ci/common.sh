# Sourced by the scripts beside it, which run at the top of the repository.
# shellcheck shell=bash

# DeniedUnsafeTest would be skipped before 23.
readonly NEWER_JDK_VERSION=25
# .ci/simulations runs the slow tests that match, and .ci/slow all the others.
# shellcheck disable=SC2034
readonly SIMULATOR_TESTS='**/sim/*Test.java'
readonly RELEASES_PAGE=docs/upgrading.md

# Begins a stage, and prints the times of the previous one. CPU time counts once a process has been waited for.
step() {
    end_step
    step_name=$* step_began=$SECONDS step_began_cpu=$(foreground_cpu)
    printf '\n== %s (%s s)\n' "$*" "$SECONDS"
}

end_step() {
    [[ -z ${step_name:-} ]] || print_times "$step_name" $((SECONDS - step_began)) $(($(foreground_cpu) - step_began_cpu))
    step_name=''
}

# print_times STAGE WALL_SECONDS CPU_SECONDS. .ci/run prints the file CI_TIMES at its end.
print_times() { printf -- '-- %4d s, and %4d s of CPU: %s\n' "$2" "$3" "$1" | tee -a "${CI_TIMES:-/dev/null}"; }

# Prints the CPU seconds of the children of process $1. The fields count from the end of its name, which may contain spaces.
children_cpu() { sed 's/.*) //' "/proc/$1/stat" | awk -v tick="$(getconf CLK_TCK)" '{ print int(($14 + $15) / tick) }'; }

# The same for this script, without the background stages that have ended.
foreground_cpu() { awk -v all="$(children_cpu $$)" '{ all -= $1 } END { print all }' /dev/null "${background_cpu_files[@]}"; }

# .ci/release prints the file CI_FAILURES at its end.
report_failure() {
    printf '\nFAILED: %s (%s s)\n' "$*" "$SECONDS" >&2
    echo "$*" >>"${CI_FAILURES:-/dev/null}"
}

fail() {
    report_failure "$@"
    exit 1
}

# part_failed [WHAT]: like fail, but the release tier takes hours, so it goes on to its other parts.
part_failed() {
    (($# == 0)) || report_failure "$@"
    [[ -n ${RELEASE_TIER:-} ]] || { end_step; exit 1; }
    has_failed=1
}

# A script's last command: exits with 1 if a part has failed, and otherwise prints this message.
finish() {
    end_step
    [[ -z ${has_failed:-} ]] || exit 1
    printf '\n%s (%s s)\n' "$*" "$SECONDS"
}

# Installs those of the named Debian packages that are missing. Returns 1 if apt-get cannot.
apt_install() {
    local package
    local -a missing=() root=()
    for package; do
        dpkg-query -W -f '${Status}' "$package" 2>/dev/null | grep -q 'ok installed' || missing+=("$package")
    done
    ((${#missing[@]} > 0)) || return 0
    step "installing ${missing[*]}"
    ((EUID == 0)) || root=(sudo -n)
    mkdir -p target
    {
        "${root[@]}" apt-get update -q
        "${root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends "${missing[@]}"
    } >target/ci-apt.log 2>&1
}

require_packages() {
    apt_install "$@" || fail "apt-get could not install all of: $*; see target/ci-apt.log"
}

# require_conda_packages NAME PACKAGE=VERSION...: installs them from conda-forge in target/tools/NAME.
require_conda_packages() {
    local prefix=$PWD/target/tools/$1
    shift
    [[ $(cat "$prefix/installed" 2>/dev/null) != "$*" ]] || return 0
    command -v micromamba >/dev/null || fail "micromamba is not on the PATH. Install it: it gets these programs, which Debian lacks, from conda-forge: $*"
    step "installing $*"
    mkdir -p target/tools
    rm -rf "$prefix"
    micromamba create -y -q -p "$prefix" -c conda-forge "$@" </dev/null >target/ci-conda.log 2>&1 ||
        fail "micromamba could not install $*; see target/ci-conda.log"
    echo "$*" >"$prefix/installed"
}

# Installs what the tests on systemd, Podman and Kubernetes need. Exports KUBERNETES_TOOLS, and puts helm on the PATH.
require_platforms() {
    [[ -d /sys/fs/cgroup/memory ]] || fail "the tests on systemd and Kubernetes need cgroup v1; boot with systemd.unified_cgroup_hierarchy=0"
    require_packages mmdebstrap systemd-container podman containerd runc iptables iproute2 busybox-static openssl curl netcat-openbsd procps git
    require_conda_packages kubernetes kubernetes-{server,node,client}=1.34.3 kubernetes-helm=4.2.0 coredns=1.8.4 cni-plugins=1.3.0 etcd=3.4.16
    tools/dist/src/test/scripts/debian-tree.sh >/dev/null || fail "mmdebstrap could not create a Debian system"
    tools/dist/src/test/scripts/zookeeperd-packages.sh >/dev/null || fail "apt-get could not download Debian's zookeeperd"
    mkdir -p target/tools/bin
    ln -sf ../kubernetes/bin/helm target/tools/bin/
    export KUBERNETES_TOOLS=$PWD/target/tools/kubernetes PATH=$PWD/target/tools/bin:$PATH
}

# require_npm_packages NAME PACKAGE@VERSION...: installs them in target/tools/NAME, without running their scripts.
require_npm_packages() {
    local prefix=$PWD/target/tools/$1
    shift
    command -v node >/dev/null || require_packages nodejs
    [[ $(cat "$prefix/installed" 2>/dev/null) != "$*" ]] || return 0
    command -v npm >/dev/null || require_packages npm
    step "installing $*"
    rm -rf "$prefix"
    mkdir -p "$prefix"
    npm install --prefix "$prefix" --ignore-scripts --no-audit --no-fund --no-update-notifier "$@" </dev/null >target/ci-npm.log 2>&1 ||
        fail "npm could not install $*; see target/ci-npm.log"
    echo "$*" >"$prefix/installed"
}

# Prints the home of a JDK of that major version under /usr/lib/jvm.
jdk_home() {
    local home
    for home in /usr/lib/jvm/*; do
        if [[ -x $home/bin/javac && -r $home/release ]] && grep -q "^JAVA_VERSION=\"$1[.\"]" "$home/release"; then
            echo "$home"
            return 0
        fi
    done
    return 1
}

# Installs JDK 17 and Maven if they are missing. Exports JAVA_HOME.
require_jdk_and_maven() {
    jdk_home 17 >/dev/null || require_packages openjdk-17-jdk-headless
    command -v mvn >/dev/null || require_packages maven
    JAVA_HOME=$(jdk_home 17)
    export JAVA_HOME
}

# Exports NEWER_JDK, the home of the JDK that runs the modules' own slow tests.
require_newer_jdk() {
    jdk_home "$NEWER_JDK_VERSION" >/dev/null || require_packages "openjdk-$NEWER_JDK_VERSION-jdk-headless"
    NEWER_JDK=$(jdk_home "$NEWER_JDK_VERSION")
    export NEWER_JDK
}

# Prints the commit of each release in the table of RELEASES_PAGE, the oldest first.
release_commits() { sed -nE 's/^\| ([0-9a-f]{7,40}) \|.*/\1/p' "$RELEASES_PAGE"; }

last_release() { release_commits | tail -n 1; }

# Copies the working tree, without what git ignores, into the directory $1.
copy_sources() {
    git ls-files -z --cached --others --exclude-standard | tar -c --null --ignore-failed-read -T - | tar -x -C "$1"
}

declare -A background=()
background_cpu_files=()

# run_timed NAME COMMAND...: must run in a subshell.
run_timed() {
    local began=$SECONDS shell=$BASHPID code=0
    CI_TIMES='' "${@:2}" || code=$?
    children_cpu "$shell" >"target/ci-$1.cpu"
    print_times "$1, in the background" $((SECONDS - began)) "$(<"target/ci-$1.cpu")"
    return "$code"
}

# start_background NAME COMMAND...: the command gets a process group, so that it can be ended whole.
start_background() {
    mkdir -p target
    : >"target/ci-$1.cpu"
    background_cpu_files+=("target/ci-$1.cpu")
    set -m
    run_timed "$@" </dev/null >"target/ci-$1.log" 2>&1 &
    background[$1]=$!
    set +m
    trap 'kill -- "${background[@]/#/-}" 2>/dev/null' EXIT
}

# await_background NAME: prints the output of that command. Does nothing if this script has not started it.
await_background() {
    local code=0
    [[ -n ${background[$1]:-} ]] || return 0
    step "waiting for the background stage $1"
    wait "${background[$1]}" || code=$?
    unset "background[$1]"
    cat "target/ci-$1.log"
    ((code == 0)) || part_failed "the background stage $1; its output is in target/ci-$1.log"
}

# start_simulations [BUILT_COPY]: starts .ci/simulations on the processor time that everything else leaves.
start_simulations() {
    require_packages gcc libc6-dev spin
    require_newer_jdk
    start_background simulations chrt --idle 0 .ci/simulations "$@"
}

# Pods starve beside other load, so this comes last.
run_kubernetes() {
    step "Kubernetes: .ci/kubernetes"
    .ci/kubernetes || part_failed
}

# run_tests LABEL COMMAND...: runs a Maven command and prints its summary lines; the whole output is in target/ci-LABEL.log.
# Fails unless at least one test ran, all passed, and none was skipped. In the release tier, a failure does not stop Maven.
run_tests() {
    local label=$1 log=target/ci-$1.log began=$SECONDS code tests failed skipped
    shift
    mkdir -p target
    "$@" ${RELEASE_TIER:+--fail-at-end -Dmaven.test.failure.ignore} >"$log" 2>&1
    code=$?
    grep -E 'Tests run:.*Failures|^\[INFO\] (BUILD|Total time)|SUCCESS \[|FAILURE \[|SKIPPED$' "$log" | sed 's/^\[[A-Z]*\] //'
    read -r tests failed skipped < <(awk '/Tests run:.*Skipped: [0-9]+$/ { tests += $4; failed += $6 + $8; skipped += $10 }
        END { print tests + 0, failed + 0, skipped + 0 }' "$log")
    printf '== %s: %d tests, %d failed, %d skipped, %d s\n' "$label" "$tests" "$failed" "$skipped" $((SECONDS - began))
    if ((code != 0 || failed > 0)); then
        sed -nE 's/^\[ERROR\] (.*) -- Time elapsed: .* <<< .*/\1/p' "$log" >>"${CI_FAILURES:-/dev/null}"
        grep -E '^\[ERROR\]' "$log" | head -n 60 >&2
        # Maven marks only the first line of a failure's message. The last output of a failed process is in the others.
        sed -nE '/^\[ERROR\] (Failures|Errors):/,/^\[ERROR\] Tests run:/{/^\[/!s/^/[ERROR]     /p}' "$log" \
            | cut -c 1-400 | head -n 40 >&2
        fail "$label tests; the whole output is in $log"
    fi
    ((tests > 0)) || fail "$label ran no test"
    ((skipped == 0)) || fail "$label skipped $skipped tests: a check that did not run proves nothing"
}

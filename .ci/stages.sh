# The stages of CI and of the release tier. .ci/stage runs them.
# shellcheck shell=bash disable=SC2034

ci_stages=() release_stages=()
declare -A summary=() needs=() tags=() inputs=()

# stage ci|release NAME SUMMARY NEED...
# A need is root, cgroup-v1, something that .ci/install.sh installs, or a Debian package. Every stage needs JDK 25 and Maven 3.10.
# A stage runs the function run_NAME, or the tests that tags[NAME] selects. Stages with tags share one run of Maven.
# .ci/run leaves a stage out if it has inputs[NAME], and neither those paths, nor pom.xml, nor a test with the tag
# that is named first in tags[NAME] has changed since the last release.
stage() {
    local -n list=$1_stages
    list+=("$2")
    summary[$2]=$3
    needs[$2]=${*:4}
}

# Prints the paths among the inputs of stage $1 that differ from commit $2, whether committed or not.
changed_inputs() {
    local tag=${tags[$1]:-}
    local -a paths tests=()
    read -ra paths <<<"pom.xml ${inputs[$1]}"
    # A stage would never run again for an input that has been moved.
    git ls-files --error-unmatch -- "${paths[@]}" >/dev/null || fail "an input of the stage $1 is gone. Correct .ci/stages.sh"
    [[ -z $tag ]] || mapfile -t tests < <(git grep --untracked -lF "@Tag(\"${tag%% *}\")" -- '*.java')
    git diff --name-only "$2" -- "${paths[@]}" "${tests[@]}" &&
        git ls-files --others --exclude-standard -- "${paths[@]}" "${tests[@]}"
}

# Sets planned_stages to the stages of CI that can tell something new, and prints why each with inputs runs or is left out.
plan_stages() {
    local name changed release
    release=$(last_release)
    planned_stages=("${ci_stages[@]}")
    if ! git cat-file -e "$release^{commit}" 2>/dev/null; then
        echo "All stages run, because this clone lacks the last release, $release."
        return
    fi
    planned_stages=()
    for name in "${ci_stages[@]}"; do
        if [[ -v inputs[$name] ]]; then
            changed=$(changed_inputs "$name" "$release") || exit 1
            if [[ -z $changed ]]; then
                echo "$name is left out. Unchanged since release $release: pom.xml ${inputs[$name]}"
                continue
            fi
            echo "$name runs. Changed since release $release: ${changed%%$'\n'*} (files in all: $(wc -l <<<"$changed"))"
        fi
        planned_stages+=("$name")
    done
}

readonly SIMULATOR_TESTS='**/sim/*Test.java' PROTOCOL_TESTS='**/ensemble/sim/*Test.java'
readonly MIGRATION_TESTS='**/compat/migration/*Test.java'
readonly BRIDGE=(gcc libc6-dev make librdmacm-dev libibverbs-dev)
readonly SLOW=("${BRIDGE[@]}" git last-release openssl procps iproute2 curl wget netcat-openbsd busybox-static)
readonly CLIENTS=(prometheus chromium krb5-kdc krb5-admin-server python3-kazoo zookeeper-bin faketime zookeeper-scripts helm chdb)
readonly ROOT=(root "${SLOW[@]}" iptables e2fsprogs btrfs-progs)
readonly PLATFORM=(root cgroup-v1 "${SLOW[@]}" iptables systemd-container podman runc debian-tree)
readonly KUBERNETES=("${PLATFORM[@]}" containerd kubernetes)

readonly SOURCES=src/main/java/org/lockstep
readonly SCRIPT_INPUTS="bin conf tools/cli/src/main server/main/$SOURCES/server/TrainingRun.java"

stage ci quick 'mvn -B verify: the tests that are not tagged slow'
run_quick() { run_tests quick maven verify; }

stage ci lint 'static checks of Java files, scripts and the GitHub workflow' git shellcheck actionlint
run_lint() { actionlint .github/workflows/*.yml && .ci/lint && .ci/lint --self-test; }

# A model's result depends only on its own files, and every release has passed.
stage ci models 'the Promela models that have changed since the last release' git gcc libc6-dev spin
run_models() { CHANGED_SINCE=$(last_release) logged models ensemble/src/model/check.sh; }

stage ci simulators "the fixed seeds of the protocol's simulator"
run_simulators() { simulate simulators '!planted' "$PROTOCOL_TESTS"; }

# Most of these use one processor. After the stage above, they would leave the other one idle at the end of CI.
stage ci server-simulators "the fixed seeds of the whole server's simulator and the crash test"
run_server-simulators() { simulate server-simulators '!planted' "$SIMULATOR_TESTS" "$(excluding "$PROTOCOL_TESTS")"; }

# Each planted bug loads a new copy of the classes, and drops it before the optimizing compiler pays off.
stage ci planted-bugs 'the simulators must find bugs that are planted in the product'
run_planted-bugs() {
    simulate planted-bugs planted "$SIMULATOR_TESTS" '-Dtest.compiler=-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m'
}
inputs[planted-bugs]='ensemble simulation'

stage ci integration 'real servers and clients, power loss, and the upgrade from the last release' "${SLOW[@]}" "${CLIENTS[@]}"
tags[integration]='!root & !platform & !scripts & !bench'

stage ci scripts 'the scripts in bin' "${SLOW[@]}" "${CLIENTS[@]}"
tags[scripts]='scripts & !root & !platform'
inputs[scripts]="$SCRIPT_INPUTS compat-tests/src/test/java/org/lockstep/compat/admin/ScriptRunner.java"

stage ci bench 'the load generators and models of zkBench' "${SLOW[@]}"
tags[bench]='bench & !root'
inputs[bench]='tools/bench compat-tests/harness bin/zkBench.sh'

stage ci root 'tests that mount disks or make namespaces' "${ROOT[@]}"
tags[root]='root & !platform & !install'

stage ci rdma 'the RDMA transport in an emulated machine' rdma-guest
run_rdma() { in_guest ci; }
inputs[rdma]="rdma ensemble/$SOURCES/ensemble/tcp"

stage ci platform 'the Debian package under systemd' "${PLATFORM[@]}"
tags[platform]='platform & !install'

stage ci platform-install "the image's scripts" "${PLATFORM[@]}"
tags[platform-install]=install
inputs[platform-install]="$SCRIPT_INPUTS tools/dist"

stage release release-build 'builds the release twice, and checks its files' "${BRIDGE[@]}" git gpg gpg-agent faketime jq helm
run_release-build() { logged release-build tools/dist/src/test/scripts/check-release.sh; }

stage release search 'searches new seeds for 15 minutes'
run_search() { bin/simulate.sh --search "${SEARCH_TIME:-15m}"; }

stage release all-models 'every Promela model' gcc libc6-dev spin
run_all-models() { logged all-models ensemble/src/model/check.sh; }

stage release soak 'an hour of faults on three servers' root git iproute2 procps
# shellcheck disable=SC2086
run_soak() { .ci/soak ${MAVEN_FLAGS:-}; }

stage release long-integration 'variations of the tests of integration, scripts and bench' "${SLOW[@]}" "${CLIENTS[@]}" last-release
run_long-integration() { slow_tests long-integration 'release & !root & !platform' verify "$(excluding "$MIGRATION_TESTS")"; }

stage release long-migration 'variations of the upgrades, and restores' "${SLOW[@]}" "${CLIENTS[@]}" last-release
run_long-migration() { slow_tests long-migration 'release & !root & !platform' verify "-Dsurefire.includes=$MIGRATION_TESTS"; }

stage release long-root 'more full disks and partitions; XFS, btrfs, FUSE and arm64; the commands of the README and the manual' "${ROOT[@]}" other-platforms
run_long-root() { slow_tests long-root 'release & root & !platform' verify "$(excluding '**/SoakTest.java')"; }

stage release rdma-ensembles 'whole ensembles over RDMA' git rdma-guest last-release
run_rdma-ensembles() { package && in_guest two && in_guest consistency; }

stage release guest-limits 'the start script finds its cgroup v2 limits, in an emulated machine' rdma-guest
run_guest-limits() { logged guest-limits rdma/guest/run.sh -t 1200 rdma/guest/limits.sh; }

stage release platform-hosts "the image under Podman; the package's AOT cache, backup service and upgrades; replacing Debian's ZooKeeper" "${PLATFORM[@]}"
run_platform-hosts() { slow_tests platform-hosts 'release & platform' verify; }

stage release platform-kubernetes 'Kubernetes: a rolling update of the Helm chart' "${KUBERNETES[@]}"
run_platform-kubernetes() { on_kubernetes rolling; }

stage release platform-faults 'Kubernetes: evictions, hung disks and cloned volumes' "${KUBERNETES[@]}"
run_platform-faults() { on_kubernetes disruptions hung_disks clone manifest; }

stage release platform-changes 'Kubernetes: scaling, weights, TLS and upgrades' "${KUBERNETES[@]}"
run_platform-changes() { on_kubernetes scaling weights tls upgrade; }

stage release platform-data "Kubernetes: a migration beside ZooKeeper, the chart's selectors, and backups" "${KUBERNETES[@]}"
run_platform-data() { on_kubernetes migration selectors backup backup_tls; }

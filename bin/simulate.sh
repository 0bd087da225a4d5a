#!/usr/bin/env bash
# Runs the simulators and the storage crash test: given seeds, or a search of new ones.
self=${BASH_SOURCE[0]}
while [[ -L $self ]]; do link=$(readlink "$self") && [[ $link == /* ]] && self=$link || self=$(dirname "$self")/$link; done
# shellcheck source=bin/common.bash
. "$(dirname "$self")/common.bash"

for word in "$@"; do
    [[ $word == --help || $word == -h ]] || continue
    cat <<'EOF'
Usage: simulate.sh --search TIME [--only KIND,...]
       simulate.sh --replay KIND:SEED [--trace]
       simulate.sh [OPTIONS]

  --search TIME       Run new random seeds of both simulators and the storage crash test, for example for 90s, 15m or 2h.
                      Prints the command that replays each failure, and continues. Uses one core.
  --only KIND,...     Search only these kinds of run: ensemble, crash, servers and more. An unknown name lists them all.
  --replay KIND:SEED  Run one seed again. --trace prints a simulator's steps, and LOG_LEVEL=INFO adds whole servers' logs.

The third form runs only the simulator of the replication protocol. Without options, it runs seeds 1 to 100.

  --seed N      Run one seed.
  --trace       Print every step.
  --from N      First seed (default: 1).
  --count N     Number of seeds (default: 100).
  --step N      Run every Nth seed. --from 4 --step 10 selects the seeds with disks that lose fsynced data.
  --hours H     Run as many seeds as fit into H hours of CPU time.
  --seconds N   Simulated seconds per seed (default: 30).
  --voters N    Simulate N servers and change the set of voters during the run.
  --bug NAME    Plant a bug from PlantedBug.java, which the simulator should find. Needs Maven and a JDK.
  --focus       With --bug: run the short scenario in which CI finds that bug.
  --sound       With --bug: run the same scenario without the bug, as a control.
  --stop        Stop at the first failure.
  -h, --help    Show this help.

ZK_SIMULATOR_HEAP sets the heap in MB (default: 1024).
--search and --replay build with Maven first (passing on MAVEN_FLAGS), unless ZK_SIMULATOR_CLASSPATH names compiled classes.
Exit codes: 0 all seeds passed, 1 a seed failed, 2 invalid command line.
EOF
    exit 0
done

# shellcheck source=bin/zkEnv.sh
. "$LOCKSTEP_HOME/bin/zkEnv.sh"

find_java
jvm=("$JAVA" -ea -XX:+UseSerialGC -Xmx"${ZK_SIMULATOR_HEAP:-1024}"m)

if [[ " $* " == *" --search "* || " $* " == *" --replay "* ]]; then
    classes=${ZK_SIMULATOR_CLASSPATH:-}
    if [[ -z $classes ]]; then
        command -v mvn >/dev/null || die 1 "Error: mvn is not in PATH; install Maven, which builds the simulators."
        cd "$LOCKSTEP_HOME" || exit 1
        # shellcheck disable=SC2086
        mvn -q -B ${MAVEN_FLAGS:-} -pl simulation -am test-compile dependency:build-classpath \
            -Dmdep.outputFile=target/simulate.classpath >&2 || die 1 "Error: the simulators do not build."
        classes=simulation/target/test-classes:$(<simulation/target/simulate.classpath)
    fi
    exec "${jvm[@]}" --add-opens java.base/java.nio=ALL-UNNAMED --add-opens java.base/sun.nio.ch=ALL-UNNAMED \
        -Dlockstep.simulator.level="${LOG_LEVEL:-OFF}" -cp "$classes" org.lockstep.search.sim.SearchMain "$@"
fi

classes=
for part in ensemble/target/test-classes ensemble/target/classes fsync-policy/target/classes; do
    classes+=$LOCKSTEP_HOME/$part:
done
if [[ ! -d $LOCKSTEP_HOME/ensemble/target/test-classes/org/lockstep/ensemble/sim ]]; then
    command -v mvn >/dev/null || die 1 "Error: the simulator is not built and mvn is not in PATH; install Maven."
    (cd "$LOCKSTEP_HOME" && mvn -q -B test-compile -pl ensemble -am >&2) || die 1 "Error: the simulator does not build."
fi
cd "$LOCKSTEP_HOME/ensemble" || exit 1
if [[ " $* " == *" --bug "* ]]; then
    # The bug is compiled into the core's source, which needs the module's class path.
    mvn -q -B -f ../pom.xml -pl ensemble -am test-compile dependency:build-classpath -Dmdep.outputFile=target/simulate.classpath >&2 ||
        die 1 "Error: --bug needs Maven, and the simulator must build."
    classes+=$(<target/simulate.classpath)
fi
exec "${jvm[@]}" -cp "$classes" org.lockstep.ensemble.sim.SimulatorMain "$@"

#!/usr/bin/env bash
# The simulator of whole servers: simulate.sh FROM COUNT [trace] [real-log] [cold]. Exit code 1 when a seed fails.
# MAVEN_FLAGS is passed on; LOG_LEVEL=INFO shows what the servers log between the steps of a trace.
set -euo pipefail
cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.."

(($# >= 2)) || { sed -n 2p "$0" >&2; exit 2; }
module=simulation main=SimulatorMain
paths=$module/target/simulate.classpath
# shellcheck disable=SC2086
mvn -q -B --no-transfer-progress ${MAVEN_FLAGS:-} -pl "$module" -am test-compile dependency:build-classpath \
    -Dmdep.outputFile=target/simulate.classpath -Dmdep.includeScope=test >&2
exec "${JAVA_HOME:+$JAVA_HOME/bin/}java" -XX:+UseSerialGC -Xmx768m --add-opens java.base/java.nio=ALL-UNNAMED \
    --add-opens java.base/sun.nio.ch=ALL-UNNAMED -Dlockstep.simulator.level="${LOG_LEVEL:-OFF}" \
    -cp "$module/target/test-classes:$module/target/classes:$(<"$paths")" "org.lockstep.replica.sim.$main" "$@"

#!/usr/bin/env bash
# Usage: zookeeper-server.sh start|stop zoo.cfg
# Stands in for Apache ZooKeeper's zkServer.sh, which Maven does not distribute. The JVM flags are that script's
# defaults, except that JMX accepts only local connections.
set -eu

pid_file=$(sed -n 's/^dataDir=//p' "$2")/zookeeper_server.pid
if [[ $1 == start ]]; then
    mkdir -p "$ZOO_LOG_DIR"
    read -ra flags <<<"-Xmx${ZK_SERVER_HEAP}m $SERVER_JVMFLAGS"
    "$JAVA_HOME/bin/java" -XX:+HeapDumpOnOutOfMemoryError '-XX:OnOutOfMemoryError=kill -9 %p' "${flags[@]}" \
        -Dcom.sun.management.jmxremote -Dcom.sun.management.jmxremote.local.only=true \
        "-Dlogback.configurationFile=${0%/*}/zookeeper-logback.xml" \
        org.apache.zookeeper.server.quorum.QuorumPeerMain "$2" >"$ZOO_LOG_DIR/zookeeper.out" 2>&1 </dev/null &
    echo -n $! >"$pid_file"
elif [[ -f $pid_file ]]; then
    pid=$(<"$pid_file")
    rm "$pid_file"
    kill "$pid" || exit 0
    # Unlike kill -0, this also sees the end of a process that nobody reaps.
    while [[ -e /proc/$pid/fd/0 ]]; do sleep 0.05; done
fi

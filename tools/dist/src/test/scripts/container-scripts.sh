#!/usr/bin/env bash
# On a scratch machine: the scripts of the image and the chart, without a server. image.sh and kubernetes.sh add real servers.
# The scripts under test call the functions below, and expand what is in single quotes.
# shellcheck disable=SC2016,SC2317
cp /tmp/given/docker/*.sh /
if id zookeeper >/dev/null 2>&1; then userdel zookeeper; fi
groupadd --force zookeeper
groupadd --force certificates
useradd --non-unique --uid 1000 --gid zookeeper --groups certificates --no-create-home --home-dir /data zookeeper
mkdir -p /tmp/commands /tmp/busybox /chart /lockstep/conf
for tool in $(busybox --list); do ln -s "$(command -v busybox)" "/tmp/busybox/$tool"; done
ln -s "$BASH" /tmp/busybox/bash
for name in zkServer.sh zkCli.sh lockstep; do
    printf '%s\n' '#!/bin/sh' 'echo "$(id -u) $HOME $(id -Gn) $*"' '[ -z "${PRINT_PID:-}" ] || echo $$' >/tmp/commands/$name
    chmod 755 /tmp/commands/$name
done
export HOME=/root

# expect OUTPUT COMMAND...
expect() {
    local output
    output=$("${@:2}" 2>&1) || output+=" (exit code $?)"
    [[ $output == "$1" ]] || { echo "${*:2} gives '$output' instead of '$1'"; exit 1; }
}

new_container() {
    rm -rf /conf /data /datalog /logs
    mkdir -m 777 /conf /data /datalog /logs
    touch /data/old
}

as_other_user() { /usr/bin/setpriv --reuid 54321 --regid 0 --clear-groups "$@"; }

entry_point() {
    # A wrapper has the files written, and starts the server itself.
    new_container
    ZOO_MY_ID=7 expect '' /docker-entrypoint.sh
    expect $'7\ntickTime=2000' grep -hE '^7|tickTime' /data/myid /conf/zoo.cfg
    expect '1000 600' stat -c '%u %a' /conf/zoo.cfg
    expect 'goes on' bash -c '. /docker-entrypoint.sh; echo "goes on$UNSET"'
    # Files that exist are kept.
    ZOO_MY_ID=8 ZOO_TICK_TIME=1 expect $'7\ntickTime=2000' /docker-entrypoint.sh grep -hE '^7|tickTime' /data/myid /conf/zoo.cfg

    # Only the bare name of the server's script loses root, and gets the volumes.
    expect '0 /root root ls /' /docker-entrypoint.sh zkCli.sh ls /
    expect '0 /root root start' /docker-entrypoint.sh /tmp/commands/zkServer.sh start
    expect 0:0 /docker-entrypoint.sh bash -c 'stat -c %u:%g /data/old'
    expect '1000 /data zookeeper certificates start-foreground -x' /docker-entrypoint.sh zkServer.sh start-foreground -x
    expect 1000:0 stat -c %u:%g /data/old
    expect '1000 /data zookeeper certificates recover' /docker-entrypoint.sh lockstep recover
    # A path loses root only if that user has run a server on this data, as with release 0.4.0.
    touch /data/lockstep.lock
    expect '0 /root root start' /docker-entrypoint.sh /tmp/commands/zkServer.sh start
    chown zookeeper /data/lockstep.lock
    expect '1000 /data zookeeper certificates start' /docker-entrypoint.sh /tmp/commands/zkServer.sh start
    # The server must become process 1.
    PRINT_PID=yes /docker-entrypoint.sh zkServer.sh >/tmp/pid &
    wait $!
    expect $! tail -n 1 /tmp/pid

    new_container
    expect '' as_other_user /docker-entrypoint.sh
    expect $'54321\n54321\n0' as_other_user /docker-entrypoint.sh stat -c %u /conf/zoo.cfg /data/myid /data/old
    expect '54321 /root root start' as_other_user /docker-entrypoint.sh zkServer.sh start

    # Server 1 is not added to a list that has this server.
    new_container
    echo 2 >/data/myid
    ZOO_CFG_EXTRA='server.2=a:1:2;3' expect 'server.2=a:1:2;3' /docker-entrypoint.sh grep ^server /conf/zoo.cfg

    new_container
    ln -s /data/linked.cfg /conf/zoo.cfg
    expect dataDir=/data /docker-entrypoint.sh head -n 1 /data/linked.cfg
}

chart() {
    local digest=DigestAuthenticationProvider.superDigest=super:lK75jTNcA+U9vtVEw5vB51mj/w4=
    new_container
    touch /lockstep/conf/logback.xml
    echo secret >/tmp/password
    printf 'server.%s=zk-%s.zk:2888:3888\n' 1 0 2 1 3 2 >/chart/zoo.cfg
    export ZK_SUPER_PASSWORD_FILE=/tmp/password
    mkdir /data/version-2
    [[ $(HOSTNAME=zk-2 bash /tmp/given/files/start.sh 2>&1 || echo "exit code $?") == *'no log/version-2'*'exit code 2' ]]
    printf 'ZKSN\0\0\0\2LSbk' >/data/version-2/snapshot.1
    HOSTNAME=zk-2 bash /tmp/given/files/start.sh >/dev/null
    rm /data/version-2/snapshot.1
    mkdir /datalog/version-2
    HOSTNAME=zk-2 bash /tmp/given/files/start.sh >/dev/null
    expect "$digest"$'\n3' grep -hE '^(Digest|3$)' /conf/zoo.cfg /data/myid
    (
        zkCli.sh() { grep reconfig && echo Committed new configuration; }
        export -f zkCli.sh
        REPLICAS=1 SERVER=zk bash /tmp/given/files/shrink.sh | grep -qx 'reconfig -remove 2,3'
    )
}

# pre_stop LOOK_UP [ANSWER]: prints how many rounds, of a second each, the hook waits for a server that is needed for 100. The
# command LOOK_UP stands in for the look-up of the Service and of GONE, and ANSWER prints the server's answer to the request for a turn.
pre_stop() (
    new_container
    echo 1 >/data/lockstep.lock
    round=0 look_up=$1 server=${2:-'((round < 100)) && echo waiting Writes would stop. || echo granted'}
    curl() {
        if ((round < 100)); then echo "needed ${STATUS:-409}"; else echo ' 200'; fi
        [[ ! -e /data/restart.request ]] || echo "$(cut -d ' ' -f 2 /data/restart.request) $(eval "$server")" >/data/restart.answer
    }
    getent() { [[ $2 != zk-ready.test && $2 != "${GONE:-}" ]] || eval "$look_up"; }
    # Unsetting it stops the clock.
    unset SECONDS
    SECONDS=0
    sleep() { round=$((round + 1)) SECONDS=$((SECONDS + 1)); }
    trap 'echo $round' EXIT
    # shellcheck source=../../docker/wait-until-stoppable.sh
    . /wait-until-stoppable.sh http zk-ready.test
)

pre_stop_hook() {
    GONE=zk.test expect 100 pre_stop '((round % 10 == 0))'
    GONE=zk.test expect 100 pre_stop '((round != 3)) || { SECONDS=$((SECONDS + 600)); false; }'
    # The others could spare this server, but it is not its turn.
    STATUS=200 expect 70 pre_stop true '((round < 70)) && echo waiting Server 2 is restarting. || echo granted'
    # The request stays, or the server would return its turn before it stops.
    grep -qx '1 [0-9]*' /data/restart.request
    # Every pod is terminating: after an uninstall, if none returns, and if only the first does.
    GONE=zk.test expect 19 pre_stop false
    expect 301 pre_stop false 'echo waiting Server 1 is restarting.'
    expect 331 pre_stop false 'echo "waiting Server $((round < 31 ? 1 : 2)) is restarting."'
    # The last other pod is deleted late.
    expect 699 pre_stop '((round < 400))' 'echo waiting Writes would stop.'
    # This server does not serve, cannot take turns, or does not answer.
    STATUS=503 expect 10 pre_stop true
    expect 100 pre_stop true 'echo refused Not at this feature level.'
    STATUS=200 ZOO_DATA_DIR=/missing expect 0 pre_stop true
    STATUS=200 expect 30 pre_stop true 'echo waiting'
}

passed=()
for tools in "GNU:$PATH" BusyBox:/tmp/busybox; do
    PATH=/tmp/commands:${tools#*:}
    entry_point
    chart
    pre_stop_hook
    passed+=("${tools%%:*}")
done
printf 'passed with %s\n' "${passed[@]}"

#!/usr/bin/env bash
# On a scratch machine: makes the hosts zk1 to zk3, each with its own network namespace and a home directory that holds the
# tarball. Then runs /tmp/given/steps, which types commands there with the functions below. The clients of common.sh run
# outside the hosts, as an application does.
# shellcheck disable=SC2317 # only the steps call the functions

# The functions await and fail below replace those of common.sh.
# shellcheck source=common.sh
. /tmp/given/common.sh
CLIENT_CLASSPATH='/tmp/given/test-classes:/home/zk1/lockstep/lib/*:/home/zk1/lockstep/lib/cli/*'

export LC_ALL=C.UTF-8
readonly PATIENCE=120
# A busy machine must not move a server out of the view.
readonly TIMEOUTS='-Dzookeeper.lagTimeout=off -Dzookeeper.failureTimeout=6000 -Dzookeeper.slowTimeout=30000 -Dzookeeper.heartbeatMillis=125'

ip link add switch up type bridge
ip address add 198.18.0.100/24 dev switch
for id in 1 2 3; do
    host=zk$id
    echo "198.18.0.$id $host" >>/etc/hosts
    touch "/run/$host"
    unshare "--net=/run/$host" ip link set lo up
    ip link add "$host" up master switch type veth peer name eth0 netns "/run/$host"
    nsenter "--net=/run/$host" sh -ec "ip address add 198.18.0.$id/24 dev eth0; ip link set eth0 up"
    mkdir -p "/home/$host"
    cp /tmp/given/lockstep-*.tar.gz "/home/$host"
    echo cd >"/home/$host/.session"
    chown -R nobody "/home/$host"
done

# The hosts run no SSH server, but share a file system.
rm -f /usr/bin/scp
cat >/usr/bin/scp <<'EOF'
#!/bin/bash
target=${!#}
exec cp "${@:1:$#-1}" "/home/${target%%:*}/${target#*:}"
EOF
chmod 755 /usr/bin/scp

# on HOST COMMAND: runs it without privileges, on a terminal. The directory and the exported variables last until the next one.
on() {
    nsenter "--net=/run/$1" setpriv --reuid=nobody --regid=nogroup --clear-groups \
        env -i "PATH=$PATH" "HOME=/home/$1" SHELL=/bin/bash TERM=dumb JVMFLAGS=-XX:TieredStopAtLevel=1 "SERVER_JVMFLAGS=$TIMEOUTS" \
        script --quiet --return --command ". ~/.session
            trap '{ export -p; printf \"cd %q\" \"\$PWD\"; } >~/.session' EXIT
            $2" /dev/null </dev/null | as_shown
    return "${PIPESTATUS[0]}"
}

# What stays on the screen, without progress bars and what ZooKeeper's shell says about its connection.
as_shown() {
    sed -E 's/[[:space:]]+$//; s/.*\r//; s/WATCHER::|WatchedEvent .* zxid: -1//; /^(Connecting to |\[[# ]+\] |$)/d'
}

# step HOST COMMAND PATTERN: fails unless the command succeeds, and its whole output matches.
step() {
    local output code=0
    output=$(on "$1" "$2") || code=$?
    printf '%s$ %s  # exit code %s, after %s s\n%s\n' "$1" "$2" "$code" "$SECONDS" "$output"
    [[ $code == 0 && $output =~ ^$3$ ]] || fail "$3"
}

# await HOST COMMAND PATTERN: repeats the command until its whole output matches.
await() {
    local output deadline=$((SECONDS + PATIENCE))
    while :; do
        output=$(on "$1" "$2") || :
        printf '%s$ %s  # after %s s\n%s\n' "$1" "$2" "$SECONDS" "$output"
        [[ ! $output =~ ^$3$ ]] || return 0
        ((SECONDS < deadline)) || fail "$3"
        sleep 1
    done
}

fail() {
    printf 'FAILED: expected success and this output:\n%s\n' "$1"
    tail -n 20 /home/zk?/lockstep/logs/*.out
    exit 1
}

# shellcheck disable=SC1091
. /tmp/given/steps

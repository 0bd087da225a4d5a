#!/usr/bin/env bash
# On a scratch machine: the image and the tarball under a read-only root, noexec mounts and users without a passwd entry.
# shellcheck source=build-image.sh
. /tmp/given/build-image.sh
cp /tmp/given/container.sh /
mapfile -t image </run/image.env
container() { env -i "${image[@]}" JVMFLAGS=-XX:TieredStopAtLevel=1 "${settings[@]}" /container.sh "$@"; }
say() { echo "== $*"; }

# Starts a server in a container. It prints its pid, because the shell's job is only its parent.
serve() {
    container "$@" -- sh -c 'echo $$; exec /docker-entrypoint.sh zkServer.sh start-foreground' >/run/server.log 2>&1 &
    job=$!
    until grep -qs 'serves ZooKeeper clients' /run/server.log; do
        kill -0 "$job" || { cat /run/server.log; exit 1; }
        sleep 0.1
    done
    server=$(head -n 1 /run/server.log)
    if grep -E 'ERROR|Exception|cannot find name' /run/server.log; then exit 1; fi
}

stop() {
    kill "$server"
    wait "$job" || true
    rm /run/server.log
}

# Prints the directories from which the server has loaded its four native libraries. Seen from outside its mount
# namespace, they have a prefix.
library_directories() {
    for library in lmdb jffi epoll tcnative; do
        grep -m 1 -oE "/[^ ]*${library}[^ /]*\.so" "/proc/$server/maps" || { echo "$library is not loaded" >&2; exit 1; }
    done | sed 's,/[^/]*$,,'
}

openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=localhost -keyout /key -out /ca.pem 2>/dev/null
cat /key /ca.pem >/server.pem
settings=('ZOO_CFG_EXTRA=secureClientPort=2281 ssl.keyStore.location=/server.pem ssl.trustStore.location=/ca.pem'
    ZOO_DATA_DIR=/data/new ZOO_DATA_LOG_DIR=/data/new-log)
install -d -o 54321 /run/volume
user=(54321 0 /run/volume:/data:rw)

say the image needs no directory that is both writable and executable
serve "${user[@]}"
[[ $(library_directories | grep -c /lockstep/lib/native/) == 4 ]]
container "${user[@]}" -- zkCli.sh create /hello world 2>&1 | grep Created
container "${user[@]}" -- zkServer.sh status 2>&1 | grep Mode
stop
container "${user[@]}" -- /docker-entrypoint.sh zkServer.sh doctor

say doctor finds the files of another user
chown 999 /run/volume/new/lockstep-3/state.manifest
chmod 644 /run/volume/new/lockstep-3/state.manifest
if container "${user[@]}" -- zkServer.sh doctor; then exit 1; fi
chown 54321 /run/volume/new/lockstep-3/state.manifest

say no volume
if container 54321 0 -- /docker-entrypoint.sh true; then exit 1; fi

say a tarball that was not prepared, with nowhere to unpack
rm -r /lockstep/lib/native
install -d -m 1777 /run/tmp
container "${user[@]}" /run/tmp:/tmp:rw -- zkServer.sh start-foreground || echo "exit code $?"
if container "${user[@]}" /run/tmp:/tmp:rw -- zkServer.sh doctor; then exit 1; fi

say the same, with a dataDir that allows execution
mkdir /volume
mount -t tmpfs volume /volume
cp -a /run/volume/. /volume
settings=("${settings[0]}" ZOO_DATA_DIR=/volume/new ZOO_DATA_LOG_DIR=/volume/new-log)
serve 54321 0 /run/tmp:/tmp:rw
grep -o '/tmp is mounted.*' /run/server.log
[[ $(library_directories | grep -c /volume/new/) == 4 ]]
if compgen -G '/volume/new/lockstep-native-*'; then exit 1; fi
stop

say a tool with a read-only temporary directory
container 54321 0 -- lockstep recover --dry-run | grep znodes

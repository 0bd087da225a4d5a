#!/usr/bin/env bash
# Under podman.sh: the image as the install page runs it, and then aot-cache.sh and image.sh inside containers.

serves() { podman logs server 2>&1 | grep -q 'serves ZooKeeper clients'; }

podman run --detach --publish 2181:2181 --name server lockstep
await "the server serves" serves
echo srvr | nc -w 20 127.0.0.1 2181 | grep 'Mode: standalone'
podman exec server zkCli.sh create /published port 2>&1 | grep Created
podman exec server gosu zookeeper id -u | grep -x 1000
podman exec --user zookeeper server grep -m 1 '/lockstep-server-.*\.aot$' /proc/1/maps
podman stop --time 60 server
# Process 1 must get the signal, or the runtime would kill it.
[[ $(podman inspect --format '{{.State.ExitCode}}' server) =~ ^(0|143)$ ]]
podman logs server 2>&1 | assert_nothing_denied

for script in aot-cache.sh image.sh; do
    podman run --rm --network none --volume "${BASH_SOURCE[0]%/*}:/given:ro" --entrypoint bash lockstep -eu "/given/$script"
done

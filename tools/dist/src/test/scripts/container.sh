#!/usr/bin/env bash
# Under podman.sh: the image as the install page runs it but with limits, and then aot-cache.sh and image.sh inside containers.

serves() { podman logs server 2>&1 | grep -q 'serves ZooKeeper clients'; }

podman run --detach --publish 2181:2181 --cpus 1.5 --memory 896m --name server lockstep
await "the server serves" serves
podman logs server 2>&1 | grep 'Limited to 1500 millicores and 896 MiB; JVM flags added: -Xms224m'
podman logs server 2>&1 | grep 'WARN.*heap may grow to 1000 MiB, but the memory limit is 896 MiB'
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

#!/usr/bin/env bash
# On a scratch machine: builds the image, issues two certificates for the release "zk", and runs ChartScenarios.
# shellcheck source=build-image.sh
. /tmp/given/build-image.sh

# This machine's network is its own. It routes between the pods, and silently drops packets for a deleted one.
echo 1 >/proc/sys/net/ipv4/ip_forward
ip address add 10.42.0.1/32 dev lo
ip route add blackhole 10.42.0.0/16

# Each pod mounts its own directory there.
mkdir /run/pod
echo '127.0.0.1 localhost' >/run/pod/hosts
ln -sf /run/pod/hosts /etc/hosts
sed -i 's/^hosts:.*/hosts: files/' /etc/nsswitch.conf

key=(-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 2)
openssl req -x509 "${key[@]}" -subj /CN=ca -keyout /tmp/ca.key -out /tmp/ca.crt 2>/dev/null
for name in first renewed; do
    mkdir -p /tmp/tls/$name
    cp /tmp/ca.crt /tmp/tls/$name/
    openssl req -x509 "${key[@]}" -subj /CN=zk -CA /tmp/ca.crt -CAkey /tmp/ca.key -addext basicConstraints=CA:FALSE \
        -addext 'subjectAltName=DNS:zk-lockstep.test.svc.cluster.local,DNS:*.zk-lockstep-servers.test.svc.cluster.local' \
        -keyout /tmp/tls/$name/tls.key -out /tmp/tls/$name/tls.crt 2>/dev/null
done

mapfile -t arguments </tmp/given/arguments
java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC "${arguments[@]}"

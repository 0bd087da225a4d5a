#!/usr/bin/env bash
# Runs before an upgrade or rollback, and removes the servers whose pods are about to be deleted. Otherwise they would
# still count as voters, and the rest could be left without a majority.
set -eu

# The ConfigMap is still that of the running release. An upgrade that removes nothing must work while the ensemble is down.
running=$(grep -cs '^server\.' /chart/zoo.cfg) || running=0
((running > REPLICAS)) || exit 0
leaving=$(seq $((REPLICAS + 1)) "$running" | paste -sd , -)

if [[ -f /run/secrets/tls/tls.key ]]; then
    (umask 077 && awk 1 /run/secrets/tls/tls.key /run/secrets/tls/tls.crt >/tmp/keystore.pem)
    export CLIENT_JVMFLAGS="-Dzookeeper.client.secure=true -Dzookeeper.clientCnxnSocket=org.apache.zookeeper.ClientCnxnSocketNetty
        -Dzookeeper.ssl.keyStore.location=/tmp/keystore.pem
        -Dzookeeper.ssl.trustStore.location=/run/secrets/tls/ca.crt -Dzookeeper.ssl.trustStore.type=PEM"
fi
password=$(head -n 1 "$ZK_SUPER_PASSWORD_FILE")
# ZooKeeper's shell has quotes, but no escapes.
quote=\"
[[ $password != *\"* ]] || quote=\'

echo "Removing servers $leaving"
# The Job's deadline ends the loop.
while :; do
    output=$(printf '%s\n' "addauth digest ${quote}super:${password#super:}$quote" "reconfig -remove $leaving" |
        zkCli.sh -server "$SERVER" 2>&1) || :
    echo "$output"
    [[ $output != *'Committed new configuration'* ]] || exit 0
    sleep 2
done

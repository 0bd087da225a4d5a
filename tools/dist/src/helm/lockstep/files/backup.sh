#!/usr/bin/env bash
# Runs 'lockstep backup' with the given arguments. The TLS settings also serve a restore in this pod.
set -eu

if [[ -f /run/secrets/tls/tls.key ]]; then
    sha256sum /run/secrets/tls/{tls,ca}.crt >/tmp/certificates.sha256
    (umask 077 && awk 1 /run/secrets/tls/tls.key /run/secrets/tls/tls.crt >/tmp/keystore.pem)
    printf 'zookeeper.ssl.%s\n' keyStore.location=/tmp/keystore.pem trustStore.location=/run/secrets/tls/ca.crt \
        trustStore.type=PEM >/tmp/client.properties
fi
# Pods change their addresses, and the cluster's DNS has a cache of its own.
printf 'networkaddress.cache.%s=1\n' ttl negative.ttl >/tmp/java.security
export JVMFLAGS="-Djava.security.properties=/tmp/java.security ${JVMFLAGS:-}"
exec lockstep backup "$@"

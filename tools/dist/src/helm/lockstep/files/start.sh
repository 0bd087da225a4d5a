#!/usr/bin/env bash
# Starts the server of this pod. /chart is the ConfigMap; /conf is writable, so the server can record its ensemble there.
set -eu

join_key_and_certificate() {
    (umask 077 && awk 1 /run/secrets/tls/tls.key /run/secrets/tls/tls.crt >/conf/keystore.new)
    cmp -s /conf/keystore.new /conf/keystore.pem || mv /conf/keystore.new /conf/keystore.pem
}

# Lockstep's snapshots say so in their header, and need no log.
has_own_snapshot() {
    local file
    for file in /data/version-2/snapshot.*; do
        [[ -f $file && $(head -c 10 "$file" | tail -c 2) == LS ]] && return
    done
}

# With fullnameOverride, the claim may be one that ZooKeeper's chart left. Importing its snapshot without its logs would lose writes.
if [[ -d /data/version-2 && ! -d /datalog/version-2 && ! -d /data/lockstep-3 ]] && ! has_own_snapshot; then
    echo "Error: this volume has ZooKeeper's data/version-2, but no log/version-2. To import it, create that directory" \
        "and move ZooKeeper's log.* files there. Otherwise use a new volume claim." >&2
    exit 2
fi

# The pod with ordinal 0 is server 1.
export ZOO_MY_ID=$((${HOSTNAME##*-} + 1))

cp -f /lockstep/conf/logback*.xml /conf/
password=$(head -n 1 "$ZK_SUPER_PASSWORD_FILE")
if [[ -z $password ]]; then
    echo "Error: the key 'password' of the super user's Secret is empty." >&2
    exit 2
fi
digest=$(printf '%b' "$(printf 'super:%s' "${password#super:}" | sha1sum | cut -c 1-40 | sed 's/../\\x&/g')" | base64)
(umask 077 && echo "DigestAuthenticationProvider.superDigest=super:$digest" | cat - /chart/zoo.cfg >/conf/zoo.cfg)

if [[ -f /run/secrets/tls/tls.key ]]; then
    join_key_and_certificate
    # Kubernetes updates a renewed Secret in place, and the server reloads a changed key store.
    while sleep 5; do join_key_and_certificate || :; done &
fi
exec /docker-entrypoint.sh zkServer.sh start-foreground

# In a container of the image: the entry point writes the configuration and starts the server.
ls /lockstep/THIRD-PARTY-NOTICES.txt /lockstep/CHANGELOG.md
# Earlier images had a system user, and their volumes belong to it.
printf '%s\n' dataDir=/data dataLogDir=/datalog clientPort=2181 >/tmp/old.cfg
chown 999:999 /data /datalog
(umask 077; exec setpriv --reuid 999 --regid 999 --clear-groups zkServer.sh start-foreground /tmp/old.cfg) >/tmp/old.log 2>&1 &
server=$!
until grep -qs 'serves ZooKeeper clients' /tmp/old.log; do
    kill -0 "$server" || { cat /tmp/old.log; exit 1; }
    sleep 0.1
done
zkCli.sh create /hello world 2>&1 | grep Created
kill "$server"
wait "$server" || true

export ZOO_MY_ID=2 ZOO_TICK_TIME=1500 ZOO_4LW_COMMANDS_WHITELIST='*' ZOO_CFG_EXTRA='maxSessionTimeout=50000 fsyncPolicy=no-sync'
/docker-entrypoint.sh zkServer.sh start-foreground >/tmp/server.log 2>&1 &
server=$!
until grep -q 'serves ZooKeeper clients' /tmp/server.log; do
    kill -0 "$server" || { cat /tmp/server.log; exit 1; }
    sleep 0.1
done
zkCli.sh get /hello 2>/dev/null | grep world
echo conf | nc 127.0.0.1 2181 | grep -E '^(tickTime|maxSessionTimeout|fsyncPolicy|dataDir)='
# Probes that were written for the official image.
[[ $(echo ruok | nc -w 20 localhost 2181) == imok ]]
wget -q --no-proxy -O - http://localhost:8080/commands/ruok | grep '"command"'
curl -sf --noproxy '*' http://localhost:8080/commands/ruok | grep '"command"'
bin/zkServer.sh status
# What the manifests for Kubernetes ask.
for path in live ready; do
    exec 4<>/dev/tcp/127.0.0.1/8080
    printf 'GET /health/%s HTTP/1.0\r\n\r\n' "$path" >&4
    echo "$path: $(head -n 1 <&4 | tr -d '\r')"
done
[[ $(</data/myid) == 2 ]]
[[ $(stat -c %U:%u:%g /proc/$server) == zookeeper:1000:1000 ]]
zkCli.sh create /last write 2>&1 | grep Created
kill -9 "$server"
wait "$server" || true

# serve PORT [VARIABLE=VALUE]...: starts a server with a new zoo.cfg, and waits until it takes clients on that port.
serve() {
    rm -f /conf/zoo.cfg
    env "${@:2}" /docker-entrypoint.sh zkServer.sh start-foreground >/tmp/server.log 2>&1 &
    server=$!
    until echo srvr | nc 127.0.0.1 "$1" | grep '^Mode:'; do
        kill -0 "$server" || { cat /tmp/server.log; exit 1; }
        sleep 0.1
    done
}

# Only /data is a volume, and the killed container is replaced.
mkdir /tmp/volume
mv /datalog/* /tmp/volume
/docker-entrypoint.sh zkServer.sh start-foreground || echo "without its log: exit code $?"
/docker-entrypoint.sh zkServer.sh recover --dry-run | grep -A 1 'dataLogDir /datalog holds no log' | grep 'Other writes are lost'
mv /tmp/volume/* /datalog
serve 2181
zkCli.sh get /last 2>/dev/null | grep -x write
kill -9 "$server"
wait "$server" || true

rm -r /data/* /datalog/*
serve 2181 ZOO_STANDALONE_ENABLED=false ZOO_CFG_EXTRA=bootstrap.wait=0
kill -9 "$server"
wait "$server" || true

# expect LINES [VARIABLE=VALUE]...: the lines about servers and ports that these variables give.
expect() {
    rm /conf/zoo.cfg
    found=$(env "${@:2}" /docker-entrypoint.sh grep -E '^server|Port=|^group|^dynamic' /conf/zoo.cfg | xargs)
    [[ $found == "$1" ]] || { echo "${*:2} gives '$found' instead of '$1'"; exit 1; }
}
expect 'clientPort=2181'
expect 'server.2=localhost:2888:3888 clientPort=2181' ZOO_STANDALONE_ENABLED=FALSE
expect 'server.2=localhost:2888:3888 clientPort=2181' ZOO_CFG_EXTRA=standaloneEnabled=false
expect 'server.1=a:1:2;3 server.2=[::1]:1:2;2181' ZOO_SERVERS=$'server.1=a:1:2;3\n server.2=[::1]:1:2'
expect 'server.1=a:1:2;2181 group.1=1' ZOO_SERVERS='server.1=a:1:2 group.1=1'
expect 'server.1=a:1:2 clientPort=2182' ZOO_SERVERS='server.1=a:1:2 clientPort=2182'
expect 'server.1=a:1:2 clientPort=2182' ZOO_SERVERS=server.1=a:1:2 ZOO_CFG_EXTRA=clientPort=2182
expect 'server.1=a:1:2 secureClientPort=2281' ZOO_SERVERS=server.1=a:1:2 ZOO_CFG_EXTRA=secureClientPort=2281
expect 'server.1=a:1:2;2182' ZOO_CFG_EXTRA='server.1=a:1:2;2182'
rm /data/myid
expect 'server.1=localhost:2888:3888;2181 server.2=a:1:2;3' ZOO_MY_ID=1 ZOO_CFG_EXTRA='server.2=a:1:2;3'
expect 'dynamicConfigFile=/d' ZOO_STANDALONE_ENABLED=false ZOO_CFG_EXTRA=dynamicConfigFile=/d
[[ $(stat -c %U /conf/zoo.cfg) == zookeeper ]]
[[ $(ZOOCFGDIR=/mine /docker-entrypoint.sh printenv ZOOCFGDIR) == /mine ]]
[[ $(ZOO_CONF_DIR=/tmp/conf /docker-entrypoint.sh printenv ZOOCFGDIR) == /tmp/conf ]]

# A server that the list lacks adds itself to the ensemble that runs.
password=/tmp/password
(umask 077; echo secret >$password)
zkEnsemble.sh start -n 1 -p 2191 -s reconfigEnabled=true -s standaloneEnabled=false \
    -s "DigestAuthenticationProvider.superDigest=super:lK75jTNcA+U9vtVEw5vB51mj/w4=" /tmp/ensemble
rm -r /conf/zoo.cfg /data/* /datalog/*
first=$(sed -n 's/^server.1=//p' /tmp/ensemble/1/zoo.cfg)
# One that never starts does not.
ZOO_SERVERS="server.1=${first%;*};2191" ZOO_SELF='server.3=127.0.0.1:2989:3989;2182' ZOO_SUPER_PASSWORD_FILE=$password \
    /docker-entrypoint.sh true
rm /conf/zoo.cfg
ZOO_SERVERS="server.1=${first%;*};2191" ZOO_SELF='server.2=127.0.0.1:2988:3988;2181' ZOO_SUPER_PASSWORD_FILE=$password \
    /docker-entrypoint.sh zkServer.sh start-foreground >/tmp/joins.log 2>&1 &
server=$!
until zkMembers.sh list --to 127.0.0.1:2181 2>/dev/null | grep '^server.2='; do
    kill -0 "$server" || { cat /tmp/joins.log; exit 1; }
    sleep 0.5
done
if zkMembers.sh list --to 127.0.0.1:2181 | grep '^server.3='; then exit 1; fi
zkMembers.sh remove 1 --to 127.0.0.1:2181 --password-file $password || echo "one voter cannot be left: $?"
kill "$server"
wait "$server" || true
zkEnsemble.sh stop /tmp/ensemble

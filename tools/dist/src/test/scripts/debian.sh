# In a scratch machine: installs the package, starts the server as its unit does, and removes everything again.
say() { echo "== $*"; }
command=$(readlink -f "$(command -v java)")
export JAVA_HOME=${command%/bin/java}

say install
[[ $(dpkg-deb --field /tmp/given/*.deb Architecture) == "$(dpkg --print-architecture)" ]]
# The JVM of this machine need not come from a Debian package.
dpkg --force-depends -i /tmp/given/*.deb
[[ $(stat -c %U:%a /var/lib/lockstep) == lockstep:750 ]]
compgen -G '/usr/share/lockstep/lib/*.jsa' # no start is slower than another

say start
unit=/lib/systemd/system/lockstep.service
start=$(sed -n 's/^ExecStart=//p' "$unit")
export NOTIFY_SOCKET=/tmp/notify
python3 - >/tmp/heard <<'PYTHON' &
import os, socket
s = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
s.bind("/tmp/notify")
os.chmod("/tmp/notify", 0o777)
for _ in range(2):
    print(s.recv(4096).decode().replace("\n", " "), flush=True)
PYTHON
until [[ -S /tmp/notify ]]; do sleep 0.05; done
# systemd resets the signals. Whoever runs this test may ignore SIGHUP, and the reload below would then never happen.
env --default-signal=HUP setpriv --reuid lockstep --regid lockstep --clear-groups $start >/tmp/server.log 2>&1 &
server=$!
until grep -q READY=1 /tmp/heard; do
    kill -0 "$server" || { cat /tmp/server.log; exit 1; }
    sleep 0.1
done
cat /tmp/heard

say reload
reload=$(sed -n 's/^ExecReload=//p' "$unit")
MAINPID=$server setpriv --reuid lockstep --regid lockstep --clear-groups $reload
until grep -q 'Configuration read again' /tmp/server.log; do
    kill -0 "$server"
    sleep 0.1
done

say use
zkCli.sh create /hello world 2>&1 | grep Created
zkCli.sh get /hello 2>/dev/null | grep world
zkServer.sh status 2>&1 | grep Mode
zkTop.sh -n 1 | grep standalone
lockstep status | grep standalone
for name in $(dpkg -L lockstep | sed -n 's,^/usr/share/bash-completion/completions/,,p'); do
    (. "/usr/share/bash-completion/completions/$name" && complete -p "$name")
done
kill "$server"
wait "$server" || true
until grep -q STOPPING=1 /tmp/heard; do sleep 0.1; done

say a server that takes TLS only
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=localhost -addext subjectAltName=IP:127.0.0.1 \
    -keyout /tmp/key -out /tmp/trusted.pem 2>/dev/null
cat /tmp/key /tmp/trusted.pem >/tmp/server.pem
printf '%s\n' dataDir=/tmp/data secureClientPort=2281 secureClientPortAddress=127.0.0.1 ssl.clientAuth=none \
    ssl.keyStore.location=/tmp/server.pem ssl.trustStore.location=/tmp/trusted.pem >/tmp/tls.cfg
# Nobody listens at NOTIFY_SOCKET any more: that ends no server.
zkServer.sh start /tmp/tls.cfg
if zkServer.sh status /tmp/tls.cfg 2>/tmp/why; then exit 1; fi
grep CLIENT_JVMFLAGS /tmp/why
export CLIENT_JVMFLAGS=-Dzookeeper.ssl.trustStore.location=/tmp/trusted.pem
until zkServer.sh status /tmp/tls.cfg 2>&1 | grep Mode; do kill -0 "$(cat /tmp/data/zookeeper_server.pid)"; done
zkStatus.sh /tmp/tls.cfg | grep standalone
zkServer.sh stop /tmp/tls.cfg

say remove
dpkg -r lockstep
[[ -d /var/lib/lockstep/lockstep-3 && -f /etc/lockstep/zoo.cfg && ! -e /usr/bin/zkCli.sh ]]
dpkg -P lockstep
[[ ! -e /var/lib/lockstep && ! -e /etc/lockstep && ! -e /usr/share/lockstep ]]
if getent passwd lockstep; then exit 1; fi
say nothing is left

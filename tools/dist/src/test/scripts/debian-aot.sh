#!/usr/bin/env bash
# Under systemd (systemd.sh): the Debian package with its AOT cache. /given has the package, common.sh and test-classes/.
# shellcheck source=common.sh
. /given/common.sh
readonly ADDRESS=127.0.0.1:2181 ZNODES=10000 LIB=/usr/share/lockstep/lib
CLIENT_CLASSPATH="/given/test-classes:$LIB/*:$LIB/cli/*"

# serves with|without: whether the service has mapped the cache. Either way, it must have its data and accept writes.
serves() {
    local found=without
    if grep -qF "$cache" "/proc/$(property MainPID)/maps"; then found=with; fi
    [[ $found == "$1" ]] || fail "the service runs $found the cache"
    await_writes
    run_java Load verify $ADDRESS /load $ZNODES
    [[ $(property NRestarts) == 0 ]]
}

say install
# The service's user must be able to read what a cautious root writes.
(umask 077 && dpkg --install /given/lockstep_*.deb)
cache=$(compgen -G "$LIB/lockstep-server-*.aot")
systemctl enable --now lockstep
[[ $(run_java Load write $ADDRESS /load $ZNODES) == "$ZNODES" ]]
start_clients $ADDRESS
serves with

say keep clients
old=$(property MainPID)
zkServer.sh restart --keep-clients
serves with
((DISCONNECTIONS == 0 && $(property MainPID) != old))

say restart
systemctl restart lockstep
serves with

say an unreadable cache
chmod 400 "$cache"
systemctl restart lockstep
serves without
stop_clients
journalctl --sync
journalctl --output cat --unit lockstep | assert_nothing_denied

say the JVM that writes the cache is killed
rm "$cache"
zkServer.sh prepare 2>/given/complaint &
prepare=$!
await "the cache is being assembled" pgrep --parent $prepare --full AOTMode=create >/given/writer
# Its own output appears too briefly to wait for.
echo incomplete >"$(compgen -G "$LIB/.prepare.*")/cache"
kill -KILL "$(</given/writer)"
wait $prepare
grep 'A class archive could not be written' /given/complaint
[[ ! -e $cache ]]

dpkg --purge lockstep
[[ ! -e /usr/share/lockstep ]]
say nothing is left

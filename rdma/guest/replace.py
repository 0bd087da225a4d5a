"""replace.py HOST:PORT OLD NEW: checks that /a holds OLD, then writes NEW to it ten times, padded to 10 kB.

The client of two.sh. In the guest, Python starts much faster than a JVM.
"""
import sys

from kazoo.client import KazooClient

WRITES = 10
WRITE_BYTES = 10_000
PATIENCE_SECONDS = 240


def main(server, old, new):
    retry = {"max_tries": -1, "max_delay": 2, "deadline": PATIENCE_SECONDS}
    client = KazooClient(server, timeout=40, connection_retry=retry, command_retry=retry)
    client.start(timeout=PATIENCE_SECONDS)
    if not old:
        client.retry(client.ensure_path, "/a")
    client.retry(client.sync, "/a")
    found = client.retry(client.get, "/a")[0].decode().strip()
    if found != old:
        sys.exit(f"/a holds '{found}' instead of '{old}'")
    for _ in range(WRITES):
        client.retry(client.set, "/a", new.ljust(WRITE_BYTES).encode())
    client.stop()


if __name__ == "__main__":
    main(*sys.argv[1:])

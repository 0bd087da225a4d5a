"""Takes a lock, then retries more watches than a connection may have. Succeeds if the lock passes on."""
import sys
import threading

from kazoo.client import KazooClient, KazooState
from kazoo.exceptions import ConnectionLoss, SessionExpiredError

holder = KazooClient(sys.argv[1], timeout=4)
successor = KazooClient(sys.argv[1], timeout=30)
lost = threading.Event()
holder.start(60)
successor.start(60)
holder.Lock("/kazoo-lock").acquire()
holder.add_listener(lambda state: lost.set() if state == KazooState.LOST else None)

refusals = 0
while not lost.is_set():
    try:
        for i in range(10):
            holder.exists("/%d%s" % (i, "x" * 20000), watch=lambda event: None)
        sys.exit("no watch was refused")
    except (ConnectionLoss, SessionExpiredError):
        refusals += 1

assert refusals > 1, "one refusal ended the session"
assert successor.Lock("/kazoo-lock").acquire(timeout=60)
holder.stop()
successor.stop()
print("the lock has passed on")

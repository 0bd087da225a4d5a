package org.lockstep.compat.clients;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;

import java.util.BitSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;

/** A client that knows one server only and writes there several times per tenth of a second, on a thread of its own; it counts when it succeeds. */
final class PinnedWriter implements AutoCloseable {
    private static final int SESSION_TIMEOUT_MILLIS = 10_000;
    private static final int PACE_MILLIS = 30;
    private static final int RETRY_MILLIS = 10;
    private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final String path;
    private final ZooKeeper client;
    private final Thread thread;
    private final AtomicInteger lostSessions = new AtomicInteger();
    private final BitSet served = new BitSet();
    private final long beganNanos;
    private long count;
    private long lastNanos;
    private long longestPauseNanos;
    private volatile boolean over;

    PinnedWriter(String server, String path) throws Exception {
        this.path = path;
        client = new ZooKeeper(server, SESSION_TIMEOUT_MILLIS, event -> {
            if (event.getState() == KeeperState.Expired) {
                lostSessions.incrementAndGet();
            }
        });
        Await.until("connection to " + server, () -> client.getState().isConnected());
        client.create(path, null, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        beganNanos = System.nanoTime();
        lastNanos = beganNanos;
        thread = new Thread(this::write, "writer" + path);
        thread.start();
    }

    private void write() {
        while (!over) {
            try {
                client.setData(path, new byte[8], -1);
                succeeded();
                Thread.sleep(PACE_MILLIS);
            } catch (KeeperException.SessionExpiredException | KeeperException.NoNodeException e) {
                lostSessions.incrementAndGet();
                return;
            } catch (KeeperException e) {
                pause();
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    private static void pause() {
        try {
            Thread.sleep(RETRY_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void succeeded() {
        long now = System.nanoTime();
        longestPauseNanos = Math.max(longestPauseNanos, now - lastNanos);
        lastNanos = now;
        served.set((int) ((now - beganNanos) / SLICE_NANOS));
        count++;
    }

    String path() {
        return path;
    }

    ZooKeeper client() {
        return client;
    }

    synchronized long count() {
        return count;
    }

    int lostSessions() {
        return lostSessions.get();
    }

    /** In which part of the tenths of a second so far a write succeeded. */
    synchronized double share() {
        int slices = (int) ((System.nanoTime() - beganNanos) / SLICE_NANOS);
        return (double) served.get(0, slices).cardinality() / Math.max(1, slices);
    }

    synchronized long longestPauseMillis() {
        return TimeUnit.NANOSECONDS.toMillis(longestPauseNanos);
    }

    @Override
    public void close() {
        over = true;
        thread.interrupt();
        try {
            thread.join();
            client.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

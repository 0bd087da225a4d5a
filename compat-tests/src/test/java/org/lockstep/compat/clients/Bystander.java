package org.lockstep.compat.clients;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/** A decent client that goes on working while others misbehave, and tells whether it could. */
final class Bystander implements AutoCloseable {
    /** A healthy server answers in milliseconds, and on a machine that is starved in seconds; one whose only loop is stuck does not. */
    private static final long LATENCY_MILLIS_MAX = 20_000;
    /** The client gives its server up after two thirds of it, which must not come first. */
    private static final int SESSION_TIMEOUT_MILLIS = 40_000;
    private static final int PACE_MILLIS = 100;

    private final ZooKeeper zk;
    private final String path;
    private final Thread worker = new Thread(this::work, "bystander");
    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private final AtomicLong slowestNanos = new AtomicLong();
    private volatile boolean stopped;
    private volatile int rounds;

    /** Starts to work at once, below a node of its own. */
    Bystander(ServerExtension server) throws Exception {
        zk = server.client("", SESSION_TIMEOUT_MILLIS);
        path = server.newRoot("bystander") + "/n";
        worker.setDaemon(true);
        worker.start();
    }

    /** Waits until the bystander has done whole rounds that began after this call; fails if it was hindered. */
    void assertServed() throws Exception {
        int before = rounds;
        Await.until("two rounds of the bystander", () -> rounds >= before + 2 || failure.get() != null);
        assertNull(failure.get(), () -> "the bystander failed: " + failure.get());
        long slowestMillis = TimeUnit.NANOSECONDS.toMillis(slowestNanos.get());
        assertTrue(slowestMillis < LATENCY_MILLIS_MAX, "an operation took " + slowestMillis + " ms");
    }

    @Override
    public void close() {
        stopped = true;
        try {
            worker.join(Await.LIMIT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void work() {
        try {
            while (!stopped) {
                timed(() -> zk.create(path, new byte[10], OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL));
                timed(() -> assertEquals(1, zk.setData(path, new byte[20], 0).getVersion()));
                timed(() -> assertEquals(20, zk.getData(path, false, new Stat()).length));
                timed(() -> zk.delete(path, 1));
                rounds++;
                Thread.sleep(PACE_MILLIS);
            }
        } catch (Exception | AssertionError e) {
            failure.set(e);
        }
    }

    private void timed(Concurrently.Action operation) throws Exception {
        long startNanos = System.nanoTime();
        operation.run();
        slowestNanos.accumulateAndGet(System.nanoTime() - startNanos, Math::max);
    }
}

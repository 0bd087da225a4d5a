package org.lockstep.compat.clients;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/**
 * Well-behaved clients that go on working while others misbehave. One writes, and must get the right answers. The other only
 * reads, and must not be kept waiting. Its waits are measured in the CPU time that the server's main thread spends meanwhile,
 * because neither a busy machine nor a slow disk adds to that.
 */
final class Bystander implements AutoCloseable {
    private static final long WORK_MILLIS_MAX = 2_000;
    /** A server that stands still without using the CPU fails when the client gives up, after two thirds of this. */
    private static final int SESSION_TIMEOUT_MILLIS = 40_000;
    private static final int PACE_MILLIS = 100;
    /** The place of {@code utime} in a thread's {@code stat} file, counted from behind the thread's name, and its unit. */
    private static final int USER_TIME_FIELD = 11;
    private static final int MILLIS_PER_TICK = 10;

    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private final Path mainThread;
    private final List<Worker> workers;
    private volatile long longestWorkMillis;
    private volatile boolean stopped;

    /** Starts to work at once, below a node of its own. */
    Bystander(ServerExtension server) throws Exception {
        ZooKeeper writer = server.client("", SESSION_TIMEOUT_MILLIS);
        ZooKeeper reader = server.client("", SESSION_TIMEOUT_MILLIS);
        String path = server.newRoot("bystander") + "/n";
        mainThread = ServerExtension.isLockstep() ? findMainThread(server.server().pid()) : null;
        workers = List.of(new Worker(() -> write(writer, path)), new Worker(() -> read(reader)));
        workers.forEach(Thread::start);
    }

    /**
     * Waits for whole rounds that begin after this call, and fails if a client was hindered so far. Call it while the others
     * still misbehave.
     */
    void assertServed() throws Exception {
        List<Integer> before = workers.stream().map(worker -> worker.rounds).toList();
        Await.until("two rounds of the bystander", () -> failure.get() != null
                || IntStream.range(0, workers.size()).allMatch(i -> workers.get(i).rounds >= before.get(i) + 2));
        assertNull(failure.get(), () -> "the bystander failed: " + failure.get());
        assertTrue(longestWorkMillis < WORK_MILLIS_MAX, "a read waited for " + longestWorkMillis + " ms of the server's other work");
    }

    @Override
    public void close() {
        stopped = true;
        System.out.println("The bystander's reads waited for at most " + longestWorkMillis + " ms of other work");
        try {
            for (Worker worker : workers) {
                worker.join(Await.LIMIT.toMillis());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void write(ZooKeeper zk, String path) throws Exception {
        zk.create(path, new byte[10], OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        assertEquals(1, zk.setData(path, new byte[20], 0).getVersion());
        assertEquals(20, zk.getData(path, false, new Stat()).length);
        zk.delete(path, 1);
    }

    private void read(ZooKeeper zk) throws Exception {
        long before = workMillis();
        assertNotNull(zk.exists("/zookeeper", false));
        longestWorkMillis = Math.max(longestWorkMillis, workMillis() - before);
    }

    /** Time in user mode only: the kernel's grows when the machine is short of memory. */
    private long workMillis() throws IOException {
        if (mainThread == null) {
            return 0;
        }
        String stat = Files.readString(mainThread.resolve("stat"));
        return MILLIS_PER_TICK * Long.parseLong(stat.substring(stat.lastIndexOf(')') + 2).split(" ")[USER_TIME_FIELD]);
    }

    private static Path findMainThread(long pid) throws IOException {
        try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(pid), "task"))) {
            return threads.filter(Bystander::isMainThread).findFirst().orElseThrow();
        }
    }

    private static boolean isMainThread(Path thread) {
        try {
            return Files.readString(thread.resolve("comm")).startsWith("lockstep-main");
        } catch (IOException ended) {
            return false;
        }
    }

    /** Repeats a round until it fails, or the bystander is closed. */
    private final class Worker extends Thread {
        private final Concurrently.Action round;
        private volatile int rounds;

        Worker(Concurrently.Action round) {
            super("bystander");
            this.round = round;
            setDaemon(true);
        }

        @Override
        public void run() {
            try {
                while (!stopped) {
                    round.run();
                    rounds++;
                    Thread.sleep(PACE_MILLIS);
                }
            } catch (Exception | AssertionError e) {
                failure.set(e);
            }
        }
    }
}

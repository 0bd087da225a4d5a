package org.lockstep.frontend.audit;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.lockstep.state.collections.HeapSizes;
import org.lockstep.wire.MemoryShare;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes entries on a thread of its own, to the logger that ZooKeeper has for it. Nobody waits for its file: when that is so slow
 * that {@link #ENTRIES_MAX} entries wait, or {@link #BYTES_MAX} bytes, further ones are lost, and an entry says how many.
 */
public final class AuditLog implements AutoCloseable {
    /** So that a configuration of logback made for ZooKeeper finds it. */
    public static final String LOGGER = "org.apache.zookeeper.audit.Slf4jAuditLogger";
    private static final Logger LOG = LoggerFactory.getLogger(LOGGER);
    private static final int ENTRIES_MAX = 1 << 16;
    /** An entry names all identities of its client: the number of entries alone does not bound the heap. */
    private static final long BYTES_MAX = MemoryShare.AUDIT.ofHeap();
    private static final long CLOSE_MILLIS = 1000;
    private static final String END = "";

    private final BlockingQueue<String> entries = new ArrayBlockingQueue<>(ENTRIES_MAX);
    private final AtomicLong lost = new AtomicLong();
    private final AtomicLong waitingBytes = new AtomicLong();
    private final Thread writer = new Thread(this::write, "lockstep-audit");
    private final String serverUser = System.getProperty("user.name", "");

    public AuditLog() {
        writer.setDaemon(true);
        writer.start();
        add(new AuditEntry().user(serverUser).operation("serverStart").result(true));
    }

    private void write() {
        try {
            for (String entry = entries.take(); entry != END; entry = entries.take()) {
                LOG.info(entry);
                waitingBytes.addAndGet(-HeapSizes.string(entry));
                long missing = lost.getAndSet(0);
                if (missing > 0) {
                    LOG.info("{} entries are missing here: the disk did not keep up", missing);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** From any thread; does not wait. */
    void add(AuditEntry entry) {
        String line = entry.toString();
        long bytes = HeapSizes.string(line);
        if (waitingBytes.addAndGet(bytes) > BYTES_MAX || !entries.offer(line)) {
            waitingBytes.addAndGet(-bytes);
            lost.incrementAndGet();
        }
    }

    /** How full the queue is. At 100, entries are lost. */
    public long usedPercent() {
        return Math.max(100 * waitingBytes.get() / BYTES_MAX, 100L * entries.size() / ENTRIES_MAX);
    }

    /** A session has ended, and took this node along. */
    public void ephemeralDeleted(long sessionId, String path) {
        add(new AuditEntry().session(sessionId).user(serverUser).operation("ephemeralZNodeDeletionOnSessionCloseOrExpire")
                .znode(path).result(true));
    }

    /** Returns when everything is written, or after two seconds at most. */
    @Override
    public void close() {
        add(new AuditEntry().user(serverUser).operation("serverStop").result(true));
        try {
            if (entries.offer(END, CLOSE_MILLIS, TimeUnit.MILLISECONDS)) {
                writer.join(CLOSE_MILLIS);
            }
            if (writer.isAlive()) {
                writer.interrupt();
                LoggerFactory.getLogger(AuditLog.class).warn("The audit log file cannot keep up: about {} entries are lost",
                        entries.size() + lost.get());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

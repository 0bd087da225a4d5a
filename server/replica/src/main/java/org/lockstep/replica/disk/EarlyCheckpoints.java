package org.lockstep.replica.disk;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * When many changes go to the state before their time. Clients wait while a young collection copies them, and while the log's flushes
 * stand behind the checkpoint's; both take as long as the generation is large. But changes that are scattered over a large tree cost
 * a page each, and more pages in all when they are written more often: so only a thread that has time to spare writes early.
 * See docs/internals/architecture.md. On the main event loop.
 */
final class EarlyCheckpoints {
    /** Changes that take so much of the heap are many: some 9,000 small znodes. */
    static final long MANY_BYTES = 4 << 20;
    /** No znode counts for more: a few large values are quick to copy, and expensive to write again and again. */
    static final int MAX_NODE_BYTES = 2 << 10;
    /** They wait for one in so many parts of the usual time. */
    static final int TIME_PARTS = 4;

    private final LongSupplier nanoTime;
    private final long intervalNanos;
    private long beganNanos;
    private long tookNanos;

    /** @param checkpointMillis the usual time from one checkpoint to the next */
    EarlyCheckpoints(LongSupplier nanoTime, long checkpointMillis) {
        this.nanoTime = nanoTime;
        this.intervalNanos = TimeUnit.MILLISECONDS.toNanos(checkpointMillis) / TIME_PARTS;
        this.beganNanos = nanoTime.getAsLong();
    }

    /** A checkpoint begins, early or not. */
    void began() {
        beganNanos = nanoTime.getAsLong();
    }

    /** It is written. */
    void ended() {
        tookNanos = nanoTime.getAsLong() - beganNanos;
    }

    /** Between checkpoints: whether one should begin for changes that take {@code changedBytes} of the heap. */
    boolean isDue(long changedBytes) {
        return changedBytes > MANY_BYTES && nanoTime.getAsLong() - beganNanos >= Math.max(intervalNanos, 2 * tookNanos);
    }
}

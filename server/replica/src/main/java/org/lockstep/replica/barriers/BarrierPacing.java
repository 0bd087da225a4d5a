package org.lockstep.replica.barriers;

import org.jspecify.annotations.NullMarked;

/**
 * Limits how often writes at the barrier paths start an fsync while many other writes run. Back-to-back fsyncs would
 * take CPU time and disk bandwidth from those. With few other writes, a barrier is never delayed.
 */
@NullMarked
final class BarrierPacing {
    private static final long MILLI_NANOS = 1_000_000;
    private static final long INTERVAL_MILLIS = 25;
    private static final long WINDOW_MILLIS = 100;
    private static final long BUSY_WRITES_PER_MILLI = 5;

    private long windowStartNanos;
    private long writesAtWindowStart;
    private boolean busy;
    private long lastFsyncNanos;

    BarrierPacing(long nowNanos) {
        windowStartNanos = nowNanos;
        lastFsyncNanos = nowNanos;
    }

    /**
     * Plans the next fsync, and returns in how many milliseconds it is to start.
     *
     * @param otherWrites how many writes outside the barrier paths there have been in all
     */
    long delayMillis(long nowNanos, long otherWrites) {
        long windowMillis = (nowNanos - windowStartNanos) / MILLI_NANOS;
        if (windowMillis >= WINDOW_MILLIS) {
            busy = otherWrites - writesAtWindowStart > BUSY_WRITES_PER_MILLI * windowMillis;
            windowStartNanos = nowNanos;
            writesAtWindowStart = otherWrites;
        }
        long delay = busy ? Math.max(0, INTERVAL_MILLIS - (nowNanos - lastFsyncNanos) / MILLI_NANOS) : 0;
        lastFsyncNanos = nowNanos + delay * MILLI_NANOS;
        return delay;
    }
}

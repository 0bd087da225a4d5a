package org.lockstep.rdma.transport;

import org.jspecify.annotations.NullMarked;

/**
 * Measures how long a lane has delivered nothing. One step counts for a quarter of the limit at most, so that a
 * pause of this process is not blamed on the lane.
 */
@NullMarked
final class SilenceTimer {
    private static final int STEPS_MIN = 4;

    private final long limitNanos;
    private boolean restart = true;
    private long advancedAt;
    private long silentNanos;

    SilenceTimer(long limitNanos) {
        this.limitNanos = limitNanos;
    }

    /** Something has arrived. Does not read the clock, because it is called on the data path. */
    void reset() {
        restart = true;
    }

    /** Counts the time since the last call, and returns {@link #hasExpired}. */
    boolean advance(long nowNanos) {
        silentNanos = restart ? 0 : silentNanos + Math.min(nowNanos - advancedAt, limitNanos / STEPS_MIN);
        restart = false;
        advancedAt = nowNanos;
        return hasExpired();
    }

    boolean hasExpired() {
        return silentNanos >= limitNanos;
    }

    long limitNanos() {
        return limitNanos;
    }
}

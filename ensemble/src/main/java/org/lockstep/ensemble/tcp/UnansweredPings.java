package org.lockstep.ensemble.tcp;

import org.jspecify.annotations.NullMarked;

/**
 * Notices that a peer's reader is stuck in a broken frame, which a peer of protocol version 9 does not notice itself.
 * A ping and its pong wait behind other frames, so data in either direction extends the time limit.
 */
@NullMarked
final class UnansweredPings {
    private static final int SILENCES = 5;
    /** Smaller pieces are heartbeats, which would extend the limit for ever. */
    private static final int DATA_BYTES_MIN = 1000;
    /** 16 KiB a second. */
    private static final long NANOS_PER_BYTE = 1_000_000_000 / (16 << 10);

    private int unanswered;
    private boolean progressed;
    private long progressedAt;
    /** Since the first unanswered ping. */
    private long recentBytes;
    /** Between that ping and the one before it. They may still be in flight. */
    private long earlierBytes;

    void moved(int bytes) {
        recentBytes += bytes < DATA_BYTES_MIN ? 0 : bytes;
    }

    void sent() {
        if (unanswered++ == 0) {
            earlierBytes = recentBytes;
            recentBytes = 0;
            progressed = true;
        }
    }

    void answered() {
        unanswered--;
        progressed = true;
    }

    boolean isIdle() {
        return unanswered == 0;
    }

    /** Called often; {@code sleptNanos} is what this process missed itself. */
    boolean isOverdue(long nowNanos, long sleptNanos, long silenceNanos) {
        progressedAt = progressed || isIdle() ? nowNanos : progressedAt + sleptNanos;
        progressed = false;
        return (nowNanos - progressedAt - SILENCES * silenceNanos) / NANOS_PER_BYTE > earlierBytes + recentBytes;
    }
}

package org.lockstep.ensemble.core.member;

import org.jspecify.annotations.NullMarked;

/**
 * Measures for how long no write could commit. Only a member can know that, because no write commits without it. It
 * only informs operators.
 */
@NullMarked
public final class WritePauses {
    private static final long NONE = Long.MAX_VALUE;
    private static final long NANOS_PER_MILLI = 1_000_000;

    private long sinceNanos = NONE;
    /** A silence that is a pause only if the view ends. */
    private long suspectedSinceNanos = NONE;

    private long longPauseNanos;
    private long endedByViewId;
    private long viewChangeNanos;

    /** No write has been able to commit since then. */
    void paused(long atNanos) {
        sinceNanos = Math.min(sinceNanos, atNanos);
    }

    /**
     * The view is open, and has delivered nothing since the last tick. While it is idle, heartbeats and ticks are so
     * rare that healthy members often seem silent for half of {@code limitNanos}.
     *
     * @param silenceNanos the longest of any member
     * @param isBlocked whether a slot is waiting, or a member has not begun the view
     */
    void noDelivery(long nowNanos, long silenceNanos, boolean isBlocked, long limitNanos) {
        if (silenceNanos > limitNanos) {
            paused(nowNanos - silenceNanos);
        } else if (isBlocked) {
            paused(nowNanos);
        } else {
            resumed(nowNanos, limitNanos);
        }
        suspectedSinceNanos = silenceNanos > limitNanos / 2 ? nowNanos - silenceNanos : NONE;
    }

    /** Writes commit in the same view again. A pause above {@code limitNanos} is long. */
    void resumed(long nowNanos, long limitNanos) {
        if (sinceNanos != NONE && nowNanos - sinceNanos > limitNanos) {
            longPauseNanos = nowNanos - sinceNanos;
        }
        forget();
    }

    /** This view has begun, and this process was a member of the one before. */
    void viewChanged(long viewId, long nowNanos) {
        paused(suspectedSinceNanos);
        endedByViewId = viewId;
        viewChangeNanos = sinceNanos == NONE ? 0 : nowNanos - sinceNanos;
        forget();
    }

    void forget() {
        sinceNanos = NONE;
        suspectedSinceNanos = NONE;
    }

    /** The pause that this view has ended; 0 if it is unknown. */
    public long millisBefore(long viewId) {
        return viewId == endedByViewId ? Math.max(1, viewChangeNanos / NANOS_PER_MILLI) : 0;
    }

    /** The latest long pause that has ended without a view change; 0 if there was none since the last call. */
    public long takeLongPauseMillis() {
        long millis = longPauseNanos / NANOS_PER_MILLI;
        longPauseNanos = 0;
        return millis;
    }
}

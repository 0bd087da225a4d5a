package org.lockstep.frontend.session;

import org.jspecify.annotations.NullMarked;

/**
 * A pause of this process, from its end until the sessions that ran out during it are gone.
 *
 * <p>What clients sent meanwhile is still in the sockets, and proves nothing: its sender may have given up long ago. So
 * the server first reads on for a moment, to see who has hung up. The pause then counts against the sessions that have
 * no connection. New sessions wait until those have expired, because a client that replaces its session expects the old
 * ephemerals to be gone.
 */
@NullMarked
final class ServerPause {
    private static final int READING_MILLIS = 200;
    private static final int READING_MILLIS_MAX = 2_000;
    /** Lets other servers that were paused too expire their sessions. */
    private static final int EXPIRING_MILLIS = 600;

    /** By the monotonic clock. The other times leave pauses out. */
    final long beganNanos;

    final long endMillis;
    /** It may have begun at any time between two ticks. This is the least that it lasted. */
    final long minMillis;

    private final long leftOutMillis;
    private long readUntilMillis;
    private boolean reading = true;

    ServerPause(long beganNanos, long endMillis, long minMillis, long leftOutMillis) {
        this.beganNanos = beganNanos;
        this.endMillis = endMillis;
        this.readUntilMillis = endMillis + READING_MILLIS;
        this.minMillis = minMillis;
        this.leftOutMillis = leftOutMillis;
    }

    boolean isReading() {
        return reading;
    }

    void extendReading(long nowMillis) {
        if (reading) {
            readUntilMillis = Math.min(nowMillis + READING_MILLIS, endMillis + READING_MILLIS_MAX);
        }
    }

    /** Returns true once, when the sockets have been read. */
    boolean finishReading(long nowMillis) {
        boolean finishes = reading && nowMillis >= readUntilMillis;
        reading &= !finishes;
        return finishes;
    }

    boolean isRecent(long nowMillis) {
        return nowMillis < readUntilMillis + EXPIRING_MILLIS;
    }

    boolean outlasts(int timeoutMillis) {
        return minMillis >= timeoutMillis;
    }

    TimerEvent counted(long tickMillis) {
        return new TimerEvent.PauseCounted(endMillis, minMillis, leftOutMillis, tickMillis);
    }
}

package org.lockstep.frontend;

import java.util.concurrent.TimeUnit;

/**
 * Who has been heard of late: while it is one client, which waits for each reply, or none, nobody is kept waiting by an event loop
 * that waits itself. On the event loop only.
 */
final class ClientActivity {
    /** A client that was the only one to be heard of for so many bursts counts as alone. */
    static final int SOLE_BURSTS_MIN = 32;
    static final long QUIET_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private Object lastHeard;
    private int soleBursts;
    /** Bursts since the last quiet period, up to {@link #SOLE_BURSTS_MIN}. */
    private int steadyBursts;
    private long lastNanos;

    /** {@code nowNanos}: when the front end started. */
    ClientActivity(long nowNanos) {
        lastNanos = nowNanos;
    }

    /** Requests have come from {@code connection}. */
    void heard(Object connection, long nowNanos) {
        soleBursts = connection == lastHeard ? soleBursts + 1 : 0;
        steadyBursts = nowNanos - lastNanos > QUIET_NANOS ? 0 : Math.min(SOLE_BURSTS_MIN, steadyBursts + 1);
        lastHeard = connection;
        lastNanos = nowNanos;
    }

    /** {@code connection} is closed. */
    void closed(Object connection) {
        if (lastHeard == connection) {
            lastHeard = null;
            soleBursts = 0;
        }
    }

    /** Whether there were recent requests, all from one client that does not pause between them. */
    boolean isSole(long nowNanos) {
        return Math.min(soleBursts, steadyBursts) >= SOLE_BURSTS_MIN && nowNanos - lastNanos <= QUIET_NANOS;
    }

    /** Whether none came of late, or all from one client. */
    boolean isQuiet(long nowNanos) {
        return soleBursts >= SOLE_BURSTS_MIN || nowNanos - lastNanos > QUIET_NANOS;
    }
}

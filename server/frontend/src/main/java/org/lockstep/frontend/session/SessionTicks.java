package org.lockstep.frontend.session;

import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.config.FrontendOptions;
import org.lockstep.frontend.connection.FrontendClock;

/** When the sessions' next tick is due. An idle server ticks seldom. */
@NullMarked
final class SessionTicks {
    /** The longest time between ticks while no session is about to expire. */
    static final int IDLE_MILLIS_MAX = 1_000;
    /** A tick that comes later than this says that the process was paused. */
    static final int LATE_MILLIS_MAX = 200;

    private static final int BUSY_MILLIS_MAX = 100;
    /** A pause between two idle ticks may go unnoticed, so it must be too short for a client to hang up. */
    private static final int IDLE_TICKS_PER_TIMEOUT = 4;

    /** The time until a tick that was requested. */
    final long busyMillis;

    final long idleMillis;

    private final FrontendClock clock;
    private long lastMillis;
    private long dueMillis;
    private boolean isRequested;

    SessionTicks(FrontendOptions options, FrontendClock clock) {
        this.clock = clock;
        busyMillis = Math.min(BUSY_MILLIS_MAX, options.tickTimeMillis());
        idleMillis =
                Math.clamp(options.minSessionTimeoutMillis() / IDLE_TICKS_PER_TIMEOUT, busyMillis, IDLE_MILLIS_MAX);
        lastMillis = clock.nowMillis();
        dueMillis = lastMillis + idleMillis;
    }

    void request() {
        if (!isRequested) {
            isRequested = true;
            dueMillis = Math.min(dueMillis, clock.nowMillis() + busyMillis);
        }
        clock.requestTick();
    }

    /** Whether this is one of several ticks that were missed, and come at once. */
    boolean isTooSoon() {
        return clock.nowMillis() - lastMillis < busyMillis / 2;
    }

    long lateMillis() {
        return clock.nowMillis() - dueMillis;
    }

    /** Begins a tick, and returns its time. */
    long begin() {
        clock.advance(Long.MAX_VALUE);
        lastMillis = clock.nowMillis();
        dueMillis = lastMillis + idleMillis;
        isRequested = false;
        return lastMillis;
    }
}

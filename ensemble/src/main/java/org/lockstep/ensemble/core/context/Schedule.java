package org.lockstep.ensemble.core.context;

import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.core.time.StallTimer;

/**
 * When this process needs its next tick. A settled member sleeps until its next heartbeat. It ticks often only while it
 * is <em>watchful</em>: while a slot waits, or anything about the view is unsettled. A late tick costs only time.
 */
@NullMarked
public final class Schedule {
    private static final long MILLI = 1_000_000;
    private static final long NEVER = Long.MAX_VALUE;
    /** The clock exchange and the transport's silence check expect traffic this often. */
    private static final long IDLE_HEARTBEAT_NANOS_MAX = 250 * MILLI;

    private final Context context;
    private final long shortTickNanos;
    private final StallTimer watchful;
    private long idleHeartbeatNanos;
    private long tickedAt;
    private long dueAt;
    private long waitingSince = NEVER;
    private boolean unsettled;

    Schedule(Context context) {
        this.context = context;
        watchful = new StallTimer(context.awake::now);
        EnsembleOptions options = context.options;
        shortTickNanos = (options.lag().isEnabled() ? 10 : 25) * MILLI;
        long quarter = Math.min(IDLE_HEARTBEAT_NANOS_MAX, options.failureTimeoutNanos() / 4);
        idleHeartbeatNanos = Math.max(options.heartbeatNanos(), quarter);
    }

    /** The interval between heartbeats while nobody writes. */
    public long idleHeartbeatNanos() {
        return idleHeartbeatNanos;
    }

    /** From now on, heartbeats do not slow down while nobody writes. */
    public void keepHeartbeatSteady() {
        idleHeartbeatNanos = context.options.heartbeatNanos();
    }

    public long nextTickAt() {
        return waitingSince == NEVER ? dueAt : Math.min(dueAt, Math.max(tickedAt, waitingSince) + shortTickNanos);
    }

    /** Whatever needs the next tick before an idle heartbeat must say so again during this one. */
    public void beginTick() {
        tickedAt = context.now;
        dueAt = tickedAt + idleHeartbeatNanos;
        unsettled = false;
    }

    public void endTick() {
        updateWatchful();
    }

    /** A time in the past means now: otherwise the tick would seem late, as after a pause. */
    public void tickBy(long nanos) {
        dueAt = Math.min(dueAt, Math.max(context.now, nanos));
    }

    /** Something needs a closer look. The next tick decides whether it still does. */
    public void unsettle() {
        unsettled = true;
        tickBy(tickedAt + shortTickNanos);
        updateWatchful();
    }

    /** Whether a slot is waiting to become stable. Most do so before the tick that this asks for. */
    public void setWaiting(boolean waiting) {
        if (waiting != (waitingSince != NEVER)) {
            waitingSince = waiting ? context.now : NEVER;
            updateWatchful();
        }
    }

    private void updateWatchful() {
        watchful.setWaiting(unsettled || waitingSince != NEVER);
    }

    /** For how long this process has been watchful without a break, not counting its pauses; 0 if it is not. */
    long watchfulNanos() {
        return watchful.nanos();
    }
}

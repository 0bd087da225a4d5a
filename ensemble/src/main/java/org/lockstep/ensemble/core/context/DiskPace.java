package org.lockstep.ensemble.core.context;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.time.StallTimer;

/**
 * How long this server waits for its own disk: now, and usually, which is the median of its last few waits. All disks
 * can become slow at once, so other servers are judged by the slowest of the usual wait, the last one and the current
 * one. It affects only liveness and speed.
 */
@NullMarked
public final class DiskPace {
    private static final int SAMPLES = 5;

    /** Time advances in ticks, so a wait can seem this much longer than it was. */
    private static final long TICK_NANOS = 25_000_000;

    /** A view change fsyncs the log, and commits an acceptance and the new view with two fsyncs each. */
    private static final int WAITS_PER_VIEW_CHANGE = 5;

    /** Another server's commit may take this long, even if this disk is much faster. */
    private static final long COMMIT_NANOS_TOLERATED = 100_000_000;

    private static final int WAITS_PER_SLOW_TIMEOUT = 4;

    private final Context context;
    private final long[] samples = new long[SAMPLES];
    private final long[] sorted = new long[SAMPLES];
    private final StallTimer stall;
    private final StallTimer fsync;
    private int next;
    private long lastNanos;
    private long inFlightNanos;
    private long storedUpTo;
    private long flushedUpTo;

    DiskPace(Context context) {
        this.context = context;
        stall = new StallTimer(context.running::now);
        fsync = new StallTimer(context.awake::now);
    }

    /** The records up to this one are on disk. */
    public void stored(long recordNumber) {
        storedUpTo = Math.max(storedUpTo, recordNumber);
        progressed();
    }

    /** The flushes up to this one are done. */
    public void flushedAll(long token) {
        flushedUpTo = Math.max(flushedUpTo, token);
        progressed();
    }

    private void progressed() {
        finished(fsync.nanos());
        fsync.limitTo(0);
        stall.limitTo(0);
    }

    public void tick() {
        boolean waits = context.out.recordNumber() > storedUpTo || context.out.flushToken() > flushedUpTo;
        stall.setWaiting(waits);
        fsync.setWaiting(waits);
        if (waits) {
            context.schedule.unsettle();
        }
    }

    /** Whether a record or a flush of the whole log has waited for too long. */
    public boolean isStuck() {
        return stall.nanos() > slowTimeoutAt(recentNanos());
    }

    /** The log's current fsync has taken this long so far; 0 if there is none. */
    public void waiting(long waitedNanos) {
        inFlightNanos = Math.max(0, waitedNanos - TICK_NANOS);
    }

    /** An fsync has completed after this long, by {@link Context#awake}. */
    public void finished(long waitedNanos) {
        long nanos = Math.max(0, waitedNanos - TICK_NANOS);
        lastNanos = nanos;
        waiting(0);
        if (samples[next] != nanos) {
            samples[next] = nanos;
            System.arraycopy(samples, 0, sorted, 0, SAMPLES);
            Arrays.sort(sorted);
        }
        next = (next + 1) % SAMPLES;
    }

    private long usualNanos() {
        return sorted[SAMPLES / 2];
    }

    private long recentNanos() {
        return Math.max(usualNanos(), lastNanos);
    }

    private long currentNanos() {
        return Math.max(recentNanos(), inFlightNanos);
    }

    /** Whether a view change would now stop writes for longer than a member can be silent without having failed. */
    public boolean isViewChangeTooCostly() {
        return WAITS_PER_VIEW_CHANGE * currentNanos() > context.options.failureTimeoutNanos();
    }

    /** For how long a view change usually stops writes because of this disk. A shorter pause is better waited out. */
    public long viewChangeNanos() {
        return WAITS_PER_VIEW_CHANGE * usualNanos();
    }

    /** A voter whose commits take longer than this is better left outside a view that has writes. */
    public long toleratedCommitNanos() {
        return viewChangeNanos() + COMMIT_NANOS_TOLERATED;
    }

    /** How long another disk may make no progress: {@code slowTimeout}, unless this server's needs as long. */
    public long slowTimeoutNanos() {
        return slowTimeoutAt(currentNanos());
    }

    private long slowTimeoutAt(long fsyncNanos) {
        return Math.max(context.options.slowTimeoutNanos(), WAITS_PER_SLOW_TIMEOUT * fsyncNanos);
    }
}

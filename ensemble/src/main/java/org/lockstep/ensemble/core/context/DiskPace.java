package org.lockstep.ensemble.core.context;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.time.StallTimer;

/**
 * How long this server waits for its own disk. All disks can become slow at once, so this is also the measure for the
 * other servers, and for the price of a view change. It affects only liveness and speed.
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
    private long finishedAt;
    private long inFlightNanos;
    private boolean isOvertaken;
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
        isOvertaken = false;
    }

    public void tick() {
        boolean waits = context.out.recordNumber() > storedUpTo || context.out.flushToken() > flushedUpTo;
        stall.setWaiting(waits);
        fsync.setWaiting(waits);
        if (waits) {
            context.schedule.unsettle();
        }
    }

    /** The other voters have finished the step that this server's disk is still working on. */
    public void overtaken() {
        isOvertaken = true;
    }

    /** Rule D5: whether a record or a flush of the whole log has waited for too long, and only here. */
    public boolean isStuck() {
        long usualLimit = WAITS_PER_SLOW_TIMEOUT * usualNanos();
        return isOvertaken && stall.nanos() > Math.max(context.options.slowTimeoutNanos(), usualLimit);
    }

    /** The log's current fsync has taken this long so far; 0 if there is none. */
    public void waiting(long waitedNanos) {
        inFlightNanos = waitedNanos;
    }

    /** An fsync has completed after this long, by {@link Context#awake}. */
    public void finished(long waitedNanos) {
        long nanos = Math.max(0, waitedNanos - TICK_NANOS);
        lastNanos = nanos;
        finishedAt = context.now;
        inFlightNanos = 0;
        if (samples[next] != nanos) {
            samples[next] = nanos;
            System.arraycopy(samples, 0, sorted, 0, SAMPLES);
            Arrays.sort(sorted);
        }
        next = (next + 1) % SAMPLES;
    }

    /** The median of the last few waits. */
    private long usualNanos() {
        return sorted[SAMPLES / 2];
    }

    /** The fsync in flight or the last one, whichever is slower. An idle disk soon counts as fast again. */
    public long currentNanos() {
        boolean isRecent = context.now - finishedAt
                < Math.min(WAITS_PER_VIEW_CHANGE * lastNanos, context.options.slowTimeoutNanos());
        return Math.max(Math.max(inFlightNanos, fsync.nanos()), isRecent ? lastNanos : 0);
    }

    /** For how long a view change would stop writes now. A shorter pause is better waited out. */
    public long viewChangeNanos() {
        return WAITS_PER_VIEW_CHANGE * Math.max(usualNanos(), currentNanos());
    }

    /** The same without regard to a disk that has just become slow. */
    public long usualViewChangeNanos() {
        return WAITS_PER_VIEW_CHANGE * usualNanos();
    }

    /** Whether writes are going on, and a view change would stop them for longer than a failed member does. */
    public boolean isViewChangeCostly() {
        return WAITS_PER_VIEW_CHANGE * currentNanos() > context.options.failureTimeoutNanos();
    }

    /** A voter whose commits take longer than this is better left outside a view that has writes. */
    public long toleratedCommitNanos() {
        return usualViewChangeNanos() + COMMIT_NANOS_TOLERATED;
    }

    /** How long another disk may make no progress: {@code slowTimeout}, unless this server's needs as long. */
    public long slowTimeoutNanos() {
        long fsyncNanos = Math.max(usualNanos(), currentNanos());
        return Math.max(context.options.slowTimeoutNanos(), WAITS_PER_SLOW_TIMEOUT * fsyncNanos);
    }
}

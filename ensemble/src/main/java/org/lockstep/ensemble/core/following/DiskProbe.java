package org.lockstep.ensemble.core.following;

import org.lockstep.ensemble.core.context.Context;

/**
 * Whether a learner's disk answers. The view stands still from the moment a learner is to be admitted until it has staged the base, or
 * until the coordinator gives it up; one whose disk is stuck would stop the view again and again, since each rival learns only by an
 * attempt of its own. So a learner shows first that it can: it has its disk flush now and then, and asks to be admitted only
 * while that comes back in the time that a coordinator would give it. With a slower disk it asks only to be admitted if needed. It serves
 * liveness only.
 *
 * <p>The flush is not for show: what was copied so far is on the medium then, and is not left for when the view stands still.
 */
final class DiskProbe {
    /** An fsync is overdue after this many times as long as the last one, plus the failure timeout. */
    private static final int OVERDUE_FACTOR = 4;
    /** A slow disk is probed less often, or every step of a view change would queue behind a probe. */
    private static final int REST_FACTOR = 3;

    private final Context context;
    private long token;
    private long restNanos;
    private long askedAt = Long.MIN_VALUE / 2;
    private long answeredAt = Long.MIN_VALUE / 2;
    private long worksUntil = Long.MIN_VALUE / 2;

    DiskProbe(Context context) {
        this.context = context;
    }

    /** Has the disk flush again if it is time to, and no flush is under way. */
    void tick() {
        if (token == 0 && context.now - askedAt >= context.options.failureTimeoutNanos() / 2 + restNanos) {
            token = context.out.flushAll();
            askedAt = context.now;
        }
    }

    /** Whether the disk has answered of late, and in time. */
    boolean answers() {
        return context.now - answeredAt < context.options.failureTimeoutNanos();
    }

    /** Whether the disk has completed an fsync, and the next one is not overdue. A slow member is better than no view. */
    boolean works() {
        return answers() || context.now < worksUntil;
    }

    /** Everything asked for up to the flush {@code done} is on the medium. */
    void flushedAll(long done) {
        if (token == 0 || done < token) {
            return;
        }
        token = 0;
        long tookNanos = context.now - askedAt;
        boolean inTime = tookNanos < context.options.failureTimeoutNanos();
        restNanos = inTime ? 0 : Math.min(REST_FACTOR * tookNanos, context.options.slowTimeoutNanos());
        worksUntil = context.now + restNanos + context.options.failureTimeoutNanos() + OVERDUE_FACTOR * tookNanos;
        if (inTime) {
            answeredAt = context.now;
        }
    }

    /** This process slept: its disk may have, too. */
    void forgive(long gapNanos) {
        askedAt += gapNanos;
    }
}

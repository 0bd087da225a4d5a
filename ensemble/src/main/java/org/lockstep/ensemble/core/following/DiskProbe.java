package org.lockstep.ensemble.core.following;

import org.lockstep.ensemble.core.context.Context;

/**
 * Whether a learner's disk answers. The view stands still from the moment a learner is to be admitted until it has staged the base, or
 * until the coordinator gives it up; one whose disk is stuck would stop the view again and again, since each rival learns only by an
 * attempt of its own. So a learner shows first that it can: it has its disk flush now and then, and asks to be admitted only
 * while that comes back in the time that a coordinator would give it. With a slower disk it asks only to be admitted if needed. It serves
 * liveness only.
 *
 * <p>Except on a pinned standby, a commit follows each flush. It is timed by itself, so that a queue of large writes does not count as a slow disk.
 */
final class DiskProbe {
    /** An fsync is overdue after this many times as long as the last one, plus the failure timeout. */
    private static final int OVERDUE_FACTOR = 4;
    /** A slow disk is probed less often, or every step of a view change would queue behind a probe. */
    private static final int REST_FACTOR = 5;

    private final Context context;
    private long token;
    private boolean isPostponed;
    private long restNanos;
    private long commitSince;
    private long lastCommitNanos = Long.MAX_VALUE;
    /** The shorter of the last two commits, because any disk has outliers. */
    private long commitNanos;
    private long askedAt = Long.MIN_VALUE / 2;
    private long answersUntil = Long.MIN_VALUE / 2;
    private long worksUntil = Long.MIN_VALUE / 2;

    DiskProbe(Context context) {
        this.context = context;
    }

    /** Has the disk flush again if it is time to, and no flush is under way. */
    void tick() {
        if (token == 0 && context.running.now() - askedAt >= context.options.failureTimeoutNanos() / 2 + restNanos) {
            token = context.out.flushAll();
            if (context.lagReports.ownWish() == null) { // a pinned standby would commit for ever, and to no purpose
                token = context.out.probeDisk();
            }
            askedAt = context.running.now();
            commitSince = context.running.now();
            isPostponed = false;
        }
    }

    /** A working disk is left to a view change for now, and counts as working meanwhile. */
    void postpone() {
        if (token == 0 && works()) {
            isPostponed |= answers();
            askedAt = Math.max(askedAt, context.running.now() - restNanos);
            worksUntil = Math.max(worksUntil, context.now + context.options.failureTimeoutNanos() + restNanos);
        }
    }

    /** Whether the disk has answered of late, and in time. */
    boolean answers() {
        return context.now < answersUntil;
    }

    /** Whether the disk answered in time before a view change postponed its probes. */
    boolean isPostponed() {
        return isPostponed;
    }

    /** Whether the disk has completed an fsync, and the next one is not overdue. A slow member is better than no view. */
    boolean works() {
        return answers() || context.now < worksUntil;
    }

    /** Whether the disk works, but its commits take longer than the members will wait for. */
    boolean isSlow() {
        long limitNanos = context.peers.commitLimitNanos();
        return works() && limitNanos > 0 && commitNanos > limitNanos;
    }

    /** Everything asked for up to the flush {@code done} is on the medium. */
    void flushedAll(long done) {
        if (token == 0 || done < token) {
            commitSince = context.running.now();
            return;
        }
        token = 0;
        long tookNanos = context.running.now() - askedAt;
        long timeoutNanos = context.options.failureTimeoutNanos();
        commitNanos = Math.min(lastCommitNanos, context.running.now() - commitSince);
        lastCommitNanos = context.running.now() - commitSince;
        restNanos = REST_FACTOR * Math.min(lastCommitNanos, context.options.slowTimeoutNanos());
        worksUntil = context.now + restNanos + timeoutNanos + OVERDUE_FACTOR * tookNanos;
        if (tookNanos < Math.max(timeoutNanos, context.peers.commitLimitNanos())) {
            answersUntil = context.now + restNanos + timeoutNanos;
        }
    }
}

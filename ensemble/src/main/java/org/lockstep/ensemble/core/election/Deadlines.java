package org.lockstep.ensemble.core.election;

import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.context.Context;

/**
 * How long a coordinator waits in one attempt. Every phase needs fsyncs, and so does starting again, so the deadlines
 * follow the fsyncs of this attempt and grow when the last attempt ran out of time.
 */
@NullMarked
final class Deadlines {
    private static final int DOUBLINGS_MAX = 5;

    /** Other disks get this many times as long as this server's promise took, or a majority's. */
    private static final int ALLOWANCE_FACTOR = 2;

    private static final long NEVER = Long.MAX_VALUE;

    private final Context context;
    private final int earlierTimeouts;
    private final long startedAt;
    private long phaseStartedAt;
    private long allowanceNanos;
    private long allAskedAt = NEVER;
    /** When the missing promises become late. */
    private long lateAt = NEVER;

    private boolean hasOwnPromise;

    /** @param earlierTimeouts how many attempts to elect this view ran out of time waiting for a slow server */
    Deadlines(Context context, int earlierTimeouts) {
        this.context = context;
        this.earlierTimeouts = earlierTimeouts;
        startedAt = context.now;
        phaseStartedAt = context.now;
        allowanceNanos = context.diskPace.usualViewChangeNanos();
    }

    /** This server's own promise has arrived. */
    void ownPromise() {
        if (!hasOwnPromise) {
            allowanceNanos = Math.max(allowanceNanos, ALLOWANCE_FACTOR * (context.now - startedAt));
        }
        hasOwnPromise = true;
    }

    /** The voters outside the view are being asked too. */
    void allAsked() {
        allAskedAt = Math.min(allAskedAt, context.now);
    }

    /** A majority has promised. If a standby was the last, the wait before it was asked says nothing about disks. */
    void majorityPromised(boolean byStandby) {
        if (lateAt == NEVER) {
            long askedAt = byStandby ? Math.min(allAskedAt, context.now) : startedAt;
            lateAt = context.now + ALLOWANCE_FACTOR * (context.now - askedAt);
        }
    }

    /** By how much a missing promise is late, compared with those of the majority; 0 if it is not. */
    long lateNanos() {
        return context.now > lateAt ? context.now - lateAt : 0;
    }

    void phaseBegins() {
        phaseStartedAt = context.now;
    }

    /** The time since the attempt began, without the allowance for slow disks. */
    long waitedNanos() {
        return context.now - startedAt - allowanceNanos;
    }

    /** The same since the phase began. */
    long waitedInPhaseNanos() {
        return context.now - phaseStartedAt - allowanceNanos;
    }

    /** Whether the members should have answered by now, so that the voters outside the view are worth asking too. */
    boolean areMembersLate() {
        return waitedInPhaseNanos() >= context.options.resendNanos();
    }

    /** Whether a rival would do better, because this server's disk is much slower than those of a majority. */
    boolean isOwnDiskLate() {
        return !hasOwnPromise && lateNanos() > context.options.failureTimeoutNanos();
    }

    /**
     * @param awaitsNeededServer whether the attempt waits only for running servers that no view can do without
     * @param awaitsSource whether it waits for the base's source, of which another ballot may choose a better one.
     *     A vote takes as long in any ballot.
     */
    boolean isOver(boolean awaitsNeededServer, boolean awaitsSource) {
        long nanos = Coordinator.longest(context.options);
        if (awaitsNeededServer) {
            nanos <<= awaitsSource ? Math.min(DOUBLINGS_MAX, earlierTimeouts + 2) : DOUBLINGS_MAX;
        }
        return waitedInPhaseNanos() > nanos;
    }
}

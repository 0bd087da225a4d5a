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

    /** Other disks get this many times as long as this server's promise took. */
    private static final int ALLOWANCE_FACTOR = 2;

    private static final long NEVER = Long.MAX_VALUE;

    private final Context context;
    private final int earlierTimeouts;
    private final long startedAt;
    private long phaseStartedAt;
    private long allowanceNanos;
    private long ownPromiseDueAt = NEVER;
    private boolean hasOwnPromise;

    /** @param earlierTimeouts how many attempts to elect this view ran out of time waiting for a slow server */
    Deadlines(Context context, int earlierTimeouts) {
        this.context = context;
        this.earlierTimeouts = earlierTimeouts;
        startedAt = context.now;
        phaseStartedAt = context.now;
    }

    /** This server's own promise has arrived. */
    void ownPromise() {
        if (!hasOwnPromise) {
            allowanceNanos = ALLOWANCE_FACTOR * (context.now - startedAt);
        }
        hasOwnPromise = true;
    }

    /** A majority has promised. */
    void majorityPromised() {
        long nanos = context.options.failureTimeoutNanos() + ALLOWANCE_FACTOR * (context.now - startedAt);
        ownPromiseDueAt = Math.min(ownPromiseDueAt, startedAt + nanos);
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

    /** Whether a rival would do better, because this server's disk is much slower than those of a majority. */
    boolean isOwnDiskLate() {
        return !hasOwnPromise && context.now > ownPromiseDueAt;
    }

    /** @param awaitsNeededServer whether the attempt waits only for running servers that no view can do without */
    boolean isOver(boolean awaitsNeededServer) {
        long nanos = Coordinator.longest(context.options);
        if (awaitsNeededServer) {
            nanos <<= Math.min(DOUBLINGS_MAX, earlierTimeouts + 2);
        }
        return waitedInPhaseNanos() > nanos;
    }
}

package org.lockstep.ensemble.core.following;

import java.util.function.Supplier;
import org.lockstep.ensemble.core.context.Context;

/** Tells the operator why a process outside serves nobody, once that lasts: after ten failure timeouts, then ever more seldom. */
final class LongWait {
    private static final int FIRST_TIMEOUTS = 10;
    private static final int PAUSE_TIMEOUTS_MAX = 600;

    private final Context context;
    private long since;
    private long timeoutsUntilNote;

    LongWait(Context context) {
        this.context = context;
        end();
    }

    /** Clients are served. */
    void end() {
        since = context.now;
        timeoutsUntilNote = FIRST_TIMEOUTS;
    }

    /** They are not. */
    void goOn(Supplier<String> reason) {
        long nanos = context.now - since;
        long timeouts = nanos / context.options.failureTimeoutNanos();
        if (timeouts >= timeoutsUntilNote) {
            timeoutsUntilNote = timeouts + Math.min(timeouts, PAUSE_TIMEOUTS_MAX);
            context.out.note("has been without a view for " + nanos / 1_000_000_000 + " s: " + reason.get());
        }
    }
}

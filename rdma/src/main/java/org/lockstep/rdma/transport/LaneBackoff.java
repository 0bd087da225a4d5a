package org.lockstep.rdma.transport;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.time.DoublingDelay;

/**
 * When the next lane to a peer may be set up: a second after a failure, and twice as long after each further one,
 * up to 64 seconds. A lane that worked for a minute clears the count.
 */
@NullMarked
final class LaneBackoff {
    private static final DoublingDelay FIRST =
            new DoublingDelay(TimeUnit.SECONDS.toNanos(1), TimeUnit.SECONDS.toNanos(64));
    private static final long STABLE_NANOS = TimeUnit.SECONDS.toNanos(60);

    private DoublingDelay delay = FIRST;
    private boolean inUse;
    private long inUseSince;
    private long retryAt;

    LaneBackoff(long nowNanos) {
        retryAt = nowNanos;
    }

    /** A lane has started to carry traffic. A view change replaces the lane, but does not restart the minute. */
    void onInUse(long nowNanos) {
        if (!inUse) {
            inUse = true;
            inUseSince = nowNanos;
        }
    }

    void onFailure(long nowNanos) {
        if (inUse && nowNanos - inUseSince > STABLE_NANOS) {
            delay = FIRST;
        }
        inUse = false;
        retryAt = nowNanos + delay.nanos();
        delay = delay.doubled();
    }

    /** Makes the next {@link #onFailure} choose the longest wait. */
    void waitLongest() {
        inUse = false;
        delay = FIRST.after(Integer.MAX_VALUE);
    }

    boolean mayRetry(long nowNanos) {
        return nowNanos - retryAt >= 0;
    }
}

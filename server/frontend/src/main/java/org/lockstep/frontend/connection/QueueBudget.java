package org.lockstep.frontend.connection;

import org.jspecify.annotations.NullMarked;

/** Counts the memory that the unanswered requests of all connections take. */
@NullMarked
public final class QueueBudget {
    /** What a request takes besides its body. */
    private static final int REQUEST_BYTES = 160;

    /** What the plan of a read that waits for the disk takes. */
    private static final int FETCH_PLAN_BYTES = 400;

    /** Of a write, only this much counts. The listener limits larger ones, and they must not slow small requests. */
    private static final int WRITE_BYTES_MAX = 4 << 10;

    private final long bytesMax;
    private long bytes;

    public QueueBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** @param sign 1 for a request that begins to wait, and -1 for one that ends */
    void count(Request request, int sign) {
        int bodyBytes = request.isOrdered() ? Math.min(request.length(), WRITE_BYTES_MAX) : request.length();
        bytes += (long) sign * (REQUEST_BYTES + bodyBytes + (request.hasFetchPlan ? FETCH_PLAN_BYTES : 0));
    }

    public long usedBytes() {
        return bytes;
    }

    /** While this holds, no connection that has a request waiting is read. */
    public boolean isUsedUp() {
        return bytes >= bytesMax;
    }
}

package org.lockstep.fsync;

import java.util.ArrayDeque;

/**
 * How many payload bytes are secured and not on the medium, and whether that is too many. It counts, and decides nothing but that;
 * who drives it asks the log for flushes, and tells of each one:
 *
 * <ul>
 * <li>when {@link #isDue} says so;
 * <li>when the medium was behind for the longest time allowed ({@link FsyncPolicy#isFlushDue});
 * <li>when a client's {@code sync} wants it ({@link FsyncPolicy#syncFlushes});
 * <li>when a checkpoint of the state is to be written, which must not be ahead of the log.
 * </ul>
 *
 * Under a policy that is not lazy there is never anything to count. Not thread-safe.
 *
 * @param <P> places in the order
 */
public final class FlushPlan<P extends Comparable<P>> {
    private record Request<P>(P upTo, long securedBytes) {}

    private final FsyncPolicy policy;
    private final long unrequestedBytesMax;
    private final ArrayDeque<Request<P>> requests = new ArrayDeque<>();
    private long securedBytes;
    private long requestedBytes;
    private long flushedBytes;

    /** @param unrequestedBytesMax with so many bytes for which no flush was asked for yet, one is due */
    public FlushPlan(FsyncPolicy policy, long unrequestedBytesMax) {
        this.policy = policy;
        this.unrequestedBytesMax = unrequestedBytesMax;
    }

    /** So many bytes more are secured. */
    public void secured(long bytes) {
        if (policy.isLazy()) {
            securedBytes += bytes;
        }
    }

    /**
     * A flush up to {@code upTo} has been asked for. It covers all that was counted so far, and the next {@code aheadBytes}: were
     * these counted as a backlog when they come, no flush might ever follow that takes them out again.
     */
    public void requested(P upTo, long aheadBytes) {
        requestedBytes = securedBytes + aheadBytes;
        requests.add(new Request<>(upTo, requestedBytes));
    }

    /** Everything up to {@code place} is on the medium. */
    public void flushed(P place) {
        while (!requests.isEmpty() && requests.peek().upTo().compareTo(place) <= 0) {
            flushedBytes = requests.poll().securedBytes();
        }
    }

    /** Whether so much has come since the last flush was asked for that another one must be. */
    public boolean isDue() {
        return policy.isFlushDue(securedBytes - requestedBytes, unrequestedBytesMax);
    }

    /** Bytes that a power loss would take now. */
    public long unflushedBytes() {
        return securedBytes - flushedBytes;
    }
}

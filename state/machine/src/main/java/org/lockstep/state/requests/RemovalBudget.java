package org.lockstep.state.requests;

import org.jspecify.annotations.NullMarked;
import org.lockstep.state.cache.Overlay;
import org.lockstep.wire.ErrorCode;

/**
 * What the recursive removals of one request may remove together. The limits decide results, so they are the same on
 * every server, and changing one needs a new feature level.
 */
@NullMarked
public final class RemovalBudget {
    /** Each removed znode stays on the heap, with its path, until the next checkpoint. */
    public static final int MAX_ZNODES = 125_000;

    /** A server with this much heap can apply the largest removal, whichever server has admitted it. */
    public static final long MIN_HEAP_BYTES = 200L << 20;

    /** For the log of the server that has submitted a removal which exceeds these limits. */
    public static final String REFUSAL = "a recursive removal exceeds the limit of " + MAX_ZNODES
            + " znodes, or those on their paths and data, and fails with NOTEMPTY; remove the subtree in parts";

    static final int MAX_PATH_BYTES = 20_000_000;
    /** Makes a request's limit a bound on its memory, which is all that is known before it is applied. */
    private static final int PATH_BYTES_PER_ZNODE = 1000;
    /** The data is read for the content digest, while all other writes wait. */
    static final long MAX_DATA_BYTES = 1L << 30;

    private long znodes;
    private long pathBytes;
    private long allowedPathBytes;
    private long dataBytes;
    private boolean refused;

    RemovalBudget() {}

    /** The most that removals with this total limit add to the changes that wait for a checkpoint. */
    public static long maxHeapBytes(int limit) {
        long pathBytes = Math.min((long) limit * PATH_BYTES_PER_ZNODE, MAX_PATH_BYTES);
        return (long) limit * Overlay.NODE_COST_BYTES + Overlay.PATH_COPIES * pathBytes;
    }

    /** The largest limit whose {@link #maxHeapBytes} do not exceed {@code heapBytes}. */
    public static int largestLimit(long heapBytes) {
        long withLongPaths = heapBytes / (Overlay.NODE_COST_BYTES + Overlay.PATH_COPIES * PATH_BYTES_PER_ZNODE);
        long withAllPaths = (heapBytes - (long) Overlay.PATH_COPIES * MAX_PATH_BYTES) / Overlay.NODE_COST_BYTES;
        return (int) Math.min(Math.max(withLongPaths, withAllPaths), MAX_ZNODES);
    }

    void reset() {
        znodes = 0;
        pathBytes = 0;
        allowedPathBytes = 0;
        dataBytes = 0;
    }

    /** A removal begins. Its own path is always allowed, because the size of the request accounts for it. */
    void allow(String top, long limit) {
        long allowed = allowedPathBytes + Overlay.pathBytes(top) + limit * PATH_BYTES_PER_ZNODE;
        allowedPathBytes = Math.min(allowed, MAX_PATH_BYTES);
    }

    void addZnodes(int count) {
        znodes += count;
    }

    void addPath(String path) {
        pathBytes += Overlay.pathBytes(path);
    }

    void addData(int bytes) {
        dataBytes += bytes;
    }

    /** A removal that its own limit allows has failed because the budget is exceeded. Returns its error. */
    int refuse() {
        refused = true;
        return ErrorCode.NOT_EMPTY;
    }

    /** Whether {@link #refuse} has been called since the last call of this. */
    boolean takeRefused() {
        boolean taken = refused;
        refused = false;
        return taken;
    }

    boolean isExceeded() {
        return znodes > MAX_ZNODES || pathBytes > allowedPathBytes || dataBytes > MAX_DATA_BYTES;
    }
}

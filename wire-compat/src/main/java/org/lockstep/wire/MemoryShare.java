package org.lockstep.wire;

import org.jspecify.annotations.NullMarked;

/**
 * The server's memory budget: the percentage of the heap and of direct memory that each kind of data may take. The
 * shares fit together. Unsynced slots ({@code Backlog}) and recursive removals ({@code RequestIntake}) come on top.
 *
 * <p>The rest of the heap is for the garbage collector, the connections themselves and the peers' send windows. The
 * rest of direct memory is for the log, the peers, TLS, and the unused parts of pooled buffers.
 */
@NullMarked
public enum MemoryShare {
    /** Requests that are being received, and large ones until they are answered. */
    INPUT(5, 5),
    /** Requests that wait for their reply behind others of their connection. */
    QUEUED_REQUESTS(4, 0),
    /** Writes that this server has submitted and not yet applied. */
    SUBMITTED_WRITES(3, 0),
    /** Applied changes that wait for a checkpoint, and the event journal. */
    CHANGES(20, 0),
    /** The indexes and filters of the stored state. */
    STATE_INDEX(4, 0),
    /** The default of {@code cacheBytes}. */
    CACHE(8, 0),
    /** Very large child lists, which always get half as much as the cache. */
    CHILD_LISTS(4, 0),
    /** Beyond this share they borrow, first from {@link #CACHE} and then from {@link #CHANGES}. */
    WATCHES_AND_EPHEMERALS(24, 0),
    /** The one reply that is being built. */
    CURRENT_REPLY(6, 0),
    /** What streamed replies keep alive. */
    STREAMED_REPLIES(8, 0),
    /** Replies and watch events that the clients' sockets have not taken yet. */
    OUTPUT(0, 25),
    /** Entries that wait for the audit log's file. */
    AUDIT(1, 0),
    /** The answer to a four-letter word or admin command that is being built. */
    ADMIN_ANSWER(3, 0),
    /** Unsent output of the admin server. */
    ADMIN_OUTPUT(0, 6);

    private static final int LENT_BY_CACHE_PERCENT = 6;
    private static final int LENT_BY_CHANGES_PERCENT = 10;
    /** What watches leave to ephemerals, and ephemerals to watches. */
    private static final int GUARANTEED_PERCENT = 3;

    private final int heapPercent;
    private final int directPercent;

    MemoryShare(int heapPercent, int directPercent) {
        this.heapPercent = heapPercent;
        this.directPercent = directPercent;
    }

    /** This share of a heap of that size. */
    public long ofHeap(long heapBytes) {
        return heapBytes / 100 * heapPercent;
    }

    /** This share of the running JVM's heap. */
    public long ofHeap() {
        return ofHeap(Runtime.getRuntime().maxMemory());
    }

    /** This share of that much direct memory. Direct memory beyond the size of the heap is left unused. */
    public long ofDirect(long directBytes) {
        return Math.min(directBytes, Runtime.getRuntime().maxMemory()) / 100 * directPercent;
    }

    /** What the journal, the watches and the ephemerals leave of {@link #CHANGES}, but at least half. */
    public static long changesBeside(long journalBytes, long watchAndEphemeralBytes, long heapBytes) {
        long share = CHANGES.ofHeap(heapBytes);
        long coveredBytes = WATCHES_AND_EPHEMERALS.ofHeap(heapBytes) + heapBytes / 100 * LENT_BY_CACHE_PERCENT;
        return Math.max(share / 2, share - journalBytes - Math.max(0, watchAndEphemeralBytes - coveredBytes));
    }

    /** The default of both {@code watchBytes} and {@code ephemeralBytes}. */
    public static long defaultLimit(long heapBytes) {
        return WATCHES_AND_EPHEMERALS.ofHeap(heapBytes) + lentBytes(heapBytes) - heapBytes / 100 * GUARANTEED_PERCENT;
    }

    /** What watches and ephemerals may take together. A setting above its default raises this by as much. */
    public static long sharedLimit(long heapBytes, long watchBytes, long ephemeralBytes) {
        long usual = defaultLimit(heapBytes);
        long raisedBytes = Math.max(0, watchBytes - usual) + Math.max(0, ephemeralBytes - usual);
        long limit = WATCHES_AND_EPHEMERALS.ofHeap(heapBytes) + lentBytes(heapBytes) + raisedBytes;
        return Math.min(limit, watchBytes + ephemeralBytes);
    }

    private static long lentBytes(long heapBytes) {
        return heapBytes / 100 * (LENT_BY_CACHE_PERCENT + LENT_BY_CHANGES_PERCENT);
    }

    /** What all shares take together, with these values for the three that can be configured. */
    public static long heapTotal(long heapBytes, long cacheBytes, long watchBytes, long ephemeralBytes) {
        long sharedBytes = sharedLimit(heapBytes, watchBytes, ephemeralBytes);
        long borrowedBytes = Math.max(0, sharedBytes - WATCHES_AND_EPHEMERALS.ofHeap(heapBytes));
        long total = 0;
        for (MemoryShare share : values()) {
            total += switch (share) {
                case CACHE -> cacheBytes;
                case CHILD_LISTS -> cacheBytes / 2;
                case WATCHES_AND_EPHEMERALS -> sharedBytes - Math.min(borrowedBytes, lentBytes(heapBytes));
                default -> share.ofHeap(heapBytes);
            };
        }
        return total;
    }
}

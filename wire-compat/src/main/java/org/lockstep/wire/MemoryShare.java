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
    /** The default of {@code watchBytes}. */
    WATCHES(12, 0),
    /** The default of {@code ephemeralBytes}. */
    EPHEMERALS(12, 0),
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

    /** What a journal of that size leaves of {@link #CHANGES}, but at least half. */
    public static long changesBeside(long journalBytes, long heapBytes) {
        long share = CHANGES.ofHeap(heapBytes);
        return Math.max(share / 2, share - journalBytes);
    }

    /** What all shares take together, with these values for the three that can be configured. */
    public static long heapTotal(long heapBytes, long cacheBytes, long watchBytes, long ephemeralBytes) {
        long total = 0;
        for (MemoryShare share : values()) {
            total += switch (share) {
                case CACHE -> cacheBytes;
                case CHILD_LISTS -> cacheBytes / 2;
                case WATCHES -> watchBytes;
                case EPHEMERALS -> ephemeralBytes;
                default -> share.ofHeap(heapBytes);
            };
        }
        return total;
    }
}

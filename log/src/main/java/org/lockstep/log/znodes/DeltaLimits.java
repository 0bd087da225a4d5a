package org.lockstep.log.znodes;

import org.jspecify.annotations.NullMarked;

/**
 * When checkpoints write {@link Deltas}, and how these are merged.
 *
 * @param minLeafPages a smaller tree is updated in place, because rewriting all of it is cheap
 * @param minUpdates a checkpoint with fewer updates writes them in place
 * @param minTableEntries a delta table is not merged before it has this many entries, or as many as the tree
 * @param maxTableEntries a delta table is merged when it has this many entries, however large the tree
 * @param slicePages about how many pages one commit of a merge rewrites
 */
@NullMarked
record DeltaLimits(long minLeafPages, int minUpdates, int minTableEntries, int maxTableEntries, int slicePages) {
    /** A table may have one entry for this many bytes of heap. Its index takes about 20 bytes per entry. */
    private static final int HEAP_BYTES_PER_ENTRY = 512;

    static DeltaLimits forHeap(long heapBytes) {
        int maxEntries = (int) Math.min(1 << 20, heapBytes / HEAP_BYTES_PER_ENTRY);
        return new DeltaLimits(4096, 64, Math.min(200_000, maxEntries), maxEntries, 512);
    }
}

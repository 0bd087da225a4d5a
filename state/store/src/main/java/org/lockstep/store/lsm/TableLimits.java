package org.lockstep.store.lsm;

import org.jspecify.annotations.NullMarked;
import org.lockstep.store.table.TableWriter;
import org.lockstep.wire.MemoryShare;

/**
 * The sizes that shape a state's tables.
 *
 * @param blockBytes the usual size of a block
 * @param tableBytes the least target size of a base table
 * @param runBytes runs of less than this in total are not worth merging into a large base
 * @param garbageBytes less deleted data than this is not worth reclaiming
 * @param valueFileBytes value files below this size are combined when there are many
 * @param stepBytes how much a step of background work reads
 * @param heapBytes the share of the heap for indexes and filters
 */
@NullMarked
public record TableLimits(
        int blockBytes,
        long tableBytes,
        long runBytes,
        long garbageBytes,
        long valueFileBytes,
        int stepBytes,
        long heapBytes) {
    /** Every checkpoint lists all tables, so they get larger when there would be more than this. */
    private static final int BASE_TABLES = 1024;

    public static TableLimits forHeap(long heapBytes) {
        long share = MemoryShare.STATE_INDEX.ofHeap(heapBytes);
        return new TableLimits(2 << 10, 8 << 20, 32 << 20, 256 << 10, 4 << 20, 1 << 20, share);
    }

    long tableBytes(long stateBytes) {
        return Math.max(tableBytes, stateBytes / BASE_TABLES);
    }

    /** Blocks grow so that the indexes take about three quarters of the share. */
    TableWriter.Layout layout(long stateBytes, long filterKeys) {
        return new TableWriter.Layout(blockBytes, (int) (stateBytes / (heapBytes - filterBytes())), filterKeys);
    }

    /** When the filters of the runs take this much, the runs are merged. */
    long filterBytes() {
        return heapBytes / 4;
    }
}

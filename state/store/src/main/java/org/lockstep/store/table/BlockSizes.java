package org.lockstep.store.table;

import java.util.Collection;
import org.jspecify.annotations.NullMarked;
import org.lockstep.store.common.EntrySink;

/**
 * A histogram of the sizes of the blocks of znodes, by powers of two. No record is larger than its block, so this
 * bounds the size of any number of records without reading them. Immutable.
 */
@NullMarked
public final class BlockSizes {
    private final long[] counts = new long[Integer.SIZE];
    private final long[] totals = new long[Integer.SIZE];
    private final long[] largest = new long[Integer.SIZE];

    /** Lower buckets, which stand for larger blocks, are empty. */
    private int first = Integer.SIZE;

    private long tableBytes;

    private BlockSizes() {}

    static BlockSizes of(TableIndex index) {
        BlockSizes sizes = new BlockSizes();
        for (int block = 0; block < index.blockCount() && hasOnlyZnodes(index, block); block++) {
            int bytes = index.blockBytes(block);
            sizes.add(Integer.numberOfLeadingZeros(bytes), 1, bytes, bytes);
        }
        return sizes;
    }

    /** Znodes come first. Their last block is left out, because it may also have a large page of the event journal. */
    private static boolean hasOnlyZnodes(TableIndex index, int block) {
        boolean isLast = block + 1 == index.blockCount();
        return (isLast ? index.lastKey()[0] : index.separators().firstByteOf(block + 1)) == EntrySink.ZNODES;
    }

    public static BlockSizes of(Collection<? extends StoredFile> files) {
        BlockSizes sizes = new BlockSizes();
        for (StoredFile file : files) {
            if (file instanceof Table table) {
                BlockSizes own = table.blockSizes();
                sizes.tableBytes += table.bytes();
                for (int bucket = own.first; bucket < Integer.SIZE; bucket++) {
                    sizes.add(bucket, own.counts[bucket], own.totals[bucket], own.largest[bucket]);
                }
            }
        }
        return sizes;
    }

    private void add(int bucket, long count, long bytes, long largestBytes) {
        counts[bucket] += count;
        totals[bucket] += bytes;
        largest[bucket] = Math.max(largest[bucket], largestBytes);
        first = Math.min(first, bucket);
    }

    /** The whole size of the files' tables. */
    public long tableBytes() {
        return tableBytes;
    }

    /** At least the total size of the {@code count} largest blocks, and less than twice that. */
    public long sumOfLargest(long count) {
        long bytes = 0;
        long left = count;
        for (int bucket = first; bucket < Integer.SIZE && left > 0; bucket++) {
            long taken = Math.min(left, counts[bucket]);
            bytes += Math.min(totals[bucket], taken * largest[bucket]);
            left -= taken;
        }
        return bytes;
    }
}

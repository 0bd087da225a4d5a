package org.lockstep.state.watches;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.collections.HeapSizes;
import org.lockstep.state.collections.PagedList;

/**
 * Finds the watches on a path. It uses linear hashing, so it grows and shrinks by one bucket at a time, and never
 * pauses the server to rehash millions of paths. Not thread-safe.
 *
 * <p>What does not fit its bucket goes to a {@code HashMap}, which stays fast if a client chooses colliding paths.
 */
@NullMarked
final class WatchIndex {
    /** The position at which a {@link #scan} is complete. */
    static final long SCAN_END = 1L << Integer.SIZE;

    private static final int MAX_BUCKET_SIZE = 16;
    /** Colliding keys become tree nodes, which are larger than plain entries. */
    private static final long OVERFLOW_ENTRY_BYTES = 2 * HeapSizes.MAP_ENTRY;

    private final PagedList<PathWatches> buckets = new PagedList<>();
    private final Map<String, PathWatches> overflow = new HashMap<>();
    private int size;
    private long entryBytes;

    WatchIndex() {
        buckets.add(null);
    }

    int size() {
        return size;
    }

    /** The heap that the index and its paths take. */
    long bytes() {
        return entryBytes + (buckets.size() - 1L) * HeapSizes.REFERENCE;
    }

    @Nullable
    PathWatches get(String path) {
        for (PathWatches each = buckets.get(bucketOf(spread(path.hashCode()))); each != null; each = each.next) {
            if (each.hasPath(path)) {
                return each;
            }
        }
        return overflow.isEmpty() ? null : overflow.get(path);
    }

    /** Adds the watches of a path that is not here yet. */
    void add(String path, PathWatches watches) {
        if (++size > buckets.size()) {
            int split = buckets.size() - Integer.highestOneBit(buckets.size());
            PathWatches chain = buckets.get(split);
            buckets.set(split, null);
            buckets.add(null);
            insertAll(chain);
        }
        entryBytes += watches.baseBytes();
        insert(path.hashCode(), watches);
    }

    /** Removes an object that is here. */
    void remove(PathWatches watches) {
        if (!unlink(watches)) {
            String path = watches.path();
            overflow.remove(path);
            entryBytes -= OVERFLOW_ENTRY_BYTES + HeapSizes.string(path);
        }
        entryBytes -= watches.baseBytes();
        size--;
        while (buckets.size() > 2L * size + 1) {
            insertAll(buckets.removeLast());
        }
    }

    /**
     * Visits the paths of one bucket. Positions are hashes with their bits reversed, so each bucket is a range of them,
     * and a scan visits no path twice, however the index is resized between the calls.
     *
     * @param position 0, or the result of the last call
     */
    long scan(long position, Consumer<PathWatches> visitor) {
        int bucket = bucketOf(Integer.reverse((int) position));
        for (PathWatches each = buckets.get(bucket); each != null; each = each.next) {
            if (Integer.toUnsignedLong(Integer.reverse(spread(each.pathHash()))) >= position) {
                visitor.accept(each);
            }
        }
        int half = Integer.highestOneBit(buckets.size());
        boolean isSplit = (bucket | half) < buckets.size();
        long range = SCAN_END / half / (isSplit ? 2 : 1);
        long next = (position | (range - 1)) + 1;
        if (next == SCAN_END) {
            overflow.values().forEach(visitor);
        }
        return next;
    }

    /** See {@code StateMachine.prefetch}. The result means nothing. */
    int prefetch(int[] pathHashes, int count) {
        int sum = 0;
        for (int i = 0; size > 0 && i < count; i++) {
            PathWatches first = buckets.get(bucketOf(spread(pathHashes[i])));
            sum += first == null ? 0 : (int) (first.baseBytes() + first.slotBytes());
        }
        return sum;
    }

    private void insertAll(@Nullable PathWatches chain) {
        PathWatches each = chain;
        while (each != null) {
            PathWatches next = each.next;
            each.next = null;
            insert(each.pathHash(), each);
            each = next;
        }
    }

    private void insert(int pathHash, PathWatches watches) {
        int bucket = bucketOf(spread(pathHash));
        PathWatches first = buckets.get(bucket);
        int length = 0;
        for (PathWatches each = first; each != null; each = each.next) {
            length++;
        }
        if (length < MAX_BUCKET_SIZE) {
            watches.next = first;
            buckets.set(bucket, watches);
        } else {
            String path = watches.path();
            overflow.put(path, watches);
            entryBytes += OVERFLOW_ENTRY_BYTES + HeapSizes.string(path);
        }
    }

    /** Returns false if the object is not in its bucket. */
    private boolean unlink(PathWatches watches) {
        int bucket = bucketOf(spread(watches.pathHash()));
        PathWatches previous = null;
        for (PathWatches each = buckets.get(bucket); each != watches; each = each.next) {
            if (each == null) {
                return false;
            }
            previous = each;
        }
        if (previous == null) {
            buckets.set(bucket, watches.next);
        } else {
            previous.next = watches.next;
        }
        watches.next = null;
        return true;
    }

    private int bucketOf(int hash) {
        int half = Integer.highestOneBit(buckets.size());
        int bucket = hash & (2 * half - 1);
        return bucket < buckets.size() ? bucket : bucket - half;
    }

    /** Consecutive names get neighbouring buckets, so they dirty few of the garbage collector's cards. */
    private static int spread(int hash) {
        int group = (hash >>> 4) * 0x9E3779B9;
        return (group ^ group >>> Short.SIZE) + (hash & 15);
    }
}

package org.lockstep.state.collections;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A hash table of objects that know their own path. Unlike {@link HashMap}, it needs no extra object for each, rules
 * out a missing path without following a pointer, and can be prefetched. Not thread-safe.
 *
 * <p>What does not fit its bucket goes to a {@code HashMap}, which stays fast if a client chooses colliding paths.
 */
@NullMarked
public final class PathMap<V extends PathMap.Keyed> {
    private static final int BUCKET_SLOTS = 8;
    private static final int NOT_FOUND = -1;

    /** An object with its key. */
    public abstract static class Keyed {
        public final String path;

        protected Keyed(String path) {
            this.path = path;
        }

        /** Reads what a request will probably need of this object. The result means nothing. */
        protected abstract int prefetch();
    }

    /** 0 marks a free slot. The first slot of a bucket instead counts its objects in {@link #overflow}. */
    private int[] tags = new int[BUCKET_SLOTS];

    private @Nullable Keyed[] values = new Keyed[BUCKET_SLOTS];
    private final Map<String, Keyed> overflow = new HashMap<>();
    private int[] prefetchedSlots = {};
    private int size;

    public @Nullable V get(String path) {
        int tag = tagOf(path.hashCode());
        int slot = slotOf(tag, path);
        if (slot != NOT_FOUND) {
            return cast(values[slot]);
        }
        return tags[bucketOf(tag)] == 0 ? null : cast(overflow.get(path));
    }

    /** Adds an object whose path is not here yet. */
    public void add(V value) {
        if (++size > tags.length / 2) {
            grow();
        }
        insert(tagOf(value.path.hashCode()), value);
    }

    /** Returns false, and does nothing, unless this very object is here. */
    public boolean remove(V value) {
        int tag = tagOf(value.path.hashCode());
        int slot = slotOf(tag, value.path);
        if (slot != NOT_FOUND && values[slot] == value) {
            tags[slot] = 0;
            values[slot] = null;
        } else if (overflow.remove(value.path, value)) {
            tags[bucketOf(tag)]--;
        } else {
            return false;
        }
        size--;
        return true;
    }

    public int size() {
        return size;
    }

    /** See {@code StateMachine.prefetch}. The result means nothing. */
    public int prefetch(int[] pathHashes, int count) {
        if (size == 0) {
            return 0;
        }
        if (prefetchedSlots.length < count) {
            prefetchedSlots = new int[pathHashes.length];
        }
        int sum = 0;
        for (int i = 0; i < count; i++) {
            int bucket = bucketOf(tagOf(pathHashes[i]));
            sum += tags[bucket] + tags[bucket + BUCKET_SLOTS - 1];
        }
        int found = 0;
        for (int i = 0; i < count; i++) {
            int tag = tagOf(pathHashes[i]);
            int slot = firstWith(tag, bucketOf(tag));
            if (slot != NOT_FOUND) {
                prefetchedSlots[found++] = slot;
            }
        }
        for (int i = 0; i < found; i++) {
            Keyed value = values[prefetchedSlots[i]];
            sum += value == null ? 0 : value.path.length() + value.prefetch();
        }
        return sum;
    }

    private void insert(int tag, Keyed value) {
        int slot = firstWith(0, bucketOf(tag));
        if (slot == NOT_FOUND) {
            overflow.put(value.path, value);
            tags[bucketOf(tag)]++;
        } else {
            tags[slot] = tag;
            values[slot] = value;
        }
    }

    private void grow() {
        int[] oldTags = tags;
        @Nullable Keyed[] oldValues = values;
        List<Keyed> overflown = List.copyOf(overflow.values());
        tags = new int[2 * oldTags.length];
        values = new Keyed[tags.length];
        overflow.clear();
        for (int slot = 0; slot < oldTags.length; slot++) {
            Keyed value = oldValues[slot];
            if (value != null) {
                insert(oldTags[slot], value);
            }
        }
        overflown.forEach(value -> insert(tagOf(value.path.hashCode()), value));
    }

    private int slotOf(int tag, String path) {
        int bucket = bucketOf(tag);
        for (int i = 1; i < BUCKET_SLOTS; i++) {
            Keyed candidate = tags[bucket + i] == tag ? values[bucket + i] : null;
            if (candidate != null && candidate.path.equals(path)) {
                return bucket + i;
            }
        }
        return NOT_FOUND;
    }

    private int firstWith(int tag, int bucket) {
        for (int i = 1; i < BUCKET_SLOTS; i++) {
            if (tags[bucket + i] == tag) {
                return bucket + i;
            }
        }
        return NOT_FOUND;
    }

    /**
     * Never 0. Consecutive names get neighbouring buckets, so sequential creates dirty few of the garbage collector's
     * cards.
     */
    private static int tagOf(int hash) {
        int group = (hash >>> 4) * 0x9E3779B9;
        return ((group ^ group >>> Short.SIZE) + (hash & 15)) | Integer.MIN_VALUE;
    }

    private int bucketOf(int tag) {
        return (tag * BUCKET_SLOTS) & (tags.length - 1);
    }

    @SuppressWarnings("unchecked")
    private @Nullable V cast(@Nullable Keyed value) {
        return (V) value;
    }
}

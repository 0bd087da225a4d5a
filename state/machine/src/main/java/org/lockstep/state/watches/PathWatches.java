package org.lockstep.state.watches;

import java.nio.charset.StandardCharsets;
import java.util.function.IntConsumer;
import org.lockstep.state.collections.HeapSizes;

/**
 * The watches of one table on one path, as a hash table by watcher id. A watch is one {@code long}, so the garbage collector has
 * nothing to trace or copy for it: the id (32 bits), its position in the watcher's list of paths (29), and its modes (3).
 * Most paths have one watcher, and then there is no table.
 */
final class PathWatches {
    static final int STANDARD = 1;
    static final int PERSISTENT = 2;
    static final int RECURSIVE = 4;
    static final int ALL_MODES = STANDARD | PERSISTENT | RECURSIVE;

    private static final int MODE_BITS = 3;
    private static final int MIN_SLOTS = 4;
    private static final long OBJECT_BYTES = HeapSizes.object(3, Long.BYTES);

    /** The next in its bucket of the {@link WatchIndex}. */
    PathWatches next;
    /** A {@code byte[]} in Latin-1 if possible, which saves a quarter of a typical watch's memory; otherwise a string. */
    private final Object path;
    /** Linear probing. A watch has at least one mode, so 0 is a free slot. Null until there is a second watcher. */
    private long[] slots;
    /** The only watch or 0 while there are no slots, and then the number of watches. */
    private long watchOrSize;

    PathWatches(String path) {
        this.path = HeapSizes.isLatin1(path) ? path.getBytes(StandardCharsets.ISO_8859_1) : path;
    }

    String path() {
        return path instanceof byte[] bytes ? new String(bytes, StandardCharsets.ISO_8859_1) : (String) path;
    }

    boolean hasPath(String other) {
        if (!(path instanceof byte[] bytes)) {
            return path.equals(other);
        }
        if (bytes.length != other.length()) {
            return false;
        }
        for (int i = bytes.length - 1; i >= 0; i--) { // paths mostly differ at the end
            if (Byte.toUnsignedInt(bytes[i]) != other.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    /** The {@link String#hashCode} of the path. */
    int pathHash() {
        if (!(path instanceof byte[] bytes)) {
            return path.hashCode();
        }
        int hash = 0;
        for (byte each : bytes) {
            hash = 31 * hash + Byte.toUnsignedInt(each);
        }
        return hash;
    }

    /** The heap that this object and its path take. */
    long baseBytes() {
        return OBJECT_BYTES + (path instanceof byte[] bytes ? HeapSizes.array(bytes.length) : HeapSizes.string(2L * path().length()));
    }

    long slotBytes() {
        return slots == null ? 0 : HeapSizes.array((long) slots.length * Long.BYTES);
    }

    /** 0 if the watcher has no watch here. */
    int modes(int watcherId) {
        return (int) watchOf(watcherId) & ALL_MODES;
    }

    int position(int watcherId) {
        return (int) watchOf(watcherId) >>> MODE_BITS;
    }

    private long watchOf(int watcherId) {
        if (slots != null) {
            return slots[slotOf(watcherId)];
        }
        return idOf(watchOrSize) == watcherId ? watchOrSize : 0;
    }

    /** Adds a watch or replaces it; {@code modes} must not be 0. */
    void put(int watcherId, int position, int modes) {
        long watch = (long) watcherId << Integer.SIZE | (long) position << MODE_BITS | modes;
        if (slots == null) {
            if (watchOrSize == 0 || idOf(watchOrSize) == watcherId) {
                watchOrSize = watch;
                return;
            }
            slots = new long[MIN_SLOTS];
            slots[slotOf(idOf(watchOrSize))] = watchOrSize;
            watchOrSize = 1;
        }
        if (modes(watcherId) == 0 && 4L * ++watchOrSize > 3L * slots.length) {
            resize(2 * slots.length);
        }
        slots[slotOf(watcherId)] = watch;
    }

    /** Removes a watch that exists. */
    void remove(int watcherId) {
        if (size() == 1) {
            slots = null;
            watchOrSize = 0;
            return;
        }
        int mask = slots.length - 1;
        int hole = slotOf(watcherId);
        for (int slot = (hole + 1) & mask; slots[slot] != 0; slot = (slot + 1) & mask) {
            // A search ends at a free slot, so move back each watch whose search would cross the hole.
            if (((slot - hash(idOf(slots[slot]))) & mask) >= ((slot - hole) & mask)) {
                slots[hole] = slots[slot];
                hole = slot;
            }
        }
        slots[hole] = 0;
        if (--watchOrSize < slots.length / 4) {
            resize(slots.length / 2);
        }
    }

    /** The visitor must not change this object. */
    void forEachWatcher(IntConsumer visitor) {
        if (slots == null) {
            if (watchOrSize != 0) {
                visitor.accept(idOf(watchOrSize));
            }
            return;
        }
        for (long watch : slots) {
            if (watch != 0) {
                visitor.accept(idOf(watch));
            }
        }
    }

    int size() {
        if (slots == null) {
            return watchOrSize == 0 ? 0 : 1;
        }
        return (int) watchOrSize;
    }

    private void resize(int slotCount) {
        long[] old = slots;
        slots = new long[slotCount];
        for (long watch : old) {
            if (watch != 0) {
                slots[slotOf(idOf(watch))] = watch;
            }
        }
    }

    /** The watcher's slot, or the free one that it would get. */
    private int slotOf(int watcherId) {
        int mask = slots.length - 1;
        int slot = hash(watcherId) & mask;
        while (slots[slot] != 0 && idOf(slots[slot]) != watcherId) {
            slot = (slot + 1) & mask;
        }
        return slot;
    }

    private static int hash(int watcherId) {
        int product = watcherId * 0x9E3779B9;
        return product ^ product >>> Short.SIZE;
    }

    private static int idOf(long watch) {
        return (int) (watch >>> Integer.SIZE);
    }
}

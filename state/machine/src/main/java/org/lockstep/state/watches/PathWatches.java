package org.lockstep.state.watches;

import java.util.function.IntConsumer;
import org.lockstep.state.collections.PathMap;

/**
 * The watches of one table on one path, as a hash table by watcher id. A watch is one {@code long}, so the garbage collector has
 * nothing to trace or copy for it: the id (32 bits), its position in the watcher's list of paths (29), and its modes (3).
 */
final class PathWatches extends PathMap.Keyed {
    static final int STANDARD = 1;
    static final int PERSISTENT = 2;
    static final int RECURSIVE = 4;
    static final int ALL_MODES = STANDARD | PERSISTENT | RECURSIVE;

    private static final int MODE_BITS = 3;
    private static final int MIN_SLOTS = 2;

    /** Linear probing. A watch has at least one mode, so 0 is a free slot. */
    private long[] slots = new long[MIN_SLOTS];
    private int size;

    PathWatches(String path) {
        super(path);
    }

    /** 0 if the watcher has no watch here. */
    int modes(int watcherId) {
        return (int) slots[slotOf(watcherId)] & ALL_MODES;
    }

    int position(int watcherId) {
        return (int) slots[slotOf(watcherId)] >>> MODE_BITS;
    }

    /** Adds a watch or replaces it; {@code modes} must not be 0. */
    void put(int watcherId, int position, int modes) {
        if (modes(watcherId) == 0 && 4L * ++size > 3L * slots.length) {
            resize(2 * slots.length);
        }
        slots[slotOf(watcherId)] = (long) watcherId << Integer.SIZE | (long) position << MODE_BITS | modes;
    }

    /** Removes a watch that exists. */
    void remove(int watcherId) {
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
        if (--size > 0 && size < slots.length / 8) {
            resize(slots.length / 2);
        }
    }

    /** The visitor must not change this object. */
    void forEachWatcher(IntConsumer visitor) {
        for (long watch : slots) {
            if (watch != 0) {
                visitor.accept(idOf(watch));
            }
        }
    }

    int size() {
        return size;
    }

    @Override
    protected int prefetch() {
        return (int) (slots[slots.length / 2] + slots[slots.length - 1]);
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

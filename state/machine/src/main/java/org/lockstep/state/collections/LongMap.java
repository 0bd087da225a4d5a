package org.lockstep.state.collections;

import java.util.Arrays;

/** A hash map with primitive long keys: open addressing, linear probing, backward-shift deletion. Not thread-safe. */
public final class LongMap<V> {
    private long[] keys = new long[64];
    private Object[] values = new Object[64];
    private int size;

    @SuppressWarnings("unchecked")
    public V get(long key) {
        for (int i = slot(key);; i = (i + 1) & (keys.length - 1)) {
            Object value = values[i];
            if (value == null) {
                return null;
            }
            if (keys[i] == key) {
                return (V) value;
            }
        }
    }

    /** Adds or replaces; {@code value} must not be null. */
    public void put(long key, V value) {
        if (size * 2 >= keys.length) {
            grow();
        }
        int i = slot(key);
        while (values[i] != null && keys[i] != key) {
            i = (i + 1) & (keys.length - 1);
        }
        if (values[i] == null) {
            size++;
        }
        keys[i] = key;
        values[i] = value;
    }

    public void remove(long key) {
        int mask = keys.length - 1;
        int hole = slot(key);
        while (values[hole] != null && keys[hole] != key) {
            hole = (hole + 1) & mask;
        }
        if (values[hole] == null) {
            return;
        }
        size--;
        for (int i = (hole + 1) & mask; values[i] != null; i = (i + 1) & mask) {
            // An entry may fill the hole unless its own slot lies behind the hole on its probe path.
            if (((i - slot(keys[i])) & mask) >= ((i - hole) & mask)) {
                keys[hole] = keys[i];
                values[hole] = values[i];
                hole = i;
            }
        }
        values[hole] = null;
    }

    public int size() {
        return size;
    }

    /** The keys in ascending order. */
    public long[] sortedKeys() {
        long[] sorted = keys();
        Arrays.sort(sorted);
        return sorted;
    }

    /** The keys in any order. */
    public long[] keys() {
        long[] all = new long[size];
        int n = 0;
        for (int i = 0; i < keys.length; i++) {
            if (values[i] != null) {
                all[n++] = keys[i];
            }
        }
        return all;
    }

    private int slot(long key) {
        long h = key * 0x9E3779B97F4A7C15L;
        return (int) (h >>> 32) & (keys.length - 1);
    }

    @SuppressWarnings("unchecked")
    private void grow() {
        long[] oldKeys = keys;
        Object[] oldValues = values;
        keys = new long[oldKeys.length * 2];
        values = new Object[oldKeys.length * 2];
        size = 0;
        for (int i = 0; i < oldKeys.length; i++) {
            if (oldValues[i] != null) {
                put(oldKeys[i], (V) oldValues[i]);
            }
        }
    }
}

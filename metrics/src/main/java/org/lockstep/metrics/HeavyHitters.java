package org.lockstep.metrics;

import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Which keys come most often in a stream of any length, in a bounded room: the frequent items algorithm of Misra and Gries, with a
 * clearing out whenever the room is full, as Anderson and others have it ("A High-Performance Algorithm for Identifying Frequent
 * Items in Data Streams", 2017).
 *
 * <p>A count is never too high, and too low by at most {@code 2 / entriesMax} of all that was counted: what comes more often than
 * that is surely there. Counting allocates nothing but for a key that is new here. Not thread-safe.
 */
public final class HeavyHitters {
    private static final int HASH_PRIME = 0x01000193;

    private final int entriesMax;
    /** Nobody outside can choose keys that meet in one slot. */
    private final int seed = ThreadLocalRandom.current().nextInt();
    private byte[][] keys;
    private int[] hashes;
    private long[] counts;
    private int size;

    /** Receives what was counted. */
    public interface Visitor {
        /** @param key not to be changed, and never changed by others */
        void entry(byte[] key, long count);
    }

    /** @param entriesMax how many keys are held at most; 2 or more */
    public HeavyHitters(int entriesMax) {
        this.entriesMax = entriesMax;
        makeSlots();
    }

    private void makeSlots() {
        int slots = Integer.highestOneBit(entriesMax) * 4; // a third free at least, so that searches end soon
        keys = new byte[slots][];
        hashes = new int[slots];
        counts = new long[slots];
        size = 0;
    }

    /** The key that {@code length} bytes from {@code offset} on spell has come {@code count} times more. */
    public void add(byte[] bytes, int offset, int length, long count) {
        int hash = hash(bytes, offset, length);
        int slot = slotOf(hash, bytes, offset, length);
        if (keys[slot] != null) {
            counts[slot] += count;
            return;
        }
        if (size == entriesMax) {
            makeRoom();
            slot = slotOf(hash, bytes, offset, length);
        }
        put(slot, Arrays.copyOfRange(bytes, offset, offset + length), hash, count);
    }

    private void put(int slot, byte[] key, int hash, long count) {
        keys[slot] = key;
        hashes[slot] = hash;
        counts[slot] = count;
        size++;
    }

    /** Where the key is, or is to be put. */
    private int slotOf(int hash, byte[] bytes, int offset, int length) {
        int mask = keys.length - 1;
        int slot = hash & mask;
        while (keys[slot] != null && !(hashes[slot] == hash
                && Arrays.equals(keys[slot], 0, keys[slot].length, bytes, offset, offset + length))) {
            slot = slot + 1 & mask;
        }
        return slot;
    }

    private int hash(byte[] bytes, int offset, int length) {
        int hash = seed;
        for (int i = offset; i < offset + length; i++) {
            hash = (hash ^ bytes[i]) * HASH_PRIME;
        }
        return hash ^ hash >>> 15;
    }

    /** Takes the median from all counts, and drops what has nothing left: half of the keys at least. */
    private void makeRoom() {
        long[] sorted = Arrays.stream(counts).filter(count -> count > 0).sorted().toArray();
        long median = sorted[sorted.length / 2];
        byte[][] oldKeys = keys;
        int[] oldHashes = hashes;
        long[] oldCounts = counts;
        makeSlots();
        for (int i = 0; i < oldKeys.length; i++) {
            if (oldCounts[i] > median) {
                put(slotOf(oldHashes[i], oldKeys[i], 0, oldKeys[i].length), oldKeys[i], oldHashes[i], oldCounts[i] - median);
            }
        }
    }

    /** Hands out all keys that are held, in any order. */
    public void forEach(Visitor visitor) {
        for (int i = 0; i < keys.length; i++) {
            if (keys[i] != null) {
                visitor.entry(keys[i], counts[i]);
            }
        }
    }

    /** Forgets everything. */
    public void clear() {
        Arrays.fill(keys, null);
        Arrays.fill(counts, 0);
        size = 0;
    }
}

package org.lockstep.state.collections;

import java.util.Arrays;

/**
 * A direct-mapped cache from byte ranges to what they decode to, so that what arrives again and again is decoded once and
 * shared. A range is kept from its second miss on: what comes only once, such as the path of a new node, displaces nothing and
 * makes no garbage. A collision only costs a decoding. Not thread-safe.
 */
public final class BytesCache<T> {
    private final int mask;
    private final int lengthMax;
    private final int[] missed;
    /** Spares a miss the two memory accesses that comparing the key would take. */
    private final int[] hashes;
    private final byte[][] keys;
    private final Object[] values;

    /** @param slots a power of two; ranges longer than {@code lengthMax} are not kept */
    public BytesCache(int slots, int lengthMax) {
        this.mask = slots - 1;
        this.lengthMax = lengthMax;
        this.missed = new int[slots];
        this.hashes = new int[slots];
        this.keys = new byte[slots][];
        this.values = new Object[slots];
    }

    public static int hash(byte[] bytes, int offset, int length) {
        int hash = length;
        int i = offset;
        for (; i + 4 <= offset + length; i += 4) {
            hash = goOnWithFour(hash, bytes, i);
        }
        for (; i < offset + length; i++) {
            hash = 31 * hash + bytes[i];
        }
        return hash ^ (hash >>> 15);
    }

    /** As four times {@code 31 * hash + byte}, with products that do not wait for each other. */
    public static int goOnWithFour(int hash, byte[] bytes, int at) {
        return 31 * 31 * 31 * 31 * hash + 31 * 31 * 31 * bytes[at] + 31 * 31 * bytes[at + 1] + 31 * bytes[at + 2] + bytes[at + 3];
    }

    /** The value kept for the range, or null. {@code hash} is {@link #hash} of it. */
    @SuppressWarnings("unchecked")
    public T get(int hash, byte[] bytes, int offset, int length) {
        int slot = hash & mask;
        byte[] key = keys[slot];
        if (hashes[slot] != hash || key == null || key.length != length || !Arrays.equals(key, 0, length, bytes, offset, offset + length)) {
            return null;
        }
        return (T) values[slot];
    }

    /** Offers what the range decodes to, after a {@link #get} that found nothing. */
    public void put(int hash, byte[] bytes, int offset, int length, T value) {
        int slot = hash & mask;
        if (missed[slot] != hash) {
            missed[slot] = hash;
        } else if (length <= lengthMax) {
            hashes[slot] = hash;
            keys[slot] = Arrays.copyOfRange(bytes, offset, offset + length);
            values[slot] = value;
        }
    }
}

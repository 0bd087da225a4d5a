package org.lockstep.store.table;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import org.jspecify.annotations.NullMarked;

/**
 * A Bloom filter that says which keys a table cannot have. All bits of a key are in one word, so a query costs one
 * cache miss. It also covers <i>groups</i>: keys with the same first {@value #GROUP_BYTES} bytes, such as a znode's
 * children.
 */
@NullMarked
public final class KeyFilter {
    public static final int GROUP_BYTES = 17;

    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    /** Gives about one false positive in 200. */
    private static final int KEYS_PER_WORD = 4;

    private KeyFilter() {}

    /** The hash of a key or a group. It is part of the file format. */
    public static long hash(byte[] key, int length) {
        long hash = length;
        int i = 0;
        for (; i + Long.BYTES <= length; i += Long.BYTES) {
            hash = mix(hash ^ (long) LONG.get(key, i));
        }
        long rest = 0;
        for (; i < length; i++) {
            rest = rest << Byte.SIZE | Byte.toUnsignedLong(key[i]);
        }
        return mix(mix(hash ^ rest));
    }

    private static long mix(long value) {
        return value * MULTIPLIER ^ Math.multiplyHigh(value, MULTIPLIER);
    }

    /** For no keys the result is empty, which means that the table has no filter. */
    static long[] create(long expectedKeys) {
        return new long[Math.toIntExact((expectedKeys + KEYS_PER_WORD - 1) / KEYS_PER_WORD)];
    }

    static void add(long[] words, long hash) {
        words[wordOf(words, hash)] |= bitsOf(hash);
    }

    static boolean mayContain(long[] words, long hash) {
        long bits = bitsOf(hash);
        return words.length == 0 || (words[wordOf(words, hash)] & bits) == bits;
    }

    private static int wordOf(long[] words, long hash) {
        return (int) ((hash >>> Integer.SIZE) * words.length >>> Integer.SIZE);
    }

    /** A shift uses only the low six bits of its distance. */
    private static long bitsOf(long hash) {
        return 1L << hash | 1L << (hash >>> 6) | 1L << (hash >>> 12) | 1L << (hash >>> 18) | 1L << (hash >>> 24);
    }
}

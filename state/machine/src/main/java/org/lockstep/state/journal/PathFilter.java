package org.lockstep.state.journal;

import org.jspecify.annotations.NullMarked;

/** A Bloom filter of paths, by their {@link String#hashCode}. */
@NullMarked
final class PathFilter {
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;
    private static final int BITS_MAX = 1 << 20;
    private static final int ROOT_HASH = "/".hashCode();

    private final long[] words;

    /** @param bits rounded down to a power of two */
    PathFilter(int bits) {
        words = new long[Integer.highestOneBit(Math.max(1, Math.min(bits, BITS_MAX) / Long.SIZE))];
    }

    void add(int hash) {
        long mixed = hash * MULTIPLIER;
        words[wordOf(mixed)] |= bitsOf(mixed);
    }

    boolean mayContain(int hash) {
        long mixed = hash * MULTIPLIER;
        return (~words[wordOf(mixed)] & bitsOf(mixed)) == 0;
    }

    void addWithAncestors(char[] path, int length) {
        add(ROOT_HASH);
        int hash = ROOT_HASH;
        for (int i = 1; i < length; i++) {
            if (path[i] == '/') {
                add(hash);
            }
            hash = 31 * hash + path[i];
        }
        add(hash);
    }

    boolean mayContainOrAncestor(char[] path, int length) {
        int hash = ROOT_HASH;
        for (int i = 1; i < length; i++) {
            if (path[i] == '/' && mayContain(hash)) {
                return true;
            }
            hash = 31 * hash + path[i];
        }
        return mayContain(hash) || mayContain(ROOT_HASH);
    }

    private int wordOf(long mixed) {
        return (int) (mixed >>> 32) & words.length - 1;
    }

    /** Three bits of one word. A shift uses only the low six bits of its distance. */
    private static long bitsOf(long mixed) {
        return 1L << (mixed >>> 46) | 1L << (mixed >>> 52) | 1L << (mixed >>> 58);
    }
}

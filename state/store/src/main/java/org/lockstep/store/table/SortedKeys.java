package org.lockstep.store.table;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * Ascending keys in one array. A search in a large state mostly waits for main memory, so it compares a compact
 * <i>head</i> of each key, the eight bytes after their common prefix, and reads a key itself only if the heads are
 * equal.
 */
@NullMarked
final class SortedKeys {
    static final int HEAD_BYTES = Long.BYTES;

    final byte[] bytes;
    /** The offset in {@link #bytes} after each key. */
    final int[] ends;

    private final int prefixLength;
    private final long[] heads;

    /** There must be at least one key. */
    SortedKeys(int[] ends, byte[] bytes) {
        this.ends = ends;
        this.bytes = bytes;
        int mismatch = Arrays.mismatch(bytes, 0, ends[0], bytes, start(ends.length - 1), bytes.length);
        prefixLength = mismatch < 0 ? ends[0] : mismatch;
        heads = new long[ends.length];
        Arrays.setAll(heads, i -> head(bytes, start(i) + prefixLength, ends[i]));
    }

    private int start(int index) {
        return index == 0 ? 0 : ends[index - 1];
    }

    byte firstByteOf(int index) {
        return bytes[start(index)];
    }

    /** Pads with zeros, so a lower head means a lower key. */
    private static long head(byte[] key, int from, int end) {
        long head = 0;
        for (int i = from; i < from + HEAD_BYTES; i++) {
            head = head << Byte.SIZE | (i < end ? Byte.toUnsignedLong(key[i]) : 0);
        }
        return head;
    }

    /** The index of the last key that is not above {@code key}; -1 if there is none. */
    int floor(byte[] key, int length) {
        int toPrefix = Arrays.compareUnsigned(key, 0, Math.min(length, prefixLength), bytes, 0, prefixLength);
        if (toPrefix != 0) {
            return toPrefix < 0 ? -1 : heads.length - 1;
        }
        long head = head(key, prefixLength, length);
        int low = 0;
        int high = heads.length - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = heads[middle] != head
                    ? Long.compareUnsigned(heads[middle], head)
                    : Arrays.compareUnsigned(bytes, start(middle), ends[middle], key, 0, length);
            if (order <= 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return high;
    }
}

package org.lockstep.store.lsm;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.store.common.EntrySink;
import org.lockstep.store.common.NodeKeys;
import org.lockstep.store.table.Block;

/** All tables of the state share one key space: a key is the {@link EntrySink table's number} and the key in it. */
@NullMarked
final class Keys {
    static final byte[] FIRST = {};

    private Keys() {}

    static byte[] of(int table, byte[] key, int length) {
        if (length == 0 || length > NodeKeys.KEY_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "a key must have 1 to " + NodeKeys.KEY_BYTES_MAX + " bytes, not " + length);
        }
        byte[] whole = new byte[length + 1];
        whole[0] = (byte) table;
        System.arraycopy(key, 0, whole, 1, length);
        return whole;
    }

    static byte[] of(NodeKeys znode) {
        return of(EntrySink.ZNODES, znode.bytes(), znode.length());
    }

    static int tableOf(Block entry) {
        return entry.key().get(0);
    }

    /** The key within its table. */
    static ByteBuffer inner(Block entry) {
        return entry.key().position(1).slice();
    }

    static ByteBuffer inner(byte[] key) {
        return ByteBuffer.wrap(key, 1, key.length - 1).slice();
    }

    /** The first key above all that start with {@code prefix}. */
    static byte[] after(byte[] prefix) {
        int last = prefix.length - 1;
        while (prefix[last] == (byte) 0xff) { // no table has that number
            last--;
        }
        byte[] next = Arrays.copyOf(prefix, last + 1);
        next[last]++;
        return next;
    }

    /** Whether {@code key} is below {@code end}, where null is above all keys. */
    static boolean isBefore(byte[] key, byte @Nullable [] end) {
        return end == null || Arrays.compareUnsigned(key, end) < 0;
    }
}

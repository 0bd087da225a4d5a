package org.lockstep.store.table;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * The end of a table's file, which is kept on the heap: where each block is, its checksum, and the {@link KeyFilter}.
 *
 * <p>It is stored big-endian in the order of these components, each array after its length. The separators are their
 * ends, followed by their bytes.
 *
 * @param filterKeys the number of keys and groups in the filter
 * @param blockEnds the offset in the file after each block
 * @param checksums the CRC32C of each block
 * @param separators for each block, a key that is above all keys of earlier blocks and not above any of its own
 */
@NullMarked
record TableIndex(
        long entries,
        long filterKeys,
        long[] blockEnds,
        int[] checksums,
        SortedKeys separators,
        byte[] lastKey,
        long[] filter) {
    /** What a block takes besides its separator. */
    static final int BYTES_PER_BLOCK = Long.BYTES + 2 * Integer.BYTES;

    private static final int ARRAYS = 6;

    int blockCount() {
        return blockEnds.length;
    }

    long blockStart(int block) {
        return block == 0 ? 0 : blockEnds[block - 1];
    }

    int blockBytes(int block) {
        return (int) (blockEnds[block] - blockStart(block));
    }

    /** The only block that can have this key; -1 if the key is below the table's first. */
    int blockOf(byte[] key, int length) {
        return separators.floor(key, length);
    }

    boolean endsBefore(byte[] key, int length) {
        return Arrays.compareUnsigned(lastKey, 0, lastKey.length, key, 0, length) < 0;
    }

    byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate((2 + filter.length) * Long.BYTES
                + ARRAYS * Integer.BYTES
                + blockCount() * BYTES_PER_BLOCK
                + separators.bytes.length
                + lastKey.length);
        out.putLong(entries).putLong(filterKeys);
        put(out, blockEnds);
        put(out, checksums);
        put(out, separators.ends);
        out.putInt(separators.bytes.length)
                .put(separators.bytes)
                .putInt(lastKey.length)
                .put(lastKey);
        put(out, filter);
        return out.array();
    }

    private static void put(ByteBuffer out, long[] values) {
        out.putInt(values.length).asLongBuffer().put(values);
        out.position(out.position() + values.length * Long.BYTES);
    }

    private static void put(ByteBuffer out, int[] values) {
        out.putInt(values.length).asIntBuffer().put(values);
        out.position(out.position() + values.length * Integer.BYTES);
    }

    /** The bytes must have passed their checksum. */
    static TableIndex decode(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        return new TableIndex(
                in.getLong(),
                in.getLong(),
                longs(in),
                ints(in),
                new SortedKeys(ints(in), bytes(in)),
                bytes(in),
                longs(in));
    }

    private static long[] longs(ByteBuffer in) {
        long[] values = new long[in.getInt()];
        in.asLongBuffer().get(values);
        in.position(in.position() + values.length * Long.BYTES);
        return values;
    }

    private static int[] ints(ByteBuffer in) {
        int[] values = new int[in.getInt()];
        in.asIntBuffer().get(values);
        in.position(in.position() + values.length * Integer.BYTES);
        return values;
    }

    private static byte[] bytes(ByteBuffer in) {
        byte[] values = new byte[in.getInt()];
        in.get(values);
        return values;
    }
}

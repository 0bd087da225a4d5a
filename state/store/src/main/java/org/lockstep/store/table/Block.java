package org.lockstep.store.table;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A buffer for verified blocks of a table, and a position in one of them. Not thread-safe.
 *
 * <p>An entry has three varints: how many bytes its key shares with the previous one in the block, how many follow, and
 * the length of its value plus one, or 0 for a deletion mark. Then come the rest of the key and the value.
 */
@NullMarked
public final class Block {
    static final int DELETED = -1;

    static final int READ_AHEAD_BYTES = 64 << 10;

    /** A short listing makes no system call. */
    static final int MAPPED_BLOCKS = 16;

    private static final long NO_TABLE = -1;

    final byte[] key = new byte[Table.MAX_KEY_BYTES];
    int keyLength;
    byte[] data = {};
    int valueOffset;
    int valueLength;

    private final @Nullable Pacing pacing;
    private long tableNumber = NO_TABLE;

    /** The buffer has the blocks from this one up to, but without, {@link #endBlock}. */
    private int firstBlock;

    private int endBlock;
    private int blocksInSequence;
    private int end;
    private int position;

    /** @param pacing null for reads that a client waits for */
    Block(@Nullable Pacing pacing) {
        this.pacing = pacing;
    }

    /** Goes to the start of that block, and reads it unless it is here already. */
    void load(Table table, int block) {
        if (!has(table, block)) {
            prepare(table.index().blockBytes(block));
            table.readBlock(block, data);
            filled(table, block, block + 1);
        }
        goTo(table, block);
    }

    /**
     * As {@link #load}, for a reader that will probably want the following blocks. It reads further and further ahead.
     */
    void loadInSequence(Table table, int block) {
        blocksInSequence++;
        if (pacing == null && blocksInSequence <= MAPPED_BLOCKS) {
            load(table, block);
            return;
        }
        if (!has(table, block)) {
            TableIndex index = table.index();
            long start = index.blockStart(block);
            int next = block + 1;
            while (next < index.blockCount()
                    && next - block < 2 * blocksInSequence
                    && index.blockEnds()[next] - start <= READ_AHEAD_BYTES) {
                next++;
            }
            int bytes = (int) (index.blockStart(next) - start);
            prepare(bytes);
            FileInput.read(table, start, data, bytes, pacing);
            filled(table, block, next);
        }
        goTo(table, block);
    }

    boolean has(Table table, int block) {
        return tableNumber == table.id().number() && block >= firstBlock && block < endBlock;
    }

    private void prepare(int bytes) {
        tableNumber = NO_TABLE;
        if (data.length < bytes || data.length > Math.max(bytes, 2 * READ_AHEAD_BYTES)) {
            data = new byte[bytes + Math.min(bytes, READ_AHEAD_BYTES) / 8];
        }
    }

    private void filled(Table table, int first, int next) {
        TableIndex index = table.index();
        for (int block = first; block < next; block++) {
            table.verifyBlock(block, data, (int) (index.blockStart(block) - index.blockStart(first)));
        }
        tableNumber = table.id().number();
        firstBlock = first;
        endBlock = next;
    }

    private void goTo(Table table, int block) {
        TableIndex index = table.index();
        position = (int) (index.blockStart(block) - index.blockStart(firstBlock));
        end = position + index.blockBytes(block);
    }

    /** Goes to the next entry; false at the end of the block. */
    boolean next() {
        if (position == end) {
            return false;
        }
        int shared = readVarint();
        takeEntry(shared, readVarint(), readVarint() - 1);
        return true;
    }

    /** The shared part of the key is in place, and the position is at the rest. */
    private void takeEntry(int shared, int rest, int length) {
        System.arraycopy(data, position, key, shared, rest);
        keyLength = shared + rest;
        valueOffset = position + rest;
        valueLength = length;
        position = valueOffset + Math.max(0, length);
    }

    private int readVarint() {
        int value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = data[position++];
            value |= (next & 0x7f) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }

    /** From the start of a block, goes to the first entry that is not below {@code wanted}; false if there is none. */
    boolean seek(byte[] wanted, int wantedLength) {
        int matched = 0; // how many bytes the previous key, which is below, shares with the wanted one
        while (position < end) {
            int shared = readVarint();
            int rest = readVarint();
            int length = readVarint() - 1;
            boolean isBelow = shared > matched;
            if (shared == matched) {
                int i = 0;
                while (i < rest && matched < wantedLength && data[position + i] == wanted[matched]) {
                    i++;
                    matched++;
                }
                isBelow = matched < wantedLength
                        && (i == rest || Byte.compareUnsigned(data[position + i], wanted[matched]) < 0);
            }
            if (!isBelow) {
                System.arraycopy(wanted, 0, key, 0, shared);
                takeEntry(shared, rest, length);
                return true;
            }
            position += rest + Math.max(0, length);
        }
        return false;
    }

    int compareKey(byte[] other, int otherLength) {
        return Arrays.compareUnsigned(key, 0, keyLength, other, 0, otherLength);
    }

    public boolean isDeleted() {
        return valueLength == DELETED;
    }

    /** The entry's key. Like the value, it is valid until the position changes. */
    public ByteBuffer key() {
        return ByteBuffer.wrap(key, 0, keyLength);
    }

    public byte[] copyKey() {
        return Arrays.copyOf(key, keyLength);
    }

    /** The entry's value, from position 0 to the limit. */
    public ByteBuffer value() {
        return ByteBuffer.wrap(data, valueOffset, valueLength).slice();
    }

    public int entryBytes() {
        return keyLength + Math.max(0, valueLength);
    }
}

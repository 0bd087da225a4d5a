package org.lockstep.store.table;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds single keys in tables. It keeps the last block for each of a few groups of keys, because new znodes usually
 * follow each other below their parent. Not thread-safe.
 */
@NullMarked
public final class Lookup {
    private static final int SLOTS = 32;
    private static final int MAX_SLOT_BYTES = 16 << 10;

    private final @Nullable Block[] slots = new Block[SLOTS];
    private final Block large = new Block(null);

    /** The entry with this key, which may be a deletion mark. It is valid until the next call. */
    public @Nullable Block find(Table table, byte[] key, int length) {
        TableIndex index = table.index();
        int number = index.blockOf(key, length);
        if (number < 0 || number == index.blockCount() - 1 && index.endsBefore(key, length)) {
            return null;
        }
        Block block = index.blockBytes(number) > MAX_SLOT_BYTES ? large : slot(key[1] & (SLOTS - 1));
        block.load(table, number);
        return block.seek(key, length) && block.compareKey(key, length) == 0 ? block : null;
    }

    private Block slot(int number) {
        Block block = slots[number];
        if (block == null) {
            block = new Block(null);
            slots[number] = block;
        }
        return block;
    }
}

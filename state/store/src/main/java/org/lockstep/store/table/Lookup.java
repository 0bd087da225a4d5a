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
    private boolean probing;
    private @Nullable FileRange missed;

    /** Until {@link #endProbe}, {@link #find} does not read the disk. From the first miss on, it returns null. */
    public void beginProbe() {
        probing = true;
        missed = null;
    }

    /** Returns the block that was not in the page cache, or null if the results since {@link #beginProbe} are valid. */
    public @Nullable FileRange endProbe() {
        probing = false;
        return missed;
    }

    /** The entry with this key, which may be a deletion mark. It is valid until the next call. */
    public @Nullable Block find(Table table, byte[] key, int length) {
        TableIndex index = table.index();
        int number = index.blockOf(key, length);
        if (number < 0 || number == index.blockCount() - 1 && index.endsBefore(key, length)) {
            return null;
        }
        Block block = index.blockBytes(number) > MAX_SLOT_BYTES ? large : slot(key[1] & (SLOTS - 1));
        if (probing && misses(block, table, number)) {
            return null;
        }
        block.load(table, number);
        return block.seek(key, length) && block.compareKey(key, length) == 0 ? block : null;
    }

    private boolean misses(Block block, Table table, int number) {
        if (missed == null && !block.has(table, number)) {
            missed = table.missingBlocks(number, number);
        }
        return missed != null;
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

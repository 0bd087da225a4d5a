package org.lockstep.store.table;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads several tables in key order. Of the entries with one key it returns the newest, even a deletion mark. */
@NullMarked
public final class MergedCursor {
    /** A binary heap by key, then by age. */
    private final Source[] heap;

    private final byte @Nullable [] end;
    private final byte[] lastKey = new byte[Table.MAX_KEY_BYTES];
    private int size;
    private boolean started;
    private long bytesRead;

    private static final class Source {
        final Table table;
        final int age;
        final Block block;
        int blockNumber;

        Source(Table table, int age, @Nullable Pacing pacing) {
            this.table = table;
            this.age = age;
            this.block = new Block(pacing);
        }

        boolean seek(byte[] key) {
            blockNumber = Math.max(0, table.index().blockOf(key, key.length));
            block.loadInSequence(table, blockNumber);
            return block.seek(key, key.length) || next();
        }

        boolean next() {
            while (!block.next()) {
                if (++blockNumber == table.index().blockCount()) {
                    return false;
                }
                block.loadInSequence(table, blockNumber);
            }
            return true;
        }

        boolean precedes(Source other) {
            int order = block.compareKey(other.block.key, other.block.keyLength);
            return order != 0 ? order < 0 : age < other.age;
        }
    }

    /**
     * Stands before the first key that is not below {@code from}.
     *
     * @param tables newest first
     * @param end the first key not to return; null for none
     * @param pacing null if a client waits for the entries
     */
    public MergedCursor(List<Table> tables, byte[] from, byte @Nullable [] end, @Nullable Pacing pacing) {
        this.heap = new Source[tables.size()];
        this.end = end;
        for (Table table : tables) {
            if (!table.index().endsBefore(from, from.length)) {
                Source source = new Source(table, size, pacing);
                if (source.seek(from)) {
                    heap[size++] = source;
                }
            }
        }
        for (int i = size / 2 - 1; i >= 0; i--) {
            siftDown(i);
        }
    }

    /** The next entry, valid until the next call; null at the end, after which this must not be called again. */
    public @Nullable Block next() {
        if (started) {
            skipCurrentKey();
        }
        started = true;
        if (size == 0 || end != null && heap[0].block.compareKey(end, end.length) >= 0) {
            return null;
        }
        return heap[0].block;
    }

    private void skipCurrentKey() {
        int length = heap[0].block.keyLength;
        System.arraycopy(heap[0].block.key, 0, lastKey, 0, length);
        do {
            bytesRead += heap[0].block.entryBytes();
            if (!heap[0].next()) {
                heap[0] = heap[--size];
            }
            siftDown(0);
        } while (size > 0 && heap[0].block.compareKey(lastKey, length) == 0);
    }

    private void siftDown(int start) {
        Source moving = heap[start];
        int at = start;
        for (int child = 2 * at + 1; child < size; child = 2 * at + 1) {
            if (child + 1 < size && heap[child + 1].precedes(heap[child])) {
                child++;
            }
            if (!heap[child].precedes(moving)) {
                break;
            }
            heap[at] = heap[child];
            at = child;
        }
        heap[at] = moving;
    }

    public long bytesRead() {
        return bytesRead;
    }
}

package org.lockstep.store.upgrade;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.Txn;
import org.lockstep.files.MetaPages;

/**
 * The updates in a {@code state.mdb} that were not merged into its table of znodes yet. They lie in two tables, as runs
 * that are sorted by the znode's key. This class merges the runs, and so holds only one entry of each.
 *
 * <p>An entry's key is the table's epoch (4 bytes) and a position (4), so newer entries have higher ones. A value is a
 * checksum (4), whether it begins a run (1), the length of the znode's key (2), that key, and the znode's record. An
 * entry without a record means that the table of znodes is current.
 */
@NullMarked
final class Deltas {
    static final List<String> TABLES = List.of("deltas.0", "deltas.1");

    private static final int RUN_FLAG_AT = 4;
    private static final int KEY_LENGTH_AT = 5;
    private static final int KEY_AT = 7;

    private final Txn<ByteBuffer> txn;
    private final ByteBuffer lookup = ByteBuffer.allocateDirect(Long.BYTES);

    /** The first unused entry of each run. Those of one znode come oldest first. */
    private final PriorityQueue<Delta> heads = new PriorityQueue<>(
            Comparator.comparing(Delta::key, Arrays::compareUnsigned).thenComparingLong(Delta::number));

    private record Delta(Dbi<ByteBuffer> table, long number, byte[] key, byte[] record) {
        static Delta read(Dbi<ByteBuffer> table, long number, ByteBuffer value) {
            byte[] bytes = OldState.bytesOf(value);
            int keyEnd = KEY_AT + value.getShort(KEY_LENGTH_AT);
            return new Delta(
                    table,
                    number,
                    Arrays.copyOfRange(bytes, KEY_AT, keyEnd),
                    Arrays.copyOfRange(bytes, keyEnd, bytes.length));
        }
    }

    /** @param sizes each table's stored number of entries, which reveals a lost one; null before the first entry */
    Deltas(Path file, Txn<ByteBuffer> txn, List<Dbi<ByteBuffer>> tables, byte @Nullable [] sizes) {
        this.txn = txn;
        ByteBuffer found = ByteBuffer.allocate(TABLES.size() * Integer.BYTES);
        for (Dbi<ByteBuffer> table : tables) {
            found.putInt((int) table.stat(txn).entries);
            try (Cursor<ByteBuffer> cursor = table.openCursor(txn)) {
                for (boolean more = cursor.first(); more; more = cursor.next()) {
                    if (beginsRun(cursor.val())) {
                        heads.add(Delta.read(table, cursor.key().getLong(0), cursor.val()));
                    }
                }
            }
        }
        if (!Arrays.equals(found.array(), sizes != null ? sizes : new byte[found.capacity()])) {
            throw MetaPages.damaged(file, "a delta table has the wrong number of entries");
        }
    }

    private static boolean beginsRun(ByteBuffer value) {
        return value.get(RUN_FLAG_AT) != 0;
    }

    /**
     * The current record of a znode. Keys must ascend from call to call.
     *
     * @param stored its record in the table of znodes
     */
    byte[] newest(byte[] key, byte[] stored) {
        byte[] newest = stored;
        while (!heads.isEmpty() && Arrays.compareUnsigned(heads.element().key(), key) <= 0) {
            Delta delta = heads.remove();
            if (Arrays.equals(delta.key(), key)) {
                newest = delta.record().length == 0 ? stored : delta.record();
            }
            ByteBuffer next = delta.table().get(txn, lookup.putLong(0, delta.number() + 1));
            if (next != null && !beginsRun(next)) {
                heads.add(Delta.read(delta.table(), delta.number() + 1, next));
            }
        }
        return newest;
    }
}

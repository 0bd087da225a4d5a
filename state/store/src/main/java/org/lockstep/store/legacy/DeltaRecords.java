package org.lockstep.store.legacy;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.PutFlags;
import org.lmdbjava.Txn;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.MetaPages;
import org.lockstep.store.common.NodeRecords;

/**
 * Reads and writes the entries of a delta table. Not thread-safe; the buffers are reused.
 *
 * <p>The key is the table's epoch (4 bytes) and the entry's position (4). The value is a CRC32C over the key and the
 * rest (4), whether the entry begins a sorted run (1), the length of the znode's key (2), that key, and the znode as
 * {@link NodeRecords} writes it. An entry without a znode is a marker: the main table is current for that key.
 */
@NullMarked
final class DeltaRecords {
    /** Larger data is written in place: a page holds so few such znodes that a delta would save nothing. */
    static final int MAX_DATA_BYTES = 1024;

    private static final int RUN_FLAG_AT = 4;
    private static final int KEY_LENGTH_AT = 5;
    private static final int HEADER_BYTES = 7;

    private final Path file;
    private final CRC32C crc = new CRC32C();
    private final ByteBuffer key = ByteBuffer.allocateDirect(2 * Integer.BYTES);
    private ByteBuffer out = ByteBuffer.allocate(0);

    DeltaRecords(Path file) {
        this.file = file;
    }

    /** @param node null for a marker */
    void append(
            Txn<ByteBuffer> txn,
            DeltaTable table,
            int position,
            boolean beginsRun,
            byte[] nodeKey,
            byte @Nullable [] node) {
        int length = HEADER_BYTES + nodeKey.length + (node == null ? 0 : node.length);
        if (out.capacity() < length) {
            out = ByteBuffer.allocateDirect(2 * length);
        }
        out.clear()
                .putInt(0)
                .put((byte) (beginsRun ? 1 : 0))
                .putShort((short) nodeKey.length)
                .put(nodeKey);
        if (node != null) {
            out.put(node);
        }
        setKey(table, position);
        out.flip().putInt(0, checksum(out));
        if (!table.dbi().put(txn, key, out, PutFlags.MDB_APPEND)) {
            throw damaged("has entries beyond its end");
        }
    }

    /** The verified entry at a position that must exist. It is valid until the transaction's next look-up. */
    ByteBuffer read(Txn<ByteBuffer> txn, DeltaTable table, int position) {
        setKey(table, position);
        return verified(table.dbi().get(txn, key));
    }

    /** Verifies that {@code entry}, which a cursor has found, is the one at this position. */
    void verify(DeltaTable table, int position, ByteBuffer entry) {
        setKey(table, position);
        verified(entry);
    }

    private ByteBuffer verified(@Nullable ByteBuffer entry) {
        if (entry == null) {
            throw damaged("lacks an entry");
        }
        if (entry.remaining() < HEADER_BYTES
                || entry.remaining() > NodeRecords.VALUE_BYTES_MAX
                || entry.getInt(0) != checksum(entry)) {
            throw damaged("has an entry whose checksum is wrong");
        }
        return entry;
    }

    private void setKey(DeltaTable table, int position) {
        key.clear().putInt(0, table.epoch()).putInt(Integer.BYTES, position);
    }

    private int checksum(ByteBuffer entry) {
        crc.reset();
        crc.update(key);
        crc.update(entry.position(Integer.BYTES));
        key.rewind();
        entry.rewind();
        return (int) crc.getValue();
    }

    DataDirectoryException damaged(String what) {
        return MetaPages.damaged(file, "a delta table " + what);
    }

    static int epochOf(ByteBuffer key) {
        return key.getInt(0);
    }

    static boolean beginsRun(ByteBuffer entry) {
        return entry.get(RUN_FLAG_AT) != 0;
    }

    /** Copies the znode's key into {@code target}, and returns its length. */
    static int copyNodeKey(ByteBuffer entry, byte[] target) {
        int length = entry.getShort(KEY_LENGTH_AT);
        entry.get(HEADER_BYTES, target, 0, length);
        return length;
    }

    /** The znode, or null for a marker. The result stays valid when {@code entry} is reused for another look-up. */
    static @Nullable ByteBuffer nodeOf(ByteBuffer entry) {
        int start = HEADER_BYTES + entry.getShort(KEY_LENGTH_AT);
        return start == entry.limit() ? null : entry.slice(start, entry.limit() - start);
    }
}

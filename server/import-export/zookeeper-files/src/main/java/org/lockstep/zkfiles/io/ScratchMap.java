package org.lockstep.zkfiles.io;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.GetOp;
import org.lmdbjava.LmdbException;
import org.lmdbjava.PutFlags;
import org.lmdbjava.Txn;
import org.lockstep.files.LmdbEnv;
import org.lockstep.store.common.NodeKeys;

/**
 * A sorted map in a temporary LMDB file, for data that may not fit in the heap. Keys have 1 to 511 bytes. It fails as a
 * {@link ScratchFile} does, and likewise leaves nothing behind. Not thread-safe.
 */
@NullMarked
public final class ScratchMap implements AutoCloseable {
    /** A transaction keeps its changed pages in native memory, so it is committed when they may take this much. */
    private static final long TRANSACTION_BYTES = 32 << 20;

    private static final int PAGE_BYTES = 4096;
    private static final long FIRST_MAP_BYTES = 4L << 30;

    private final Path directory;
    private final LongConsumer beforeGrowth;
    private final LmdbEnv env;
    private final Dbi<ByteBuffer> table;
    private final ByteBuffer keyBuffer = ByteBuffer.allocateDirect(NodeKeys.KEY_BYTES_MAX + 1);
    private Txn<ByteBuffer> txn;
    private Cursor<ByteBuffer> cursor;

    /** Where the cursor stands, unless the map has changed since. */
    private byte @Nullable [] cursorKey;

    private long mapBytes = FIRST_MAP_BYTES;
    private long changedBytes;
    private long addedBytes;
    private boolean inTransaction = true;

    /** A key and its value. */
    public record Entry(byte[] key, byte[] value) {}

    /** @param beforeGrowth receives the most that each commit can add to the file, and may throw to prevent it */
    public ScratchMap(Path directory, LongConsumer beforeGrowth) {
        this.beforeGrowth = beforeGrowth;
        this.directory = directory;
        try {
            Path file = ScratchFile.createIn(directory);
            try {
                env = LmdbEnv.createTemporary(file, mapBytes);
            } finally {
                if (!file.toFile().delete()) {
                    file.toFile().deleteOnExit(); // Windows cannot delete an open file
                }
            }
            table = env.createTable("entries");
            txn = env.write();
            cursor = table.openCursor(txn);
        } catch (IOException | LmdbException e) {
            throw ScratchFile.failure(directory, e);
        }
    }

    public byte @Nullable [] get(byte[] key) {
        ByteBuffer value = table.get(txn, buffer(key));
        return value == null ? null : copy(value);
    }

    public void put(byte[] key, byte[] value) {
        change(
                key.length + value.length,
                () -> table.reserve(txn, buffer(key), value.length).put(value));
    }

    /** Returns false, and changes nothing, if the key exists. */
    public boolean putIfAbsent(byte[] key, byte[] value) {
        try {
            table.reserve(txn, buffer(key), value.length, PutFlags.MDB_NOOVERWRITE)
                    .put(value);
            changed(key.length + value.length);
            return true;
        } catch (Dbi.KeyExistsException e) {
            return false;
        } catch (LmdbException e) {
            throw ScratchFile.failure(directory, e);
        }
    }

    public void remove(byte[] key) {
        change(0, () -> table.delete(txn, buffer(key)));
    }

    /** The first entry whose key begins with {@code prefix} and is above {@code after}, which may be null. */
    public @Nullable Entry next(byte[] prefix, byte @Nullable [] after) {
        boolean found = after != null && Arrays.equals(after, cursorKey) ? cursor.next() : seek(prefix, after);
        cursorKey = null;
        if (!found) {
            return null;
        }
        byte[] key = copy(cursor.key());
        cursorKey = key;
        boolean matches = key.length >= prefix.length && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
        return matches ? new Entry(key, copy(cursor.val())) : null;
    }

    private boolean seek(byte[] prefix, byte @Nullable [] after) {
        byte[] from = after == null ? prefix : after;
        boolean found = from.length == 0 ? cursor.first() : cursor.get(buffer(from), GetOp.MDB_SET_RANGE);
        return found && after != null && cursor.key().equals(ByteBuffer.wrap(after)) ? cursor.next() : found;
    }

    /** Visits the entries whose keys begin with {@code prefix}, in order. The visitor may change the map. */
    public void forEach(byte[] prefix, Consumer<Entry> visitor) {
        for (Entry entry = next(prefix, null); entry != null; entry = next(prefix, entry.key())) {
            visitor.accept(entry);
        }
    }

    private ByteBuffer buffer(byte[] key) {
        return keyBuffer.clear().put(key).flip();
    }

    private static byte[] copy(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(buffer.position(), bytes);
        return bytes;
    }

    private void change(int entryBytes, Runnable change) {
        try {
            change.run();
            changed(entryBytes);
        } catch (LmdbException e) {
            throw ScratchFile.failure(directory, e);
        }
    }

    private void changed(int entryBytes) {
        cursorKey = null;
        addedBytes += entryBytes;
        changedBytes += PAGE_BYTES + entryBytes;
        if (changedBytes >= TRANSACTION_BYTES) {
            commit();
        }
    }

    private void commit() {
        // At worst, every old page is copied, and the new ones are half full.
        beforeGrowth.accept(Math.min(changedBytes, env.usedBytes() + 2 * addedBytes));
        inTransaction = false;
        cursor.close();
        try (Txn<ByteBuffer> finished = txn) {
            finished.commit();
        }
        if (env.usedBytes() > mapBytes / 2) {
            env.grow();
            mapBytes *= 2;
        }
        txn = env.write();
        cursor = table.openCursor(txn);
        inTransaction = true;
        changedBytes = 0;
        addedBytes = 0;
    }

    @Override
    public void close() {
        if (inTransaction) {
            inTransaction = false;
            cursor.close();
            txn.close();
        }
        env.close();
    }
}

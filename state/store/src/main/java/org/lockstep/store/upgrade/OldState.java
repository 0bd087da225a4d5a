package org.lockstep.store.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.Txn;
import org.lockstep.files.Damage;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DirectoryFormat;
import org.lockstep.files.LmdbEnv;
import org.lockstep.files.MetaPages;
import org.lockstep.files.TreeCheck;
import org.lockstep.state.StateBase.Table;
import org.lockstep.state.tables.ContentCheck;
import org.lockstep.store.common.CheckedValues;
import org.lockstep.store.common.EntrySink;
import org.lockstep.store.common.LargeValue;
import org.lockstep.store.common.NodeRecords;
import org.lockstep.wire.MalformedRecordException;

/**
 * Reads a {@code state.mdb}, the LMDB file that held the state below feature level 3. It changes no file.
 *
 * <p>The tables {@code nodes} and those named after a {@link Table} have the same entries as today's state, and
 * {@code system} has the disk id, the mark and the content digest. Level 2 added {@link Deltas}, and the table
 * {@code large} with the data of each {@link LargeValue}. Each value starts with a {@linkplain CheckedValues checksum}.
 */
@NullMarked
public final class OldState implements AutoCloseable {
    private final Path file;
    private final LmdbEnv env;
    private final NodeRecords records;
    private final Dbi<ByteBuffer> nodes;
    private final Dbi<ByteBuffer> system;
    private final @Nullable Dbi<ByteBuffer> large;
    private final List<Dbi<ByteBuffer>> deltaTables;
    private final Map<Table, Dbi<ByteBuffer>> smallTables = new EnumMap<>(Table.class);

    private OldState(LmdbEnv env) {
        this.env = env;
        file = env.file();
        records = new NodeRecords(file);
        nodes = env.table("nodes");
        system = env.table("system");
        large = env.hasTable("large") ? env.table("large") : null;
        deltaTables =
                Deltas.TABLES.stream().filter(env::hasTable).map(env::table).toList();
        for (Table table : Table.values()) {
            smallTables.put(table, env.table(table.name().toLowerCase(Locale.ROOT)));
        }
    }

    /**
     * Checks every page and every checksum first, because LMDB trusts what it reads.
     *
     * @param file one of the {@link OldFiles}
     * @return null if it holds no state: it is a placeholder, has no checkpoint, or was not received completely
     * @throws DataDirectoryException if the file is damaged, or belongs to another disk
     */
    public static @Nullable OldState open(Path file, String diskId) {
        if (OldFiles.isPlaceholder(file)) {
            return null;
        }
        TreeCheck.checkWithValues(file);
        LmdbEnv env = LmdbEnv.openReadOnly(file);
        try {
            OldState state = new OldState(env);
            if (!Arrays.equals(state.systemEntry("disk"), diskId.getBytes(UTF_8))) {
                throw DataDirectoryException.foreignFile(file);
            }
            if (state.systemEntry("mark") != null) {
                return state;
            }
            env.close();
            return null;
        } catch (RuntimeException e) {
            env.close();
            throw e;
        }
    }

    Path file() {
        return file;
    }

    /** Rounded up. */
    long megabytes() {
        return Math.ceilDiv(env.usedBytes(), 1 << 20);
    }

    /** The mark of the last checkpoint. */
    public byte[] mark() {
        return Objects.requireNonNull(systemEntry("mark"));
    }

    byte @Nullable [] contentDigest() {
        return systemEntry("content");
    }

    private byte @Nullable [] systemEntry(String name) {
        byte[] key = name.getBytes(UTF_8);
        try (Txn<ByteBuffer> txn = env.read()) {
            ByteBuffer value =
                    system.get(txn, ByteBuffer.allocateDirect(key.length).put(0, key));
            return value == null ? null : CheckedValues.contentOf(value);
        }
    }

    /**
     * Passes all entries on, and returns what their content digest adds up to.
     *
     * @throws DataDirectoryException if that is not the stored digest
     */
    ContentCheck.Result copyTo(EntrySink sink) {
        ContentCheck content = new ContentCheck();
        byte[] storedDigest = contentDigest();
        if (storedDigest != null) {
            content.setStoredDigest(storedDigest);
        }
        byte[] deltaSizes = systemEntry("deltas");
        try (Txn<ByteBuffer> txn = env.read()) {
            copyZnodes(txn, new Deltas(file, txn, deltaTables, deltaSizes), sink, content);
            for (Map.Entry<Table, Dbi<ByteBuffer>> table : smallTables.entrySet()) {
                try (Cursor<ByteBuffer> cursor = table.getValue().openCursor(txn)) {
                    for (boolean more = cursor.first(); more; more = cursor.next()) {
                        byte[] key = bytesOf(cursor.key());
                        ByteBuffer value = ByteBuffer.wrap(bytesOf(cursor.val()));
                        if (table.getKey() == Table.META) {
                            content.addMetaEntry(key, CheckedValues.contentOf(value));
                        }
                        sink.add(EntrySink.numberOf(table.getKey()), key, value);
                    }
                }
            }
            ContentCheck.Result result = content.result();
            if (result.mismatch()) {
                throw Damage.ofContent(file);
            }
            return result;
        } catch (MalformedRecordException e) {
            throw DirectoryFormat.otherVersion(file, "an entry cannot be decoded: " + e.getMessage());
        }
    }

    private void copyZnodes(Txn<ByteBuffer> txn, Deltas deltas, EntrySink sink, ContentCheck content)
            throws MalformedRecordException {
        try (Cursor<ByteBuffer> cursor = nodes.openCursor(txn)) {
            for (boolean more = cursor.first(); more; more = cursor.next()) {
                ByteBuffer key = ByteBuffer.wrap(bytesOf(cursor.key()));
                ByteBuffer record = ByteBuffer.wrap(deltas.newest(key.array(), bytesOf(cursor.val())));
                LargeValue apart = records.largeValueOf(key, record);
                if (apart != null) {
                    record = records.inline(key, record, read(txn, apart));
                }
                content.addNode(records.contentHash(key, record, none -> 0));
                sink.add(EntrySink.ZNODES, key.array(), record);
            }
        }
    }

    private byte[] read(Txn<ByteBuffer> txn, LargeValue reference) {
        ByteBuffer key = ByteBuffer.allocateDirect(Long.BYTES).putLong(0, reference.id());
        ByteBuffer value = large == null ? null : large.get(txn, key);
        byte[] data = value == null ? null : CheckedValues.contentOf(value);
        if (data == null || !LargeValue.of(reference.id(), data).equals(reference)) {
            throw MetaPages.damaged(file, "a znode's data of " + reference.length() + " bytes is missing or corrupt");
        }
        return data;
    }

    /** LMDB's buffers are valid only until its next call. */
    static byte[] bytesOf(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(buffer.position(), bytes);
        return bytes;
    }

    @Override
    public void close() {
        env.close();
    }
}

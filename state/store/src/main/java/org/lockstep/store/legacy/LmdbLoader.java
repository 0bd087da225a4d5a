package org.lockstep.store.legacy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.Txn;
import org.lockstep.files.GuardedFiles;
import org.lockstep.files.LmdbEnv;
import org.lockstep.files.StorageOptions;
import org.lockstep.store.common.NodeRecords;
import org.lockstep.store.common.StateLoader;

/** Creates a {@code state.mdb} and appends entries to it, so that each page is written once, and full. */
@NullMarked
public final class LmdbLoader implements StateLoader {
    private static final int COMMIT_BYTES = 16 << 20;

    private final Path file;
    private final LmdbEnv env;
    private final EntryTable system;
    private final Appender appender;

    public LmdbLoader(Path file, String diskId, StorageOptions options) {
        this.file = file;
        LmdbState.format(file, diskId, options);
        env = LmdbEnv.open(file, options.stateMapBytes());
        system = new EntryTable(env, LmdbState.SYSTEM);
        appender = new Appender(env);
    }

    @Override
    public void add(int table, byte[] key, ByteBuffer value) {
        appender.add(table, key, value);
        if (appender.pendingBytes() >= COMMIT_BYTES) {
            appender.commit(txn -> {});
        }
    }

    @Override
    public void finish(byte[] mark) {
        appender.commit(txn -> system.put(txn, LmdbState.MARK, mark));
    }

    @Override
    public long verify() {
        NodeRecords records = new NodeRecords(file);
        Dbi<ByteBuffer> nodes = env.table(LmdbState.NODES);
        try (Txn<ByteBuffer> txn = env.read();
                Cursor<ByteBuffer> cursor = nodes.openCursor(txn)) {
            long count = 0;
            for (boolean more = cursor.first(); more; more = cursor.next()) {
                records.verify(cursor.key(), cursor.val());
                count++;
            }
            return count;
        }
    }

    @Override
    public void close() {
        env.close();
        try {
            GuardedFiles.deleteIfExists(Path.of(file + "-lock"));
        } catch (IOException e) {
            throw env.failed("remove the lock file of", e);
        }
    }
}

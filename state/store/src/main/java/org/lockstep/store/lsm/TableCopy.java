package org.lockstep.store.lsm;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.files.DataFiles;
import org.lockstep.files.LmdbEnv;
import org.lockstep.state.tables.ContentCheck;
import org.lockstep.store.common.EntrySink;
import org.lockstep.store.common.Store;

/**
 * Builds tables from a state that keeps changing. The source's entries are added in parts, each as of the latest
 * checkpoint, and every checkpoint is written here as well. The source therefore needs no snapshot that would make it
 * grow. Nothing counts until {@link #publish}; closing the copy before deletes it. On the writing thread.
 */
@NullMarked
public final class TableCopy implements EntrySink, AutoCloseable {
    private final TableStore tables;
    private final List<Entry> part = new ArrayList<>();
    private long partBytes;
    private @Nullable VersionCheck check;
    private Versions.@Nullable Pin pin;

    private record Entry(byte[] key, ByteBuffer value) {}

    public TableCopy(DataFiles directory, TableLimits limits, LongSupplier nanoTime) {
        tables = TableStore.create(directory, limits, nanoTime);
    }

    /** The copy so far, for checkpoints and merges. */
    public Store store() {
        return tables;
    }

    /** Keeps {@code value} until {@link #commitPart}. */
    @Override
    public void add(int table, byte[] key, ByteBuffer value) {
        part.add(new Entry(Keys.of(table, key, key.length), value));
        partBytes += key.length + value.limit();
    }

    public boolean isPartFull() {
        return partBytes >= tables.versions().limits().stepBytes();
    }

    /** Writes the added entries. No checkpoint may have come since they were read. */
    public void commitPart(byte @Nullable [] mark, byte @Nullable [] contentDigest) {
        try (RunWriter run = tables.newRun(part.size())) {
            for (Entry entry : part) {
                run.change(entry.key(), run.find(entry.key()), run.values().setApart(entry.key(), entry.value()));
            }
            run.commit(mark, contentDigest);
        } catch (IOException e) {
            throw LmdbEnv.failed(tables.versions().directory(), "write tables to", e);
        }
        part.clear();
        partBytes = 0;
    }

    public long entries() {
        return tables.versions().current().entries();
    }

    /** Checks the next part of the complete copy. Returns the result at the end, and null before. */
    public ContentCheck.@Nullable Result checkStep() {
        if (check == null) {
            pin = tables.versions().pin(() -> Long.MAX_VALUE, false);
            check = tables.newCheck(pin.version);
        }
        return check.step(tables.versions().limits().stepBytes());
    }

    /** Makes the copy the directory's state. A failure here is fatal, because the manifest may exist. */
    public TableStore publish() {
        if (pin != null) {
            pin.close();
        }
        tables.publish();
        return tables;
    }

    /** Writes back deleted files once a manifest may list them. Any thread. */
    public void restoreDeleted() {
        tables.restoreDeleted();
    }

    @Override
    public void close() {
        tables.close();
    }
}

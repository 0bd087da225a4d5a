package org.lockstep.store;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.LogFailedException;
import org.lockstep.files.Damage;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DataFiles;
import org.lockstep.files.FreeBytes;
import org.lockstep.state.Checkpoint;
import org.lockstep.state.tables.ContentCheck;
import org.lockstep.store.common.ChunkReader;
import org.lockstep.store.common.EntrySink;
import org.lockstep.store.common.StateChunks;
import org.lockstep.store.common.StateTransferException;
import org.lockstep.store.common.Store;
import org.lockstep.store.legacy.LmdbState;
import org.lockstep.store.legacy.StateExport;
import org.lockstep.store.lsm.TableCopy;
import org.lockstep.store.lsm.TableLimits;
import org.lockstep.store.lsm.TableStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves a state from {@code state.mdb} to tables while the server runs. The old file stays current until the tables are
 * complete and checked, so a crash or a failure only means starting again. On the writing thread.
 */
@NullMarked
final class Migration implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Migration.class);

    /** The state machine's reads wait while a chunk is read. */
    private static final int CHUNK_BYTES = 32 << 10;

    /** The copy is given up with less free space than this, plus a quarter of what it asked for. */
    private static final long SPARE_BYTES = 4 << 20;

    /** Below this size a migration is over at once, and not worth a log line. */
    private static final long SMALL_BYTES = 1 << 20;

    private static final int MERGE_STEPS = 4;
    private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final DataFiles directory;
    private final LmdbState source;
    private final TableLimits limits;
    private final LongSupplier nanoTime;

    private volatile @Nullable TableCopy copy;
    private int lastTable;
    private byte @Nullable [] lastKey;
    private boolean copied;
    private boolean hasTriedToPublish;
    private long keptBytes;
    private long retryAt;
    private long warnAt;

    Migration(DataFiles directory, LmdbState source, TableLimits limits, LongSupplier nanoTime) {
        this.directory = directory;
        this.source = source;
        this.limits = limits;
        this.nanoTime = nanoTime;
        retryAt = nanoTime.getAsLong();
        warnAt = retryAt;
    }

    /** Any thread. */
    boolean isRunning() {
        return copy != null;
    }

    /** See {@link Store#mergeBacklog}. Any thread. */
    long mergeBacklog() {
        TableCopy running = copy;
        return running == null ? 0 : running.store().mergeBacklog();
    }

    /** See {@link TableCopy#restoreDeleted}. Any thread. */
    void restoreDeleted() {
        TableCopy running = copy;
        if (running != null) {
            running.restoreDeleted();
        }
    }

    /** The next start may take the copy. It then needs those files, and the log from the copy's mark on. */
    private void requireUnpublished() {
        if (hasTriedToPublish) {
            throw new LogFailedException("an earlier write of " + directory.manifestFile() + " failed");
        }
    }

    /** Must follow every checkpoint of the source. */
    void write(Checkpoint checkpoint) {
        requireUnpublished();
        TableCopy running = copy;
        if (running != null && hasRoom()) {
            try {
                running.store().writeWithoutMerging(checkpoint);
            } catch (LogFailedException | DataDirectoryException e) {
                giveUp(e.getMessage());
            }
        }
    }

    /** Starts if there is room, or does one step. Returns the new state when it has replaced the old one. */
    @Nullable
    TableStore step() {
        requireUnpublished();
        TableCopy running = copy;
        if (running == null) {
            start();
            return null;
        }
        try {
            if (!hasRoom() || !advance(running)) {
                return null;
            }
        } catch (LogFailedException | DataDirectoryException | StateTransferException e) {
            giveUp(e.getMessage()); // damage in the source has been reported by the source
            return null;
        }
        hasTriedToPublish = true;
        TableStore tables = running.publish();
        copy = null;
        if (source.liveBytes() >= SMALL_BYTES) {
            LOG.info("Migrated the state to tables of {} MB", tables.usedBytes() >> 20);
        }
        return tables;
    }

    private void start() {
        long now = nanoTime.getAsLong();
        if (now - retryAt < 0 || source.health().isDamaged()) {
            return;
        }
        // Merges hold up to half of the data twice.
        long neededBytes = 2 * (source.liveBytes() + SPARE_BYTES);
        if (usableBytes() < neededBytes) {
            if (now - warnAt >= 0) {
                warnAt = now + WARNING_NANOS;
                LOG.warn(
                        "Waiting for disk space to migrate {} to tables: {} MB are free, and {} MB are needed. The server"
                                + " keeps using that file. Free up disk space, or delete znodes",
                        source.file(),
                        usableBytes() >> 20,
                        neededBytes >> 20);
            }
            return;
        }
        if (source.liveBytes() >= SMALL_BYTES) {
            LOG.info("Migrating {} ({} MB) to tables in the background", source.file(), source.liveBytes() >> 20);
        }
        keptBytes = SPARE_BYTES + source.liveBytes() / 8;
        lastTable = EntrySink.ZNODES;
        lastKey = null;
        copied = false;
        copy = new TableCopy(directory, limits, nanoTime);
    }

    private long usableBytes() {
        return Math.min(source.diskSpace().stateBytes(), FreeBytes.at(directory.path()));
    }

    private boolean hasRoom() {
        if (usableBytes() < keptBytes) {
            giveUp("only " + (usableBytes() >> 20) + " MB are free; free up disk space");
        }
        return isRunning();
    }

    /** Returns true when the copy is complete and checked. */
    private boolean advance(TableCopy running) {
        Store tables = running.store();
        tables.setDiskSpace(source.diskSpace());
        for (int i = 0; i < MERGE_STEPS && tables.isMergeDue(); i++) {
            tables.mergeStep();
        }
        if (!copied) {
            copyPart(running);
            return false;
        }
        ContentCheck.Result content = running.checkStep();
        if (content != null && content.mismatch()) {
            throw mismatch("the copy does not match the content digest");
        }
        return content != null;
    }

    private void copyPart(TableCopy running) {
        try (StateExport export = source.export(CHUNK_BYTES, Long.MAX_VALUE)) {
            if (export == null) {
                copied = true; // nothing has been stored yet
                return;
            }
            export.skipThrough(lastTable, lastKey);
            ChunkReader chunks = new ChunkReader(export.header());
            while (!copied && !running.isPartFull()) {
                byte[] chunk = export.next();
                copied = StateChunks.kind(chunk) == StateChunks.END;
                if (!copied) {
                    chunks.read(chunk, (table, key, value) -> {
                        running.add(table, key, value);
                        lastTable = table;
                        lastKey = key;
                    });
                }
            }
            running.commitPart(export.mark(), source.contentDigest());
            if (copied && running.entries() != chunks.header().entries()) {
                throw mismatch("the copy has " + running.entries() + " of "
                        + chunks.header().entries() + " entries");
            }
        }
    }

    private StateTransferException mismatch(String what) {
        StateTransferException failure = new StateTransferException(what);
        source.suspect(failure);
        return failure;
    }

    private void giveUp(@Nullable String reason) {
        LOG.warn(
                "Migrating {} to tables failed, and will be tried again in a minute. The server keeps using that file: {}",
                source.file(),
                Damage.reason(String.valueOf(reason)));
        retryAt = nanoTime.getAsLong() + RETRY_NANOS;
        close();
    }

    @Override
    public void close() {
        TableCopy running = copy;
        copy = null;
        if (running != null) {
            running.close();
        }
    }
}

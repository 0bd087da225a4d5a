package org.lockstep.store;

import com.codahale.metrics.Histogram;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DataFiles;
import org.lockstep.files.DiskSpace;
import org.lockstep.files.HeldFiles;
import org.lockstep.files.LmdbEnv;
import org.lockstep.files.StorageOptions;
import org.lockstep.metrics.Meters;
import org.lockstep.state.Checkpoint;
import org.lockstep.state.Fetches;
import org.lockstep.state.IncomingState;
import org.lockstep.state.Node;
import org.lockstep.state.OutgoingState;
import org.lockstep.state.tables.ContentCheck;
import org.lockstep.store.common.StateHealth;
import org.lockstep.store.common.StateSnapshot;
import org.lockstep.store.common.Store;
import org.lockstep.store.legacy.LmdbState;
import org.lockstep.store.lsm.TableFiles;
import org.lockstep.store.lsm.TableLimits;
import org.lockstep.store.lsm.TableStore;
import org.lockstep.store.table.Table;

/**
 * A server's state on disk. It opens whichever format the directory has, and {@linkplain Migration migrates} to tables
 * once the directory has their feature level. The rules for threads are those of {@link Store}.
 */
@NullMarked
public final class StateStore implements Store {
    /** A migration gets as much time as the last checkpoint took, up to this, so that it finishes under any load. */
    private static final long MAX_TURN_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final DataFiles directory;
    private final HeldFiles heldFiles;
    private final Supplier<Store> opener;
    private final TableLimits limits;
    private final LongSupplier nanoTime;
    private final Timer checkpointTime;
    private final Histogram checkpointNodes;

    /** Held while {@link #current} is read or pinned, so that a migration does not close it meanwhile. */
    private final Object switchLock = new Object();

    private final AtomicInteger runningChecks = new AtomicInteger();

    private volatile Store current;
    private volatile @Nullable Migration migration;

    /** The {@code state.mdb} that tables have replaced, until its last snapshot is closed. */
    private volatile @Nullable Store replaced;

    private volatile boolean migrationDue = true;
    private volatile DiskSpace diskSpace = DiskSpace.UNLIMITED;
    private Consumer<DataDirectoryException> damageListener = damage -> {};
    private Consumer<Throwable> suspicionListener = symptom -> {};
    private long lastCheckpointNanos;

    /** Whether {@link #current} only stands in for a state that did not exist yet, until the first checkpoint. */
    private boolean deferred;

    /** @param opener opens the state of {@code directory}, once that exists */
    public StateStore(
            DataFiles directory,
            Supplier<Store> opener,
            TableLimits limits,
            LongSupplier nanoTime,
            MetricRegistry registry) {
        this.directory = directory;
        this.heldFiles = directory.heldFiles();
        this.opener = opener;
        this.limits = limits;
        this.nanoTime = nanoTime;
        deferred = StateFiles.isDeferred(directory);
        current = deferred ? TableStore.blank(directory, limits, nanoTime) : opener.get();
        try {
            holdStateFile();
        } catch (IOException e) {
            current.close();
            throw directory.unusable("cannot open " + directory.stateFile(), e);
        }
        migration = migrationFrom(current);
        checkpointTime = Meters.timer(registry, "state.checkpoint");
        checkpointNodes = Meters.histogram(registry, "state.checkpoint.nodes");
        Meters.gauge(registry, "state.used.bytes", this::usedBytes);
        Meters.gauge(registry, "state.deltas", this::unmergedEntries);
        Meters.gauge(registry, "state.checked", () -> health().isChecked() ? 1L : 0L);
        Meters.gauge(registry, "state.files", () -> ofTables(TableStore::fileCount));
        Meters.gauge(registry, "state.fetches", () -> ofTables(TableStore::fetchCount));
        Meters.gauge(registry, "state.merges", () -> ofTables(TableStore::sweeps));
        Meters.gauge(registry, "state.merge.backlog.bytes", () -> ofTables(TableStore::unmergedBytes));
        Meters.gauge(registry, "state.migration.pending", () -> isMigrationPending() ? 1L : 0L);
        Meters.gauge(registry, "io.budget.bytes.per.second", directory.ioBudget()::bytesPerSecond);
        directory.stateOpened();
    }

    /**
     * Opens the state of {@code directory} as its last checkpoint left it. Opening changes none of its files.
     *
     * @throws DataDirectoryException if it is missing, foreign or damaged
     */
    public static StateStore open(DataFiles directory, StorageOptions options, MetricRegistry registry) {
        TableLimits limits = StateFiles.limits();
        Supplier<Store> opener = () -> StateFiles.mainFile(directory).equals(directory.stateFile())
                ? LmdbState.open(directory, options)
                : TableStore.open(directory, limits, System::nanoTime);
        return new StateStore(directory, opener, limits, System::nanoTime, registry);
    }

    private @Nullable Migration migrationFrom(Store store) {
        return store instanceof LmdbState source ? new Migration(directory, source, limits, nanoTime) : null;
    }

    private void switchTo(Store next) {
        synchronized (switchLock) {
            next.health().onDamage(damageListener);
            next.health().onSuspicion(suspicionListener);
            current = next;
            migration = migrationFrom(next);
        }
        next.setDiskSpace(diskSpace);
        try {
            holdStateFile();
        } catch (IOException e) {
            throw LmdbEnv.failed(directory.stateFile(), "open", e);
        }
    }

    private void holdStateFile() throws IOException {
        if (current instanceof LmdbState) {
            heldFiles.hold(directory.stateFile());
        } else {
            heldFiles.release(directory.stateFile());
        }
    }

    /** Writes back deleted tables. A deleted {@code state.mdb} must wait for {@link #close}. Any thread. */
    public void restoreDeletedTables() {
        Migration pending = migration;
        if (pending != null) {
            pending.restoreDeleted();
        }
        if (current instanceof TableStore tables) {
            tables.restoreDeleted();
        }
    }

    private long ofTables(ToLongFunction<TableStore> figure) {
        return current instanceof TableStore tables ? figure.applyAsLong(tables) : 0;
    }

    /** Whether the directory is new, and has no state until it is marked with a feature level. Any thread. */
    public boolean awaitsFeatureLevel() {
        return StateFiles.isDeferred(directory);
    }

    /** Whether the feature level allows tables, but the state is not in tables yet. */
    public boolean isMigrationPending() {
        return migration != null && StateFiles.usesTables(directory.featureLevel());
    }

    /**
     * Takes a new measurement of the free space, and returns how it is divided. One thread at a time.
     *
     * @param ephemerals their number. They claim space, because the end of a session can be neither refused nor split.
     * @param servers how many admit writes. Each may admit a batch of deletes at the same moment
     */
    public DiskSpace updateDiskSpace(long stateBytes, long logBytes, long reserveBytes, int ephemerals, int servers) {
        int unavoidableChanges = ephemerals + (claimsSpaceForDeletes() ? servers * ALWAYS_ALLOWED_CHANGES : 0);
        long claimedBytes = copiedBytes(unavoidableChanges) + ofTables(TableStore::mergeRoomBytes);
        var usage = new DiskSpace.Usage(claimedBytes, ofTables(TableStore::obsoleteBytes), freeBytes(), servers);
        DiskSpace space = diskSpace.next(stateBytes, logBytes, reserveBytes, usage);
        setDiskSpace(space);
        return space;
    }

    /** In {@code state.mdb}, deletes live off the reserve instead. */
    public boolean claimsSpaceForDeletes() {
        return current instanceof TableStore;
    }

    /**
     * Begins to receive another server's state beside this one, in place of any other import. Any thread.
     *
     * @throws org.lockstep.state.StateDoesNotFitException instead of filling the disk, also while it is received
     */
    public IncomingState receive(byte[] header, StorageOptions options) {
        long ownBytes = ofTables(tables -> tables.mark() == null ? 0 : tables.usedBytes()); // see StateFiles.discard
        return new GuardedImport(
                directory,
                header,
                diskSpace,
                ownBytes,
                () -> StateFiles.openImport(directory, options, limits, header));
    }

    @Override
    public void writeWithoutMerging(Checkpoint checkpoint) {
        if (deferred) {
            directory.markFeatureLevel(directory.featureLevel()); // creates the state if no view has done so
            switchTo(opener.get()); // the stand-in holds no files, and its readers may finish
            deferred = false;
        }
        long start = nanoTime.getAsLong();
        current.writeWithoutMerging(checkpoint);
        Migration pending = migration;
        if (pending != null) {
            pending.write(checkpoint);
        }
        migrationDue = true;
        lastCheckpointNanos = nanoTime.getAsLong() - start;
        checkpointTime.update(lastCheckpointNanos, TimeUnit.NANOSECONDS);
        checkpointNodes.update(checkpoint.nodeCount());
    }

    @Override
    public boolean isMergeDue() {
        return current.isMergeDue() || migrationDue && (isMigrationPending() || replaced != null);
    }

    @Override
    public void mergeStep() {
        if (current.isMergeDue()) {
            current.mergeStep();
        }
        Migration pending = migration;
        if (pending != null && isMigrationPending()) {
            migrate(pending);
        }
        deleteReplaced();
        migrationDue = pending != null && pending.isRunning();
    }

    private void migrate(Migration pending) {
        long end = nanoTime.getAsLong() + Math.min(lastCheckpointNanos, MAX_TURN_NANOS);
        lastCheckpointNanos = 0;
        TableStore tables;
        do {
            tables = pending.step();
        } while (tables == null && pending.isRunning() && nanoTime.getAsLong() - end < 0);
        if (tables != null) {
            replaced = current;
            switchTo(tables);
        }
    }

    private void deleteReplaced() {
        Store old = replaced;
        if (old == null || old.isPinned() || runningChecks.get() > 0) {
            return;
        }
        replaced = null;
        old.close();
        try {
            TableFiles.deleteLmdbState(directory);
        } catch (IOException e) {
            throw directory.unusable("cannot delete " + directory.stateFile(), e);
        }
    }

    @Override
    public long mergeBacklog() {
        Migration pending = migration;
        return current.mergeBacklog() + (pending == null ? 0 : pending.mergeBacklog());
    }

    @Override
    public long unmergedEntries() {
        return current.unmergedEntries();
    }

    @Override
    public @Nullable Node find(String path) {
        synchronized (switchLock) {
            return current.find(path);
        }
    }

    @Override
    public void forEachChild(String path, Consumer<String> visitor) {
        synchronized (switchLock) {
            current.forEachChild(path, visitor);
        }
    }

    @Override
    public @Nullable String someChildren(String path, @Nullable String from, Predicate<String> visitor) {
        synchronized (switchLock) {
            return current.someChildren(path, from, visitor);
        }
    }

    @Override
    public Fetches fetches() {
        return current.fetches();
    }

    @Override
    public int compareNames(String one, String other) {
        return current.compareNames(one, other);
    }

    @Override
    public void forEach(Table table, EntryVisitor visitor) {
        synchronized (switchLock) {
            current.forEach(table, visitor);
        }
    }

    @Override
    public byte @Nullable [] mark() {
        synchronized (switchLock) {
            return current.mark();
        }
    }

    @Override
    public byte @Nullable [] contentDigest() {
        synchronized (switchLock) {
            return current.contentDigest();
        }
    }

    @Override
    public StateSnapshot snapshot(long growthBytesMax) {
        synchronized (switchLock) {
            return current.snapshot(growthBytesMax);
        }
    }

    @Override
    public @Nullable OutgoingState export(int chunkBytes, long growthBytesMax) {
        synchronized (switchLock) {
            return current.export(chunkBytes, growthBytesMax);
        }
    }

    @Override
    public boolean isPinned() {
        return current.isPinned();
    }

    @Override
    public ContentCheck.@Nullable Result check(long growthBytesMax, BooleanSupplier isWanted) {
        runningChecks.incrementAndGet();
        try {
            return current.check(growthBytesMax, isWanted);
        } finally {
            runningChecks.decrementAndGet();
        }
    }

    @Override
    public RuntimeException reportContentMismatch() {
        return current.reportContentMismatch();
    }

    @Override
    public StateHealth health() {
        return current.health();
    }

    /** Includes a {@code state.mdb} that is still read after its migration. */
    public boolean isDamaged() {
        Store old = replaced;
        return health().isDamaged() || old != null && old.health().isDamaged();
    }

    /** As {@link StateHealth#onDamage}, but also after a change of format. */
    public void onDamage(Consumer<DataDirectoryException> listener) {
        synchronized (switchLock) {
            damageListener = listener;
            health().onDamage(listener);
        }
    }

    /** As {@link StateHealth#onSuspicion}, but also after a change of format. */
    public void onSuspicion(Consumer<Throwable> listener) {
        synchronized (switchLock) {
            suspicionListener = listener;
            health().onSuspicion(listener);
        }
    }

    @Override
    public void setDiskSpace(DiskSpace space) {
        diskSpace = space;
        current.setDiskSpace(space);
        migrationDue = true;
    }

    /** What was last reported to {@link #setDiskSpace}. */
    public DiskSpace diskSpace() {
        return diskSpace;
    }

    @Override
    public long usedBytes() {
        return current.usedBytes();
    }

    @Override
    public long freeBytes() {
        return current.freeBytes();
    }

    @Override
    public long copiedBytes(int changedNodes) {
        return current.copiedBytes(changedNodes);
    }

    @Override
    public long maxChanges(int rewrittenZnodes) {
        return current.maxChanges(rewrittenZnodes);
    }

    private void closeCurrent() {
        current.close();
        heldFiles.restoreAndRelease(directory.stateFile()::equals);
    }

    @Override
    public void close() {
        Store old = replaced;
        Migration pending = migration;
        replaced = null;
        try (old;
                pending) {
            closeCurrent();
        } finally {
            directory.stateClosed();
        }
    }
}

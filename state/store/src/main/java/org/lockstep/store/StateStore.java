package org.lockstep.store;

import com.codahale.metrics.Histogram;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DataFiles;
import org.lockstep.files.DiskSpace;
import org.lockstep.metrics.Meters;
import org.lockstep.state.Checkpoint;
import org.lockstep.state.IncomingState;
import org.lockstep.store.common.StateHealth;
import org.lockstep.store.lsm.TableImport;
import org.lockstep.store.lsm.TableLimits;
import org.lockstep.store.lsm.TableStore;

/** A server's state on disk: its tables, their metrics, and their claims on the free space. */
@NullMarked
public final class StateStore extends TableStore {
    private final DataFiles directory;
    private final TableLimits limits;
    private final LongSupplier nanoTime;
    private final Timer checkpointTime;
    private final Histogram checkpointNodes;

    /** As {@link #open}, with other sizes for the tables and another clock. */
    public StateStore(DataFiles directory, TableLimits limits, LongSupplier nanoTime, MetricRegistry registry) {
        super(directory, limits, nanoTime);
        this.directory = directory;
        this.limits = limits;
        this.nanoTime = nanoTime;
        checkpointTime = Meters.timer(registry, "state.checkpoint");
        checkpointNodes = Meters.histogram(registry, "state.checkpoint.nodes");
        Meters.gauge(registry, "state.used.bytes", this::usedBytes);
        Meters.gauge(registry, "state.deltas", this::unmergedEntries);
        Meters.gauge(registry, "state.checked", () -> health().isChecked() ? 1L : 0L);
        Meters.gauge(registry, "state.files", this::fileCount);
        Meters.gauge(registry, "state.fetches", this::fetchCount);
        Meters.gauge(registry, "state.merges", this::sweeps);
        Meters.gauge(registry, "state.merge.backlog.bytes", this::unmergedBytes);
        Meters.gauge(registry, "state.migration.pending", () -> 0L);
        Meters.gauge(registry, "io.budget.bytes.per.second", directory.ioBudget()::bytesPerSecond);
        directory.stateOpened();
    }

    /**
     * Opens the state of {@code directory} as its last checkpoint left it. Opening changes none of its files.
     *
     * @throws DataDirectoryException if it is missing, foreign or damaged
     */
    public static StateStore open(DataFiles directory, MetricRegistry registry) {
        return new StateStore(directory, StateFiles.limits(), System::nanoTime, registry);
    }

    /** See {@link StateHealth#onDamage}. */
    public void onDamage(Consumer<DataDirectoryException> listener) {
        health().onDamage(listener);
    }

    /**
     * Takes a new measurement of the free space, and returns how it is divided. One thread at a time.
     *
     * @param ephemerals their number. They claim space, because the end of a session can be neither refused nor split.
     * @param servers how many admit writes. Each may admit a batch of deletes at the same moment
     */
    public DiskSpace updateDiskSpace(long stateBytes, long logBytes, long reserveBytes, int ephemerals, int servers) {
        long claimedBytes = copiedBytes(ephemerals + servers * ALWAYS_ALLOWED_CHANGES) + mergeRoomBytes();
        var usage = new DiskSpace.Usage(claimedBytes, obsoleteBytes(), servers);
        DiskSpace space = diskSpace().next(stateBytes, logBytes, reserveBytes, usage);
        setDiskSpace(space);
        return space;
    }

    /**
     * Begins to receive another server's state beside this one, in place of any other import. Any thread.
     *
     * @throws org.lockstep.state.StateDoesNotFitException instead of filling the disk, also while it is received
     */
    public IncomingState receive(byte[] header) {
        long ownBytes = mark() == null ? 0 : usedBytes(); // see StateFiles.discard
        return new GuardedImport(
                directory, header, diskSpace(), ownBytes, () -> TableImport.open(directory, limits, header));
    }

    @Override
    public void writeWithoutMerging(Checkpoint checkpoint) {
        long start = nanoTime.getAsLong();
        super.writeWithoutMerging(checkpoint);
        checkpointTime.update(nanoTime.getAsLong() - start, TimeUnit.NANOSECONDS);
        checkpointNodes.update(checkpoint.nodeCount());
    }

    @Override
    public void close() {
        try {
            super.close();
        } finally {
            directory.stateClosed();
        }
    }
}

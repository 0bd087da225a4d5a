package org.lockstep.store;

import com.codahale.metrics.MetricRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.lockstep.files.DiskSpace;
import org.lockstep.state.OutgoingState;
import org.lockstep.store.common.ReceivedState;
import org.lockstep.store.lsm.TableFiles;
import org.lockstep.store.lsm.TableLimits;

/** A store with limits so low that a few hundred znodes fill many tables, on a clock that the test moves. */
final class TinyStore implements AutoCloseable {
    static final TableLimits LIMITS = new TableLimits(256, 8 << 10, 16 << 10, 1 << 10, 256 << 10, 8 << 10, 1 << 20);
    static final long RESERVE_BYTES = 8 << 20;

    final TestDirectory directory;
    final AtomicLong clock = new AtomicLong();
    StateStore store;
    private MetricRegistry metrics;

    TinyStore(Path dataDir) throws IOException {
        directory = TestDirectory.open(dataDir);
        open();
        settle();
    }

    void open() throws IOException {
        StateFiles.removeLeftovers(directory);
        metrics = new MetricRegistry();
        store = new StateStore(directory, LIMITS, clock::get, metrics);
    }

    void reopen() throws IOException {
        close();
        open();
    }

    /** Does all background work that is due. */
    void settle() {
        store.setDiskSpace(store.diskSpace());
        while (store.isMergeDue()) {
            store.mergeStep();
        }
    }

    DiskSpace setFreeBytes(long bytes) {
        return store.updateDiskSpace(bytes, bytes, RESERVE_BYTES, 0, 1);
    }

    /** Replaces this state with a copy of {@code source}. */
    void copyFrom(StateStore source) throws IOException {
        try (OutgoingState from = source.export(2000, Long.MAX_VALUE);
                ReceivedState to = StateFiles.receive(directory, LIMITS, from.header())) {
            for (byte[] chunk = from.next(); chunk != null; chunk = from.next()) {
                to.write(chunk);
            }
        }
        close();
        StateFiles.removeLeftovers(directory);
        StateFiles.received(directory).activate();
        open();
    }

    long gauge(String name) {
        return (Long) metrics.getGauges().get(name).getValue();
    }

    /** The tables and value files on the disk. */
    List<Path> files() throws IOException {
        return TableFiles.list(directory);
    }

    long fileBytes() throws IOException {
        return files().stream().mapToLong(file -> file.toFile().length()).sum();
    }

    @Override
    public void close() {
        if (store != null) {
            store.close();
            store = null;
        }
    }
}

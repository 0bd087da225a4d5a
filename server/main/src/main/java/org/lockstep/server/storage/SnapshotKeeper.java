package org.lockstep.server.storage;

import com.codahale.metrics.MetricRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.backup.LiveSnapshot;
import org.lockstep.directory.DataDirectory;
import org.lockstep.directory.DirectoryReplacement;
import org.lockstep.ensemble.core.Position;
import org.lockstep.files.OwnerOnly;
import org.lockstep.files.QuietThread;
import org.lockstep.files.SpareSpace;
import org.lockstep.metrics.Meters;
import org.lockstep.replica.disk.Positions;
import org.lockstep.server.admin.BackupSource;
import org.lockstep.server.admin.BackupSource.SnapshotFile;
import org.lockstep.server.admin.LateSnapshot;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.process.ServiceManager;
import org.lockstep.store.StateStore;
import org.lockstep.wire.IoErrors;
import org.lockstep.zkfiles.SnapshotDirectory;
import org.lockstep.zkfiles.StoredTree;
import org.lockstep.zkfiles.ZooKeeperData;
import org.lockstep.zkfiles.ZooKeeperFilesRecord;
import org.lockstep.zkfiles.recovery.Survivor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides when one opening of a server writes a snapshot to {@code version-2}. Thread-safe. */
@NullMarked
public final class SnapshotKeeper implements BackupSource.SnapshotFiles, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotKeeper.class);
    /** Also the wait for the first snapshot, which lets a restarted server warm up. */
    private static final long CHECK_MILLIS = 10_000;
    /** A pause of this many times an attempt's duration keeps snapshots to 2 % of the time. */
    private static final int PAUSE_FACTOR = 49;
    /** An attempt that takes longer than this counts as behind, although it has not failed. */
    private static final long SLOW_NANOS = TimeUnit.HOURS.toNanos(1);

    private final ServerConfig config;
    private final LmdbStorage storage;
    private final DataDirectory data;
    private final SnapshotDirectory directory;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile @Nullable SnapshotFile newest;
    private volatile long writtenNanos;
    /** Since when, by {@link System#nanoTime}, a snapshot has been due or will be late; null while none is wanted. */
    private volatile @Nullable Long lateFromNanos;

    private volatile boolean isFailing;

    public SnapshotKeeper(ServerConfig config, LmdbStorage storage, MetricRegistry metrics) {
        this.config = config;
        this.storage = storage;
        data = storage.directory();
        SpareSpace space = new SpareSpace(
                config.dataDir(),
                config.dataLogDir(),
                () -> storage.state().store().diskSpace());
        directory = new SnapshotDirectory(space, data.ioBudget());
        Meters.gauge(metrics, LateSnapshot.GAUGE, () -> {
            Long from = lateFromNanos;
            return from == null ? 0 : Math.max(0, Math.ceilDiv(System.nanoTime() - from, 1_000_000_000L));
        });
    }

    /** Begins the periodic snapshots, unless they are turned off. */
    public void start(BackupSource.Loop loop) {
        if (config.snapshotIntervalMillis() > 0) {
            Thread.ofPlatform().name("lockstep-snapshot").daemon().start(() -> run(loop));
        }
    }

    private void run(BackupSource.Loop loop) {
        QuietThread.lowerCaller();
        long checkMillis = Math.min(CHECK_MILLIS, config.snapshotIntervalMillis());
        long allowedNanos = System.nanoTime();
        try {
            while (!closed.await(checkMillis, TimeUnit.MILLISECONDS)) {
                long begunNanos = System.nanoTime();
                yieldToClients();
                if (begunNanos - allowedNanos >= 0 && isDue(loop)) {
                    attempt(loop);
                    allowedNanos = System.nanoTime() + PAUSE_FACTOR * (System.nanoTime() - begunNanos);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** The older snapshot must not be the reason why writes are refused. */
    private synchronized void yieldToClients() {
        try {
            if (!isClosed()) {
                directory.makeRoom(1);
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("No space is spare", e); // the next snapshot that is due reports it
        }
    }

    private boolean isDue(BackupSource.Loop loop) {
        SnapshotFile last = existingNewest();
        if (last != null && millisSince(writtenNanos) < config.snapshotIntervalMillis()) {
            return false;
        }
        Long zxid = loop.ask(server -> BackupSource.isCurrent(server) ? server.lastZxid() : null);
        return zxid != null && (last == null || zxid != last.zxid());
    }

    /** Null before this opening's first snapshot, and if another program has taken it away. */
    private @Nullable SnapshotFile existingNewest() {
        SnapshotFile last = newest;
        return last != null && Files.exists(last.path()) ? last : null;
    }

    private void attempt(BackupSource.Loop loop) {
        if (lateFromNanos == null) {
            lateFromNanos = System.nanoTime() + SLOW_NANOS;
        }
        try (LiveSnapshot copy = BackupSource.takeSnapshot(loop)) {
            if (copy == null) {
                throw new IOException("the state on disk is not keeping up with the applied writes");
            }
            write(copy);
        } catch (IOException | RuntimeException e) {
            if (!isFailing && !isClosed()) {
                isFailing = true;
                lateFromNanos = System.nanoTime();
                LOG.warn("Cannot write a snapshot to {}, so copies of it lack the latest writes: {}", path(), why(e));
            }
        }
    }

    @Override
    public synchronized SnapshotFile write(LiveSnapshot copy) throws IOException {
        if (isClosed()) {
            throw new IOException("the server is closing");
        }
        long zxid = copy.tree().lastZxid();
        SnapshotFile last = existingNewest();
        if (last == null || last.zxid() < zxid) {
            last = new SnapshotFile(write(copy.tree(), false), zxid);
            writtenNanos = System.nanoTime();
            newest = last;
        }
        if (isFailing) {
            LOG.info("The snapshot in {} is current again", path());
        }
        isFailing = false;
        lateFromNanos = null;
        return last;
    }

    private Path write(StoredTree tree, boolean isOfStop) throws IOException {
        long begunNanos = System.nanoTime();
        Path file = directory.write(tree, isOfStop, () -> !isOfStop && isClosed());
        data.heldFiles().release(data.path().resolve(ZooKeeperFilesRecord.FILE)); // or its old content may be restored
        LOG.info("Wrote {} in {} ms", file, millisSince(begunNanos));
        return file;
    }

    /**
     * Writes the snapshot of an orderly stop, after the state has been closed.
     *
     * @param appliedZxid the last that the server has applied
     * @param wasCurrent {@link BackupSource#isCurrent} before the stop. Otherwise a snapshot that is ahead may have the
     *     newer data
     */
    public synchronized void writeAtStop(long appliedZxid, boolean wasCurrent) {
        try (StateStore store = StateStore.open(data, new MetricRegistry());
                StoredTree tree = new StoredTree(store.snapshot(Long.MAX_VALUE))) {
            if (tree.lastZxid() < appliedZxid) {
                throw new IOException("the last checkpoint was not written");
            }
            if (wasCurrent || appliedZxid >= ZooKeeperData.newestFile(config.dataDir(), config.dataLogDir())) {
                ServiceManager.extendStop();
                writeWithLog(tree, Positions.ofMark(store.mark()));
            }
        } catch (IOException | RuntimeException e) {
            LOG.error(
                    "Cannot write a last snapshot to {}: {}. Lockstep has lost nothing, but ZooKeeper would lack the"
                            + " latest writes; to go back to it, run lockstep export",
                    path(),
                    why(e));
        }
    }

    /**
     * A member that the view could not do without has helped the others to acknowledge writes until its last moment.
     * Only its log has those, and ZooKeeper may elect this server without the others.
     */
    private void writeWithLog(StoredTree checkpoint, Position applied) throws IOException {
        Path scratch = config.dataDir().resolve("next-snapshot.replay");
        DirectoryReplacement.deleteTree(scratch);
        if (config.ensemble().size() == 1 || !storage.hasSlotsAfter(applied)) {
            write(checkpoint, true);
            return;
        }
        try (Survivor all = Survivor.replay(
                        data.asStopped(), OwnerOnly.ensureDirectory(scratch), ServerRecovery.settings(config));
                StoredTree tree = new StoredTree(all.snapshot())) {
            List<String> problems = all.findings().problems();
            if (!problems.isEmpty()) {
                throw new IOException(problems.getFirst()); // export asks before it replays a damaged log
            }
            write(tree, true);
        } finally {
            DirectoryReplacement.deleteTree(scratch);
        }
    }

    private Path path() {
        return config.dataDir().resolve("version-2");
    }

    private static String why(Exception e) {
        return e instanceof IOException io ? IoErrors.reason(io) : String.valueOf(e.getMessage());
    }

    private static long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }

    private boolean isClosed() {
        return closed.getCount() == 0;
    }

    /** Cancels a snapshot that is being written, and waits until it has let go of the files. */
    @Override
    public void close() {
        closed.countDown();
        synchronized (this) {
            lateFromNanos = null;
        }
    }
}

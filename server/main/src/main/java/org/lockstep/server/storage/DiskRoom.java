package org.lockstep.server.storage;

import com.codahale.metrics.MetricRegistry;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.lockstep.directory.DataDirectory;
import org.lockstep.files.DiskSpace;
import org.lockstep.files.FileSystemId;
import org.lockstep.files.FreeBytes;
import org.lockstep.files.NoSpaceException;
import org.lockstep.files.ReserveFile;
import org.lockstep.files.Shortage;
import org.lockstep.files.VolumeSizes;
import org.lockstep.metrics.EventTag;
import org.lockstep.metrics.Events;
import org.lockstep.replica.disk.FlushWatch;
import org.lockstep.replica.space.FreeSpace;
import org.lockstep.replica.space.ReserveFileUse;
import org.lockstep.replica.space.WatchedDisk;
import org.lockstep.server.admin.QuarantinedData;
import org.lockstep.state.sessions.DiskLevel;
import org.lockstep.store.StateStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches how much room there is where the data lies. A full disk ends the server; so what adds to the data is refused before, while there
 * is room still for deletes, sessions and the log of both. It counts the directories too, so that nobody who asks for their
 * sizes waits for the disk, and looks for flushes that hang.
 */
public final class DiskRoom implements WatchedDisk, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskRoom.class);
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** While writers could fill the disk within a pause. Also on an idle server, whose first burst is admitted by the last figure. */
    private static final long SHORT_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    /** Checkpoints and merges change the files for a while after the last write. */
    private static final long ACTIVE_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long IDLE_COUNT_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int FAR_FROM_FULL = 32;
    /** However small the reserve is, checkpoints need a recent figure once the disk has less than this. */
    private static final long NEAR_FULL_BYTES = 1L << 30;
    private static final int MEBIBYTE = 1 << 20;

    private final DataDirectory data;
    private final List<Path> directories;
    private final boolean isOneDisk;
    private final LongSupplier reserveBytes;
    private final BooleanSupplier isDefaultReserve;
    private final StateStore store;
    private final Thread thread = new Thread(this::watch, "lockstep-disk-room");
    private final IntSupplier ephemerals;
    private final IntSupplier servers;
    private final ReserveKeeper reserveKeeper;
    private volatile DiskSpace space = new DiskSpace(0, 0);
    private volatile FreeSpace freeSpace = FreeSpace.UNLIMITED;
    private volatile int usedPercent;
    private volatile DirectorySizes sizes;
    private volatile FlushWatch flushes;
    private volatile boolean written;
    private volatile Runnable levelListener = () -> {};
    /** Why the last checkpoint has failed; null if it has not. */
    private volatile Shortage shortage;
    /** Whether the server can hold few more writes without a checkpoint. It counts only during a shortage. */
    private volatile boolean refusesWrites;
    private long countedNanos;

    /**
     * Looks once, and then again and again.
     *
     * @param data dataDir and dataLogDir, which may be the same
     * @param reserveBytes {@code diskReserveBytes}, which may change
     * @param isDefaultReserve whether that is only the default, which a small volume lowers
     * @param ephemerals how many there are
     * @param servers the size of the ensemble
     */
    DiskRoom(DataDirectory data, StateStore store, LongSupplier reserveBytes, BooleanSupplier isDefaultReserve,
            IntSupplier ephemerals, IntSupplier servers, MetricRegistry metrics) {
        this.servers = servers;
        this.ephemerals = ephemerals;
        this.data = data;
        this.directories = Stream.of(data.path(), data.logPath()).distinct().toList();
        this.isOneDisk = FileSystemId.isOneDisk(data.path(), data.logPath());
        this.reserveBytes = reserveBytes;
        this.isDefaultReserve = isDefaultReserve;
        this.store = store;
        measure();
        count();
        metrics.gauge(QuarantinedData.GAUGE, () -> () -> sizes.setAsideCount());
        metrics.gauge("disk.free.bytes", () -> () -> space.leastBytes());
        metrics.gauge("disk.budget.used.percent", () -> () -> usedPercent);
        metrics.gauge("disk.low", () -> () -> isLow() || shortage != null ? 1 : 0);
        metrics.gauge(Shortage.GAUGE, () -> () -> shortage instanceof Shortage now ? now.ordinal() + 1 : 0);
        reserveKeeper = new ReserveKeeper(directories.stream().map(Path::getParent).toList(), reserveBytes,
                directory -> claimedBytesIn(directory) + space.comfortableBytes());
        thread.setDaemon(true);
        thread.start();
    }

    /** As of a second ago, or ten on an idle server, while the disk answers. */
    public DirectorySizes sizes() {
        return sizes;
    }

    public void setFlushWatch(FlushWatch watch) {
        flushes = watch;
    }

    @Override
    public void setLevelListener(Runnable listener) {
        levelListener = listener;
    }

    @Override
    public void setReserveFileUse(ReserveFileUse use) {
        reserveKeeper.setUse(use);
    }

    public boolean isLow() {
        return space.isLow();
    }

    DiskLevel level() {
        return freeSpace.level();
    }

    @Override
    public FreeSpace freeSpace() {
        return freeSpace;
    }

    @Override
    public boolean isScarce() {
        return space.isExhausted();
    }

    /** What is claimed on the disk of {@code directory}: nothing if that is not the state's. */
    private long claimedBytesIn(Path directory) {
        return isOneDisk || directory.equals(data.path().getParent()) ? space.claimedBytes() : 0;
    }

    /** The server is writing. Any thread. */
    public void noteWrite() {
        if (!written) {
            written = true;
        }
    }

    /** @param lack null if the checkpoint was written */
    void checkpointEnded(NoSpaceException lack) {
        if (lack != null && lack.shortage != shortage) {
            Events.error(LOG, EventTag.SPACE, "The disk has run out of {}, so no checkpoint can be written in {}. This server keeps "
                    + "trying, and serves meanwhile (docs/tasks/troubleshooting.md#a-disk-is-full)", lack.shortage, data.path());
        } else if (lack == null && shortage != null) {
            Events.info(LOG, EventTag.SPACE, "Disk space has recovered: checkpoints are written again");
        }
        // Where one file cannot grow, the log cannot either, and that would stop the server.
        refusesWrites = lack != null && (shortage != null && refusesWrites || lack.isWrite && isOneDisk);
        shortage = lack == null ? null : lack.shortage;
        measure();
    }

    /** Makes the level critical until a checkpoint is written. It does not wait for the disk. */
    void refuseWrites() {
        if (!refusesWrites) {
            refusesWrites = true;
            LockSupport.unpark(thread);
        }
    }

    private void watch() {
        long changedNanos = System.nanoTime();
        DiskSpace before = space;
        DiskLevel reported = level();
        while (true) {
            boolean nearFull = before.leastBytes() <= Math.max(NEAR_FULL_BYTES, FAR_FROM_FULL * before.reserveBytes());
            if (flushes != null) {
                flushes.sleepBegins();
            }
            LockSupport.parkNanos(nearFull ? SHORT_PAUSE_NANOS : PAUSE_NANOS);
            if (thread.isInterrupted()) {
                return; // the store may be closed
            }
            if (flushes != null) {
                flushes.look();
            }
            boolean wrote = written;
            written = false;
            measure();
            DiskLevel level = level();
            if (level != reported) {
                reported = level;
                levelListener.run();
            }
            DiskSpace now = space;
            long nanos = System.nanoTime();
            if (wrote || now.reserveBytes() != before.reserveBytes() || nearFull && now.leastBytes() != before.leastBytes()) {
                changedNanos = nanos;
            }
            before = now;
            boolean active = nanos - changedNanos < ACTIVE_NANOS;
            if (nanos - countedNanos >= (active ? PAUSE_NANOS : IDLE_COUNT_NANOS)) {
                count();
                if (active) {
                    reserveKeeper.wake();
                }
            }
        }
    }

    private void count() {
        sizes = DirectorySizes.count(data);
        countedNanos = System.nanoTime();
    }

    /** Measures the free space, and tells the store. Any thread. */
    synchronized void measure() {
        DiskSpace before = space;
        VolumeSizes volumes = VolumeSizes.of(data);
        long reserve = reserveBytes.getAsLong();
        if (isDefaultReserve.getAsBoolean()) {
            reserve = volumes.scaleReserve(reserve);
        }
        space = store.updateDiskSpace(FreeBytes.at(data.path()), FreeBytes.at(data.logPath()), reserve,
                ephemerals.getAsInt(), Math.max(1, servers.getAsInt()));
        boolean isCritical = space.isCritical() || shortage != null && refusesWrites;
        DiskLevel level = isCritical ? DiskLevel.CRITICAL : space.isLow() ? DiskLevel.LOW : DiskLevel.NORMAL;
        long releasableBytes = 0;
        long releasedBytes = 0;
        for (Path directory : directories) {
            ReserveFile file = new ReserveFile(directory.getParent());
            releasableBytes += file.releasableBytes(reserveBytes.getAsLong());
            releasedBytes += file.missingBytes(reserveBytes.getAsLong());
        }
        freeSpace = new FreeSpace(level, space.leastBytes(), space.unclaimedBytes(), reserve, space.stateOnlyBytes(),
                space.logOnlyBytes(), data.logFile().toFile().length(), isOneDisk, releasableBytes, releasedBytes, shortage != null);
        usedPercent = volumes.usedPercent(space);
        logChange(before, space);
    }

    private void logChange(DiskSpace before, DiskSpace now) {
        long freeMegabytes = now.leastBytes() / MEBIBYTE;
        if (now.isLow() && !before.isLow()) {
            Events.error(LOG, EventTag.SPACE, "The disk is nearly full: {} MB free in {}. Free up disk space or delete znodes "
                    + "(diskReserveBytes={}; another {} MB are needed for merges and deletes)",
                    freeMegabytes, directories, now.reserveBytes(), now.claimedBytes() / MEBIBYTE);
        } else if (!now.isLow() && before.isLow()) {
            Events.info(LOG, EventTag.SPACE, "Disk space has recovered, {} MB free", freeMegabytes);
        }
    }

    @Override
    public void close() {
        thread.interrupt();
        reserveKeeper.close();
    }
}

package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.SimulationFailure.require;

import java.util.stream.IntStream;
import org.lockstep.files.DiskSpace;
import org.lockstep.files.FileSystemId;
import org.lockstep.replica.disk.Positions;
import org.lockstep.replica.space.FreeSpace;
import org.lockstep.replica.space.ReserveFileUse;
import org.lockstep.replica.space.WatchedDisk;
import org.lockstep.state.StateDoesNotFitException;
import org.lockstep.state.sessions.DiskLevel;

/**
 * The space on a machine's disk, which is unlimited until a run gives it a size. The log, the state, an incoming copy
 * and the reserve file use it up. The log never shrinks, and the server's measurements lag behind.
 *
 * <p>Every run fails if a server
 *
 * <ul>
 *   <li>leaves no space for a vote, or writes more than fits, which would end a real process;
 *   <li>begins to catch up on its reserve, or releases its reserve file, although the others' data cannot fit;
 *   <li>deletes its state for a copy that then does not fit.
 * </ul>
 */
final class Volume implements WatchedDisk {
    private static final long UNLIMITED = Long.MAX_VALUE;
    private static final long MEASUREMENT_NANOS = 50 * World.MILLI;
    private static final long VOTE_BYTES = 64 << 10;
    /** Servers estimate each other's states, and learn of changes a moment late. */
    private static final long TOLERANCE_BYTES = 1 << 20;

    /** In one of so many runs, no log is kept for servers that are away. */
    private static final int SCARCE_SEEDS = 10;

    private static final FileSystemId STATE_FILE_SYSTEM = new FileSystemId(1, "zfs", "tank/state");
    private static final FileSystemId OTHER_POOL = new FileSystemId(2, "zfs", "other/log");
    private static final long NEVER = Long.MIN_VALUE / 2;

    private final Simulation simulation;
    private final Machine machine;
    private long sizeBytes = UNLIMITED;
    private long reserveBytes = FreeDisk.RESERVE_BYTES;
    private long fullReserveFileBytes;
    private long reserveFileBytes;
    private ReserveFileUse reserveFileUse = ReserveFileUse.KEEP;
    private boolean hasReleasedReserveFile;
    private boolean hasHadSize;
    private boolean holdsState = true;
    private boolean holdsLog = true;
    private FileSystemId logFileSystem = STATE_FILE_SYSTEM;
    private long logDiskBytes = UNLIMITED / 2;
    private long logBytes;
    private long importBytes;
    private long lastOfferBytes;
    /** The size of the copy for which the state was deleted; 0 once a copy has begun. */
    private long replacementBytes;

    private long caughtUpBytes;
    private long caughtUpAt = NEVER;
    private long measuredAt = NEVER;
    private DiskSpace space = DiskSpace.UNLIMITED;
    private FreeSpace measurement = FreeSpace.UNLIMITED;
    private Runnable levelListener = () -> {};

    Volume(Simulation simulation, Machine machine) {
        this.simulation = simulation;
        this.machine = machine;
    }

    /** Before the first start. The reserve file is as large as the reserve. */
    void format(long newSizeBytes, long newReserveBytes) {
        reserveBytes = newReserveBytes;
        fullReserveFileBytes = newReserveBytes;
        reserveFileBytes = newReserveBytes;
        resize(newSizeBytes);
    }

    /** From now on this is the disk of {@code dataLogDir}, and the state has an unlimited one. */
    void moveStateAway() {
        holdsState = false;
        logFileSystem = OTHER_POOL;
    }

    /** From now on this is the disk of {@code dataDir}, and the log has an unlimited one. */
    void moveLogAway() {
        holdsLog = false;
        logFileSystem = OTHER_POOL;
    }

    /** The same, but the log's disk has only this much free space. */
    void moveLogAway(long freeBytes) {
        moveLogAway();
        logDiskBytes = logFileBytes() + freeBytes;
    }

    /** From now on the log has a file system of its own, which takes its space from this disk too. */
    void moveLogToAnotherDataset() {
        logFileSystem = new FileSystemId(2, "zfs", "tank/log");
    }

    /** Another program takes or frees space. */
    void leaveFree(long bytes) {
        resize(bytes == UNLIMITED ? UNLIMITED : usedBytes() + bytes);
    }

    private void resize(long bytes) {
        sizeBytes = bytes;
        hasHadSize |= isLimited();
        measuredAt = NEVER;
    }

    boolean hasHadSize() {
        return hasHadSize;
    }

    private boolean isLimited() {
        return sizeBytes != UNLIMITED;
    }

    private long usedBytes() {
        long stateBytes = holdsState ? machine.stored().bytes() + importBytes : 0;
        return (holdsLog ? logFileBytes() : 0) + stateBytes + reserveFileBytes;
    }

    long logFileBytes() {
        logBytes = Math.max(logBytes, machine.disk().bytes());
        return logBytes;
    }

    long freeBytes() {
        return isLimited() ? sizeBytes - usedBytes() : UNLIMITED;
    }

    private long logFreeBytes() {
        return holdsLog ? freeBytes() : logDiskBytes - logFileBytes();
    }

    // ---- what the server sees

    @Override
    public FreeSpace freeSpace() {
        measureIfDue();
        return measurement;
    }

    @Override
    public boolean isScarce() {
        return simulation.config().seed() % SCARCE_SEEDS == 0 || diskSpace().isExhausted();
    }

    @Override
    public void setLevelListener(Runnable listener) {
        levelListener = listener;
    }

    DiskSpace diskSpace() {
        measureIfDue();
        return space;
    }

    private void measureIfDue() {
        DiskLevel before = measurement.level();
        if (!isLimited()) {
            space = DiskSpace.UNLIMITED;
            measurement = FreeSpace.UNLIMITED;
        } else if (simulation.world().now() - measuredAt >= MEASUREMENT_NANOS) {
            measuredAt = simulation.world().now();
            growReserveFile();
            long stateFreeBytes = holdsState ? freeBytes() : UNLIMITED / 2;
            space = space.next(stateFreeBytes, logFreeBytes(), reserveBytes, DiskSpace.Usage.NONE);
            measurement = new FreeSpace(
                    space.isLow() ? DiskLevel.LOW : DiskLevel.NORMAL,
                    space.leastBytes(),
                    space.unclaimedBytes(),
                    reserveBytes,
                    space.stateOnlyBytes(),
                    space.logOnlyBytes(),
                    logFileBytes(),
                    STATE_FILE_SYSTEM.sharesSpaceWith(logFileSystem),
                    releasableBytes(),
                    fullReserveFileBytes - reserveFileBytes,
                    false);
        }
        if (measurement.level() != before) {
            levelListener.run();
        }
    }

    // ---- the reserve file

    long reserveFileBytes() {
        return reserveFileBytes;
    }

    /** Whether a running server has ever asked for that. */
    boolean hasReleasedReserveFile() {
        return hasReleasedReserveFile;
    }

    /** The server opens its data directory. */
    void open(boolean hasWholeImport) {
        levelListener = () -> {};
        reserveFileUse = ReserveFileUse.KEEP;
        importBytes = hasWholeImport ? importBytes : 0;
        caughtUpAt = NEVER;
        measuredAt = NEVER;
        if (freeBytes() < reserveFileBytes - reserveFileBytes / 4) {
            reserveFileBytes /= 4;
        }
    }

    @Override
    public void setReserveFileUse(ReserveFileUse use) {
        reserveFileUse = use;
        if (use == ReserveFileUse.RELEASE) {
            hasReleasedReserveFile = true;
            long releasedBytes = releasableBytes();
            reserveFileBytes -= releasedBytes;
            require(
                    releasedBytes == 0 || !isOutgrown(),
                    "server %d releases its reserve file for data that cannot fit%n%s",
                    machine.serverId(),
                    simulation);
        }
        growReserveFile();
    }

    private long releasableBytes() {
        return Math.max(0, reserveFileBytes - fullReserveFileBytes / 4);
    }

    private void growReserveFile() {
        if (reserveFileUse == ReserveFileUse.GROW && reserveFileBytes < fullReserveFileBytes) {
            long spareBytes = Math.max(0, freeBytes() - space.comfortableBytes());
            reserveFileBytes += Math.min(fullReserveFileBytes - reserveFileBytes, spareBytes);
        }
    }

    // ---- writes

    /** To be called after each write. */
    void written() {
        require(
                Math.min(freeBytes(), logFreeBytes()) >= VOTE_BYTES,
                "server %d fills its disk, so it cannot vote, and exits%n%s",
                machine.serverId(),
                simulation);
    }

    /** To be called before slots are written from outside the view. */
    void beforeCatchUp(long bytes) {
        caughtUpBytes += bytes;
        boolean begins = simulation.world().now() - caughtUpAt > World.SECOND;
        caughtUpAt = simulation.world().now();
        if (begins && isLimited() && freeBytes() - (fullReserveFileBytes - reserveFileBytes) < reserveBytes / 2) {
            require(!isOutgrown(), "server %d begins to store what cannot fit%n%s", machine.serverId(), simulation);
        }
    }

    /** All that was written from outside the view, in all attempts. */
    long caughtUpBytes() {
        return caughtUpBytes;
    }

    /** Whether the state of every running server that is ahead of this one is too large for this disk. */
    private boolean isOutgrown() {
        long othersBytes = IntStream.rangeClosed(1, simulation.servers())
                .mapToObj(simulation::machine)
                .filter(other -> other.isUp() && other != machine && isBehind(other))
                .mapToLong(
                        other -> Math.min(other.stored().bytes(), other.state().approximateDataSize()))
                .min()
                .orElse(0);
        return holdsState && othersBytes - machine.state().approximateDataSize() - TOLERANCE_BYTES > freeBytes();
    }

    private boolean isBehind(Machine other) {
        return Positions.ofMark(other.stored().mark())
                        .compareTo(machine.replica().status().applied())
                > 0;
    }

    /** Decides as the real store does, and takes the space at once. */
    void beginImport(byte[] mark, long bytes) {
        importBytes = 0;
        lastOfferBytes = bytes;
        long marginBytes = diskSpace().transferMarginBytes();
        if (bytes + marginBytes > freeBytes()) {
            if (replacementBytes > 0 && bytes <= replacementBytes + marginBytes) {
                // In a step of its own, because the receiver would take the failure for that of the transfer.
                simulation.world().after(0, () -> {
                    throw new SimulationFailure("server " + machine.serverId()
                            + " has deleted its state for a copy that does not fit\n" + simulation);
                });
            }
            long ownBytes = machine.stored().bytes();
            boolean fitsInstead = ownBytes > 0 && bytes + space.replacementMarginBytes() - ownBytes <= freeBytes();
            throw new StateDoesNotFitException("the disk is too small", mark, fitsInstead);
        }
        importBytes = bytes;
        replacementBytes = 0;
    }

    void endImport() {
        importBytes = 0;
    }

    /** The server deletes its state in favour of the last one that it was offered. */
    void stateDiscarded() {
        replacementBytes = lastOfferBytes;
    }
}

package org.lockstep.log.sim;

import com.codahale.metrics.MetricRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.lockstep.directory.FileCheck;
import org.lockstep.ensemble.core.LogFailedException;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.files.DataFiles;
import org.lockstep.files.FeatureLevelMark;
import org.lockstep.files.NoSpaceException;
import org.lockstep.log.sim.History.Transfer;
import org.lockstep.log.sim.Scheduler.Step;
import org.lockstep.replica.disk.Positions;
import org.lockstep.state.IncomingState;
import org.lockstep.state.StateDoesNotFitException;
import org.lockstep.store.StateFiles;
import org.lockstep.store.StateStore;
import org.lockstep.store.common.ReceivedState;
import org.lockstep.store.lsm.TableFiles;
import org.lockstep.store.upgrade.Conversion;
import org.lockstep.store.upgrade.OldFiles;

/** The state of one {@link StorageProcess}: its recovery, checkpoints and merges, and states from other servers. */
final class StateThreads implements AutoCloseable {
    private static final long RESERVE_BYTES = 64 << 20;

    private final Random random;
    private final Workload workload;
    private final VolatileDisk disk;
    private final History history;
    /** Where this is low, runs pile up. */
    private final double mergeShare;

    private DataFiles directory;
    private StateStore state;
    private boolean awaitsTransfer;
    private Runnable pendingFetch;
    private long nanos;

    StateThreads(Random random, Workload workload, VolatileDisk disk, History history) {
        this.random = random;
        this.workload = workload;
        this.disk = disk;
        this.history = history;
        mergeShare = random.nextDouble();
        awaitsTransfer = random.nextInt(4) == 0;
    }

    void recover(DataFiles opened) {
        directory = opened;
        Violation.require(
                Files.notExists(directory.manifestFile())
                        || FeatureLevelMark.read(directory.path().getParent()) >= FeatureLevelMark.TABLES,
                "an older release would overlook the tables");
        Conversion.run(directory, workload.tableLimits());
        takeReceivedState();
        if (history.isDiscarding) {
            copyIfBlank();
        }
        open();
        if (history.nextState != null && history.nextState.position().equals(Positions.ofMark(state.mark()))) {
            history.checkpointed();
        }
        history.nextState = null;
        history.state.verify(state);
        state.check();
        requireNoLeak();
        if (state.mark() != null && random.nextInt(10) == 0) {
            discardAndCopy();
        }
    }

    private void open() {
        state = new StateStore(directory, workload.tableLimits(), this::nanoTime, new MetricRegistry());
    }

    /** As a server does whose disk has no space for two states. The copy happens to be of the same position. */
    private void discardAndCopy() {
        discard();
        copyIfBlank();
        open();
        history.state.verify(state);
    }

    void discard() {
        close();
        history.isDiscarding = true;
        try {
            StateFiles.discard(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void copyIfBlank() {
        open();
        boolean isBlank = state.mark() == null;
        requireNoLeak();
        if (isBlank) {
            List<byte[]> chunks = history.state.chunks(64 << 10);
            try (IncomingState copy = state.receive(chunks.get(0))) {
                chunks.subList(1, chunks.size()).forEach(copy::write);
            } catch (StateDoesNotFitException e) {
                throw new UncheckedIOException(new IOException("No space left for a state"));
            }
        }
        close();
        if (isBlank) {
            StateFiles.received(directory).activate();
        }
        history.isDiscarding = false;
    }

    private long nanoTime() {
        nanos += TimeUnit.MILLISECONDS.toNanos(random.nextInt(1 << random.nextInt(14)));
        return nanos;
    }

    private void takeReceivedState() {
        boolean isWanted = history.received != null && history.transfer != Transfer.BEGUN;
        try (ReceivedState found = StateFiles.received(directory)) {
            if (found != null && isWanted) {
                history.transfer = Transfer.ACTIVATING;
                found.activate();
            } else if (found != null) {
                StateFiles.discardReceived(directory);
            }
        }
        if (isWanted) {
            Violation.require(history.transfer == Transfer.ACTIVATING, "a received state is lost");
            history.state = history.received;
            history.nextState = null;
        }
        history.received = null;
    }

    void requireNoLeak() {
        try {
            List<Path> files = TableFiles.list(directory);
            long bytes =
                    files.stream().mapToLong(file -> file.toFile().length()).sum();
            Violation.require(
                    bytes == state.usedBytes()
                            && OldFiles.list(directory.manifestFile()).isEmpty(),
                    "a file has leaked: %s",
                    StateFiles.list(directory).stream().map(Path::getFileName).toList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** @param stable the position up to which slots may be applied, or null */
    Step nextOnCheckpointThread(Position stable) {
        if (random.nextInt(4) == 0) {
            reportFreeBytes(disk.freeBytes());
        }
        if (random.nextInt(100) == 0) {
            return new Step(() -> history.state.verify(state), false);
        }
        if (state.isMergeDue() && random.nextDouble() < mergeShare) {
            return new Step(state::mergeStep, false);
        }
        return isAhead(stable) ? new Step(() -> checkpoint(stable), false) : null;
    }

    private void reportFreeBytes(long bytes) {
        state.updateDiskSpace(bytes, bytes, RESERVE_BYTES, 0, 1);
    }

    FileCheck newFileCheck() {
        return new FileCheck(directory, state::restoreDeleted, state::diskSpace);
    }

    /** Leaves only this much of the disk free beyond what the server keeps for itself. */
    void leaveSpareBytes(long bytes) {
        reportFreeBytes(RESERVE_BYTES);
        disk.setFreeBytes(keptBytes() + bytes);
    }

    private long keptBytes() {
        return state.diskSpace().claimedBytes() + state.diskSpace().comfortableBytes();
    }

    void requireReserve() {
        Violation.require(disk.freeBytes() >= keptBytes(), "the reserve is in use");
    }

    private void mergeStep() {
        state.mergeStep();
        history.state.verify(state);
    }

    /** For a disk on which they never end. */
    void mergeSome() {
        for (int steps = 0; steps < 10 && state.isMergeDue(); steps++) {
            mergeStep();
        }
    }

    void mergeAll() {
        for (int steps = 0; state.isMergeDue(); steps++) {
            Violation.require(steps < 1000, "merges do not end");
            mergeStep();
        }
    }

    /** Requires that the stored state has all up to {@code stable}. */
    void requireCheckpoint(Position stable) {
        Violation.require(!isAhead(stable), "the checkpoint is still not written");
        history.state.verify(state);
    }

    /** Runs the fetch that was made the last time, perhaps for files or a state that are gone by now. */
    private void fetch() {
        if (pendingFetch != null) {
            pendingFetch.run();
            Violation.require(!state.isPinned() && !state.health().isDamaged(), "a fetch has left a trace");
        }
        pendingFetch = state.fetches().ofSubtree("/", 1);
    }

    private boolean isAhead(Position stable) {
        return stable != null && stable.compareTo(history.state.position()) > 0;
    }

    void checkpoint(Position stable) {
        List<Slot> slots = history.log.between(history.state.position(), stable);
        Slot last = slots.get(Math.min(slots.size(), workload.maxSlotsPerCheckpoint()) - 1);
        history.nextState = history.stateAt(last.position());
        try {
            state.writeWithoutMerging(history.nextState);
        } catch (LogFailedException e) {
            if (NoSpaceException.behind(e) == null) {
                throw e;
            }
            history.nextState = null; // it is tried again, and no crash may bring it back meanwhile
            return;
        }
        history.checkpointed();
        fetch();
    }

    /** Some processes receive another server's state, which the next process activates. */
    Step nextOnTransferThread(Position stable) {
        return awaitsTransfer && isAhead(stable) ? new Step(() -> receive(stable), false) : null;
    }

    void receive(Position end) {
        history.received = history.stateAt(end);
        history.transfer = Transfer.BEGUN;
        List<byte[]> chunks = history.received.chunks(1 << 10 << random.nextInt(8));
        int arriving = random.nextInt(4) == 0 ? 1 + random.nextInt(chunks.size()) : chunks.size();
        try (ReceivedState copy = StateFiles.receive(directory, workload.tableLimits(), chunks.get(0))) {
            chunks.subList(1, arriving).forEach(copy::write);
        }
        if (arriving == chunks.size()) {
            history.transfer = Transfer.COMPLETE;
            awaitsTransfer = false;
        }
    }

    @Override
    public void close() {
        StateStore open = state;
        state = null;
        if (open != null) {
            open.close();
        }
    }
}

package org.lockstep.replica.checkpoint;

import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.lockstep.replica.disk.CheckpointStore;
import org.lockstep.replica.disk.Checkpointer;
import org.lockstep.replica.settings.ReplicaOptions;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.wire.MemoryShare;

/** Measures what waits for the disk, and says when no more may be taken in because the heap or the disk would fill. */
@NullMarked
public final class Backlog {
    /** How far a backlog may grow past the point at which it is worked off in the background. */
    private static final int GROWTH_FACTOR_MAX = 4;
    /** No backlog takes more than one in this many bytes of the heap. It is there twice: as slots, and in the state. */
    private static final int HEAP_PARTS = 8;
    /** Servers report only that their disk is low. This is the budget of one that has a reserve of 64 MiB left. */
    private static final long LOW_DISK_BUDGET_BYTES = 8 << 20;
    /** The size of a multi's operation on a short path. */
    private static final int MIN_OPERATION_BYTES = 20;

    /** The recursive removals of all servers together may take one in this many bytes of the heap. */
    private static final int HEAP_PARTS_FOR_REMOVALS = 3;

    private static final long OUTSTANDING_BYTES_MAX = 64L << 20;

    private final StateMachine state;
    private final CheckpointStore store;
    private final Checkpointer checkpointer;
    private final LogFlushes flushes;
    private final ReplicaOptions options;
    private final long unwrittenBytesMax;
    private final long outstandingBytesMax;
    /** At least the bytes of this server's multis that are not applied yet. */
    private long multiBytes;

    private BooleanSupplier anyDiskIsLow = () -> false;

    Backlog(
            StateMachine state,
            CheckpointStore store,
            Checkpointer checkpointer,
            LogFlushes flushes,
            ReplicaOptions options) {
        this.state = state;
        this.store = store;
        this.checkpointer = checkpointer;
        this.flushes = flushes;
        this.options = options;
        unwrittenBytesMax = limitOf(options.checkpointBytes(), options.heapBytes());
        outstandingBytesMax = Math.min(OUTSTANDING_BYTES_MAX, MemoryShare.SUBMITTED_WRITES.ofHeap(options.heapBytes()));
    }

    /** The limit of a backlog that is worked off from {@code workedOffBytes} on. */
    static long limitOf(long workedOffBytes, long heapBytes) {
        return GROWTH_FACTOR_MAX * Math.min(workedOffBytes, heapBytes / HEAP_PARTS / GROWTH_FACTOR_MAX);
    }

    /**
     * All servers may submit their share at the same moment, and a member applies them without a checkpoint between.
     */
    public long removalShareBytes(int servers) {
        return options.heapBytes() / HEAP_PARTS_FOR_REMOVALS / servers;
    }

    /** What the end of a session may take in one step if no other large one is running. */
    public long sessionEndBytesMax() {
        return MemoryShare.defaultLimit(options.heapBytes());
    }

    public int outstandingCountMax() {
        return options.outstandingMax();
    }

    /** As {@code Replica.setAnyDiskIsLow}. */
    public void setAnyDiskIsLow(BooleanSupplier value) {
        anyDiskIsLow = value;
    }

    boolean isAnyDiskLow() {
        return anyDiskIsLow.getAsBoolean();
    }

    /** How much of the heap the requests that are not applied yet may take. */
    public long outstandingBytesMax() {
        return outstandingBytesMax;
    }

    /** How much of the heap the changes that no checkpoint has written may take. */
    public long changedBytesMax() {
        return MemoryShare.changesBeside(
                state.journal().bytes(), state.watchBytes() + state.ephemeralBytes(), options.heapBytes());
    }

    /** Whether deleting all ephemerals would exceed {@link #changedBytesMax}. A few small slots can do that. */
    public boolean ephemeralsMayFillHeap() {
        return (long) state.ephemeralCount() * StateMachine.MIN_CHANGE_BYTES > changedBytesMax();
    }

    /** How much of the disk those changes may need. Checkpoints get smaller as the disk fills, so they always fit. */
    public long diskBudgetBytes() {
        return store.changeBytesMax();
    }

    private long diskNeedBytes() {
        return checkpointer.unwrittenBytes() + state.changedBytes() + store.copiedBytes(state.changedNodes());
    }

    /** Whether fsyncs or checkpoints cannot keep up, so that neither requests nor slots may be taken in. */
    public boolean isBehind() {
        return flushes.isBehind()
                || checkpointer.unwrittenBytes() >= unwrittenBytesMax
                || state.changedBytes() + checkpointer.compactionBytes() >= changedBytesMax()
                || diskNeedBytes() >= diskBudgetBytes();
    }

    /** Writes that can be refused leave the last quarter of each limit to deletes, sessions and writes in flight. */
    boolean isNearlyBehind() {
        return checkpointer.unwrittenBytes() >= unwrittenBytesMax / 4 * 3
                || state.changedBytes() + checkpointer.compactionBytes() >= changedBytesMax() / 4 * 3
                || diskNeedBytes() >= diskBudgetBytes() / 4 * 3;
    }

    /** A checkpoint begins when any backlog has reached half of its limit. */
    boolean needsCheckpoint() {
        return checkpointer.bytesSinceLast() > Math.min(options.checkpointBytes(), unwrittenBytesMax / 2)
                || checkpointer.isIdle()
                        && (state.changedBytes() > changedBytesMax() / 2 || diskNeedBytes() > diskBudgetBytes() / 2);
    }

    /** Whether another slot might not fit until a checkpoint or the pending merges have ended. */
    boolean isTooLargeForNextSlot() {
        return Math.max(diskNeedBytes(), checkpointer.compactionBytes()) >= diskBudgetBytes() || removalsMayFillHeap();
    }

    /** The limit on received bytes does not bound what recursive removals and ending sessions leave on the heap. */
    private boolean removalsMayFillHeap() {
        return (state.keeperExtensions().isActive() || ephemeralsMayFillHeap())
                && state.changedBytes() >= MemoryShare.CHANGES.ofHeap(options.heapBytes());
    }

    /** This server submits a request, after {@code outstandingBytes} of others that are not applied yet. */
    public void submitted(int bytesOfMulti, long outstandingBytes) {
        multiBytes = Math.min(multiBytes, outstandingBytes) + bytesOfMulti;
    }

    /** Whether this server's requests may need a whole budget. Every member applies them, even if it is behind. */
    public boolean isOverDiskBudget(int outstandingCount, long outstandingBytes) {
        int operations = outstandingCount + (int) (Math.min(multiBytes, outstandingBytes) / MIN_OPERATION_BYTES);
        long budgetBytes = diskBudgetBytes();
        if (anyDiskIsLow.getAsBoolean()) {
            budgetBytes = Math.min(budgetBytes, Math.min(LOW_DISK_BUDGET_BYTES, store.lowPeerChangeBytesMax()));
        }
        return outstandingBytes + store.copiedBytes(operations) >= budgetBytes;
    }
}

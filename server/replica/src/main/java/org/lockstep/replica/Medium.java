package org.lockstep.replica;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.fsync.FlushPlan;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.replica.disk.CheckpointStore;
import org.lockstep.replica.disk.Checkpointer;
import org.lockstep.replica.disk.LogRetention;
import org.lockstep.replica.disk.LogSide;
import org.lockstep.replica.disk.Positions;
import org.lockstep.replica.loop.FatalHandler;
import org.lockstep.replica.loop.MainLoop;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.wire.MemoryShare;

/**
 * What of this server's log and state is on the medium: the backlog of the background flush, the checkpoints, and the slots that
 * are let go when a checkpoint has passed them. On the main event loop.
 */
final class Medium {
    /** How far a backlog may grow past the point at which it is worked off in the background. */
    private static final int BACKLOG_FACTOR_MAX = 4;
    /** And no backlog takes more than one in so many bytes of the heap: what was applied is there as slots, and in the state. */
    private static final int HEAP_PARTS = 8;
    /** Bulk data counts towards a checkpoint with one byte in this many. */
    private static final int BULK_DISCOUNT = 16;
    /** Servers tell each other only that their disk is low. This is the budget of one that has the default reserve left. */
    private static final long LOW_DISK_BUDGET_BYTES = 8 << 20;
    /** The size of a multi's operation on a short path. */
    private static final int MIN_OPERATION_BYTES = 20;

    private final StateMachine state;
    private final CheckpointStore store;
    private final LogSide log;
    private final ReplicaOptions options;
    private final boolean observer;
    private final BooleanSupplier isAheadOfLog;
    private final BooleanSupplier mustWait;
    private final Runnable roomMade;
    private final long unflushedBytesMax;
    private final long unwrittenBytesMax;
    private final Checkpointer checkpointer;
    private FsyncPolicy policy;
    private FlushPlan<Position> flushes;
    private final List<Position> holds = new ArrayList<>();
    private Position flushed = Position.START;
    private final LogRetention retention;
    private Incarnation incarnation;
    private ViewRecord view;
    private long installedViewId;
    private long weighedBulkBytes;
    /** At least the bytes of this server's multis that are not applied yet. */
    private long multiBytes;
    private BooleanSupplier roomIsScarce = () -> false;
    private BooleanSupplier anyDiskIsLow = () -> false;

    /**
     * @param observer whether this server is never in a view
     * @param isAheadOfLog outside every view: whether the state holds what the log has not heard of yet
     * @param mustWait whether no checkpoint may begin now: a slot is half applied, or the log is to have something first that
     *     only an older state would find out again
     * @param roomMade runs when {@link #isBehind} may no longer hold
     */
    Medium(MainLoop loop, StateMachine state, CheckpointStore store, LogSide log, ReplicaOptions options, boolean observer,
            BooleanSupplier isAheadOfLog, BooleanSupplier mustWait, Runnable roomMade, FatalHandler fatal) {
        this.state = state;
        this.store = store;
        this.log = log;
        this.options = options;
        this.observer = observer;
        this.isAheadOfLog = isAheadOfLog;
        this.mustWait = mustWait;
        this.roomMade = roomMade;
        this.retention = new LogRetention(options.logKeptBytes());
        this.checkpointer = new Checkpointer("lockstep-checkpoint", loop, state, store, options.checkpointMillis(), this::letGo,
                this::makeRoom, fatal);
        this.unflushedBytesMax = backlogMax(options.maxUnsyncedBytes(), options.heapBytes());
        usePolicy(options.policy());
        this.unwrittenBytesMax = backlogMax(options.checkpointBytes(), options.heapBytes());
    }

    private void usePolicy(FsyncPolicy next) {
        policy = next;
        flushes = new FlushPlan<>(next, Math.min(options.maxUnsyncedBytes(), unflushedBytesMax / 2));
    }

    private static long backlogMax(long workedOffBytes, long heapBytes) {
        long heapPart = heapBytes / HEAP_PARTS;
        return BACKLOG_FACTOR_MAX * Math.min(workedOffBytes, heapPart / BACKLOG_FACTOR_MAX);
    }

    /** This incarnation goes on from now on in {@code view}, or outside when that is null. */
    void setIncarnation(Incarnation incarnation, ViewRecord inView) {
        this.incarnation = incarnation;
        view = inView;
        usePolicy(ViewRecord.policyOf(inView, options.policy())); // everything is fsynced when a view or an incarnation begins
    }

    /** The log has installed this view, or none. */
    void setInstalled(ViewRecord installed) {
        installedViewId = installed == null ? 0 : installed.viewId();
    }

    /** As {@link Replica#setRoomIsScarce}. */
    void setRoomIsScarce(BooleanSupplier value) {
        roomIsScarce = value;
    }

    /** As {@link Replica#setAnyDiskIsLow}. */
    void setAnyDiskIsLow(BooleanSupplier value) {
        anyDiskIsLow = value;
    }

    long changedBytesMax() {
        return MemoryShare.changesBeside(state.journal().bytes(), options.heapBytes());
    }

    /** True when the medium cannot keep up, and the heap or the disk would fill with what waits for it. */
    boolean isBehind() {
        return flushes.unflushedBytes() >= unflushedBytesMax || checkpointer.unwrittenBytes() >= unwrittenBytesMax
                || state.changedBytes() + checkpointer.compactionBytes() >= changedBytesMax()
                || diskNeedBytes() >= diskBudgetBytes();
    }

    /**
     * Whether the next slot must wait for a checkpoint or for merges, or the checkpoint after it might not fit. A member never waits,
     * because the others' writes in flight are limited. Outside a view nobody waits for this server, so any number of slots can
     * arrive at once.
     */
    boolean mustCheckpointFirst() {
        return view == null && (Math.max(diskNeedBytes(), checkpointer.compactionBytes()) >= diskBudgetBytes() || removalsMayFillHeap());
    }

    /** The limit on received bytes does not bound what recursive removals leave on the heap. */
    private boolean removalsMayFillHeap() {
        return state.keeperExtensions().isActive() && state.changedBytes() >= MemoryShare.CHANGES.ofHeap(options.heapBytes());
    }

    /** How much of the disk the unwritten changes may need. Checkpoints get smaller as the disk fills, so they always fit. */
    long diskBudgetBytes() {
        return store.changeBytesMax();
    }

    /** This server submits a request, after {@code outstandingBytes} of others that are not applied yet. */
    void submitted(int bytesOfMulti, long outstandingBytes) {
        multiBytes = Math.min(multiBytes, outstandingBytes) + bytesOfMulti;
    }

    /** Whether this server's outstanding requests may need a whole budget. Every member applies them, even while {@link #isBehind}. */
    boolean isOverDiskBudget(int outstandingCount, long outstandingBytes) {
        int operations = outstandingCount + (int) (Math.min(multiBytes, outstandingBytes) / MIN_OPERATION_BYTES);
        long budgetBytes = Math.min(diskBudgetBytes(), anyDiskIsLow.getAsBoolean() ? LOW_DISK_BUDGET_BYTES : Long.MAX_VALUE);
        return outstandingBytes + store.copiedBytes(operations) >= budgetBytes;
    }

    private long diskNeedBytes() {
        return checkpointer.unwrittenBytes() + state.changedBytes() + store.copiedBytes(state.changedNodes());
    }

    /** A slot of so many bytes is applied. */
    void applied(int bytes) {
        if (view != null) { // outside nothing is secured here
            flushes.secured(bytes);
        }
        checkpointer.noteApplied(weigh(bytes));
        retention.applied(bytes);
    }

    /**
     * What the slot that was just applied counts towards the next checkpoint. Checkpointing {@link StateMachine#bulkBytes bulk data}
     * as often as other data would write most of it a second time, so it counts for less while the disk has room for the longer log.
     */
    private int weigh(int slotBytes) {
        int bulk = (int) Math.min(slotBytes, state.bulkBytes() - weighedBulkBytes);
        weighedBulkBytes = state.bulkBytes();
        boolean discounted = bulk > 0 && log.hasRoomForLargeWrites() && !roomIsScarce.getAsBoolean();
        return discounted ? slotBytes - bulk + bulk / BULK_DISCOUNT : slotBytes;
    }

    /** The log was asked for a flush up to {@code upTo}, which covers all that is applied, and so many bytes that will be. */
    void flushAsked(Position upTo, long stableBytes) {
        flushes.requested(upTo, stableBytes);
    }

    /** The log is flushed up to {@code upTo}. */
    void flushed(Position upTo) {
        flushed = upTo.compareTo(flushed) > 0 ? upTo : flushed;
        flushes.flushed(flushed);
        checkpointer.onFlushed(flushed);
        makeRoom();
    }

    private void makeRoom() {
        log.takeHeldBack();
        roomMade.run();
    }

    /** {@code durable}: slots have got to the medium; a checkpoint may wait for that. */
    void logMoved() {
        if (!policy.isLazy() && checkpointer.isWaiting()) {
            checkpointer.onFlushed(flushedHere());
        }
    }

    /** The place up to which this log has flushed all that is applied. */
    private Position flushedHere() {
        Position here = policy.isLazy() ? flushed : incarnation.core().flushedUpTo();
        return here.compareTo(flushed) > 0 ? here : flushed;
    }

    /** The state stands at {@code applied}: flushes and writes what has become too much. */
    void workOff(Position applied) {
        if (flushes.isDue()) {
            incarnation.requestFlush(applied);
        }
        if (hasEnoughForCheckpoint() || checkpointer.isIdle()
                && (state.changedBytes() > changedBytesMax() / 2 || diskNeedBytes() > diskBudgetBytes() / 2)) {
            checkpoint(applied);
        } else if (checkpointer.isDueEarly()) {
            retention.checkpointComesEarly();
            checkpoint(applied);
        }
    }

    private boolean hasEnoughForCheckpoint() {
        return checkpointer.bytesSinceLast() > Math.min(options.checkpointBytes(), unwrittenBytesMax / 2);
    }

    /** Writes the state as it stands now, at {@code applied}; when the log is flushed up to there, if it must be. */
    void checkpoint(Position applied) {
        if (mustWait.getAsBoolean() || view == null && isAheadOfLog.getAsBoolean()) {
            return; // at the next start the log would look older than the state
        }
        // Outside a view what is applied is stable: all members have it, and this log is not counted on.
        Position here = flushedHere();
        boolean atOnce = view == null || applied.compareTo(here) <= 0;
        checkpointer.begin(applied, atOnce ? applied : here);
        if (checkpointer.isIdle()) {
            log.checkpointSkipped();
        }
        if (!atOnce && policy.isLazy()) {
            incarnation.requestFlush(applied);
            incarnation.scheduleTurn();
        }
    }

    /** Where the state on the medium stands. */
    Position durableState() {
        return Positions.ofMark(state.mark());
    }

    /** Has {@code then} run when the state on the medium stands at {@code applied}; the log is flushed up to there. */
    void bringTo(Position applied, Runnable then) {
        flushed(applied);
        checkpointer.bringTo(applied, then);
    }

    /**
     * The state on the medium has reached {@code checkpointed}: slots before it go, unless somebody may still ask for them.
     * Outside every view the log may be what the next one is made of, and stays until the state has reached a later view; an
     * observer has only a copy, that nobody asks for.
     */
    private void letGo(Position checkpointed) {
        retention.limitTo(store.extraLogBytesMax());
        if (view != null) {
            int members = view.members().size();
            retention.checkpointed(checkpointed);
            boolean awaitsNobody = members == view.voters().size() || roomIsScarce.getAsBoolean();
            Position needless = retention.floor(awaitsNobody, members == 1, incarnation.core().neededByFollowers(), holds);
            Position flushedByAll = incarnation.core().flushedByMembers();
            log.deleteBelow(needless.compareTo(flushedByAll) < 0 ? needless : flushedByAll);
        } else if (observer) {
            log.deleteBelow(checkpointed);
        } else if (checkpointed.viewId() > installedViewId) {
            retention.checkpointed(checkpointed);
            log.deleteBelow(retention.floor(roomIsScarce.getAsBoolean(), false, null, holds));
        }
    }

    /** How much log may be held for a state transfer. */
    long heldBytesMax() {
        return store.extraLogBytesMax();
    }

    /** Keeps what follows {@code from} in the log until the answer is run. */
    Runnable hold(Position from) {
        holds.add(from);
        return () -> holds.remove(from);
    }

    /** No other checkpoint begins: {@link #stop} follows. */
    void end() {
        checkpointer.end();
    }

    /** Waits for the checkpoint being written, if any, and ends its thread. Not on the main event loop. */
    void stop() throws InterruptedException {
        checkpointer.stop();
    }

    /** With everything else ended and the log flushed: writes what is left, so that the next start has nothing to apply. */
    void writeLast(Position applied) {
        checkpointer.writeLast(applied);
    }
}

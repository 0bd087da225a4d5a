package org.lockstep.replica.checkpoint;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.replica.apply.Applier;
import org.lockstep.replica.disk.CheckpointStore;
import org.lockstep.replica.disk.Checkpointer;
import org.lockstep.replica.disk.LogRetention;
import org.lockstep.replica.disk.LogSide;
import org.lockstep.replica.disk.Positions;
import org.lockstep.replica.loop.FatalHandler;
import org.lockstep.replica.loop.MainLoop;
import org.lockstep.replica.settings.ReplicaOptions;
import org.lockstep.replica.view.RunningCore;
import org.lockstep.state.machine.StateMachine;

/**
 * Decides when the state is written, and resumes what waited for that. {@link Checkpointer} writes it once the log is
 * fsynced that far, and {@link LogTrimmer} then shortens the log. On the main event loop.
 */
@NullMarked
public final class Checkpoints {
    /** Bulk data counts towards a checkpoint with one byte in this many. */
    private static final int BULK_DISCOUNT = 16;

    private final RunningCore current;
    private final StateMachine state;
    private final CheckpointStore store;
    private final Applier applier;
    private final LogSide log;
    private final LogFlushes flushes;
    private final LogRetention retention;
    private final LogTrimmer trimmer;
    private final Runnable roomMade;
    private final Checkpointer checkpointer;
    private final Backlog backlog;
    private final CheckpointSchedule schedule;
    private final boolean hasFixedInterval;
    /** The view that this incarnation has begun as a member. */
    private @Nullable ViewRecord view;

    private long weighedBulkBytes;
    private boolean slotWaits;

    /** @param roomMade runs when {@link Backlog#isBehind} may no longer hold */
    public Checkpoints(
            MainLoop loop,
            RunningCore current,
            StateMachine state,
            CheckpointStore store,
            Applier applier,
            LogSide log,
            LogFlushes flushes,
            LogRetention retention,
            LogTrimmer trimmer,
            ReplicaOptions options,
            Runnable roomMade,
            FatalHandler fatal) {
        this.current = current;
        this.state = state;
        this.store = store;
        this.applier = applier;
        this.log = log;
        this.flushes = flushes;
        this.retention = retention;
        this.trimmer = trimmer;
        this.roomMade = roomMade;
        hasFixedInterval = options.checkpointMillis() != ReplicaOptions.CHECKPOINTS_AS_NEEDED;
        schedule = new CheckpointSchedule(loop::nanoTime, state, retention);
        checkpointer = new Checkpointer(loop, state, applier::mark, store, this::trimLog, this::resume, fatal);
        backlog = new Backlog(state, store, checkpointer, flushes, options);
    }

    public Backlog backlog() {
        return backlog;
    }

    /** Only for {@code ReplicaShutdown}. */
    public Checkpointer checkpointer() {
        return checkpointer;
    }

    /** The position of the state on disk. */
    public Position durableState() {
        return Positions.ofMark(state.mark());
    }

    /** This server goes on as a member of {@code next}, or outside any view if that is null. */
    public void enter(@Nullable ViewRecord next) {
        view = next;
        flushes.usePolicyOf(next);
    }

    /**
     * Whether the next slot must wait for a checkpoint or for merges. A member never waits, because the others' writes
     * in flight are limited. Outside a view nobody waits for this server, so any number of slots can arrive at once.
     */
    public boolean holdsNextSlot() {
        slotWaits = !applier.isInSlot() && view == null && backlog.isTooLargeForNextSlot();
        return slotWaits;
    }

    /** A slot of that size has been applied. */
    public void applied(int bytes) {
        if (view != null) { // only a member appends to the log
            flushes.applied(bytes);
        }
        checkpointer.noteApplied(weigh(bytes));
        retention.applied(bytes);
    }

    /**
     * Checkpointing {@link StateMachine#bulkBytes bulk data} as often as other data would write most of it a second
     * time, so it counts for less while the disk has space for the longer log.
     */
    private int weigh(int slotBytes) {
        int bulk = (int) Math.min(slotBytes, state.bulkBytes() - weighedBulkBytes);
        weighedBulkBytes = state.bulkBytes();
        return bulk > 0 && trimmer.hasRoomForLongerLog() ? slotBytes - bulk + bulk / BULK_DISCOUNT : slotBytes;
    }

    /** Starts the fsync or checkpoint that is due. */
    public void workOff() {
        flushes.requestIfDue(applier.applied());
        if (backlog.needsCheckpoint()) {
            tryBegin();
        }
        if (lacksSpace() && backlog.isNearlyBehind()) {
            store.refuseWrites();
        }
    }

    /** Whether no checkpoint can be written at present. */
    public boolean lacksSpace() {
        return checkpointer.lacksSpace();
    }

    /** A time slice has ended in the middle of a slot. */
    public void sliceEnded() {
        schedule.sliceEnded();
    }

    /** To be called every {@link ReplicaOptions#checkpointTimerMillis}. */
    public void tick() {
        if (hasFixedInterval || !isOrdinaryMember() || !schedule.mayPostpone()) {
            request();
        } else if (!current.isStopping()) {
            checkpointer.skip();
            log.checkpointSkipped();
        }
    }

    /**
     * A restart judges a disk by the view of its checkpoint, and a standby's by the checkpoint itself. And only
     * a checkpoint frees space on a low disk.
     */
    private boolean isOrdinaryMember() {
        return view != null
                && durableState().viewId() == view.viewId()
                && !backlog.isAnyDiskLow()
                && !trimmer.isRoomScarce();
    }

    private void trimLog(Position checkpointed) {
        trimmer.trimBehind(checkpointed, view, schedule.neededByMembers());
    }

    /** Begins a checkpoint as soon as no slot is half applied, unless one is under way. */
    public void request() {
        if (applier.isInSlot()) {
            applier.whenWhole(this::request);
        } else if (!current.isStopping()) {
            tryBegin();
        }
    }

    /** Begins a checkpoint if one may begin at this moment. */
    public void tryBegin() {
        schedule.requested();
        if (log.hasUnstoredLosses()
                || applier.isInSlot()
                || view == null && current.followed().isAhead()) {
            return; // at the next start the log would look older than the state
        }
        if (view == null && log.hasUnstoredView()) {
            return; // after a crash, nothing would tell which history the state has followed
        }
        // Outside a view what is applied is stable: all members have it, and nobody relies on this log.
        Position applied = applier.applied();
        Position flushed = flushes.flushedUpTo();
        boolean atOnce = view == null || applied.compareTo(flushed) <= 0;
        if (checkpointer.isIdle()) {
            schedule.begun(applied);
        }
        checkpointer.begin(applied, atOnce ? applied : flushed);
        if (checkpointer.isIdle()) {
            log.checkpointSkipped();
        }
        if (!atOnce && flushes.isLazy()) {
            current.requestFlush(applied);
            current.scheduleTurn();
        }
    }

    /** Runs {@code then} when a checkpoint has all that is applied, or {@link #lacksSpace}. The log must be fsynced. */
    public void writeAll(Runnable then) {
        Position applied = applier.applied();
        logFlushed(applied);
        checkpointer.bringTo(applied, then);
    }

    /** An fsync that was asked for has covered the log up to there. */
    public void logFlushed(Position upTo) {
        checkpointer.onFlushed(flushes.completed(upTo));
        resume();
    }

    /** Under {@code durable} every slot is fsynced, and a checkpoint may have waited for the latest. */
    public void logAdvanced() {
        if (!flushes.isLazy() && checkpointer.isWaiting()) {
            checkpointer.onFlushed(flushes.flushedUpTo());
        }
    }

    /** An fsync or checkpoint has ended. Starts the next, because no delivery would while slots are held back. */
    private void resume() {
        log.takeHeldBack();
        if (!current.isStopping()) {
            workOff();
        }
        if (current.isRunning() && current.followed().isBehind()) {
            current.followed().flush();
        }
        if (slotWaits) {
            current.scheduleTurn();
        }
        roomMade.run();
    }
}

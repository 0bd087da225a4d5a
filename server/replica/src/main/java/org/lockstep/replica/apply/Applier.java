package org.lockstep.replica.apply;

import java.util.ArrayDeque;
import java.util.function.IntConsumer;
import java.util.function.ObjLongConsumer;
import org.lockstep.ensemble.core.AppliedSlots;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.replica.disk.LostWrites;
import org.lockstep.replica.disk.Positions;
import org.lockstep.state.BatchReader;
import org.lockstep.state.Command;
import org.lockstep.state.Turn;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.requests.Reply;
import org.lockstep.state.sessions.SessionOwner;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies slots to the state machine, in order, and knows where it stands. */
public final class Applier implements AppliedRequest {
    private static final Logger LOG = LoggerFactory.getLogger(Applier.class);

    private final StateMachine state;
    private final BatchReader batch = new BatchReader();
    private final Command command = new Command();
    private final Reply reply = new Reply();
    private Position applied;
    private final AppliedSlots.Tracker slots;
    private final LostWrites lostWrites;
    private final Runnable lossesFound;
    private final ObjLongConsumer<Position> slotApplied;
    private final IntConsumer ownApplied;
    private final DeadlyRequests deadly;
    private long decidedViewId;
    private boolean sawSync;
    /** Null but while a slot of this server is applied. */
    private SlotInFlight ownSlot;
    /** How many of those who wait for {@link #ownSlot} have had their place. */
    private int ownPlaces;
    private boolean inSlot;
    private final ArrayDeque<Runnable> awaitingWhole = new ArrayDeque<>();

    /**
     * @param state as of its last checkpoint
     * @param lostWrites is told what a view that begins has forgotten
     * @param lossesFound runs when it was told something: that is to be kept
     * @param slotApplied told of each finished slot, with the clock reading that it carries
     * @param ownApplied told of each own request, before its turn: how many bytes it had
     * @param deadly is told what is being applied, and says what is left out
     */
    public Applier(StateMachine state, LostWrites lostWrites, Runnable lossesFound, ObjLongConsumer<Position> slotApplied,
            IntConsumer ownApplied, DeadlyRequests deadly) {
        this.state = state;
        applied = Positions.ofMark(state.mark());
        slots = new AppliedSlots.Tracker(Positions.slotsOf(state.mark()));
        this.lostWrites = lostWrites;
        this.lossesFound = lossesFound;
        this.slotApplied = slotApplied;
        this.ownApplied = ownApplied;
        this.deadly = deadly;
    }

    /** The place of the last slot applied; while one is being applied, its place. */
    public Position applied() {
        return applied;
    }

    public AppliedSlots appliedSlots() {
        return StateViews.withEndOfView(state, slots.get());
    }

    /** The newest view that this server knows to be decided. */
    public void setDecidedViewId(long viewId) {
        decidedViewId = viewId;
    }

    /** The mark for a checkpoint of the state as it is now. */
    public byte[] mark() {
        return state.featureLevel() >= SharedSettings.LEVEL_APPLIED_SLOTS ? Positions.toMark(appliedSlots()) : Positions.toMark(applied);
    }

    /** A view begins; everything before it is applied. */
    public void view(ViewRecord view) {
        long zxid = state.baseOf(view.viewId());
        // Disks that claim to hold everything may have lost unsynced data. If they have not, no client has seen the gap.
        if (isRestart(view) && zxid > state.lastZxid()) {
            lostWrites.add(state.lastZxid(), zxid);
            lossesFound.run();
            if (ViewRecord.hasHistories(view)) {
                state.noteDisconnected(owner -> hasEnded(owner, view));
            }
            if (view.isRestore() && !state.isFollower()) {
                state.condemnSessions(owner -> owner.equals(SessionOwner.NOBODY) || hasEnded(owner, view));
            }
            Position before = deadly.lastApplied();
            if (before.viewId() == view.baseViewId() && before.compareTo(applied) > 0) {
                LOG.warn("This server had applied the log up to {}, but it now ends at {}: acknowledged writes after zxid 0x{} are lost",
                        before, applied, Long.toHexString(state.lastZxid()));
            }
        }
        StateViews.begin(state, view);
    }

    /** Whether that process certainly has kept no client through this restart. A standby or an observer may have. */
    private static boolean hasEnded(SessionOwner owner, ViewRecord restart) {
        MemberId member = restart.memberOn(owner.serverId());
        return !owner.equals(SessionOwner.NOBODY) && (member == null ? restart.isRestore() : member.incarnation() != owner.incarnation());
    }

    private static boolean isRestart(ViewRecord view) {
        return view.origin() == ViewRecord.Origin.RESTART || !view.keepsEverything();
    }

    /** Applies a slot that the log hands out; {@code own} as in {@link #begin(Slot, SlotInFlight)}. */
    public void slot(Slot slot, SlotInFlight own) {
        begin(slot, own, true);
        goOn(Turn.ENDLESS);
    }

    /** As {@link #slot}, but stops before a request that follows {@code zxid}. Returns whether it finished the slot. */
    boolean slotUpTo(Slot slot, long zxid) throws MalformedRecordException {
        begin(slot, null, true);
        while (nextCommand()) {
            if (state.lastZxid() >= zxid) {
                return false;
            }
            applyCommand(Turn.ENDLESS);
            commandApplied();
        }
        return goOn(Turn.ENDLESS);
    }

    /**
     * {@code slot} is the next; {@link #goOn} applies it.
     *
     * @param own who waits for its requests, when it is a slot of this server; else null
     */
    public void begin(Slot slot, SlotInFlight own) {
        begin(slot, own, false);
    }

    private void begin(Slot slot, SlotInFlight own, boolean again) {
        if (inSlot || slot.position().compareTo(applied) <= 0) {
            throw new IllegalStateException("slot " + slot.position() + " is out of order after " + applied);
        }
        applied = slot.position();
        slots.add(applied, decidedViewId);
        inSlot = true;
        ownSlot = own;
        ownPlaces = 0;
        sawSync = false;
        deadly.slotBegins(applied, again);
        try {
            batch.wrap(slot.payload(), 0, slot.payload().length);
        } catch (MalformedRecordException e) {
            throw noBatch(e);
        }
    }

    /** Whether a slot is begun and not finished: the state is at no place of the order then. */
    public boolean isInSlot() {
        return inSlot;
    }

    /** Runs {@code task} when no slot is half applied: now, or in {@link #runAwaitingWhole}. */
    public void whenWhole(Runnable task) {
        if (inSlot) {
            awaitingWhole.add(task);
        } else {
            task.run();
        }
    }

    public void runAwaitingWhole() {
        while (!awaitingWhole.isEmpty() && !inSlot) {
            awaitingWhole.remove().run();
        }
    }

    /** The slot that is begun and not finished, if it is of this server; else null. */
    public SlotInFlight ownSlot() {
        return ownSlot;
    }

    /** What was written to clients is about to leave. */
    public void outputLeaves() {
        if (state.isFiring()) {
            deadly.mayBeKnown();
        }
    }

    /** Whether there was a {@code sync} in the last slot. */
    public boolean sawSync() {
        return sawSync;
    }

    /** Applies the slot that is begun, as far as {@code turn} goes; true when it is finished. */
    public boolean goOn(Turn turn) {
        try {
            while (state.isHalfApplied() || nextCommand()) {
                if (!applyCommand(turn)) {
                    return false;
                }
                commandApplied();
                if (turn.isOver(0) && batch.hasNext()) { // stopping after the last would waste the next turn
                    return false;
                }
            }
        } catch (MalformedRecordException e) {
            throw noBatch(e);
        }
        inSlot = false;
        ownSlot = null;
        deadly.slotEnds();
        slotApplied.accept(applied, batch.timeMillis());
        return true;
    }

    private IllegalStateException noBatch(MalformedRecordException e) {
        return new IllegalStateException("slot " + applied + " does not hold a valid batch: " + e.getMessage()
                + "; its checksum is correct, so it was written by another version", e);
    }

    /** The reads that stand before it are answered. They end no turn: more would join them between two, and the slot never end. */
    private boolean nextCommand() throws MalformedRecordException {
        while (ownSlot != null && ownSlot.isLocalRead(ownPlaces)) {
            ownSlot.pending(ownPlaces++).onPlace(null);
        }
        boolean more = batch.next(command);
        if (ownSlot != null && more != ownPlaces < ownSlot.pendingCount()) {
            throw new IllegalStateException("slot " + applied + " does not hold the number of requests that were sent in it");
        }
        return more;
    }

    private boolean applyCommand(Turn turn) {
        if (state.isHalfApplied()) {
            return state.goOn(command, reply, turn);
        }
        if (command.opcode == OpCode.COMPARE_DIGEST) {
            return true; // from an older release, which reaches no verdict without a digest from every member
        }
        sawSync |= command.opcode == OpCode.SYNC;
        if (deadly.deaths() > 1) {
            tellOfDeaths();
        }
        deadly.begins();
        if (command.leftOut || deadly.isLeftOut()) {
            LOG.error("Request {} is skipped: {}", deadly.next(), RequestText.of(command));
            state.leaveOut(command, reply);
            return true;
        }
        return state.apply(batch.timeMillis(), command, reply, turn);
    }

    private void commandApplied() {
        deadly.ends();
        if (ownSlot != null) {
            ownApplied.accept(command.idsLength() + command.bodyLength());
            ownSlot.pending(ownPlaces++).onPlace(reply);
        }
    }

    private void tellOfDeaths() {
        LOG.error("Server crashed {} times in a row while applying request {}: {}", deadly.deaths(),
                deadly.next(), RequestText.of(command));
        if (!command.leftOut && !deadly.isLeftOut()) {
            LOG.error("Applying the request again, because it may have succeeded before. If this server crashes again, give it "
                    + "more memory; or stop all servers, add leaveOutRequests={} to the configuration of each, and start them",
                    deadly.next());
        }
    }

    @Override
    public String text() {
        return RequestText.of(command);
    }

    @Override
    public long orderedNanos() {
        return ownSlot.sealedNanos;
    }

    @Override
    public long securedNanos() {
        return ownSlot.securedNanos;
    }

    public StateMachine state() {
        return state;
    }

    /** The writes that the applied views have cut off. */
    public LostWrites lostWrites() {
        return lostWrites;
    }
}

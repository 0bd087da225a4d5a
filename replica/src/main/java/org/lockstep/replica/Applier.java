package org.lockstep.replica;

import java.util.function.IntConsumer;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.replica.disk.LostWrites;
import org.lockstep.state.BatchReader;
import org.lockstep.state.Command;
import org.lockstep.state.Reply;
import org.lockstep.state.StateMachine;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies slots to the state machine, in order, and knows where it stands. */
final class Applier implements MemberLog.Visitor, AppliedRequest {
    private static final Logger LOG = LoggerFactory.getLogger(Applier.class);

    private final StateMachine state;
    private final BatchReader batch = new BatchReader();
    private final Command command = new Command();
    private final Reply reply = new Reply();
    private Position applied;
    private final LostWrites lostWrites;
    private final Runnable lossesFound;
    private final DigestCheck digests;
    private final JuteReader body = new JuteReader();
    private final IntConsumer ownApplied;
    private final DeadlyRequests deadly;
    private boolean sawSync;
    private int replayCount;
    /** Null but while a slot of this server is applied. */
    private SlotInFlight ownSlot;

    /**
     * @param applied where {@code state} stands in the order
     * @param lostWrites is told what a view that begins has forgotten
     * @param lossesFound runs when it was told something: that is to be kept
     * @param digests compares this state with that of the others
     * @param ownApplied told of each own request, before its turn: how many bytes it had
     * @param deadly is told what is being applied, and says what is left out
     */
    Applier(StateMachine state, Position applied, LostWrites lostWrites, Runnable lossesFound, DigestCheck digests, IntConsumer ownApplied,
            DeadlyRequests deadly) {
        this.state = state;
        this.applied = applied;
        this.lostWrites = lostWrites;
        this.lossesFound = lossesFound;
        this.digests = digests;
        this.ownApplied = ownApplied;
        this.deadly = deadly;
    }

    /** The place of the last slot applied; while one is being applied, its place. */
    Position applied() {
        return applied;
    }

    /** A view begins; everything before it is applied. */
    @Override
    public void view(ViewRecord view) {
        long zxid = state.baseOf(view.viewId());
        if (!view.keepsEverything() && zxid > state.lastZxid()) {
            lostWrites.add(state.lastZxid(), zxid);
            lossesFound.run();
        }
        state.beginView(view.viewId(), view.rosterVersion());
    }

    /** Applies a slot that the log hands out, for which nobody here waits. */
    @Override
    public void slot(Slot slot) {
        apply(slot, null, true);
        replayCount++;
    }

    /** How many slots were read from the log and applied since this was asked last. */
    int takeReplayCount() {
        int count = replayCount;
        replayCount = 0;
        return count;
    }

    /**
     * Applies {@code slot}.
     *
     * @param own who waits for its requests, when it is a slot of this server; else null
     * @return whether a {@code sync} is in it
     */
    boolean apply(Slot slot, SlotInFlight own) {
        return apply(slot, own, false);
    }

    private boolean apply(Slot slot, SlotInFlight own, boolean again) {
        if (slot.position().compareTo(applied) <= 0) {
            throw new IllegalStateException("slot " + slot.position() + " comes behind " + applied + ", out of order");
        }
        applied = slot.position();
        sawSync = false;
        byte[] payload = slot.payload();
        deadly.slotBegins(applied, again);
        try {
            batch.wrap(payload, 0, payload.length);
            if (own == null) {
                while (batch.next(command)) {
                    applyCommand();
                }
            } else {
                ownSlot = own;
                for (int i = 0; i < own.pendingCount(); i++) {
                    applyOwn(own, i);
                }
                ownSlot = null;
            }
        } catch (MalformedRecordException e) {
            throw new IllegalStateException("slot " + slot.position() + " holds no batch: " + e.getMessage()
                    + "; its checksum is right, so it was written by another version", e);
        }
        deadly.slotEnds();
        if (digests.isDue()) {
            digests.note(state.digest());
        }
        return sawSync;
    }

    private void applyCommand() throws MalformedRecordException {
        if (command.opcode == OpCode.COMPARE_DIGEST) {
            if (!digests.hear(applied.rank(), command.body(body))) {
                throw new StateDiffersException(applied);
            }
            deadly.ends();
            return;
        }
        sawSync |= command.opcode == OpCode.SYNC;
        if (deadly.deaths() > 1) {
            tellOfDeaths();
        }
        deadly.begins();
        if (command.leftOut || deadly.isLeftOut()) {
            LOG.error("Request {} is left out: {}", deadly.next(), RequestText.of(command));
            state.leaveOut(command, reply);
        } else {
            state.apply(batch.timeMillis(), command, reply);
        }
        deadly.ends();
    }

    private void tellOfDeaths() {
        LOG.error("This server has come to its end {} times in a row while it applied request {}, which is: {}", deadly.deaths(),
                deadly.next(), RequestText.of(command));
        if (!command.leftOut && !deadly.isLeftOut()) {
            LOG.error("It is applied once more, as it may have succeeded before. Should this server end again, give it more "
                    + "memory; or stop all servers, add leaveOutRequests={} to the configuration of each, and start them",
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

    private void applyOwn(SlotInFlight own, int i) throws MalformedRecordException {
        if (own.isLocalRead(i)) {
            own.pending(i).onPlace(null);
            return;
        }
        if (!batch.next(command)) {
            throw new IllegalStateException("slot " + applied + " holds fewer requests than were sent in it");
        }
        applyCommand();
        ownApplied.accept(command.idsLength() + command.bodyLength());
        own.pending(i).onPlace(reply);
    }
}

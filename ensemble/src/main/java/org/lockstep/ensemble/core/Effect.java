package org.lockstep.ensemble.core;

import java.util.List;

/** What the driver must do after a step, in the order given. */
public sealed interface Effect {
    /** Send when the record {@code afterRecord} is on the medium; 0: at once. To itself as well: the driver loops it back. */
    record Send(int serverId, Message message, long afterRecord) implements Effect {}

    /**
     * Put the slot into the log; {@code EnsembleMember.secured} when the death of this process cannot take it any more, and under
     * {@code durable} {@code EnsembleMember.flushed(Position)} when it is on the medium. Slots are secured in the order given.
     */
    record Secure(Slot slot) implements Effect {}

    /**
     * Lazy policies: put the <i>stable prefix</i> of the log up to this place on the medium; {@code EnsembleMember.flushed}
     * then.
     */
    record Flush(long viewId, long upTo) implements Effect {}

    /** Put everything secured on the medium, behind all that was asked before; {@code EnsembleMember.flushedAll} then. */
    record FlushAll(long token) implements Effect {}

    /** Store and flush the voter's memory; {@code EnsembleMember.recordStored} then. */
    record Store(long recordNumber, AcceptorRecord value) implements Effect {}

    /**
     * In one transaction make the log that of {@code view}, written by {@code as}, and flush it; {@link
     * EnsembleMember#recordStored} then. The base comes from the log itself, cut above {@code cut}, or from what was staged,
     * or is empty.
     */
    record Install(long recordNumber, ViewRecord view, MemberId as, Base base, Trim cut) implements Effect {}

    /** Where the base of an installed view comes from. */
    enum Base { LOG, STAGED, EMPTY }

    /**
     * Apply the slot to the state machine.
     *
     * @param own it is what {@code EnsembleMember.submit} was given at this process; own slots are delivered in the order of
     *     the submits, each once
     */
    record Deliver(Slot slot, boolean own) implements Effect {}

    /**
     * A view begins at this member; everything before it was delivered, or is in the log just installed when {@code
     * fromDisk}.
     */
    record BeginView(ViewRecord view, boolean fromDisk) implements Effect {
        /**
         * Whether a server that joins from standby keeps its clients. Whatever it has submitted is then either in the base, where
         * the driver finds it by its bytes, or will never be ordered: the driver submits that again, in order, before anything else.
         */
        public boolean keepsClients() {
            return ViewRecord.allowsStandby(view);
        }
    }

    /**
     * This member is not in {@code view}, and goes on serving its clients as a standby. What it has submitted is still delivered
     * as its own, once and in order; the rest of its old view comes as to a follower.
     */
    record Standby(ViewRecord view) implements Effect {}

    /** Everything delivered up to this place is on the medium of every member of the view: barriers up to here are complete. */
    record FlushedEverywhere(long viewId, long upTo) implements Effect {}

    /**
     * Follower (learner, observer): the view begins here, decided, and everything before it was delivered. The state machine is
     * told; the process is no member of the view.
     */
    record FollowView(ViewRecord view) implements Effect {}

    /**
     * Observer: what is applied here stands in the midst of this view, whose beginning this process has not seen. Comes before
     * it serves.
     */
    record StandsIn(ViewRecord view) implements Effect {}

    /**
     * Follower: what this process has applied is no use, or too old: copy the state of {@code feederId} as it stands at some
     * place of the order, and begin again with it as after a restart ({@link Recovered#applied}), which drops the clients; {@link
     * EnsembleMember#stateNotFetched} when it cannot be had. Another one of these, or {@link StopFetching}, ends the copying under
     * way.
     */
    record FetchState(int feederId, long stream) implements Effect {}

    /** The copy that {@link FetchState} began is not needed any more, and must not replace the own state. */
    record StopFetching() implements Effect {}

    /**
     * Feeder: read what follows {@code after} from the log, views and slots, up to and including {@code upTo} and about {@code
     * bytesMax} bytes, at least one slot; {@code EnsembleMember.logRead} then, or {@code EnsembleMember.logTooShort}.
     */
    record ReadLog(int followerId, long stream, Position after, Position upTo, int bytesMax) implements Effect {}

    /**
     * Read slots of the view that {@code lacking} names, from this process's log: those that it has, of each sender behind {@code
     * has} and up to {@code end}, in any order that keeps each sender's, a few megabytes at most; {@link
     * EnsembleMember#missingRead}
     * then.
     */
    record ReadMissing(int serverId, Message.Lacking lacking) implements Effect {}

    /**
     * Send the joiner the base of the value, from this member's log cut by the value's trim. The coordinator asks again until the
     * joiner is ready: an equal request that is being served needs no second stream.
     *
     * @param fromCopy whether to read the copy instead of the log
     */
    record SendTransfer(Message.TransferRequest request, Trim cut, boolean fromCopy) implements Effect {}

    /**
     * Write what was transferred beside the log and flush it; {@code EnsembleMember.staged} then. Staging adds: what was
     * staged for another value of the same view is kept until a view is installed. (All values share the base of the view
     * before and its slots, and differ in the trim.) For a value that only a few accepted may come back in a later ballot,
     * after another one was staged. If this process is the value's source, it stages what its own copy holds.
     */
    record Stage(Message.Transfer transfer) implements Effect {}

    /**
     * This incarnation is out of the decided view: drop its clients, answer nothing, start anew as another incarnation, and tell
     * that one {@code exclusions} ({@code EnsembleMember.setExclusions}).
     */
    record Excluded(ViewRecord view, int exclusions) implements Effect {}

    /**
     * Cut off from a majority (true), or no more (false): a cut-off server refuses clients. Who is outside every view begins cut
     * off. An observer is so until it has caught up with a feeder. So is a voter that a broken link keeps out of the view: it
     * serves as an observer does then. See {@link BeginView#keepsClients} for what becomes of these clients when it joins.
     */
    record CutOff(boolean value) implements Effect {}

    /**
     * Some members are owed the own row, and nobody's request hangs on it: call {@code EnsembleMember.payRows} a millisecond from
     * now. It may have gone along with something else by then.
     */
    record OweRows() implements Effect {}

    /**
     * These are the other servers from here on: connect to those that are new, and stop dialing those that are gone.
     *
     * @param addresses ascending by their ids; a server whose address no {@link Roster} has told is missing
     */
    record Peers(List<PeerAddress> addresses) implements Effect {
        public Peers {
            addresses = List.copyOf(addresses);
        }
    }

    /** Something for the log of the server. */
    record Note(String text, boolean isWarning) implements Effect {}
}

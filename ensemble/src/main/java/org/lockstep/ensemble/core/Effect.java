package org.lockstep.ensemble.core;

import java.util.List;

/** What the driver must do after a step, in the order given. Effects come in three families, besides notes. */
public sealed interface Effect {
    /** Concerns other servers, and is done at once. */
    sealed interface Network extends Effect {}

    /** Is done by the log, in order; the core is told when it is. */
    sealed interface Log extends Effect {}

    /** Concerns the state or the clients, and is done in order with the deliveries, possibly later. */
    sealed interface Apply extends Effect {}

    /** Send when the record {@code afterRecord} is on the medium; 0: at once. To itself as well: the driver loops it back. */
    record Send(int serverId, Message message, long afterRecord) implements Network {}

    /**
     * Put the slot into the log; {@code EnsembleMember.secured} when the death of this process cannot take it any more, and under
     * {@code durable} {@code EnsembleMember.logDone} when it is on the medium. Slots are secured in the order given.
     */
    record Secure(Slot slot) implements Log {}

    /**
     * Lazy policies: put the <i>stable prefix</i> of the log up to this place on the medium; {@code EnsembleMember.logDone}
     * then.
     */
    record Flush(long viewId, long upTo) implements Log {}

    /**
     * Fsyncs every appended slot, after all earlier effects. {@code EnsembleMember.logDone} reports the completion.
     *
     * @param isProbe whether to commit something in any case, which shows how fast the disk is
     */
    record FlushAll(long token, boolean isProbe) implements Log {}

    /** Store and flush the voter's memory; {@code EnsembleMember.logDone} then. */
    record Store(long recordNumber, AcceptorRecord value) implements Log {}

    /**
     * In one transaction make the log that of {@code view}, written by {@code as}, and flush it; {@link
     * EnsembleMember#logDone} then. The base comes from the log itself, cut at the view's trim, or from what was staged,
     * or is empty.
     */
    record Install(long recordNumber, ViewRecord view, MemberId as, Base base) implements Log {}

    /** Where the base of an installed view comes from. */
    enum Base { LOG, STAGED, EMPTY }

    /**
     * Apply the slot to the state machine.
     *
     * @param own it is what {@code EnsembleMember.submit} was given at this process; own slots are delivered in the order of
     *     the submits, each once
     */
    record Deliver(Slot slot, boolean own) implements Apply {}

    /**
     * A view begins at this member; everything before it was delivered, or is in the log just installed when {@code
     * fromDisk}.
     */
    record BeginView(ViewRecord view, boolean fromDisk) implements Apply {}

    /** Everything delivered up to this place is on the medium of every member of the view: barriers up to here are complete. */
    record FlushedEverywhere(long viewId, long upTo) implements Apply {}

    /**
     * Follower (learner, observer): the view begins here, decided, and everything before it was delivered. The state machine is
     * told; the process is no member of the view.
     */
    record FollowView(ViewRecord view) implements Apply {}

    /**
     * Observer: what is applied here stands in the midst of this view, whose beginning this process has not seen. Comes before
     * it serves.
     */
    record StandsIn(ViewRecord view) implements Apply {}

    /**
     * Follower: what this process has applied is no use, or too old: copy the state of {@code feederId} as it stands at some
     * place of the order, and begin again with it as after a restart ({@link Recovered#applied}), which drops the clients; {@link
     * Input.FetchFailed} when it cannot be had. Another one of these, or {@link StopFetching}, ends the copying under
     * way.
     */
    record FetchState(int feederId, long stream) implements Network {}

    /** The copy that {@link FetchState} began is not needed any more, and must not replace the own state. */
    record StopFetching() implements Network {}

    /**
     * Feeder: read what follows {@code after} from the log, views and slots, up to and including {@code upTo} and about {@code
     * bytesMax} bytes, at least one slot; {@link Input.LogRead} then.
     */
    record ReadLog(int followerId, long stream, Position after, Position upTo, int bytesMax) implements Network {}

    /**
     * Read slots of the view that {@code lacking} names, from this process's log: those that it has, of each sender behind {@code
     * has} and up to {@code end}, in any order that keeps each sender's, a few megabytes at most; {@link
     * Input.MissingRead}
     * then.
     */
    record ReadMissing(int serverId, Message.Lacking lacking) implements Network {}

    /**
     * Send the joiner the base of the value, from this member's log cut by the value's trim. The coordinator asks again until the
     * joiner is ready: an equal request that is being served needs no second stream.
     *
     * @param fromCopy whether to read the copy instead of the log
     */
    record SendTransfer(Message.TransferRequest request, boolean fromCopy) implements Network {}

    /**
     * Write what was transferred beside the log and flush it; {@link Input.Staged} then. Staging adds: what was
     * staged for another value of the same view is kept until a view is installed. (All values share the base of the view
     * before and its slots, and differ in the trim.) For a value that only a few accepted may come back in a later ballot,
     * after another one was staged. If this process is the value's source, it stages what its own copy holds.
     */
    record Stage(Message.Transfer transfer) implements Network {}

    /**
     * The role has changed. Clients are served according to it from this point among the deliveries.
     *
     * <p>A member that leaves the view as a standby keeps its clients. What it has submitted is still delivered as its own, once and
     * in order. A process that joins gets this right after {@link BeginView}. If it served until then, whatever it has submitted is
     * either in the base, where the driver finds it by its bytes, or will never be ordered: the driver submits that again, first.
     *
     * @param cause a clause for operators
     * @param decided the newest view known to be decided, or null
     */
    record RoleChanged(Role previous, Role role, String cause, ViewRecord decided) implements Apply {
        public boolean joinsView() {
            return role.isInView() && !previous.isInView();
        }

        /** Whether a member goes on outside the view, as the same incarnation. */
        public boolean leavesView() {
            return previous.isInView() && role instanceof Role.Standby;
        }
    }

    /**
     * Some members are owed the own row: pass {@link Input.PayRows} after this delay.
     * It may have gone along with something else by then.
     */
    record OweRows(long delayNanos) implements Network {}

    /**
     * These are the other servers from here on: connect to those that are new, and stop dialing those that are gone.
     *
     * @param addresses ascending by their ids; a server whose address no {@link Roster} has told is missing
     */
    record Peers(List<PeerAddress> addresses) implements Network {
        public Peers {
            addresses = List.copyOf(addresses);
        }
    }

    /** Something for the log of the server. */
    record Note(String text, boolean isWarning) implements Effect {}
}

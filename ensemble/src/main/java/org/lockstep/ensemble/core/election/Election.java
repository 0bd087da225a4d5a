package org.lockstep.ensemble.core.election;

import org.lockstep.ensemble.core.Ballot;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Report;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.context.Context;
import org.lockstep.ensemble.core.steady.ActiveView;

/** This process's part in the election of the next view: its disk's vote, and its own attempt to coordinate, if it makes one. */
public final class Election {
    private final Context context;
    private final Acceptor acceptor;
    private Coordinator coordinator;
    private long roundMax;
    private int timeouts;

    public Election(Context context, Acceptor acceptor) {
        this.context = context;
        this.acceptor = acceptor;
        roundMax = acceptor.promised().round();
    }

    /** The view being elected. */
    public long viewId() {
        return acceptor.viewId();
    }

    /** Whether this disk has promised a ballot in this election. */
    public boolean hasPromised() {
        return !acceptor.promised().equals(Ballot.NONE);
    }

    public boolean coordinates() {
        return coordinator != null;
    }

    /** Begins an attempt of this process, in a ballot above all it has seen. */
    public void coordinate(ViewRecord previous, ViewChoice choice) {
        // A member that has restarted refuses the first round, so that is skipped unless the live ones can decide by themselves.
        long skipped = previous != null && !choice.membersSuffice() ? Ballot.FIRST_ROUND : 0;
        roundMax = Math.max(Math.max(roundMax, skipped), acceptor.promised().round()) + 1;
        Ballot ballot = new Ballot(roundMax, context.self.serverId(), context.self.incarnation());
        context.out.note("is coordinating view " + acceptor.viewId() + " in " + ballot);
        coordinator = new Coordinator(context, previous, ballot, choice, timeouts);
    }

    /** A view is decided: what was under way is over. */
    public void reset(ViewRecord decided) {
        coordinator = null;
        roundMax = 0;
        timeouts = 0;
        acceptor.reset(decided);
    }

    /** See {@link Acceptor#freeze}. */
    public void freeze(Report report) {
        acceptor.freeze(report);
    }

    /** Records the decided view on this disk. */
    public void storeDecided() {
        acceptor.storeDecided();
    }

    public void tick() {
        acceptor.retryAccept();
        if (coordinator != null) {
            coordinator.tick();
            context.schedule.unsettle();
        }
    }

    public void onPrepare(MemberId from, Message.Prepare prepare, ActiveView active) {
        acceptor.onPrepare(from.serverId(), prepare, active);
    }

    public void onAccept(MemberId from, Message.Accept accept, ActiveView active) {
        acceptor.onAccept(from.serverId(), accept, active);
    }

    public void onFlushedAll(long token, ActiveView active) {
        acceptor.onFlushedAll(token, active);
    }

    /** An acceptance may be waiting for a lease to be returned. */
    public void onLease(MemberId from, Message.Lease lease) {
        context.leases.onLease(from, lease);
        if (lease.asked() == 0 && lease.granted() == 0) {
            acceptor.retryAccept();
        }
    }

    /** An answer to the own attempt; answers in other elections say nothing. */
    public void onAnswer(MemberId from, Message.Answer answer) {
        if (coordinator == null || answer.viewId() != viewId()) {
            return;
        }
        switch (answer) {
            case Message.Promise promise -> coordinator.onPromise(from, promise);
            case Message.Accepted accepted -> coordinator.onAccepted(from, accepted);
            case Message.JoinReady ready -> coordinator.onJoinReady(from, ready);
            case Message.Refused refused -> {
                roundMax = Math.max(roundMax, refused.promised().round());
                coordinator.onRefused(refused.promised());
            }
        }
    }

    /** The view that the own attempt has decided, or null. */
    public ViewRecord decided() {
        return coordinator != null && coordinator.phase() == Proposer.Phase.DECIDED ? coordinator.value() : null;
    }

    /** Ends the own attempt as a failure. */
    public void giveUp() {
        coordinator = null;
    }

    /** Whether the own attempt has failed, so that the next should wait; says so once. */
    public boolean takeFailure() {
        if (coordinator == null || coordinator.phase() != Proposer.Phase.OVER) {
            return false;
        }
        timeouts += coordinator.ranOutOfTime() ? 1 : 0;
        boolean hasFailed = !coordinator.needsLaterRound();
        coordinator = null;
        return hasFailed;
    }
}

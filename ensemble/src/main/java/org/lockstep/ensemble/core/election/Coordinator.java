package org.lockstep.ensemble.core.election;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.lockstep.ensemble.core.Ballot;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.context.Context;
import org.lockstep.ensemble.core.election.Proposer.Phase;
import org.lockstep.ensemble.core.time.StallTimer;

/**
 * One attempt to elect the successor of a view: gather promises, choose ({@link ViewChoice}), bring joiners to hold the base,
 * have the value accepted. Several can run at once. {@link Proposer} makes that safe, and back-off by rank makes it rare.
 */
final class Coordinator {
    private static final int ROUND_TIMEOUTS = 4;
    /** A voter may arrive late, and then copy a state. */
    private static final int CHOICES_PER_VOTER = 2;

    private final Context context;
    private final ViewRecord previous;
    private final Ballot ballot;
    private final ViewChoice choice;
    private final Deadlines deadlines;
    private final StallTimer withMajority;
    private final Proposer proposer;
    private final Set<MemberId> chosenBefore = new HashSet<>();
    private long stageSince;
    private boolean ranOutOfTime;
    private boolean needsLaterRound;
    /** The value cuts the log, and no voter is known to have accepted it. */
    private boolean isNewCut;
    private long sentAt;

    Coordinator(Context context, ViewRecord previous, Ballot ballot, ViewChoice choice, int earlierTimeouts) {
        this.context = context;
        this.previous = previous;
        this.ballot = ballot;
        this.choice = choice;
        proposer = new Proposer(previous, ballot, context.options.bootstrapExpect());
        deadlines = new Deadlines(context, earlierTimeouts);
        withMajority = new StallTimer(context.running::now);
        sendAll(sparesStandbys());
    }

    /** How long a phase may take on fast disks, in nanoseconds. */
    static long longest(EnsembleOptions options) {
        return ROUND_TIMEOUTS * options.failureTimeoutNanos();
    }

    Phase phase() {
        return proposer.phase();
    }

    ViewRecord value() {
        return proposer.value();
    }

    /** Whether the attempt ended while it waited for a slow server. */
    boolean ranOutOfTime() {
        return ranOutOfTime;
    }

    /** Whether the attempt ended only because a restarted member refuses the first round. */
    boolean needsLaterRound() {
        return needsLaterRound;
    }

    private long viewId() {
        return previous == null ? 1 : previous.viewId() + 1;
    }

    private void chooseAgain() {
        isNewCut = false;
        proposer.withdraw();
        deadlines.phaseBegins();
    }

    /**
     * @param sparesStandbys whether to leave out the voters outside the view that have not promised. Such a vote would queue before
     *     the fsyncs that the voter needs to join, so it is asked only when the members do not answer.
     */
    private void sendAll(boolean sparesStandbys) {
        sentAt = context.now;
        if (!sparesStandbys) {
            deadlines.allAsked();
        }
        Message prepare = new Message.Prepare(viewId(), ballot, previous);
        Message accept = phase() == Phase.ACCEPT ? new Message.Accept(viewId(), ballot, value()) : null;
        for (int serverId : acceptors()) {
            if (sparesStandbys && previous.memberOn(serverId) == null && !proposer.hasPromised(serverId)) {
                continue;
            }
            boolean isAsked = accept != null && !proposer.acceptedBy().contains(serverId) && !waitsForSource(serverId);
            if (!isAsked || !proposer.hasPromised(serverId)) {
                // Also to who has promised: it tells rivals that somebody is at work, however long joiners take.
                context.out.send(serverId, prepare);
            }
            if (isAsked) {
                context.out.send(serverId, accept);
            }
        }
        if (phase() == Phase.STAGE) {
            requestTransfers();
        }
    }

    private boolean sparesStandbys() {
        if (phase() == Phase.GATHER) {
            return choice.membersSuffice() && !deadlines.areMembersLate();
        }
        return promisesSuffice() && (phase() == Phase.STAGE || !deadlines.areMembersLate());
    }

    /** Whether the voters that have promised can decide the value by themselves. */
    private boolean promisesSuffice() {
        return value().origin() == ViewRecord.Origin.SURVIVORS && value().voters().equals(previous.voters()) && choice.membersSuffice();
    }

    /**
     * A state that has passed a cut cannot begin the view, and a returning member can feed every state past it. So the source accepts
     * a cut first, and only while it holds the base and its state is within it. A voter that has accepted a cut keeps its state until
     * the view is decided. Every cut that can be decided therefore has a member that can begin it.
     */
    private boolean waitsForSource(int serverId) {
        return isNewCut && serverId != value().source().serverId();
    }

    /** Those who vote on this view, and, when it is known, on the next. */
    private Set<Integer> acceptors() {
        Set<Integer> ids = new TreeSet<>(context.electorate.voterIds());
        if (phase() == Phase.ACCEPT) {
            value().voters().forEach(voter -> ids.add(voter.serverId()));
        }
        return ids;
    }

    void tick() {
        if (phase() == Phase.DECIDED || phase() == Phase.OVER) {
            return;
        }
        boolean awaitsNeededServer = awaitsNeededServer();
        if (deadlines.isOwnDiskLate()) {
            context.diskPace.overtaken();
        }
        if (deadlines.isOwnDiskLate() || deadlines.isOver(awaitsNeededServer, phase() == Phase.STAGE || isNewCut)) {
            ranOutOfTime = awaitsNeededServer;
            proposer.giveUp();
            return;
        }
        if (context.now - sentAt >= context.options.resendNanos()) {
            sendAll(sparesStandbys());
            // Without a majority, every server knows by itself what is missing.
            withMajority.setWaiting(context.peers.hearsMajority());
            if (Math.min(withMajority.nanos(), deadlines.waitedInPhaseNanos()) > context.options.failureTimeoutNanos()) {
                context.obstacles.announce(new Message.Obstacle(viewId(), obstacle()));
            }
        }
        if (phase() == Phase.GATHER) {
            choose();
        } else if (phase() == Phase.STAGE && !awaitsNeededServer && (joinersAreLate() || joinersHaveStalled())) {
            dropUnready();
        }
    }

    private String obstacle() {
        if (phase() == Phase.STAGE) {
            return "servers " + proposer.joiners().stream().filter(proposer::isMissing).map(MemberId::serverId).toList()
                    + " have not stored the catch-up data from server " + value().source().serverId() + " yet";
        }
        return phase() == Phase.GATHER ? choice.obstacle() : "only servers " + proposer.acceptedBy() + " have accepted the view so far";
    }

    /**
     * Whether the attempt waits only for running servers without which there can be no view. Giving up on them would only start the
     * wait again, because a new ballot needs new fsyncs.
     */
    private boolean awaitsNeededServer() {
        if (!context.peers.hearsMajority()) {
            return false;
        }
        if (phase() == Phase.ACCEPT) {
            return !isNewCut || context.peers.hears(value().source());
        }
        if (phase() == Phase.GATHER) {
            return !proposer.hasQuorum() || !proposer.hasPromised(context.self.serverId());
        }
        List<MemberId> rest = value().members().stream().filter(member -> !proposer.isMissing(member)).toList();
        List<ViewChoice.Vote> promises = proposer.votes();
        return value().members().stream().allMatch(member -> context.peers.hears(member))
                && (proposer.isMissing(value().source())
                        || choice.without(value(), rest, promises) == null && !choice.hasSubstitute(value(), promises));
    }

    /**
     * Who was too late before gets twice the time, or a joiner that always needs a little more, for the handshakes of its stream say,
     * would never get in. Not more: the view stands still meanwhile, which the shortest sessions of the members must outlast, and the
     * other half of the attempt is needed for going on without it.
     */
    private boolean joinersAreLate() {
        long timeoutNanos = context.options.failureTimeoutNanos();
        return deadlines.waitedInPhaseNanos() > timeoutNanos && (deadlines.waitedNanos() > 2 * timeoutNanos
                || proposer.joiners().stream().noneMatch(joiner -> proposer.isMissing(joiner)
                        && context.penalties.hasFailedToJoin(joiner.serverId())));
    }

    /** Whether only joiners that have fallen silent are missing, and the view can go on without them. A second try gets more time. */
    private boolean joinersHaveStalled() {
        List<MemberId> missing = proposer.joiners().stream().filter(proposer::isMissing).toList();
        return value().origin() == ViewRecord.Origin.SURVIVORS && value().members().size() - missing.size() >= context.electorate.minView()
                && missing.stream().allMatch(joiner -> context.lagMeter.isStalled(joiner.serverId(), previous)
                        && !context.penalties.hasFailedToJoin(joiner.serverId()));
    }

    void onPromise(MemberId from, Message.Promise promise) {
        ViewChoice.Vote vote = new ViewChoice.Vote(from, promise);
        if (!proposer.addPromise(vote)) {
            return;
        }
        if (from.equals(context.self)) {
            deadlines.ownPromise();
        }
        if (proposer.hasQuorum()) {
            deadlines.majorityPromised(previous != null && previous.memberOn(from.serverId()) == null);
        }
        reconsider(vote);
        choose();
    }

    /** A promise has come after the choice. While staging, nothing is proposed yet, so this ballot may still choose again. */
    private void reconsider(ViewChoice.Vote vote) {
        if (phase() == Phase.STAGE) {
            // A joiner that has accepted a cut cannot copy a state for another value.
            boolean mayBeStuck = vote.promise().accepted() != null && proposer.isMissing(vote.from()) && awaitsNeededServer();
            if (choice.outdates(proposer.votes(), value()) || mayBeStuck || shouldJoinRestart(vote.from())) {
                chooseAgain();
            }
        } else if (phase() == Phase.ACCEPT && isNewCut) {
            boolean isSource = vote.from().serverId() == value().source().serverId();
            boolean sourceRestarted = isSource && !vote.from().equals(value().source());
            // A cut that nobody has accepted gives way to a promise that would lose fewer writes.
            if (sourceRestarted || (isSource || vote.isLive()) && choice.outdates(proposer.votes(), value())) {
                proposer.giveUp();
            }
        }
    }

    /** Whether a restart is being staged without this process, which has started late, or started again with a copied state. */
    private boolean shouldJoinRestart(MemberId process) {
        return value().origin() != ViewRecord.Origin.SURVIVORS && !chosenBefore.contains(process)
                && context.peers.outsiders().contains(process) && mayChooseAgain();
    }

    /** Only a new ballot forgets the promise of a source that has failed, so a server that keeps crashing must not prolong this one. */
    private boolean mayChooseAgain() {
        return proposer.attempt() <= CHOICES_PER_VOTER * value().voters().size() && proposer.votes().stream().map(ViewChoice.Vote::from)
                .anyMatch(process -> process.serverId() == value().source().serverId() && context.peers.hears(process));
    }

    void onRefused(Ballot promised) {
        // A member that has restarted refuses the whole first round. That shows no rival, and the others may be enough.
        boolean isOnlyTheRound = promised.equals(Ballot.AFTER_FIRST_ROUND);
        if (promised.compareTo(ballot) > 0 && !(isOnlyTheRound && sparesStandbys())) {
            needsLaterRound = isOnlyTheRound;
            proposer.giveUp();
        }
    }

    private void choose() {
        if (phase() != Phase.GATHER) {
            return;
        }
        ViewChoice.Proposal proposal = choice.choose(proposer.votes(), deadlines.waitedNanos(), deadlines.lateNanos());
        if (proposal == null) {
            return;
        }
        if (proposal.yields()) {
            proposer.giveUp();
            return;
        }
        ViewRecord chosen = proposal.value();
        boolean isNew = proposer.checkChoice(chosen);
        isNewCut = isNew && chosen.origin() == ViewRecord.Origin.RESTART_CUT;
        propose(chosen, proposal.joiners());
    }

    private void propose(ViewRecord proposed, List<MemberId> needStaging) {
        proposer.choose(proposed, needStaging);
        chosenBefore.addAll(proposed.members());
        deadlines.phaseBegins();
        stageSince = context.now;
        sendAll(sparesStandbys());
    }

    private void requestTransfers() {
        for (MemberId joiner : proposer.joiners()) {
            if (proposer.isMissing(joiner)) {
                context.out.send(value().source().serverId(),
                        new Message.TransferRequest(ballot, proposer.attempt(), value(), joiner.serverId()));
            }
        }
    }

    void onJoinReady(MemberId from, Message.JoinReady message) {
        if (proposer.addReady(from, message)) {
            deadlines.phaseBegins();
            sendAll(sparesStandbys());
        }
    }

    /** Goes on without the joiners that are not ready: the value is not proposed yet, so it may still be another. */
    private void dropUnready() {
        if (proposer.isMissing(value().source())) {
            return; // nobody can join before the source has got what it lacks
        }
        List<MemberId> members = new ArrayList<>();
        List<MemberId> kept = new ArrayList<>();
        boolean waitedInFull = joinersAreLate();
        for (MemberId member : value().members()) {
            boolean joins = proposer.joiners().contains(member);
            if (!proposer.isMissing(member)) {
                members.add(member);
                if (joins) {
                    kept.add(member);
                }
            } else if (member.serverId() != context.self.serverId()) {
                // A short stall is no fault: the second try gets more time.
                context.penalties.joinFailed(member, waitedInFull || !context.peers.isReachable(member));
                noteDropped(member, waitedInFull && context.peers.isReachable(member));
            }
        }
        ViewRecord fewer = choice.without(value(), members, proposer.votes());
        if (fewer != null) {
            propose(fewer, kept);
        } else if (value().origin() == ViewRecord.Origin.SURVIVORS || mayChooseAgain()) {
            chooseAgain(); // a suspected member or a new process may take the joiner's place
        } else {
            proposer.giveUp();
        }
    }

    /** @param wasTooSlow whether it still responds, and only the failure timeout ended the wait */
    private void noteDropped(MemberId joiner, boolean wasTooSlow) {
        long waitedMillis = (context.now - stageSince) / 1_000_000;
        context.out.note("gave up waiting for server " + joiner.serverId() + (wasTooSlow
                ? ", which did not store the catch-up data for view " + viewId() + " within " + waitedMillis
                        + " ms; it will be retried later. If this keeps happening and its log names no cause, raise failureTimeout"
                : " after " + waitedMillis + " ms, because it stopped responding while it was joining view " + viewId()
                        + "; it will be retried later"));
    }

    void onAccepted(MemberId from, Message.Accepted message) {
        if (proposer.addAcceptance(from, message) && phase() == Phase.ACCEPT && isNewCut) {
            isNewCut = false;
            sendAll(false);
        }
    }
}

package org.lockstep.ensemble.core.election;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.lockstep.ensemble.core.LagOptions;
import org.lockstep.ensemble.core.Lineage;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Roster;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.Voter;
import org.lockstep.ensemble.core.context.Context;
import org.lockstep.ensemble.core.context.Obstacles;
import org.lockstep.ensemble.core.election.RestartReports.Candidate;
import org.lockstep.ensemble.core.steady.ActiveView;

/**
 * What to propose as the successor of a view, given the promises of its voters.
 *
 * <ol>
 *   <li>A value accepted before: the one of the highest ballot, as it is; it may be decided.
 *   <li>Live survivors: they and the learners that have caught up, and the least that all survivors have secured.
 *   <li>Nobody live: the furthest that the disks vouch for; one of them is the source, all others join from it.
 *   <li>No view before: all blank voters.
 * </ol>
 */
public final class ViewChoice {
    /** A member is left out once its promise is this many lag timeouts late, or sooner by {@link #patienceNanos}. */
    private static final int LATE_LAG_TIMEOUTS = 2;
    /** A promise may wait for the commit in progress, and for its own. */
    private static final int COMMITS_PER_PROMISE = 2;

    private final Context context;
    private final ViewRecord previous;
    private final ActiveView active;
    private final Suspicion suspicion;
    private final BooleanSupplier graceIsOver;
    private Supplier<String> obstacle = () -> "no voter has promised";
    private int firstPromises;

    /**
     * @param active the live view when a live member coordinates, else null
     * @param suspicion of that view, else null
     * @param graceIsOver whether a restart has waited long enough for the missing voters
     */
    public ViewChoice(Context context, ViewRecord previous, ActiveView active, Suspicion suspicion, BooleanSupplier graceIsOver) {
        this.context = context;
        this.previous = previous;
        this.active = active;
        this.suspicion = suspicion;
        this.graceIsOver = graceIsOver;
    }

    /** A promise and the process that gave it. */
    public record Vote(MemberId from, Message.Promise promise) {
        /** Whether it lived in the view and lives on, as the same incarnation. */
        boolean isLive() {
            return from.equals(promise.report().writer());
        }

        Candidate asCandidate() {
            return new Candidate(from, promise.report(), promise.progress());
        }
    }

    /**
     * What to do.
     *
     * @param value to propose; null when this process should leave it to a survivor
     * @param joiners members of it that must hold the base before it is proposed
     */
    public record Proposal(ViewRecord value, List<MemberId> joiners) {
        boolean yields() {
            return value == null;
        }
    }

    /**
     * The proposal, or null: wait for more promises.
     *
     * @param waitedNanos since the attempt began
     * @param lateNanos by how much the missing promises are late, compared with those of the majority
     */
    public Proposal choose(List<Vote> votes, long waitedNanos, long lateNanos) {
        waitForPromises(votes); // unless a better reason is found below
        if (!isQuorum(votes.size())) {
            return null;
        }
        ViewRecord accepted = Proposer.highestAccepted(votes);
        if (accepted != null) {
            return new Proposal(accepted, List.of());
        }
        boolean patient = waitedNanos < context.options.failureTimeoutNanos();
        if (previous == null) {
            return patient && votes.size() < context.electorate.voterIds().size() ? null : first(votes);
        }
        if (previous.viewId() == ViewRecord.VIEW_ID_MAX) {
            throw new IllegalStateException("no view ids are left after " + ViewRecord.VIEW_ID_MAX);
        }
        List<Vote> live = votes.stream().filter(this::livedInPrevious).toList();
        firstPromises = (int) live.stream().filter(vote -> vote.promise().progress().extent() == null).count();
        if (active != null) {
            if (waitedNanos < 2 * context.options.failureTimeoutNanos() && !missing(live).isEmpty()) {
                return withoutSlowMembers(live, lateNanos);
            }
            return live(live).contains(context.self) ? carryOver(votes, live) : null;
        }
        return live.isEmpty() && !context.settings.isHeldBack(previous) ? restart(votes, patient) : new Proposal(null, List.of());
    }

    /** Whether this many promises allow a choice. */
    private boolean isQuorum(int promises) {
        return promises >= Proposer.quorum(previous, context.options.bootstrapExpect());
    }

    /** Whether {@code value} is a restart, and these promises, of which some came after its choice, call for another. */
    boolean outdates(List<Vote> votes, ViewRecord value) {
        if (value.origin() == ViewRecord.Origin.SURVIVORS || previous == null) {
            return false;
        }
        ViewRecord accepted = Proposer.highestAccepted(votes);
        if (accepted != null) {
            return !accepted.equals(value);
        }
        return !(chooseRestart(votes, true) instanceof RestartChoice.Restart restart && restart.base().endsLike(value));
    }

    private RestartChoice.Outcome chooseRestart(List<Vote> votes, boolean endsWait) {
        return new RestartChoice(context, previous, votes.stream().map(Vote::asCandidate).toList()).choose(endsWait);
    }

    /** Whether the members that are expected to answer are a majority of the voters. A silent one is not always suspected. */
    boolean membersSuffice() {
        return active != null && isQuorum((int) IntStream.range(0, previous.members().size())
                .filter(rank -> context.peers.hears(previous.members().get(rank)))
                .filter(rank -> !suspicion.isSuspected(rank) || isStopping(previous.members().get(rank))).count());
    }

    private boolean isStopping(MemberId member) {
        return context.lagReports.isStopping(member.serverId());
    }

    private boolean handsOver(MemberId member) {
        return isStopping(member) || context.lagReports.successorsFor(context.lagReports.of(member.serverId(), member.serverId())) > 0;
    }

    /** Whether a voter that {@code value} leaves out could take the place of one of its joiners. */
    boolean hasSubstitute(ViewRecord value, List<Vote> votes) {
        List<MemberId> outside = active == null ? context.peers.outsiders()
                : context.peers.joinCandidates(previous.viewId(), true);
        return Stream.concat(outside.stream(), votes.stream().filter(this::livedInPrevious).map(Vote::from))
                .anyMatch(member -> value.memberOn(member.serverId()) == null && context.peers.isReachable(member)
                        && !isStopping(member) && value.voters().stream().anyMatch(voter -> voter.serverId() == member.serverId()));
    }

    private boolean livedInPrevious(Vote vote) {
        return vote.isLive() && previous.rankOf(vote.from()) >= 0;
    }

    private Proposal first(List<Vote> votes) {
        List<MemberId> members = context.clones.originals(votes.stream().map(Vote::from).toList());
        if (members.size() < context.options.bootstrapExpect()) {
            return waitBecause("several voters have copies of one data directory. Give each an empty dataDir");
        }
        return new Proposal(new ViewRecord(1, context.options.ensembleId(), members,
                voters(List.of(), context.electorate.voterIds(), members), ViewRecord.Origin.BOOTSTRAP, null, Trim.nothing(0), null,
            context.settings.next(null, members.stream().map(MemberId::serverId).toList())), List.of());
    }

    /**
     * Leaves out the members whose promises are late, even this one, if they can become standby and sound servers are enough for a view.
     * Null otherwise: they are then worth a longer wait. Once their disks seem to hang, any spare will do.
     */
    private Proposal withoutSlowMembers(List<Vote> live, long lateNanos) {
        if (!context.lagMeter.isEnabledIn(previous) || context.electorate.isPending() || missing(live).stream()
                .anyMatch(member -> lateNanos < patienceNanos(member))) {
            return null;
        }
        // An admission displaces no member whose disk would be admitted too, or the two would take turns.
        if (!suspicion.any() && lateNanos < COMMITS_PER_PROMISE * context.diskPace.toleratedCommitNanos()) {
            return null;
        }
        List<Integer> voterIds = context.electorate.voterIds();
        List<Vote> trusted = trusted(live);
        boolean takesAnySpare = lateNanos > context.options.failureTimeoutNanos() / 2;
        boolean areEnough = trusted.size() + joiners(trusted, candidates(voterIds, takesAnySpare)).size() >= context.electorate.minView();
        return areEnough && !trusted.isEmpty() ? carryOver(trusted, voterIds, previous.roster()) : null;
    }

    /** A measured lag timeout also pays for the view changes of a demotion, but this one takes place anyway. */
    private long patienceNanos(MemberId member) {
        long nanos = LATE_LAG_TIMEOUTS * context.lagMeter.baselineOf(member.serverId(), previous).lagTimeoutNanos();
        boolean isMeasured = context.options.lag().timeoutNanos() == LagOptions.MEASURED;
        return isMeasured ? Math.min(nanos, context.diskPace.toleratedCommitNanos()) : nanos;
    }

    /** With the voters that are to be, if those who are there can decide it; else with the same as before. */
    private Proposal carryOver(List<Vote> votes, List<Vote> live) {
        Roster next = context.electorate.due(context.peers, context.now);
        boolean staysVoter = next != null && next.voterIds().contains(context.self.serverId());
        Proposal changed = staysVoter ? carryOver(live, next.voterIds(), next) : null;
        return changed != null && isDecidable(changed.value(), votes) ? changed
                : carryOver(live, context.electorate.voterIds(), previous.roster());
    }

    /**
     * Whether a majority of its voters is among those who promised, or joins. More than half of all its voters must have a disk:
     * otherwise replacing servers by ones that are down would leave the ensemble with a few disks and a tiny majority.
     */
    private static boolean isDecidable(ViewRecord value, List<Vote> votes) {
        Stream<MemberId> there = Stream.concat(votes.stream().map(Vote::from), value.members().stream());
        return there.distinct().filter(member -> value.listsDisk(member.serverId(), member.diskId())).count() >= value.majority()
                && value.voters().stream().filter(Voter::hasDisk).count() > value.voters().size() / 2;
    }

    private Proposal carryOver(List<Vote> allLive, List<Integer> voterIds, Roster roster) {
        List<Vote> live = allLive.stream().filter(vote -> voterIds.contains(vote.from().serverId())).toList();
        SharedSettings settings = context.settings.next(previous, voterIds);
        List<MemberId> candidates = candidates(voterIds, false);
        List<Vote> survivors = survivors(live, candidates, candidates(voterIds, true), minView(voterIds, candidates));
        List<MemberId> joiners = joiners(survivors, candidates);
        if (survivors.size() + joiners.size() < minView(voterIds, joiners)) {
            joiners = joiners(survivors, candidates(voterIds, true));
        }
        List<MemberId> members = new ArrayList<>();
        previous.members().stream().filter(live(survivors)::contains).forEach(members::add);
        members.addAll(joiners);
        if (members.size() < minView(voterIds, members)) {
            return waitForMembers(members, minView(voterIds, members));
        }
        MemberId source = members.contains(context.self) ? context.self : members.get(0);
        Base base = new Base(ViewRecord.Origin.SURVIVORS, source, previous.viewId(), trimOf(survivors), Lineage.Loss.NONE);
        ViewRecord value = successor(base, !isQuorum(firstPromises), members, voterIds, roster, settings);
        if (source.equals(context.self)) {
            active.checkTrim(value.trim());
        }
        return new Proposal(value, joiners);
    }

    /**
     * The view ends at the least that all survivors have appended of each sender. Every member appended each delivered slot before it
     * froze its report, so the minimum covers it. Every survivor also has everything up to the minimum, so nothing needs to be sent.
     * The rows of the shared table would not do, because they can be stale.
     */
    private Trim trimOf(List<Vote> survivors) {
        return Trim.min(survivors.stream().map(vote -> vote.promise().report().last()).toList());
    }

    /** The fewest members that a view needs if it gives the disks of {@code admitted} a vote. */
    private int minView(List<Integer> voterIds, List<MemberId> admitted) {
        return context.electorate.minView(ViewRecord.countedIds(voters(previous.voters(), voterIds, admitted)).size());
    }

    private List<MemberId> candidates(List<Integer> voterIds, boolean needed) {
        return context.peers.joinCandidates(previous.viewId(), needed).stream()
                .filter(learner -> voterIds.contains(learner.serverId())).toList();
    }

    /**
     * The live ones that nobody suspects; a suspect that answers is still better than no view, or than a learner that could
     * not be admitted before: members that suspect each other would else wait for that learner for ever. But any {@code spares} are better
     * than a member that hands over.
     */
    private List<Vote> survivors(List<Vote> live, List<MemberId> candidates, List<MemberId> spares, int minView) {
        List<Vote> trusted = trusted(live);
        if (trusted.size() + joiners(trusted, candidates).size() >= minView) {
            return trusted;
        }
        List<Vote> staying = live.stream().filter(vote -> !isSuspected(vote) || !handsOver(vote.from())).toList();
        return staying.size() + joiners(staying, spares).size() >= minView ? staying : live;
    }

    private List<Vote> trusted(List<Vote> live) {
        return live.stream().filter(vote -> !isSuspected(vote)).toList();
    }

    private static List<MemberId> live(List<Vote> survivors) {
        return survivors.stream().map(Vote::from).toList();
    }

    /** The unsuspected members that may still promise. A dead one is not always suspected, if others already are. */
    private List<MemberId> missing(List<Vote> live) {
        List<MemberId> promised = live(live);
        return previous.members().stream()
                .filter(member -> !suspicion.isSuspected(previous.rankOf(member)) && !promised.contains(member))
                .filter(context.peers::hears).toList();
    }

    private boolean isSuspected(Vote vote) {
        int rank = previous.rankOf(vote.from());
        return rank != active.me() && suspicion.isSuspected(rank);
    }

    private static List<MemberId> joiners(List<Vote> survivors, List<MemberId> candidates) {
        List<MemberId> joiners = new ArrayList<>();
        for (MemberId candidate : candidates) {
            if (survivors.stream().noneMatch(vote -> vote.from().serverId() == candidate.serverId())) {
                joiners.add(candidate);
            }
        }
        return joiners;
    }

    private Proposal restart(List<Vote> votes, boolean patient) {
        List<MemberId> around = context.peers.outsiders();
        boolean awaitsPromise = around.stream().anyMatch(m -> previous.listsDisk(m.serverId(), m.diskId())
                && votes.stream().noneMatch(vote -> vote.from().equals(m)));
        if (patient && awaitsPromise) {
            return waitForPromises(votes);
        }
        return switch (chooseRestart(votes, graceIsOver.getAsBoolean())) {
            case RestartChoice.Restart(Base base, boolean isHeld) -> restartFrom(base, isHeld, around);
            case RestartChoice.Wait(String reason) -> waitBecause(reason);
        };
    }

    /** All who are around join from the source; so does the source itself, if it is to get what it lacks. */
    private Proposal restartFrom(Base base, boolean holdsAll, List<MemberId> around) {
        List<MemberId> members = new ArrayList<>(around);
        members.add(context.self);
        members.remove(base.source());
        members.sort(Comparator.comparing(MemberId::serverId));
        List<MemberId> joiners = new ArrayList<>(members);
        members.add(0, base.source());
        if (!holdsAll) {
            joiners.add(0, base.source());
        }
        List<Integer> voterIds = context.electorate.voterIds();
        SharedSettings settings = context.settings.heeding(base.source(),
                context.settings.next(previous, voterIds, base.loss() == Lineage.Loss.RESTORE));
        if (context.clones.isClone(context.self)) {
            return waitBecause("server " + context.self.serverId() + " " + context.clones.problem(context.self));
        }
        if (members.size() < minView(voterIds, members)) {
            return waitForMembers(members, minView(voterIds, members));
        }
        return new Proposal(successor(base, true, members, voterIds, previous.roster(), settings), List.copyOf(joiners));
    }

    /**
     * @param mayHaveRival false only if a majority has given this ballot their first promise as live members. No other ballot can have
     *     that, whatever the disks forget. So at most one successor continues the history, and every other begins its own.
     */
    private ViewRecord successor(Base base, boolean mayHaveRival, List<MemberId> members, List<Integer> voterIds, Roster roster,
            SharedSettings settings) {
        long viewId = previous.viewId() + 1;
        return new ViewRecord(viewId, previous.ensembleId(), members, voters(previous.voters(), voterIds, members), base.origin(),
                base.source(), base.trim(), roster, settings,
                mayHaveRival ? previous.lineage().with(base.begin(viewId, members, settings.featureLevel())) : previous.lineage());
    }

    /** Why {@link #choose} last returned null, for operators. */
    String obstacle() {
        return obstacle.get();
    }

    private Proposal waitBecause(String reason) {
        obstacle = () -> reason;
        return null;
    }

    /** Every failover passes through here, so the text is made only when it is needed. */
    private Proposal waitForPromises(List<Vote> votes) {
        obstacle = () -> "the coordinator has no promise from " + Obstacles.servers(context.electorate.countedIds().stream()
                .filter(serverId -> votes.stream().noneMatch(vote -> vote.from().serverId() == serverId)).toList());
        return null;
    }

    private Proposal waitForMembers(List<MemberId> members, int minView) {
        obstacle = () -> "a view needs " + minView + " members (minView), and only servers "
                + members.stream().map(MemberId::serverId).sorted().toList() + " are ready";
        return null;
    }

    /**
     * The voters of a view with these members: a member votes with the disk it has now, all others with the one they had. Who never
     * had one has no vote before a later view lists it.
     */
    private static List<Voter> voters(List<Voter> before, List<Integer> voterIds, List<MemberId> members) {
        Map<Integer, UUID> disks = new HashMap<>();
        before.forEach(voter -> disks.put(voter.serverId(), voter.diskId()));
        members.forEach(member -> disks.put(member.serverId(), member.diskId()));
        return voterIds.stream().map(serverId -> new Voter(serverId, disks.getOrDefault(serverId, Voter.UNKNOWN_DISK))).toList();
    }

    /** The same value without the joiners that are not in {@code members}; null when it could not be decided, or be of no use. */
    ViewRecord without(ViewRecord value, List<MemberId> members, List<Vote> votes) {
        List<Integer> voterIds = value.voters().stream().map(Voter::serverId).toList();
        ViewRecord fewer = successor(Base.of(value), value.newHistory() != null, members, voterIds, value.roster(), value.settings());
        boolean enough = members.size() >= minView(voterIds, members);
        return enough && isDecidable(fewer, votes) ? fewer : null;
    }
}

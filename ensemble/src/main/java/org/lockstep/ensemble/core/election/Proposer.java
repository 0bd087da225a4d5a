package org.lockstep.ensemble.core.election;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Ballot;
import org.lockstep.ensemble.core.Invariants;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.election.ViewChoice.Vote;

/**
 * What one ballot may propose, and when that is decided. The numbers are those of the rules in protocol.md.
 * {@link Coordinator} decides whom to ask and how long to wait.
 */
@NullMarked
final class Proposer {
    enum Phase {
        GATHER,
        STAGE,
        ACCEPT,
        DECIDED,
        OVER
    }

    private final @Nullable ViewRecord previous;
    private final Ballot ballot;
    private final int quorum;
    private final Map<Integer, Vote> votes = new TreeMap<>();
    private final Set<Integer> ready = new HashSet<>();
    private final Map<Integer, MemberId> accepted = new TreeMap<>();
    private Phase phase = Phase.GATHER;
    private @Nullable ViewRecord value;
    private List<MemberId> joiners = List.of();
    private int attempt;

    /** @param previous the last decided view; null before the first */
    Proposer(@Nullable ViewRecord previous, Ballot ballot, int bootstrapExpect) {
        this.previous = previous;
        this.ballot = ballot;
        quorum = quorum(previous, bootstrapExpect);
    }

    /** Rule 1: counts a promise only if it is for this ballot, and from a listed disk. Returns whether it counts. */
    boolean addPromise(Vote vote) {
        if (!vote.promise().ballot().equals(ballot) || previous != null && !previous.mayVote(vote.from())) {
            return false;
        }
        votes.put(vote.from().serverId(), vote);
        return true;
    }

    /** Rule 5: how many promises a choice needs. */
    static int quorum(@Nullable ViewRecord previous, int bootstrapExpect) {
        return previous == null ? bootstrapExpect : previous.majority();
    }

    /** Rule 5: whether enough voters have promised. */
    boolean hasQuorum() {
        return votes.size() >= quorum;
    }

    /** Rule 5: the view that must be proposed again, because it may be decided. Null if the choice is free. */
    static @Nullable ViewRecord highestAccepted(List<Vote> votes) {
        return votes.stream()
                .map(Vote::promise)
                .filter(promise -> promise.accepted() != null)
                .max(Comparator.comparing(Message.Promise::acceptedBallot))
                .map(Message.Promise::accepted)
                .orElse(null);
    }

    /** Checks a choice against rule 5, and returns whether no voter is known to have accepted a view. */
    boolean checkChoice(ViewRecord chosen) {
        Invariants.check(hasQuorum(), "a view is chosen with only %s of %s promises (rule 5)", votes.size(), quorum);
        ViewRecord required = highestAccepted(votes());
        Invariants.check(
                required == null || chosen.equals(required),
                "ballot %s ignores an accepted view, and chooses %s (rule 5)",
                ballot,
                chosen);
        return required == null;
    }

    /** Rule 6: the view is proposed once all its joiners hold the base, so that it can serve without its survivors. */
    void choose(ViewRecord chosen, List<MemberId> needStaging) {
        value = chosen;
        joiners = needStaging;
        attempt++;
        ready.clear();
        begin(joiners.isEmpty() ? Phase.ACCEPT : Phase.STAGE);
    }

    /** Rule 6: counts a joiner that has fsynced the base of the current choice. Returns whether it was the last. */
    boolean addReady(MemberId from, Message.JoinReady message) {
        boolean isCurrent = phase == Phase.STAGE && message.ballot().equals(ballot) && message.attempt() == attempt;
        if (!isCurrent || !joiners.contains(from)) {
            return false;
        }
        ready.add(from.serverId());
        if (ready.size() == joiners.size()) {
            begin(Phase.ACCEPT);
        }
        return phase == Phase.ACCEPT;
    }

    /** Rule 7: a choice can be withdrawn until it is proposed, and never afterwards. */
    void withdraw() {
        begin(Phase.GATHER);
    }

    private void begin(Phase next) {
        Invariants.check(
                phase == Phase.GATHER || phase == Phase.STAGE,
                "ballot %s chooses again in phase %s (rule 7)",
                ballot,
                phase);
        Invariants.check(
                next != Phase.ACCEPT || ready.size() == joiners.size(),
                "a view is proposed while only %s of %s joiners hold its base (rule 6)",
                ready.size(),
                joiners.size());
        phase = next;
    }

    /** Returns whether the acceptance counts. It may decide the view. */
    boolean addAcceptance(MemberId from, Message.Accepted message) {
        if (phase != Phase.ACCEPT || !message.ballot().equals(ballot)) {
            return false;
        }
        accepted.put(from.serverId(), from);
        if (isDecided(value())) {
            phase = Phase.DECIDED;
        }
        return true;
    }

    /**
     * Rule 9: a view needs majorities of both the old and the new voters, because a rival that has not heard of a
     * change asks only the old ones. The first view needs all its members.
     */
    private boolean isDecided(ViewRecord next) {
        if (previous == null) {
            return count(next) == next.members().size();
        }
        return count(previous) >= previous.majority() && count(next) >= next.majority();
    }

    private long count(ViewRecord view) {
        return accepted.values().stream().filter(view::mayVote).count();
    }

    /** Giving up is always safe. */
    void giveUp() {
        phase = Phase.OVER;
    }

    Phase phase() {
        return phase;
    }

    /** The latest choice; there must have been one. */
    ViewRecord value() {
        return Objects.requireNonNull(value);
    }

    /** Numbers the choices of this ballot. */
    int attempt() {
        return attempt;
    }

    List<MemberId> joiners() {
        return joiners;
    }

    /** Whether this is a joiner that does not hold the base yet. */
    boolean isMissing(MemberId member) {
        return joiners.contains(member) && !ready.contains(member.serverId());
    }

    List<Vote> votes() {
        return List.copyOf(votes.values());
    }

    boolean hasPromised(int serverId) {
        return votes.containsKey(serverId);
    }

    List<Integer> acceptedBy() {
        return List.copyOf(accepted.keySet());
    }
}

package org.lockstep.ensemble.core.context;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.StandbyReason;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.health.Verdict;

/**
 * Each voter's penalty: how long it must be healthy before it returns to the view. Every departure and every return
 * pauses all writes, whereas a standby costs the others nothing. The rules are in docs/internals/protocol.md.
 *
 * <p>A voter keeps its own penalty, and the members keep it too, so that a crash does not clear it. No penalty keeps
 * out a voter that the view needs (rule P7).
 */
@NullMarked
public final class Penalties {
    private static final int STRIKES_MAX = 7;
    /** This many failure timeouts as a member cancel one strike. */
    private static final int FORGIVEN_AFTER_TIMEOUTS = 64;
    /** A relapsed voter needs this many times its penalty: 64 failure timeouts, then 128 and so on. */
    private static final int RELAPSE_FACTOR = 16;
    /** That factor ends this long after the last strike, so that rare pauses do not keep a voter out for ever. */
    private static final int RELAPSE_TIMEOUTS_MAX = 512;
    /** A process that has just started is often slow for a while. */
    private static final int WARM_UP_TIMEOUTS = 10;
    /** Harm that adds up faster than this comes from one stall, or from a longer round trip that is not known yet. */
    private static final long SUDDEN_NANOS = 1_500_000_000;

    private final Context context;
    private final Map<Integer, Penalty> voters = new TreeMap<>();

    private static final class Penalty {
        int strikes;
        boolean hasFailedToJoin;
        long struckAt;
        long forgivenAt;
        long unwellAt;
    }

    Penalties(Context context) {
        this.context = context;
    }

    /** This member lives on from {@code previous} into {@code next}. */
    public void viewChanged(ViewRecord previous, ViewRecord next, Function<MemberId, Verdict> verdicts) {
        voters.keySet().removeIf(serverId -> !context.electorate.isToVote(serverId));
        if (!context.lagMeter.isEnabledIn(previous)) {
            return;
        }
        for (MemberId member : previous.members()) {
            int serverId = member.serverId();
            StandbyReason wish = context.lagReports.of(serverId, serverId);
            boolean isPlanned = wish == StandbyReason.STOPPING || wish == StandbyReason.PINNED;
            if (!isPlanned && next.memberOn(serverId) == null) {
                strike(member);
                if (verdicts.apply(member) == Verdict.HARMFUL && isChronic(member)) {
                    strike(member);
                }
            }
        }
    }

    /** Rule P4: delays that have added up over time are a relapse already. A quick return would repeat them all. */
    private boolean isChronic(MemberId member) {
        return !hasRelapsed(member.serverId())
                && context.lagMeter.harmAgeOf(member.serverId()) > SUDDEN_NANOS
                && context.peers.isReachable(member);
    }

    /** Rule P1: that process, which may be this one, has left the view unplanned, or has spoiled its admission. */
    public void strike(MemberId process) {
        Penalty penalty = restart(process.serverId());
        if (penalty.strikes == 0 || !isWarmingUp(process)) {
            penalty.strikes = Math.min(STRIKES_MAX, penalty.strikes + 1);
        }
    }

    /** Whether that process runs on another server, and is new here or in the view. */
    private boolean isWarmingUp(MemberId process) {
        Peers.Peer peer = context.peers.of(process.serverId());
        return peer != null
                && context.peers.isReachable(process)
                && context.now - peer.newSince < timeouts(WARM_UP_TIMEOUTS);
    }

    /** Rule P6: the next attempt to admit that process waits for its penalty, because each one stops the view. */
    public void joinFailed(MemberId joiner, boolean isAtFault) {
        restart(joiner.serverId()).hasFailedToJoin = true;
        if (isAtFault) {
            strike(joiner);
        }
    }

    private Penalty of(int serverId) {
        return voters.computeIfAbsent(serverId, id -> new Penalty());
    }

    private Penalty restart(int serverId) {
        Penalty penalty = of(serverId);
        penalty.struckAt = context.now;
        penalty.forgivenAt = context.now;
        penalty.unwellAt = context.now;
        return penalty;
    }

    /** That server has begun a view as a member. */
    void joined(int serverId) {
        of(serverId).hasFailedToJoin = false;
    }

    /** Rule P2: a planned stop cancels all strikes, because an operator may have fixed the cause. */
    void stops(int serverId) {
        voters.remove(serverId);
        context.lagMeter.forgetHarm(serverId);
    }

    /** An exclusion or a state copy starts a new incarnation, but does not make this server any healthier. */
    public void inherit(int strikes) {
        restart(context.self.serverId()).strikes = strikes;
    }

    /** @param view the one that this process is a member of, if any */
    public void tick(@Nullable ViewRecord view) {
        for (int serverId : context.electorate.voterIds()) {
            Penalty penalty = of(serverId);
            if (view == null || view.memberOn(serverId) == null) {
                penalty.forgivenAt = context.now;
                if (view != null && (!context.peers.hears(serverId) || context.lagMeter.isStalled(serverId, view))) {
                    penalty.unwellAt = context.now;
                }
            } else if (context.now - penalty.forgivenAt >= timeouts(FORGIVEN_AFTER_TIMEOUTS)) { // rule P2
                penalty.forgivenAt = context.now;
                penalty.strikes = Math.max(0, penalty.strikes - 1);
            }
        }
    }

    public int strikesOf(int serverId) {
        return of(serverId).strikes;
    }

    /** That voter's penalty. It doubles with each strike after the first. */
    public long nanosOf(int serverId) {
        return timeouts(1 << Math.max(1, strikesOf(serverId)));
    }

    public boolean hasRelapsed(int serverId) {
        return strikesOf(serverId) > 1;
    }

    /** Whether an attempt to admit that server has failed since it was last a member. */
    public boolean hasFailedToJoin(int serverId) {
        return of(serverId).hasFailedToJoin;
    }

    /** Rule P6: whether that server is admitted only if it is needed. */
    boolean delaysAdmission(int serverId) {
        return hasFailedToJoin(serverId) && context.now - of(serverId).struckAt < nanosOf(serverId);
    }

    /**
     * Rule P5: whether this member reports that voter as relapsed. A long wait gains nothing while the members are slow
     * too, and they can demote one of their own only after a standby has returned.
     */
    public boolean keepsOut(int serverId, ViewRecord view) {
        if (!hasRelapsed(serverId)) {
            return false;
        }
        Penalty penalty = of(serverId);
        boolean isRecent = context.now - penalty.struckAt < timeouts(RELAPSE_TIMEOUTS_MAX);
        int factor = isRecent && !context.lagMeter.isSlow(view) ? RELAPSE_FACTOR : 1;
        return context.now - penalty.unwellAt < factor * nanosOf(serverId);
    }

    private long timeouts(int count) {
        return count * context.options.failureTimeoutNanos();
    }
}

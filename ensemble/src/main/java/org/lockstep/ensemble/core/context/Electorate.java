package org.lockstep.ensemble.core.context;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.PeerAddress;
import org.lockstep.ensemble.core.Roster;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.Voter;
import org.lockstep.ensemble.core.time.DoublingDelay;

/**
 * Who votes on the next view, and who is to vote on the one after it. The voters are those that the last decided view lists. A
 * newer {@link Roster} takes effect with the next view: a majority of the old voters and one of the new ones accept it, so no
 * two views can follow the same one, whoever knows of the change already.
 *
 * <p>A new voter can vote only once it has caught up and a view lists its disk. It counts in no majority until then.
 */
public final class Electorate {
    /** For a new voter that is heard, and copies: so many failure timeouts. One that is not heard is missed sooner. */
    private static final int PATIENCE_TIMEOUTS = 10;
    private static final int SILENCE_TIMEOUTS = 2;
    private static final int RETRY_TIMEOUTS_MAX = 64;

    private final EnsembleOptions options;
    private final Map<Integer, PeerAddress> addresses = new HashMap<>();
    private final Set<Integer> known = new TreeSet<>();
    private boolean outside = true;
    private Roster roster;
    private ViewRecord proposed;
    private ViewRecord decided;
    private List<Integer> voterIds;
    private List<Integer> countedIds;
    private long pendingSince;
    private DoublingDelay retryDelay;
    private long notBefore = Long.MIN_VALUE / 2;

    Electorate(EnsembleOptions options) {
        this.options = options;
        retryDelay = options.doublingTimeout(RETRY_TIMEOUTS_MAX);
        roster = new Roster(0, options.voterIds(), options.observerIds(), List.of());
        findVoters();
        note(roster);
    }

    /**
     * Who belongs to the ensemble from now on. Of one that is older than what is known only those servers count of which nothing else
     * tells where they are: they may help somebody who was away for long.
     */
    public void adopt(Roster newer, long nowNanos) {
        note(newer);
        if (newer.version() < roster.version()) {
            return;
        }
        roster = newer;
        pendingSince = nowNanos;
        retryDelay = options.doublingTimeout(RETRY_TIMEOUTS_MAX);
        notBefore = nowNanos;
        findVoters();
    }

    private void findVoters() {
        voterIds = decided == null ? roster.voterIds() : decided.voters().stream().map(Voter::serverId).toList();
        countedIds = decided == null ? voterIds : decided.countedVoterIds();
    }

    private void note(Roster from) {
        known.addAll(from.voterIds());
        known.addAll(from.observerIds());
        boolean isNewest = from.version() >= roster.version();
        for (PeerAddress address : from.addresses()) {
            if (isNewest || !addresses.containsKey(address.serverId())) {
                addresses.put(address.serverId(), address);
            }
        }
    }

    /**
     * The newest decided view that is known; null for none. One that was not made for a newer roster is to be followed by another, a
     * while later.
     */
    public void decided(ViewRecord view, long nowNanos) {
        boolean wasInVain = decided == null || view == null || view.members().equals(decided.members());
        decided = view;
        proposed = proposed == null || view != null && view.viewId() >= proposed.viewId() ? null : proposed;
        findVoters();
        if (view != null && view.rosterVersion() > roster.version()) {
            adopt(view.roster(), nowNanos);
        }
        if (isPending()) {
            notBefore = nowNanos + retryDelay.nanos();
            retryDelay = wasInVain ? retryDelay.doubled() : retryDelay; // restarts of other servers must not postpone the change
        }
    }

    /**
     * A value was accepted here, which may be decided: its voters have a say, though the order may not have come so far here, or be
     * further on already.
     */
    public void accepted(ViewRecord value) {
        if (value.rosterVersion() > (decided == null ? 0 : decided.rosterVersion())) {
            proposed = value;
            note(value.roster());
        }
    }

    /** Whether a change of the servers has not taken effect yet. */
    public boolean isPending() {
        return decided != null && roster.version() > decided.rosterVersion();
    }

    /** The voters of the last decided view, including those that have not caught up yet. */
    public List<Integer> voterIds() {
        return voterIds;
    }

    /** The voters among which the majority for the next view is counted. */
    public List<Integer> countedIds() {
        return countedIds;
    }

    public boolean counts(int serverId) {
        return countedIds.contains(serverId);
    }

    /** Whether this server counts, and has not replaced the disk that holds its vote. */
    boolean counts(MemberId member) {
        return counts(member.serverId()) && (decided == null || decided.mayVote(member));
    }

    /** Whether this voter remains after the pending change of voters, or no change is pending. */
    private boolean stays(int serverId) {
        return !isPending() || roster.voterIds().contains(serverId);
    }

    /** Whether {@code view}, without the ranks in {@code leaving}, has a member that remains a voter. Only such a one can change the voters. */
    public boolean keepsMember(ViewRecord view, long leaving) {
        for (int rank = 0; rank < view.members().size(); rank++) {
            if ((leaving >> rank & 1) == 0 && stays(view.members().get(rank).serverId())) {
                return true;
            }
        }
        return false;
    }

    /** Whether this voter must join the view before the voters can change. */
    boolean needsAsMember(int serverId) {
        return isPending() && isVoter(serverId) && stays(serverId) && !keepsMember(decided, 0);
    }

    public int majority() {
        return countedIds.size() / 2 + 1;
    }

    public boolean isVoter(int serverId) {
        return voterIds.contains(serverId);
    }

    /** Whether this server votes, or is to. */
    public boolean isToVote(int serverId) {
        return isVoter(serverId) || isPending() && roster.voterIds().contains(serverId);
    }

    /**
     * Whether this process is believed when it reports a newer view. An observer is not, nor an empty server that may have heard it.
     * Otherwise an observer that was overlooked in a restore would make the voters wait for data that none of them has.
     */
    public boolean mayReportViews(MemberId process) {
        return decided == null || counts(process);
    }

    /** The newest decided view that is known, or null. */
    public ViewRecord decided() {
        return decided;
    }

    /** Who lives in a view tells only those who belong to the ensemble; outside it may be any server that was ever heard of who helps. */
    public void lives(boolean inView) {
        outside = !inView;
    }

    /** All servers that there is anything to say to, in ascending order. */
    List<Integer> serverIds() {
        TreeSet<Integer> ids = new TreeSet<>(voterIds);
        if (outside) {
            ids.addAll(known);
        }
        ids.addAll(roster.voterIds());
        ids.addAll(roster.observerIds());
        if (proposed != null) {
            ids.addAll(proposed.roster().voterIds());
        }
        return List.copyOf(ids);
    }

    /** Where these servers are, as far as that is known. */
    List<PeerAddress> addressesOf(List<Integer> serverIds) {
        return serverIds.stream().map(addresses::get).filter(Objects::nonNull).toList();
    }

    /** How many members a view with the current voters has at least. */
    public int minView() {
        return minView(countedIds.size());
    }

    /** How many members a view with so many counted voters has at least. */
    public int minView(int voters) {
        return options.minViewOfOthers() == 0 ? voters / 2 + 1 : Math.min(options.minViewOfOthers(), voters);
    }

    /** Whether a view is to be begun for the sake of {@link #due}: not at once again when that was in vain. */
    public boolean isToChange(Peers peers, long nowNanos) {
        return nowNanos >= notBefore && due(peers, nowNanos) != null;
    }

    /** The roster that the next view is to be made for; null when the last one was, or it is too early. */
    public Roster due(Peers peers, long nowNanos) {
        if (!isPending()) {
            return null;
        }
        int present = 0;
        for (int serverId : roster.voterIds()) {
            boolean joins = peers.asksToJoin(serverId, decided.viewId());
            if (!joins && !isVoter(serverId) && isWorthWaiting(serverId, peers, nowNanos)) {
                return null;
            }
            present += joins || counts(serverId) && peers.hears(serverId) ? 1 : 0;
        }
        return present > roster.voterIds().size() / 2 ? roster : null;
    }

    private boolean isWorthWaiting(int serverId, Peers peers, long nowNanos) {
        int timeouts = peers.mayCatchUp(serverId) ? PATIENCE_TIMEOUTS : SILENCE_TIMEOUTS;
        return nowNanos - pendingSince < timeouts * options.failureTimeoutNanos();
    }
}

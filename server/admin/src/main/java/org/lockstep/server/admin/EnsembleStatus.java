package org.lockstep.server.admin;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Role;
import org.lockstep.ensemble.core.Role.Installing;
import org.lockstep.ensemble.core.Role.Standby;
import org.lockstep.ensemble.core.StandbyReason;
import org.lockstep.ensemble.core.Standing;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.Voter;
import org.lockstep.replica.ReplicaStatus;
import org.lockstep.server.config.EnsembleConfig;

/**
 * Where a server of an ensemble stands, as far as it knows: made for one answer. Servers are named by their ids.
 *
 * @param myId this server
 * @param role how it serves: as {@link Role#MEMBER}, a {@link Standby}, an {@link Role#OBSERVER} (a guest too), or read-only as
 *     {@link Role#CUT_OFF}
 * @param viewId the view that it lives in or follows; 0 if it is read-only
 * @param members the members of that view in rank order
 * @param suspected those of them that are held for failed and will be left out of the next view
 * @param learners voters outside the view that are heard of and catch up; a standby only if it is behind, and there is no other spare
 * @param observers observers that follow and are up to date
 * @param followsId for an observer or a standby the server that it gets everything from; else -1
 * @param withoutVote listed as voters, but not counted until they have caught up
 * @param guests those of {@code observers} that the membership does not list
 * @param standbys voters that follow the view from outside, and why; in ascending order
 * @param fullDisks voters that have stopped following the log for lack of disk space
 */
public record EnsembleStatus(int myId, Role role, long viewId, List<Integer> members, List<Integer> suspected,
        List<Integer> learners, List<Integer> observers, int followsId, List<Integer> withoutVote, List<Integer> guests,
        Map<Integer, StandbyReason> standbys, List<Integer> fullDisks) {
    public EnsembleStatus {
        members = List.copyOf(members);
        suspected = List.copyOf(suspected);
        learners = List.copyOf(learners);
        observers = List.copyOf(observers);
        withoutVote = List.copyOf(withoutVote);
        guests = List.copyOf(guests);
        standbys = Collections.unmodifiableMap(new TreeMap<>(standbys));
        fullDisks = List.copyOf(fullDisks);
    }

    /** Where every voter counts, and there are no guests or standbys. */
    public EnsembleStatus(int myId, Role role, long viewId, List<Integer> members, List<Integer> suspected, List<Integer> learners,
            List<Integer> observers, int followsId) {
        this(myId, role, viewId, members, suspected, learners, observers, followsId, List.of(), List.of(), Map.of(), List.of());
    }

    /** The status of a server that serves clients which may write. */
    public static EnsembleStatus of(ReplicaStatus replica, IntPredicate hasFullDisk, EnsembleConfig config) {
        var role = replica.role();
        var serving = role instanceof Installing installing ? installing.meanwhile() : role;
        ViewRecord view = replica.followedView();
        Standing standing = replica.standing();
        int myId = config.myId();
        // The view that is followed may still list an earlier incarnation of this server.
        List<Integer> members = view.members().stream().map(MemberId::serverId).filter(id -> id != myId || role.isInView()).toList();
        Map<Integer, StandbyReason> standbys = new TreeMap<>(standing.standbys());
        standbys.keySet().removeAll(members); // a server's own report may be newer or older than the view that is known here
        standbys.compute(myId, (id, reported) -> serving instanceof Standby standby ? standby.reason() : null);
        Role mode = role.isInView() ? Role.MEMBER : serving instanceof Standby ? serving : Role.OBSERVER;
        // If the view would need a standby that is behind, that one also counts as catching up, so no tool approves a restart.
        boolean lacksSpare = !standing.hasSpare() && members.size() <= config.minView();
        List<Integer> fullDisks = standing.learners().stream().filter(hasFullDisk::test).toList();
        List<Integer> learners = standing.learners().stream().filter(id -> !fullDisks.contains(id))
                .filter(id -> !standbys.containsKey(id) || lacksSpare && StandbyReason.allowsSpare(standbys.get(id))).toList();
        return new EnsembleStatus(myId, mode, view.viewId(), members, standing.suspected(), learners, standing.observers(), standing.feederId(),
                view.voters().stream().filter(voter -> !voter.hasDisk()).map(Voter::serverId).toList(),
                standing.observers().stream().filter(id -> config.server(id) == null).toList(), standbys, fullDisks);
    }

    /** Whether this server is cut off from the others, and serves only reads, to clients that ask for that. */
    public boolean isReadOnly() {
        return !role.servesClients();
    }

    /** This server's rank in the view; -1 when it is not a member. */
    public int rank() {
        return members.indexOf(myId);
    }

    /** Why this server is on standby; null if it is not. */
    public StandbyReason standbyReason() {
        return standbys.get(myId);
    }

    /** The voters that serve clients and will go on doing so: the members, and the standbys that are not shutting down. */
    public int servingVoters() {
        return members.size() + (int) standbys.values().stream().filter(reason -> reason != StandbyReason.STOPPING).count();
    }

    /** The standbys that may be unable to replace a member, because of a broken link or a low disk. */
    public List<Integer> unfitStandbys() {
        return standbys.keySet().stream()
                .filter(id -> standbys.get(id) == StandbyReason.UNREACHABLE || standbys.get(id) == StandbyReason.LOW_DISK).toList();
    }

    /** The learners that are not standbys. */
    public int learnersNotServing() {
        return (int) learners.stream().filter(id -> !standbys.containsKey(id)).count();
    }

    /**
     * ZooKeeper's word for it: {@code leader}, {@code follower}, {@code observer} or {@code read-only}. Nobody leads here; but
     * monitors want exactly one leader, and rank 0 is one that all members agree on. A standby votes and serves, as a
     * follower of ZooKeeper does that is not among the first to acknowledge.
     */
    public String mode() {
        if (isReadOnly()) {
            return "read-only";
        }
        if (role instanceof Role.Observer) {
            return "observer";
        }
        return role instanceof Role.Member && rank() == 0 ? "leader" : "follower";
    }
}

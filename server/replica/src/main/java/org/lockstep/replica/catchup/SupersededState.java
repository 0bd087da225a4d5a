package org.lockstep.replica.catchup;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.member.EnsembleMember;

/** Decides whether a server may delete its state before it has received another, because both do not fit. */
@NullMarked
public final class SupersededState {
    private SupersededState() {}

    /** What a member sends with its state: the beginning of its view while all members are running, else the start. */
    static Position evidenceOf(EnsembleMember core) {
        ViewRecord view = core.status().view();
        if (view == null || core.status().isChangingView()) {
            return Position.START;
        }
        List<MemberId> heard = core.standing().contacts().heardProcesses();
        boolean runs = view.members().stream().allMatch(member -> member.equals(core.self()) || heard.contains(member));
        return runs ? Position.beginOf(view.viewId()) : Position.START;
    }

    /**
     * A clause for the operator, or nothing if the ensemble cannot need that state. The members of a view that has
     * begun have everything before it on disk. They must still be running, be more than one, and be a majority without
     * this server. An idle view writes no checkpoint, so the offered one may be from an earlier view.
     *
     * @param decided the newest view that this server knows of
     * @param heard the processes that this server hears now. The evidence is as old as the transfer.
     * @param evidence from {@link #evidenceOf} at a member whose log no longer continues this server's state
     * @param own the position of this server's state
     * @param offered the position of that member's checkpoint
     */
    public static Optional<String> reasonToKeep(
            @Nullable ViewRecord decided,
            int selfId,
            List<MemberId> heard,
            Position evidence,
            Position own,
            Position offered) {
        if (decided != null
                && decided.voters().stream()
                                .filter(voter -> voter.serverId() != selfId)
                                .count()
                        < 2) {
            return Optional.of("because only one other voter has the data");
        }
        if (decided == null
                || !evidence.equals(Position.beginOf(decided.viewId()))
                || !runsWithout(decided, selfId, heard)) {
            return Optional.of("unless a majority of the others runs");
        }
        boolean isNewer = offered.viewId() <= decided.viewId() && offered.compareTo(own) > 0;
        return isNewer ? Optional.empty() : Optional.of("until it is offered one that is known to be newer");
    }

    private static boolean runsWithout(ViewRecord view, int selfId, List<MemberId> heard) {
        List<MemberId> members = view.members();
        return members.size() > 1
                && 2 * members.size() > view.voters().size()
                && members.stream().noneMatch(member -> member.serverId() == selfId)
                && heard.containsAll(members);
    }
}

package org.lockstep.replica.catchup;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.member.EnsembleMember;

/** Decides whether a server may delete its state before it has received another, because both do not fit. */
@NullMarked
public final class SupersededState {
    private SupersededState() {}

    /** What a member sends with its state: the beginning of its view while all members are running, else the start. */
    static Position evidenceOf(EnsembleMember core) {
        ViewRecord view = core.view();
        boolean runs = view != null
                && !core.isChangingView()
                && view.members().stream().allMatch(member -> core.hears(member.serverId()));
        return runs ? Position.beginOf(view.viewId()) : Position.START;
    }

    /**
     * True if the ensemble cannot need that state. The members of a view that has begun have everything before it on
     * disk. They must still be running, be more than one, and be a majority without this server. An idle view writes no
     * checkpoint, so the offered one may be from an earlier view.
     *
     * @param decided the newest view that this server knows of
     * @param evidence from {@link #evidenceOf} at a member whose log no longer continues this server's state
     * @param own the position of this server's state
     * @param offered the position of that member's checkpoint
     */
    public static boolean mayDelete(
            @Nullable ViewRecord decided, int selfId, Position evidence, Position own, Position offered) {
        if (decided == null || !evidence.equals(Position.beginOf(decided.viewId()))) {
            return false;
        }
        int members = decided.members().size();
        return offered.viewId() <= decided.viewId()
                && offered.compareTo(own) > 0
                && members > 1
                && 2 * members > decided.voters().size()
                && decided.members().stream().noneMatch(member -> member.serverId() == selfId);
    }
}

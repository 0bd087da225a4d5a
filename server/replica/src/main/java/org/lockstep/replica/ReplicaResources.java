package org.lockstep.replica;

import java.util.Set;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.Roster;
import org.lockstep.ensemble.core.Transport;
import org.lockstep.ensemble.core.TransportListener;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.member.EnsembleMember;
import org.lockstep.replica.apply.DeadlyRequests;
import org.lockstep.replica.catchup.StateCopies;
import org.lockstep.state.membership.Membership;

/** What each incarnation of this server in the ensemble begins with. On the main event loop, where nothing else is said. */
public interface ReplicaResources extends StateCopies {
    /** Opens the log, which is closed. On any thread. */
    MemberLog openLog();

    /** The core of a new incarnation, which has found {@code found} on its disk. */
    EnsembleMember begin(Recovered found);

    /** What the process before was applying when it died, and what is left out for that. */
    default DeadlyRequests deadlyRequests() {
        return DeadlyRequests.inMemory();
    }

    /**
     * Who belongs to the ensemble by what the state has from here on; later cores are told by {@link #begin}.
     *
     * @return what the core that there is is to be told
     */
    Roster adopt(Membership membership);

    /**
     * Whether this server follows where it is to vote by now, or the other way round: only another start can change that.
     *
     * @param decided the newest view that is known to be decided, or null: who votes by that does so until another one is
     */
    default boolean hasOtherRole(ViewRecord decided) {
        return false;
    }

    /** All servers of the ensemble but this one, observers too. */
    default Set<Integer> otherServerIds() {
        return Set.of();
    }

    /** Whether this server only follows, and is never a member. */
    boolean isObserver();

    /** Has this server's own state deleted when everything is closed. {@link #startOver} follows. On any thread. */
    void discardStateOnClose();

    /**
     * Everything is to be opened again: a state was taken, whole, and the log told where it stands; or the own one is of no use
     * any more.
     */
    void startOver();

    /**
     * The connections of the incarnation that {@code core} is; null for a server that is alone. Those of the incarnation before
     * come to an end. The first time not on the main event loop.
     */
    Transport connect(EnsembleMember core, TransportListener listener);
}

package org.lockstep.node;

import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.Input;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.node.host.Storage;
import org.lockstep.node.host.StoredState;
import org.lockstep.node.membership.StandaloneGrowth;
import org.lockstep.replica.apply.DeadlyRequests;
import org.lockstep.replica.catchup.LogFit;
import org.lockstep.replica.disk.LostWrites;
import org.lockstep.state.machine.StateMachine;

/**
 * A log and a state that belong together, and to this server.
 *
 * @param applied the position of the state
 * @param found what the first core is told of the log
 * @param formerId see {@link StandaloneGrowth#formerId}
 */
@NullMarked
record OpenDisk(
        Storage storage,
        MemberLog log,
        StoredState stored,
        StateMachine state,
        Position applied,
        Recovered found,
        LostWrites lostWrites,
        DeadlyRequests deadlyRequests,
        int formerId) {

    /** Only before the replica has applied anything. */
    Input.Found describe() {
        boolean hasLongerCopy =
                LogFit.hasFollowed(log, applied) && log.copiedUpTo().compareTo(applied) > 0;
        boolean hasBegunLaterView = !state.isFollower() && state.lastZxid() >= state.baseOf(applied.viewId() + 1);
        return new Input.Found(
                hasLongerCopy ? log.copiedUpTo() : applied,
                hasBegunLaterView && !hasLongerCopy,
                deadlyRequests.lastApplied());
    }
}

package org.lockstep.node;

import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.AppliedSlots;
import org.lockstep.ensemble.core.Input;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.node.host.Storage;
import org.lockstep.node.host.StoredState;
import org.lockstep.node.membership.StandaloneGrowth;
import org.lockstep.replica.apply.DeadlyRequests;
import org.lockstep.replica.apply.StateViews;
import org.lockstep.replica.catchup.StableSlots;
import org.lockstep.replica.disk.LostWrites;
import org.lockstep.replica.disk.Positions;
import org.lockstep.state.machine.StateMachine;

/**
 * A log and a state that belong together, and to this server.
 *
 * @param found what the first core is told of the log
 * @param formerId see {@link StandaloneGrowth#formerId}
 */
@NullMarked
record OpenDisk(
        Storage storage,
        MemberLog log,
        StoredState stored,
        StateMachine state,
        Recovered found,
        LostWrites lostWrites,
        DeadlyRequests deadlyRequests,
        int formerId) {

    /** Only before the replica has applied anything. */
    Input.Found describe() {
        AppliedSlots slots = StateViews.withEndOfView(state, Positions.slotsOf(state.mark()));
        return StableSlots.find(log, slots, deadlyRequests.lastApplied());
    }
}

package org.lockstep.node;

import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.node.host.Storage;
import org.lockstep.node.host.StoredState;
import org.lockstep.node.membership.StandaloneGrowth;
import org.lockstep.replica.apply.DeadlyRequests;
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
        int formerId) {}

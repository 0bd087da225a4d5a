package org.lockstep.node.host;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.replica.disk.CheckpointStore;
import org.lockstep.state.OutgoingState;
import org.lockstep.state.machine.StateMachine;

/** The checkpointed znodes and sessions. */
@NullMarked
public interface StoredState {
    /** The state machine as of the last checkpoint. Called once. */
    StateMachine load();

    CheckpointStore checkpoints();

    /** The last checkpoint, for another server to copy. Null if there is none. */
    @Nullable
    OutgoingState export(int chunkBytes, long growthBytesMax);

    /** Reads the whole state. Returns the failure that shows it to be damaged, or null. */
    @Nullable
    Throwable findDamage();

    /** Whether this failure comes from damage in this state, and not in the log. */
    boolean explains(Throwable failure);

    /** The failure's message without its advice to the operator, who has nothing to do if the node repairs itself. */
    String reasonOf(Throwable failure);
}

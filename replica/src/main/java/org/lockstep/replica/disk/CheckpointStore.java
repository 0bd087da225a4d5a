package org.lockstep.replica.disk;

import org.lockstep.state.Checkpoint;

/** Where checkpoints go. On return the checkpoint is on the medium, whole. */
@FunctionalInterface
public interface CheckpointStore {
    void write(Checkpoint checkpoint);

    /** Whether somebody reads an earlier checkpoint, so that each further one makes the file grow. On the main event loop. */
    default boolean isPinned() {
        return false;
    }
}

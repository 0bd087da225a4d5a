package org.lockstep.replica.disk;

import org.lockstep.state.Checkpoint;

/** Where checkpoints go. On return the checkpoint is on the medium, whole. */
@FunctionalInterface
public interface CheckpointStore {
    void write(Checkpoint checkpoint);

    /** How many updates of earlier checkpoints wait for {@link #compact}; 0 if no step is due. On the main event loop. */
    default long compactionBacklog() {
        return 0;
    }

    /** Does a short step of the work that checkpoints have left for later. On the thread that writes them. */
    default void compact() {
    }

    /** Whether somebody reads an earlier checkpoint, so that each further one makes the file grow. On the main event loop. */
    default boolean isPinned() {
        return false;
    }
}

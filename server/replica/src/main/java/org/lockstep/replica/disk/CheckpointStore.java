package org.lockstep.replica.disk;

import org.lockstep.state.Checkpoint;

/** Where checkpoints go. On return the checkpoint is on the medium, whole. */
@FunctionalInterface
public interface CheckpointStore {
    /** @throws org.lockstep.state.StateDoesNotFitException if nothing was stored, and the call may be repeated */
    void write(Checkpoint checkpoint);

    /** Memory for unwritten changes is running out, so the disk counts as full until a write succeeds. On the main event loop. */
    default void refuseWrites() {
    }

    /** By how many updates {@link #compact} has fallen behind. Writers are slowed accordingly. On the main event loop. */
    default long compactionBacklog() {
        return 0;
    }

    /** Whether {@link #compact} should be called. On the main event loop. */
    default boolean isCompactionDue() {
        return compactionBacklog() > 0;
    }

    /** Does a short step of the work that checkpoints have left for later. On the thread that writes them. */
    default void compact() {
    }

    /** How much disk space the changes that no checkpoint has written yet may need. On the main event loop. */
    default long changeBytesMax() {
        return Long.MAX_VALUE;
    }

    /** The same for a server with a disk like this one, once that is low. On the main event loop. */
    default long lowPeerChangeBytesMax() {
        return Long.MAX_VALUE;
    }

    /** How much log the disk has space for, beyond what this server needs itself. On the main event loop. */
    default long extraLogBytesMax() {
        return Long.MAX_VALUE;
    }

    /** How much older data a checkpoint may have to copy in order to change this many znodes. On the main event loop. */
    default long copiedBytes(int changedNodes) {
        return 0;
    }
}

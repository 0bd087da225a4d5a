package org.lockstep.server.storage;

import org.lockstep.files.NoSpaceException;
import org.lockstep.replica.disk.CheckpointStore;
import org.lockstep.state.Checkpoint;
import org.lockstep.state.StateDoesNotFitException;
import org.lockstep.store.StateStore;

/**
 * The state on the disk, as the replica writes to it.
 *
 * @param markLevel marks the directory with the applied feature level, because an observer stores no view that would
 * @param room measures the free space, which checkpoints and merges change faster than it is polled
 */
record StoredCheckpoints(StateStore state, Runnable markLevel, DiskRoom room) implements CheckpointStore {
    @Override
    public void write(Checkpoint checkpoint) {
        try {
            markLevel.run();
            state.writeWithoutMerging(checkpoint);
        } catch (RuntimeException e) {
            NoSpaceException lack = NoSpaceException.behind(e);
            if (lack == null) {
                throw e;
            }
            room.checkpointEnded(lack);
            throw new StateDoesNotFitException("no " + lack.shortage + " left", checkpoint.mark(), false);
        }
        room.checkpointEnded(null);
    }

    @Override
    public void refuseWrites() {
        room.refuseWrites();
    }

    @Override
    public long compactionBacklog() {
        return state.mergeBacklog();
    }

    @Override
    public boolean isCompactionDue() {
        return state.isMergeDue();
    }

    @Override
    public void compact() {
        room.measure();
        state.mergeStep();
    }

    @Override
    public long changeBytesMax() {
        return state.diskSpace().changeBytesMax();
    }

    @Override
    public long lowPeerChangeBytesMax() {
        return state.diskSpace().lowPeerChangeBytesMax();
    }

    @Override
    public long extraLogBytesMax() {
        return state.diskSpace().extraLogBytesMax();
    }

    @Override
    public long copiedBytes(int changedNodes) {
        return state.copiedBytes(changedNodes);
    }
}

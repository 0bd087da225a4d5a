package org.lockstep.server.storage;

import org.lockstep.replica.disk.CheckpointStore;
import org.lockstep.state.Checkpoint;
import org.lockstep.store.StateStore;

/**
 * The state on the disk, as the replica writes to it.
 *
 * @param markLevel marks the directory with the applied feature level, because an observer stores no view that would
 * @param measure measures the free space, which checkpoints and merges change faster than it is polled
 */
record StoredCheckpoints(StateStore state, Runnable markLevel, Runnable measure) implements CheckpointStore {
    @Override
    public void write(Checkpoint checkpoint) {
        markLevel.run();
        state.writeWithoutMerging(checkpoint);
        measure.run();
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
        measure.run();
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

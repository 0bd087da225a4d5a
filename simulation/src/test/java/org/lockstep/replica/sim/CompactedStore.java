package org.lockstep.replica.sim;

import org.lockstep.replica.disk.CheckpointStore;
import org.lockstep.state.Checkpoint;

/** A store whose checkpoints leave work behind. Each step of the compaction does half of it. */
final class CompactedStore implements CheckpointStore {
    private final CheckpointStore store;
    private long backlog;

    CompactedStore(CheckpointStore store) {
        this.store = store;
    }

    @Override
    public void write(Checkpoint checkpoint) {
        store.write(checkpoint);
        backlog += checkpoint.nodeCount();
    }

    @Override
    public long compactionBacklog() {
        return backlog;
    }

    @Override
    public void compact() {
        backlog /= 2;
    }
}

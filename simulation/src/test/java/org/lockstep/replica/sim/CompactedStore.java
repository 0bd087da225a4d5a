package org.lockstep.replica.sim;

import org.lockstep.files.DiskSpace;
import org.lockstep.replica.disk.CheckpointStore;
import org.lockstep.state.Checkpoint;

/**
 * A store whose checkpoints leave work behind. Each step of the compaction does half of it. Its disk may be nearly
 * full.
 */
final class CompactedStore implements CheckpointStore {
    /** On a full disk, a checkpoint has room for eight znodes. */
    private static final long COPIED_BYTES_PER_ZNODE = 32 << 10;

    private final CheckpointStore store;
    private final DiskSpace space;
    private long backlog;

    CompactedStore(CheckpointStore store, boolean isDiskLow) {
        this.space = isDiskLow ? new DiskSpace(0, 0) : DiskSpace.UNLIMITED;
        this.store = store;
    }

    @Override
    public void write(Checkpoint checkpoint) {
        store.write(checkpoint);
        backlog += checkpoint.nodeCount();
    }

    @Override
    public long changeBytesMax() {
        return space.changeBytesMax();
    }

    @Override
    public long extraLogBytesMax() {
        return space.extraLogBytesMax();
    }

    @Override
    public long copiedBytes(int changedNodes) {
        return changedNodes * COPIED_BYTES_PER_ZNODE;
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

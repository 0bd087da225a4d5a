package org.lockstep.store.lsm;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.Checkpoint;
import org.lockstep.state.Node;
import org.lockstep.state.StateBase;
import org.lockstep.store.common.CheckedValues;
import org.lockstep.store.common.EntrySink;
import org.lockstep.store.common.LargeValue;
import org.lockstep.store.common.NodeKeys;
import org.lockstep.store.common.NodeRecords;
import org.lockstep.store.table.Lookup;
import org.lockstep.store.table.Pacing;

/** Turns checkpoints into runs. On the writing thread. */
@NullMarked
final class CheckpointRuns {
    private static final byte[] NO_DATA = {};

    private final Versions versions;
    private final Lookup lookup;
    private final NodeRecords records;
    private final Pacing pacing;
    private final NodeKeys keys = new NodeKeys();

    /**
     * A changed znode, if it has a path, or else a changed entry of a small table.
     *
     * @param isUpdate see {@link Checkpoint.Sink#update}
     */
    private record Change(
            byte[] key,
            @Nullable String path,
            @Nullable Node node,
            @Nullable ByteBuffer value,
            boolean isUpdate) {}

    CheckpointRuns(Versions versions, Lookup lookup, NodeRecords records, Pacing pacing) {
        this.versions = versions;
        this.lookup = lookup;
        this.records = records;
        this.pacing = pacing;
    }

    /** Commits {@code checkpoint}, and returns the size of its run. */
    long write(Checkpoint checkpoint) throws IOException {
        List<Change> changes = collect(checkpoint);
        changes.sort((a, b) -> Arrays.compareUnsigned(a.key(), b.key()));
        try (RunWriter run = new RunWriter(versions, lookup, records, changes.size(), pacing)) {
            for (Change change : changes) {
                write(run, change);
            }
            return run.commit(checkpoint.mark(), checkpoint.contentDigest());
        }
    }

    private List<Change> collect(Checkpoint checkpoint) {
        List<Change> changes = new ArrayList<>(checkpoint.nodeCount());
        checkpoint.writeTo(new Checkpoint.Sink() {
            @Override
            public void node(String path, @Nullable Node node) {
                changes.add(new Change(Keys.of(keys.set(path)), path, node, null, false));
            }

            @Override
            public void update(String path, Node node) {
                changes.add(new Change(Keys.of(keys.set(path)), path, node, null, true));
            }

            @Override
            public void entry(StateBase.Table table, byte[] key, byte @Nullable [] content) {
                ByteBuffer value = content == null ? null : CheckedValues.wrap(key, content);
                changes.add(new Change(Keys.of(EntrySink.numberOf(table), key, key.length), null, null, value, false));
            }
        });
        return changes;
    }

    private void write(RunWriter run, Change change) throws IOException {
        byte[] key = change.key();
        Node node = change.node();
        if (node == null || change.path() == null) {
            run.change(key, run.find(key), change.value());
            return;
        }
        keys.set(change.path());
        ByteBuffer old = change.isUpdate() ? null : run.find(key);
        LargeValue apart = node.dataLength() < Node.LARGE_DATA_BYTES ? null : store(run, key, old, node);
        ByteBuffer value = records.encode(keys, node, apart);
        if (change.isUpdate()) {
            run.update(key, value);
        } else {
            run.change(key, old, value);
        }
    }

    /** A znode that only got a new child or ACL keeps its stored data. */
    private LargeValue store(RunWriter run, byte[] key, @Nullable ByteBuffer old, Node node) throws IOException {
        LargeValue stored = run.largeValueOf(key, old);
        if (stored != null && (node.isDataUnloaded() || hasSameData(old, stored, node))) {
            return stored;
        }
        return run.values().add(key, node.readData());
    }

    private boolean hasSameData(@Nullable ByteBuffer old, LargeValue stored, Node node) {
        return records.decode(keys, old, unread -> NO_DATA).mzxid == node.mzxid
                && Arrays.equals(versions.current().read(stored, pacing), node.data);
    }
}

package org.lockstep.backup;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;
import org.lockstep.state.acl.ReadAccess;
import org.lockstep.store.StateStore;
import org.lockstep.zkfiles.SnapshotWriter;
import org.lockstep.zkfiles.StoredTree;
import org.lockstep.zkfiles.io.Progress;

/**
 * The state of a running server as a snapshot of ZooKeeper's, written while the server goes on. It is of one moment: nothing of what
 * came later is in it, as it may be in ZooKeeper's own. One thread.
 */
public final class LiveSnapshot implements OutgoingCopy {
    /** The state's file grows while an old checkpoint is read; a reader that is too slow for this is ended. */
    static final long GROWTH_BYTES_MAX = 4L << 30;

    private final StoredTree tree;
    private SnapshotWriter writer;

    private LiveSnapshot(StoredTree tree) {
        this.tree = tree;
    }

    /** The last checkpoint of {@code state}; null when that does not have transaction {@code zxid} yet. Any thread may ask. */
    public static LiveSnapshot of(StateStore state, long zxid) {
        StoredTree tree = new StoredTree(state.snapshot(GROWTH_BYTES_MAX));
        if (tree.lastZxid() >= zxid) {
            return new LiveSnapshot(tree);
        }
        tree.close();
        return null;
    }

    /** It is closed with this. */
    public StoredTree tree() {
        return tree;
    }

    /** The first znode that {@code reader} may not read, or null. Parents come first, so the reader could find that path by itself. */
    public String firstUnreadable(ReadAccess reader) {
        return UnreadableZnode.firstIn(tree, reader);
    }

    @Override
    public Map<String, String> headers() {
        return Map.of("last_zxid", "0x" + Long.toHexString(tree.lastZxid()), "snapshot_size", Long.toString(length()));
    }

    /** {@inheritDoc} To find out, the whole tree is read. */
    @Override
    public long length() {
        if (writer == null) {
            writer = new SnapshotWriter(tree);
        }
        return writer.length();
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        length();
        writer.write(out, Progress.lines(line -> { }));
    }

    @Override
    public void close() {
        tree.close();
    }
}

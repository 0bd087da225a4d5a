package org.lockstep.zkfiles;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.zip.Adler32;
import org.lockstep.state.Node;
import org.lockstep.state.migration.TreeDigest;
import org.lockstep.state.tree.NodeDigest;
import org.lockstep.wire.JuteWriter;
import org.lockstep.zkfiles.io.Progress;

/**
 * Writes a tree as a snapshot that ZooKeeper starts from; see {@link SnapshotFile} for its parts. The tree is read twice, as the ACLs
 * come first; so the length is known before anything is written. If the ACLs do not fit in memory, it is read a third time
 * to write them. One thread, once.
 */
public final class SnapshotWriter {
    private static final int FLUSH_BYTES = 1 << 18;
    /** Of a node, but for its path and data: the data's length, and what {@link #add} writes besides. */
    private static final int NODE_BYTES = 4 * Integer.BYTES + 7 * Long.BYTES;
    /** The header, and the counts of sessions and ACLs. */
    private static final int START_BYTES = 4 * Integer.BYTES + Long.BYTES;
    private static final int SEAL_BYTES = Long.BYTES + Integer.BYTES + 1;
    /** The path that ends the nodes and their seal; zxid, version and value of the digest, and its seal. */
    private static final int END_BYTES = Integer.BYTES + 1 + 2 * SEAL_BYTES + 2 * Long.BYTES + Integer.BYTES;

    private final WholeTree tree;
    private final JuteWriter pending = new JuteWriter(2 * FLUSH_BYTES);
    private final long length;
    private OutputStream out;
    private final Adler32 adler = new Adler32();
    private final Map<Long, Integer> sessions;
    private final AclNumbers surveyed;
    private final NodeDigest digest = new NodeDigest();
    private long databaseId = -1;
    private long sum;
    private long count;

    public SnapshotWriter(WholeTree tree) {
        this(tree, Progress.silent());
    }

    /** @param progress advances by one for each znode */
    public SnapshotWriter(WholeTree tree, Progress progress) {
        this.tree = tree;
        sessions = tree.sessions();
        long[] bytes = {START_BYTES + (long) sessions.size() * (Long.BYTES + Integer.BYTES) + END_BYTES};
        surveyed = new AclNumbers((encoded, number) -> bytes[0] += Long.BYTES + encoded.length);
        tree.forEachNode((path, node) -> {
            surveyed.numberOf(node.acl);
            int pathBytes = pending.reset().writeString(nameOf(path)).length();
            bytes[0] += pathBytes + NODE_BYTES + (node.data == null ? 0 : node.data.length);
            progress.add(1);
        });
        pending.reset();
        length = bytes[0];
    }

    /** How often {@link #write} reads the tree. */
    public int passes() {
        return surveyed.isComplete() ? 1 : 2;
    }

    private static String nameOf(String path) {
        return path.equals(ZooKeeperTree.ROOT) ? "" : path;
    }

    /** See {@link OwnSnapshot}. */
    void setDatabaseId(long id) {
        databaseId = id;
    }

    /** How many bytes {@link #write} will write. */
    public long length() {
        return length;
    }

    private void begin(Progress progress) {
        pending.writeInt(SnapshotFile.MAGIC).writeInt(SnapshotFile.VERSION).writeLong(databaseId);
        pending.writeInt(sessions.size());
        sessions.forEach((id, timeoutMillis) -> pending.writeLong(id).writeInt(timeoutMillis));
        pending.writeInt(Math.toIntExact(surveyed.count()));
        if (surveyed.isComplete()) {
            surveyed.forEachKnown(this::addAcl);
            return;
        }
        AclNumbers acls = new AclNumbers(this::addAcl);
        tree.forEachNode((path, node) -> {
            acls.numberOf(node.acl);
            progress.add(1);
        });
    }

    private void addAcl(byte[] encoded, long number) {
        pending.writeLong(number).writeRaw(encoded, 0, encoded.length);
        if (pending.length() >= FLUSH_BYTES) {
            flush();
        }
    }

    /** Writes everything to {@code to}; returns how many nodes that were. */
    public long write(OutputStream to, Progress progress) throws IOException {
        out = to;
        try {
            begin(progress);
            writeNodes(progress);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        return count;
    }

    private void writeNodes(Progress progress) {
        AclNumbers acls = new AclNumbers((encoded, number) -> { });
        tree.forEachNode((path, node) -> {
            add(nameOf(path), node, acls.numberOf(node.acl));
            progress.add(1);
        });
        pending.writeString(ZooKeeperTree.ROOT);
        seal();
        pending.writeLong(tree.lastZxid()).writeInt(TreeDigest.VERSION).writeLong(sum);
        seal();
        flush();
    }

    private void add(String path, Node node, long aclNumber) {
        pending.writeString(path).writeBuffer(node.data).writeLong(aclNumber);
        pending.writeLong(node.czxid).writeLong(node.mzxid).writeLong(node.ctimeMillis).writeLong(node.mtimeMillis);
        pending.writeInt(node.version).writeInt(node.cversion).writeInt(node.aversion).writeLong(node.owner).writeLong(node.pzxid);
        sum += digest.of(path, node);
        count++;
        if (pending.length() >= FLUSH_BYTES) {
            flush();
        }
    }

    private void seal() {
        flush();
        pending.writeLong(adler.getValue()).writeString(ZooKeeperTree.ROOT);
    }

    private void flush() {
        try {
            adler.update(pending.array(), 0, pending.length());
            out.write(pending.array(), 0, pending.length());
            pending.reset();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

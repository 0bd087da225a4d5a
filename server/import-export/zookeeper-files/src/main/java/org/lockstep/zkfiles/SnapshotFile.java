package org.lockstep.zkfiles;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongConsumer;
import java.util.zip.GZIPInputStream;
import org.lockstep.state.AclList;
import org.lockstep.state.migration.TreeDigest;
import org.lockstep.zkfiles.io.JuteInput;
import org.lockstep.zkfiles.io.WatchedInput;

/**
 * One {@code snapshot.<zxid>}, plain, {@code .gz} or {@code .snappy}: sessions, ACLs, the nodes from the root down, and a seal;
 * then, by version, the tree's digest and the last zxid, each with a seal of its own.
 */
public final class SnapshotFile {
    static final int MAGIC = 0x5a4b534e;
    static final int VERSION = 2;
    /** The ACL number of nodes that anybody may do anything with; it is not in the list. */
    static final long OPEN_ACL = -1;
    /** The last trailer, a zxid and its seal: where more is left the digest comes first. */
    private static final int LAST_TRAILER_BYTES = 2 * Long.BYTES + Integer.BYTES + 1;

    /** Takes what a snapshot holds, in its order. */
    public interface Sink {
        /** Keeps nothing. */
        Sink NONE = new Sink() {
            @Override
            public void session(long id, int timeoutMillis) {}

            @Override
            public void node(String path, TreeNode node, byte[] data) {}
        };

        void session(long id, int timeoutMillis);

        /** An ACL that znodes refer to by its number. */
        default void acl(long number, AclList acl) {}

        void node(String path, TreeNode node, byte[] data);
    }

    private final Sink sink;
    private TreeDigest digest;

    private SnapshotFile(Sink sink) {
        this.sink = sink;
    }

    /**
     * Reads {@code file} into {@code sink}.
     *
     * @param progress told now and then how many bytes of the file were read since the last time
     * @return the digest written at its end, or null
     * @throws IOException when it cannot be read, or is not whole: the message says what is wrong, without the file's name
     */
    public static TreeDigest read(Path file, Sink sink, LongConsumer progress) throws IOException {
        try (InputStream in = open(file, progress)) {
            return read(in, sink);
        }
    }

    /** As above, from a stream, up to its end. */
    static TreeDigest read(InputStream from, Sink sink) throws IOException {
        SnapshotFile snapshot = new SnapshotFile(sink);
        try (JuteInput in = new JuteInput(from)) {
            snapshot.read(in);
        }
        return snapshot.digest;
    }

    /** Opens a snapshot, and decompresses it if its name says so. */
    public static InputStream open(Path file, LongConsumer progress) throws IOException {
        InputStream in = WatchedInput.counted(Files.newInputStream(file), progress);
        String name = file.getFileName().toString();
        if (name.endsWith(".gz")) {
            return new GZIPInputStream(in, 1 << 16);
        }
        return name.endsWith(".snappy") ? new SnappyInput(new BufferedInputStream(in, 1 << 16)) : in;
    }

    private void read(JuteInput in) throws IOException {
        if (in.readInt() != MAGIC || in.readInt() != VERSION) {
            throw new IOException("invalid snapshot header");
        }
        in.readLong(); // the database's number, always the same
        readBody(in, sink);
        requireSeal(in);
        if (in.remaining(LAST_TRAILER_BYTES + 1) > LAST_TRAILER_BYTES) {
            readDigest(in);
        }
        if (!in.isAtEnd()) {
            in.readLong(); // the last zxid when the snapshot was begun: the file's name has it too
            requireSeal(in);
        }
    }

    /** Sessions, ACLs and nodes: what servers send each other, too. */
    public static void readBody(JuteInput in, Sink sink) throws IOException {
        for (int left = in.readCount(); left > 0; left--) {
            sink.session(in.readLong(), in.readInt());
        }
        for (int left = in.readInt(); left > 0; left--) { // there may be one for each znode
            sink.acl(in.readLong(), AclList.of(in.readAcls()));
        }
        readNodes(in, sink);
    }

    private static void readNodes(JuteInput in, Sink sink) throws IOException {
        for (String path = in.readString(); !ZooKeeperTree.ROOT.equals(path); path = in.readString()) {
            if (path == null || !path.isEmpty() && path.charAt(0) != '/') {
                throw new IOException("invalid znode path " + path);
            }
            TreeNode node = new TreeNode();
            byte[] data = in.readBuffer();
            node.aclNumber = in.readLong();
            node.czxid = in.readLong();
            node.mzxid = in.readLong();
            node.ctimeMillis = in.readLong();
            node.mtimeMillis = in.readLong();
            node.version = in.readInt();
            node.cversion = in.readInt();
            node.aversion = in.readInt();
            node.owner = in.readLong();
            node.pzxid = in.readLong();
            sink.node(path.isEmpty() ? ZooKeeperTree.ROOT : path, node, data);
        }
    }

    private void readDigest(JuteInput in) throws IOException {
        long zxid = in.readLong();
        int version = in.readInt();
        if (version == TreeDigest.VERSION) {
            digest = new TreeDigest(zxid, in.readLong());
        } else {
            in.readString();
        }
        requireSeal(in);
    }

    private static void requireSeal(JuteInput in) throws IOException {
        long expected = in.checksum();
        if (in.readLong() != expected || !ZooKeeperTree.ROOT.equals(in.readString())) {
            throw new IOException("snapshot checksum mismatch");
        }
    }
}

package org.lockstep.zkfiles;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import org.lockstep.state.AclList;
import org.lockstep.state.Node;
import org.lockstep.state.Owner;
import org.lockstep.state.migration.TransactionTarget;
import org.lockstep.state.tree.NodeDigest;
import org.lockstep.wire.Paths;
import org.lockstep.zkfiles.io.Progress;

/**
 * The tree and the sessions that ZooKeeper's files describe, in temporary files. Only the sessions are on the heap.
 *
 * <p>A snapshot is written while transactions go on, so it holds nodes from the future of those that are applied to it. Each change
 * is therefore made whatever it finds: what does not fit yet is made right by a later transaction, up to the last one. What
 * stood below a node that went is found out at the {@link #finish end}: it has no parent, or one that is younger.
 */
public final class ZooKeeperTree implements SnapshotFile.Sink, TransactionTarget, AutoCloseable {
    public static final String ROOT = "/";
    /** The nodes that every tree has: the root, and those below {@code /zookeeper} that a server makes itself. */
    public static final int SYSTEM_NODES = 4;

    public final ScratchNodes nodes;
    /** Timeouts in milliseconds by session id. */
    public final Map<Long, Integer> sessions = new TreeMap<>();
    private final Progress progress;
    private boolean keepsData = true;

    /** @param directory for the temporary files, which take about as much space as the tree */
    public ZooKeeperTree(Path directory, Progress progress) {
        this(directory, bytes -> {}, progress);
    }

    /** @param beforeGrowth receives the bytes that those files are about to add, and may throw to prevent that */
    public ZooKeeperTree(Path directory, LongConsumer beforeGrowth, Progress progress) {
        this.nodes = new ScratchNodes(directory, beforeGrowth);
        this.progress = progress;
    }

    /** A tree that drops the data of a snapshot's znodes, to check its structure in less space. */
    public static ZooKeeperTree withoutData(Path directory, Progress progress) {
        ZooKeeperTree tree = new ZooKeeperTree(directory, progress);
        tree.keepsData = false;
        return tree;
    }

    /** Makes an empty tree the one that a server begins with. */
    void plant() {
        for (String path : List.of(ROOT, "/zookeeper", "/zookeeper/quota")) {
            node(path, TreeNode.created(0, 0, 0, SnapshotFile.OPEN_ACL), new byte[0]);
        }
    }

    @Override
    public void session(long id, int timeoutMillis) {
        sessions.put(id, timeoutMillis);
    }

    @Override
    public void acl(long number, AclList acl) {
        nodes.putAcl(number, acl);
    }

    @Override
    public void node(String path, TreeNode node, byte[] data) {
        nodes.setData(node, keepsData ? data : null);
        nodes.put(path, node);
    }

    /** Changes the znode at {@code path}, if there is one. */
    void change(String path, Consumer<TreeNode> change) {
        TreeNode node = nodes.get(path);
        if (node != null) {
            change.accept(node);
            nodes.update(path, node);
        }
    }

    @Override
    public void createSession(long sessionId, int timeoutMillis) {
        sessions.put(sessionId, timeoutMillis);
    }

    @Override
    public void create(String path, Node made, int parentCversion) {
        TreeNode parent = nodes.get(Paths.parentOf(path));
        if (parent == null) {
            return;
        }
        int cversion = parentCversion == -1 ? parent.cversion + 1 : parentCversion;
        if (cversion > parent.cversion) {
            parent.cversion = cversion;
            parent.pzxid = made.czxid;
            nodes.update(Paths.parentOf(path), parent);
        }
        TreeNode node = TreeNode.created(made.czxid, made.ctimeMillis, made.owner, nodes.numberOf(made.acl));
        node.replayed = true;
        node(path, node, made.data);
    }

    @Override
    public void delete(String path, long zxid) {
        change(Paths.parentOf(path), parent -> parent.pzxid = Math.max(parent.pzxid, zxid));
        nodes.remove(path);
    }

    @Override
    public void setData(String path, byte[] data, int version, long zxid, long timeMillis) {
        change(path, node -> {
            nodes.setData(node, data);
            node.version = version;
            node.mzxid = zxid;
            node.mtimeMillis = timeMillis;
        });
    }

    @Override
    public void setAcl(String path, AclList acl, int aversion) {
        change(path, node -> {
            node.aclNumber = nodes.numberOf(acl);
            node.aversion = aversion;
        });
    }

    @Override
    public void closeSession(long sessionId, List<String> listed, long zxid) {
        sessions.remove(sessionId);
        listed.forEach(path -> delete(path, zxid));
        if (sessionId != Node.CONTAINER_OWNER) {
            nodes.forEachOwnedBy(sessionId, path -> delete(path, zxid));
        }
    }

    /** Visits all znodes in the order of the store's keys, and reports that as the progress of {@code activity}. */
    void forEach(String activity, BiConsumer<String, TreeNode> visitor) {
        progress.begin(activity, nodes.count());
        nodes.forEach((path, node) -> {
            visitor.accept(path, node);
            progress.add(1);
        });
    }

    /**
     * Everything is applied: drops what hangs in the air and counts the children.
     *
     * @throws ZooKeeperDataException when a node is not whole
     */
    public void finish() {
        if (nodes.get(ROOT) == null) {
            throw new ZooKeeperDataException("ZooKeeper's data is damaged: it has no root znode");
        }
        long before;
        Sweep sweep;
        do {
            before = nodes.count();
            sweep = new Sweep();
            forEach("checking znodes", sweep::visit);
            sweep.endSiblings();
        } while (nodes.count() < before); // and then what stood below it
        if (sweep.withoutAcl != null) {
            throw new ZooKeeperDataException("ZooKeeper's data is damaged: znode " + sweep.withoutAcl + " refers to a missing ACL");
        }
    }

    /** One pass of {@link #finish}. */
    private final class Sweep {
        private String parentPath;
        private TreeNode parent;
        private int childCount;
        private String withoutAcl;

        void visit(String path, TreeNode node) {
            if (!nodes.hasAcl(node.aclNumber)) {
                withoutAcl = path;
            }
            if (path.equals(ROOT)) {
                return;
            }
            String above = Paths.parentOf(path);
            if (!above.equals(parentPath)) {
                endSiblings();
                parentPath = above;
                parent = nodes.get(parentPath);
            }
            // Below an ephemeral there is nothing but in damaged data, and here nobody could end its session.
            if (parent == null || parent.replayed && parent.czxid > node.czxid || Owner.isSession(parent.owner)) {
                nodes.remove(path);
            } else {
                childCount++;
            }
        }

        void endSiblings() {
            if (parent != null) {
                parent.childCount = childCount;
                nodes.update(parentPath, parent);
            }
            childCount = 0;
        }
    }

    /**
     * A ZooKeeper server whose id ends in the byte 255 hands out such session ids if it starts in the first 4.7 hours after a boot.
     * Only the session table tells its ephemerals from TTL nodes.
     */
    private static boolean looksLikeTtl(long owner) {
        return Node.ttlMillis(owner) > 0;
    }

    /** The sessions that cannot go on here, because their ephemerals would be taken for TTL nodes. */
    public List<Long> unusableSessions() {
        return sessions.keySet().stream().filter(ZooKeeperTree::looksLikeTtl).toList();
    }

    /** Moves a session and its ephemerals to an id that no client knows, so that it expires after its timeout. */
    void disown(long sessionId) {
        long other = unusedSessionId(sessionId & Long.MAX_VALUE);
        sessions.put(other, sessions.remove(sessionId));
        nodes.forEachOwnedBy(sessionId, path -> {
            TreeNode node = nodes.get(path);
            node.owner = other;
            nodes.put(path, node);
        });
    }

    private long unusedSessionId(long from) {
        long id = from;
        while (sessions.containsKey(id)) {
            id++;
        }
        return id;
    }

    /** Deletes ephemeral nodes of sessions that nobody knows, as ZooKeeper does when it starts. */
    void dropOwnerless(long zxid) {
        nodes.forEachOwned((path, owner) -> {
            if (Owner.isSession(owner) && !sessions.containsKey(owner)) {
                change(Paths.parentOf(path), parent -> parent.childCount--);
                delete(path, zxid);
            }
        });
    }

    /** The digest of the whole tree as ZooKeeper 3.6 and later keep it: a sum over all nodes but those of the system. */
    long digest() {
        return digest(path -> path);
    }

    private long digest(UnaryOperator<String> spelling) {
        NodeDigest digest = new NodeDigest();
        long[] sum = new long[1];
        forEach("computing the digest", (path, node) -> sum[0] += digestOf(digest, spelling.apply(path), node, nodes.dataOf(node)));
        return sum[0];
    }

    /** ZooKeeper hashes paths in the JVM's default encoding, which up to Java 17 is ASCII if no locale is set. */
    long digestInAscii() {
        return digest(path -> new String(path.getBytes(US_ASCII), US_ASCII));
    }

    /** What one znode adds to the digest, which does not cover ACLs. */
    static long digestOf(NodeDigest digest, String path, TreeNode node, byte[] data) {
        return digest.of(path.equals(ROOT) ? "" : path, node.toNode(AclList.OPEN, data));
    }

    @Override
    public void close() {
        nodes.close();
    }
}

package org.lockstep.zkfiles;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.LongConsumer;
import org.lockstep.state.AclList;
import org.lockstep.state.Node;
import org.lockstep.state.migration.TreeDigest;
import org.lockstep.state.tree.NodeDigest;

/**
 * What is found in a snapshot that is read only to be checked: nothing of it is kept, so it may be of any size.
 *
 * @param zxid of the last transaction in it
 */
public record SnapshotCheck(long zxid, long nodeCount, long sessionCount, long digest) {
    /** @throws IOException when it cannot be read, is not whole, or is not of one moment; the message does not name the file */
    public static SnapshotCheck of(Path file, LongConsumer progress) throws IOException {
        return of(SnapshotFile.open(file, progress));
    }

    /** As above, of a stream up to its end. */
    public static SnapshotCheck of(InputStream in) throws IOException {
        Sums sums = new Sums();
        return sums.compare(SnapshotFile.read(in, sums));
    }

    /** Also hands out each znode, without its data and ACL. */
    public static SnapshotCheck visit(InputStream in, BiConsumer<String, Node> visitor) throws IOException {
        Sums sums = new Sums() {
            @Override
            public void node(String path, TreeNode node, byte[] data) {
                super.node(path, node, data);
                visitor.accept(path, node.toNode(AclList.OPEN, null));
            }
        };
        return sums.compare(SnapshotFile.read(in, sums));
    }

    /**
     * Also loads the {@code wanted} znodes into {@code tree}, and checks that they form one: a server that imported the snapshot
     * would have them all.
     */
    public static SnapshotCheck load(InputStream in, ZooKeeperTree tree, BiPredicate<String, TreeNode> wanted) throws IOException {
        Loading loading = new Loading(tree, wanted);
        SnapshotCheck found = loading.compare(SnapshotFile.read(in, loading));
        try {
            tree.finish();
        } catch (ZooKeeperDataException e) {
            throw new IOException(e.getMessage(), e);
        }
        long lost = loading.lostCount();
        if (lost != 0) {
            throw new IOException(lost + " znodes of the snapshot have no parent, or appear twice");
        }
        return found;
    }

    /** Passes a snapshot on to a tree, and sums it up on the way. */
    static final class Loading extends Sums {
        private final ZooKeeperTree tree;
        private final BiPredicate<String, TreeNode> wanted;
        private long loadedCount;

        Loading(ZooKeeperTree tree, BiPredicate<String, TreeNode> wanted) {
            this.tree = tree;
            this.wanted = wanted;
        }

        /** How many znodes the tree has dropped. */
        long lostCount() {
            return loadedCount - tree.nodes.count();
        }

        @Override
        public void session(long id, int timeoutMillis) {
            super.session(id, timeoutMillis);
            tree.session(id, timeoutMillis);
        }

        @Override
        public void acl(long number, AclList acl) {
            tree.acl(number, acl);
        }

        @Override
        public void node(String path, TreeNode node, byte[] data) {
            super.node(path, node, data);
            if (wanted.test(path, node)) {
                tree.node(path, node, data);
                loadedCount++;
            }
        }
    }

    static class Sums implements SnapshotFile.Sink {
        private final NodeDigest digest = new NodeDigest();
        private long sum;
        private long nodeCount;
        private long sessionCount;

        @Override
        public void session(long id, int timeoutMillis) {
            sessionCount++;
        }

        @Override
        public void node(String path, TreeNode node, byte[] data) {
            nodeCount++;
            sum += ZooKeeperTree.digestOf(digest, path, node, data);
        }

        long digest() {
            return sum;
        }

        /** ZooKeeper writes its own snapshots while changes go on: without its logs, such a tree is of no moment at all. */
        SnapshotCheck compare(TreeDigest written) throws IOException {
            if (written == null) {
                throw new IOException("the snapshot has no tree digest");
            }
            if (written.value() != sum) {
                throw new IOException("digest mismatch: the snapshot is fuzzy (the tree changed while it was written)");
            }
            return new SnapshotCheck(written.zxid(), nodeCount, sessionCount, sum);
        }
    }
}

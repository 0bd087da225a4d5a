package org.lockstep.zkfiles;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Map;
import java.util.function.BiConsumer;
import org.lockstep.fuzz.Target;
import org.lockstep.fuzz.Trial;
import org.lockstep.state.Node;
import org.lockstep.zkfiles.io.JuteInput;
import org.lockstep.zkfiles.io.Progress;

/**
 * A snapshot of ZooKeeper: whole, as it lies on a disk, or only what stands between its header and its first seal, as no seal is ever
 * found by trying.
 */
public final class SnapshotTarget implements Target {
    private static final SnapshotFile.Sink DISCARD = new SnapshotFile.Sink() {
        @Override
        public void session(long id, int timeoutMillis) {
            // isBody covers what a tree does with it
        }

        @Override
        public void node(String path, TreeNode node, byte[] data) {
            // likewise
        }
    };

    /** The tree that was read, for who writes it down again. */
    private record Written(ZooKeeperTree tree) implements WholeTree {
        @Override
        public long lastZxid() {
            return 7;
        }

        @Override
        public Map<Long, Integer> sessions() {
            return tree.sessions;
        }

        @Override
        public void forEachNode(BiConsumer<String, Node> visitor) {
            tree.nodes.forEach((path, node) -> visitor.accept(path, tree.nodes.load(node)));
        }
    }

    @Override
    public boolean take(byte[] input) throws Exception {
        return isWhole(input) || isBody(input);
    }

    private static ZooKeeperTree newTree() {
        return new ZooKeeperTree(Trial.directory(), Progress.silent());
    }

    private static boolean isWhole(byte[] input) {
        try {
            SnapshotFile.read(new ByteArrayInputStream(input), DISCARD);
            return true;
        } catch (IOException e) {
            try {
                SnapshotFile.read(new SnappyInput(new ByteArrayInputStream(input)), DISCARD);
                return true;
            } catch (IOException otherwise) {
                return false;
            }
        }
    }

    private static boolean isBody(byte[] input) throws IOException {
        try (ZooKeeperTree tree = newTree()) {
            try (JuteInput in = new JuteInput(new ByteArrayInputStream(input))) {
                SnapshotFile.readBody(in, tree);
                tree.finish();
            } catch (IOException | ZooKeeperDataException e) {
                return false;
            }
            tree.dropOwnerless(1);
            requireSameWhenWritten(tree);
            return true;
        }
    }

    private static void requireSameWhenWritten(ZooKeeperTree tree) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        new SnapshotWriter(new Written(tree)).write(out, Progress.silent());
        try (ZooKeeperTree again = newTree()) {
            SnapshotFile.read(new ByteArrayInputStream(out.toByteArray()), again);
            if (again.digest() != tree.digest() || !again.sessions.equals(tree.sessions)) {
                throw new AssertionError("a tree changes when it is written and read again");
            }
        }
    }
}

package org.lockstep.zkfiles;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.state.AclList;
import org.lockstep.state.Node;
import org.lockstep.zkfiles.io.Progress;

class ZooKeeperTreeTest {
    @TempDir
    private Path directory;

    /** Each znode is older than the one before it. */
    private record Paths(List<String> paths) implements WholeTree {
        @Override
        public long lastZxid() {
            return paths.size();
        }

        @Override
        public Map<Long, Integer> sessions() {
            return Map.of();
        }

        @Override
        public void forEachNode(BiConsumer<String, Node> visitor) {
            for (int i = 0; i < paths.size(); i++) {
                visitor.accept(paths.get(i), node(paths.size() - i));
            }
        }
    }

    private static Node node(long zxid) {
        return TreeNode.created(zxid, 0, 0, SnapshotFile.OPEN_ACL).toNode(AclList.OPEN, null);
    }

    private long check(String... paths) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        new SnapshotWriter(new Paths(List.of(paths))).write(out, Progress.silent());
        try (ZooKeeperTree tree = ZooKeeperTree.withoutData(directory, Progress.silent())) {
            return SnapshotCheck.load(new ByteArrayInputStream(out.toByteArray()), tree, (path, node) -> true)
                    .nodeCount();
        }
    }

    private void assertRefused(String reason, String... paths) {
        String message = assertThrows(IOException.class, () -> check(paths)).getMessage();
        assertTrue(message.contains(reason), message);
    }

    @Test
    void aSnapshotWithRightChecksumsMustAlsoBeATree() {
        assertRefused("no root znode", "/a");
        assertRefused("2 znodes of the snapshot have no parent", "/", "/a/b", "/a/b/c");
        assertRefused("appear twice", "/", "/a", "/a");
    }

    @Test
    void aZnodeMayBeOlderThanItsParentAfterARestore() throws IOException {
        assertEquals(3, check("/", "/a", "/a/b"));
    }

    @Test
    void aParentThatTheLogCreatesAgainLosesItsEarlierDescendants() {
        try (ZooKeeperTree tree = new ZooKeeperTree(directory, Progress.silent())) {
            tree.plant();
            tree.create("/a", node(1), -1);
            tree.create("/a/old", node(2), -1);
            tree.create("/a/old/below", node(3), -1);
            tree.create("/a", node(4), -1);
            tree.create("/a/new", node(5), -1);
            tree.finish();
            assertNull(tree.nodes.get("/a/old/below"));
            assertEquals(1, tree.nodes.get("/a").childCount);
            assertEquals(5, tree.nodes.count());
        }
    }

    @Test
    void aMissingAclIsDamage() {
        try (ZooKeeperTree tree = new ZooKeeperTree(directory, Progress.silent())) {
            tree.plant();
            tree.node("/a", TreeNode.created(1, 0, 0, 7), null);
            String message =
                    assertThrows(ZooKeeperDataException.class, tree::finish).getMessage();
            assertTrue(message.contains("/a refers to a missing ACL"), message);
        }
    }

    @Test
    void aCrashWouldLeaveNoFile() throws IOException {
        try (ZooKeeperTree tree = new ZooKeeperTree(directory, Progress.silent());
                Stream<Path> files = Files.list(directory)) {
            tree.plant();
            assertEquals(List.of(), files.toList());
        }
    }

    @Test
    void anUnusableDirectoryIsNotReportedAsDamage() throws IOException {
        Path file = Files.createFile(directory.resolve("file"));
        String message = assertThrows(DataDirectoryException.class, () -> new ZooKeeperTree(file, Progress.silent()))
                .getMessage();
        assertTrue(message.startsWith("cannot keep temporary files in " + file), message);
    }
}

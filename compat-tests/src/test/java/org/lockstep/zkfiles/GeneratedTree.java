package org.lockstep.zkfiles;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import org.lockstep.state.AclList;
import org.lockstep.state.Node;
import org.lockstep.wire.Acl;
import org.lockstep.wire.Id;
import org.lockstep.wire.Perms;
import org.lockstep.zkfiles.io.Progress;

/**
 * A tree of every awkward shape, which is computed instead of kept. Two fifths of its znodes have one parent, a fifth
 * are parents, and there is a distinct ACL for every five. It has 400 bytes of data for each znode, a quarter in large
 * values.
 */
record GeneratedTree(int size) implements WholeTree {
    private static final long ZXID = 7L << 32;
    private static final int LARGE_BYTES = 1_000_000;

    /** Usage: {@code write SIZE DATADIR}, or {@code fingerprint SNAPSHOT}. */
    public static void main(String[] arguments) throws IOException {
        System.out.println(
                arguments[0].equals("write")
                        ? new GeneratedTree(Integer.parseInt(arguments[1])).writeTo(Path.of(arguments[2]))
                        : fingerprint(Path.of(arguments[1])));
    }

    /** Returns the snapshot. */
    Path writeTo(Path dataDir) throws IOException {
        Path file = Files.createDirectories(dataDir.resolve("version-2"))
                .resolve("snapshot." + Long.toHexString(lastZxid()));
        try (OutputStream out = Files.newOutputStream(file)) {
            new SnapshotWriter(this).write(out, Progress.silent());
        }
        return file;
    }

    /** Covers the path, stat, data and ACL of each znode, but neither their order nor the numbers of the ACLs. */
    static String fingerprint(Path snapshot) throws IOException {
        var sums = new SnapshotFile.Sink() {
            long[] aclHashes = new long[1];
            long count;
            long acls;

            @Override
            public void session(long id, int timeoutMillis) {}

            @Override
            public void acl(long number, AclList acl) {
                if (number >= aclHashes.length) {
                    aclHashes = Arrays.copyOf(aclHashes, (int) (2 * number));
                }
                aclHashes[(int) number] = acl.hash();
            }

            @Override
            public void node(String path, TreeNode node, byte[] data) {
                count++;
                acls += node.aclNumber < 0 ? 0 : aclHashes[(int) node.aclNumber] * (2L * path.hashCode() + 1);
            }
        };
        long digest = SnapshotFile.read(snapshot, sums, bytes -> {}).value();
        return sums.count + " znodes, digest " + digest + ", ACLs " + sums.acls;
    }

    @Override
    public long lastZxid() {
        return ZXID + size;
    }

    @Override
    public Map<Long, Integer> sessions() {
        return Map.of();
    }

    @Override
    public void forEachNode(BiConsumer<String, Node> visitor) {
        for (String path : List.of("/", "/zookeeper", "/zookeeper/quota", "/zookeeper/config", "/wide", "/parents")) {
            visitor.accept(path, new Node(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, AclList.OPEN, new byte[0]));
        }
        int fifth = size / 5;
        for (int i = 0; i < 2 * fifth; i++) {
            // Scattered, like the children in a snapshot of ZooKeeper.
            visitor.accept("/wide/" + Integer.toHexString(i * 0x9e3779b1), node(i));
        }
        for (int i = 0; i < fifth; i++) {
            String parent = "/parents/" + i;
            visitor.accept(parent, node(2 * fifth + 3 * i));
            visitor.accept(parent + "/a", node(2 * fifth + 3 * i + 1));
            visitor.accept(parent + "/b", node(2 * fifth + 3 * i + 2));
        }
    }

    private Node node(int number) {
        byte[] data = new byte[number % 10_000 == 0 ? LARGE_BYTES : 300];
        new SplittableRandom(number).nextBytes(data);
        AclList acl = AclList.of(List.of(new Acl(Perms.ALL, new Id("digest", "user" + number % (size / 5) + ":hash"))));
        long zxid = ZXID + number;
        return new Node(zxid, zxid, zxid, number, number + 1, number % 7, number % 11 + 2, 1, 0, 0, acl, data);
    }
}

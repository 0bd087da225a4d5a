package org.lockstep.zkfiles;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.servers.ApacheProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.state.AclList;
import org.lockstep.state.Node;
import org.lockstep.wire.Acl;
import org.lockstep.wire.Id;
import org.lockstep.wire.Perms;
import org.lockstep.zkfiles.io.Progress;

/** Apache ZooKeeper works with a snapshot that lists one ACL under several numbers. */
@Tag("slow")
class RepeatedAclsTest implements WholeTree {
    /** Together they exceed what {@link AclNumbers} remembers. */
    private static final int ACLS = 20;

    private static final String PADDING = "x".repeat(500_000);

    @TempDir
    private Path directory;

    /** The user that each znode's ACL names. */
    private final Map<String, Integer> users = new TreeMap<>();

    @Tag("release")
    @Test
    void eachZnodeKeepsItsAclWhenOthersAreChangedOrDeleted() throws Exception {
        for (int user = 0; user < ACLS; user++) {
            users.put("/a" + user, user);
            users.put("/b" + user, user);
        }
        try (ServerProcess apache = new ApacheProcess(new ServerOptions(directory).heapMegabytes(256))) {
            Path version2 = Files.createDirectories(apache.dataDir().resolve("version-2"));
            try (OutputStream out = Files.newOutputStream(version2.resolve("snapshot.1"))) {
                new SnapshotWriter(this).write(out, Progress.silent());
            }
            assertEquals(2 * ACLS, aclCount(version2.resolve("snapshot.1")));

            ZooKeeper client = startAndCompare(apache);
            for (String path : List.of("/a0", "/b1", "/a2", "/b2")) {
                client.delete(path, -1);
                users.remove(path);
            }
            for (int user = 0; user < 4; user++) {
                client.create("/c" + user, null, clientAcl(user), CreateMode.PERSISTENT);
                users.put("/c" + user, user);
            }
            client.setACL("/b3", clientAcl(4), -1);
            users.put("/b3", 4);
            compare(client);
            client.close();

            // The first restart replays the log and writes a snapshot, which the second loads.
            startAndCompare(apache).close();
            try (Stream<Path> files = Files.list(version2)) {
                assertEquals(
                        2,
                        files.filter(file -> file.toString().contains("snapshot."))
                                .count());
            }
            startAndCompare(apache).close();
        }
    }

    private static int aclCount(Path snapshot) throws Exception {
        var counter = new SnapshotFile.Sink() {
            int count;

            @Override
            public void session(long id, int timeoutMillis) {}

            @Override
            public void acl(long number, AclList acl) {
                count++;
            }

            @Override
            public void node(String path, TreeNode node, byte[] data) {}
        };
        SnapshotFile.read(snapshot, counter, bytes -> {});
        return counter.count;
    }

    private ZooKeeper startAndCompare(ServerProcess apache) throws Exception {
        if (apache.isAlive()) {
            apache.kill();
        }
        ZooKeeper client = new ZooKeeper(apache.start().connectString(), 30_000, event -> {});
        compare(client);
        return client;
    }

    private void compare(ZooKeeper client) throws Exception {
        for (Map.Entry<String, Integer> znode : users.entrySet()) {
            String id = client.getACL(znode.getKey(), null).get(1).getId().getId();
            assertEquals(znode.getValue() + ":", id.replace(PADDING, ""), znode.getKey());
        }
    }

    private static List<ACL> clientAcl(int user) {
        var id = new org.apache.zookeeper.data.Id("digest", user + ":" + PADDING);
        return Stream.of(ZooDefs.Ids.OPEN_ACL_UNSAFE.get(0), new ACL(Perms.READ, id))
                .collect(Collectors.toList());
    }

    @Override
    public long lastZxid() {
        return 1;
    }

    @Override
    public Map<Long, Integer> sessions() {
        return Map.of();
    }

    @Override
    public void forEachNode(BiConsumer<String, Node> visitor) {
        for (String path : List.of("/", "/zookeeper", "/zookeeper/quota", "/zookeeper/config")) {
            visitor.accept(path, node(AclList.OPEN));
        }
        users.forEach((path, user) -> {
            Acl reader = new Acl(Perms.READ, new Id("digest", user + ":" + PADDING));
            visitor.accept(path, node(AclList.of(List.of(AclList.OPEN.entries().get(0), reader))));
        });
    }

    private static Node node(AclList acl) {
        return new Node(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, acl, new byte[0]);
    }
}

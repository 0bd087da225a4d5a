package org.lockstep.zkfiles;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.FeatureLevelMark;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.state.AclList;
import org.lockstep.state.Node;
import org.lockstep.state.Owner;
import org.lockstep.wire.Acl;
import org.lockstep.wire.Id;
import org.lockstep.wire.Perms;
import org.lockstep.zkfiles.io.Progress;
import org.lockstep.zkfiles.recovery.Exporter;

/** A tree goes from a snapshot into a data directory and back, and stays what it is. */
class RoundTripTest {
    private static final SharedSettings NEWEST = SharedSettings.of(SharedSettings.LEVEL_MAX, FsyncPolicy.DURABLE);
    private static final int NODES = Integer.getInteger("migration.nodes", 6_000);
    private static final long SESSION = 0x1234567890abcdL;
    private static final long LAST_ZXID = 7L << 32 | 99;

    @TempDir
    private Path directory;

    /** A tree like those of real services, and names that need care. */
    private static final class Sample implements WholeTree {
        private final TreeMap<String, Node> nodes = new TreeMap<>();
        private final Random random = new Random(5);

        Sample(int count) {
            AclList read = AclList.of(List.of(new Acl(Perms.READ, new Id("world", "anyone")), new Acl(Perms.ALL, new Id("digest", "a:b"))));
            for (String path : List.of("/", "/zookeeper", "/zookeeper/quota", "/zookeeper/config", "/odd")) {
                add(path, 0, AclList.OPEN, new byte[0]);
            }
            add("/odd/" + "long".repeat(200), 0, read, null);
            add("/odd/" + "long".repeat(200) + "/below", 0, read, new byte[] {1});
            add("/odd/größe数", SESSION, AclList.OPEN, new byte[1000]);
            add("/odd/container", Node.CONTAINER_OWNER, AclList.OPEN, null);
            add("/odd/ttl", Owner.ofTtl(5000), AclList.OPEN, null);
            add("/odd/wide", 0, read, null);
            String deep = "/odd";
            for (int i = 0; i < 300 && nodes.size() < count / 2; i++) {
                deep += "/below";
                add(deep, 0, read, null);
                add("/odd/wide/" + i, 0, AclList.OPEN, new byte[i]);
            }
            for (int i = 0; i < count / 40; i++) { // parents in several parts of a listing
                add("/odd/wide/p" + i, 0, AclList.OPEN, new byte[200]);
                add("/odd/wide/p" + i + "/below", 0, AclList.OPEN, null);
            }
            for (int i = 0; nodes.size() < count; i++) {
                String parent = "/service-" + i;
                add(parent, 0, AclList.OPEN, null);
                for (int k = 0; k < 100 && nodes.size() < count; k++) {
                    add(parent + "/instance-" + random.nextInt(1_000_000), 0, k % 10 == 0 ? read : AclList.OPEN, new byte[100]);
                }
            }
        }

        private void add(String path, long owner, AclList acl, byte[] data) {
            nodes.put(path, new Node(3, 5, 4, 1000, 2000, 2, 17, 1, 0, owner, acl, data));
        }

        @Override
        public long lastZxid() {
            return LAST_ZXID;
        }

        @Override
        public Map<Long, Integer> sessions() {
            return Map.of(SESSION, 30_000);
        }

        @Override
        public void forEachNode(BiConsumer<String, Node> visitor) {
            nodes.forEach(visitor);
        }
    }

    private static final Progress SILENT = Progress.lines(line -> { });

    private Path snapshot(Sample tree) throws IOException {
        Path from = Files.createDirectories(directory.resolve("from/version-2"));
        try (OutputStream out = Files.newOutputStream(from.resolve("snapshot." + Long.toHexString(LAST_ZXID)))) {
            new SnapshotWriter(tree).write(out, SILENT);
        }
        Files.writeString(from.resolve("currentEpoch"), "7");
        return from.getParent();
    }

    private static Map<String, String> texts(ZooKeeperTree tree) {
        Map<String, String> texts = new TreeMap<>();
        tree.nodes.forEach((path, stored) -> {
            Node node = tree.nodes.load(stored);
            texts.put(path, node.czxid + " " + node.mzxid + " " + node.pzxid + " " + node.ctimeMillis
                    + " " + node.mtimeMillis + " " + node.version + " " + node.cversion + " " + node.aversion + " " + node.childCount + " "
                    + node.owner + " " + node.acl.entries() + " " + (node.data == null ? "null" : new String(node.data, StandardCharsets.ISO_8859_1)));
        });
        return texts;
    }

    @ParameterizedTest
    @ValueSource(ints = {SharedSettings.LEVEL_OLDEST_SERVED, SharedSettings.LEVEL_MAX})
    void everythingComesBackAsItWas(int featureLevel) throws Exception {
        Path from = snapshot(new Sample(NODES));
        ZooKeeperData read = ZooKeeperData.read(from, from, SILENT);
        assertTrue(read.hasDigest() && read.isDigestEqual());
        assertEquals(NODES, read.nodeCount());
        Map<String, String> before = texts(read.tree());
        Path to = directory.resolve("to");
        new Importer(read, NEWEST.withFeatureLevel(featureLevel)).importAlone(to, directory.resolve("log"), 1, new Random(1));
        assertEquals(featureLevel, FeatureLevelMark.read(to));
        assertTrue(Files.exists(to.resolve("lockstep-3").resolve("state.manifest")));

        Path back = directory.resolve("back");
        Exporter.Result result = Exporter.write(to, directory.resolve("log"), back, SILENT);

        assertEquals(NODES, result.nodeCount());
        ZooKeeperData again = ZooKeeperData.read(back, back, SILENT);
        assertTrue(again.hasDigest() && again.isDigestEqual());
        assertEquals(before, texts(again.tree()));
        assertEquals(Map.of(SESSION, 30_000), again.tree().sessions);
        assertEquals(LAST_ZXID, again.lastZxid());
        assertEquals("7", Files.readString(back.resolve("version-2/currentEpoch")));
        assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(back.resolve("version-2"))));
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(result.file())));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a backup alone                       |   |       |    | false
            a backup among older files           | 6 | 6     | 50 | false
            a restored directory                 | 7 | 65543 |    | false
            a restored directory with an old log | 7 | 65543 | 50 | false
            an export                            | 7 | 7     |    | true
            a follower that was sent a snapshot  | 7 | 8     | 50 | true
            a standalone server                  |   |       | 99 | true
            a restored directory that has served | 7 | 65543 | 99 | true
            """)
    void sessionsGoOnUnlessTheSnapshotIsABackup(String name, String currentEpoch, String acceptedEpoch, Integer lastLogged,
            boolean goOn) throws Exception {
        Path from = snapshot(new Sample(100));
        Path version2 = from.resolve("version-2");
        Files.delete(version2.resolve("currentEpoch"));
        if (currentEpoch != null) {
            Files.writeString(version2.resolve("currentEpoch"), currentEpoch);
            Files.writeString(version2.resolve("acceptedEpoch"), acceptedEpoch);
        }
        if (lastLogged != null) {
            LogTailTest.writeLog(version2, 7L << 32 | 1, 7L << 32 | lastLogged);
        }
        Path to = directory.resolve("to");
        try (ZooKeeperData data = ZooKeeperData.read(from, from, SILENT)) {
            new Importer(data, NEWEST).importAlone(to, to, 1, new Random(1));
        }

        Exporter.Result imported = Exporter.write(to, to, directory.resolve("back"), SILENT);
        assertEquals(goOn ? 1 : 0, imported.sessionCount(), name);
        assertEquals(goOn ? 100 : 99, imported.nodeCount(), name);
    }

    @Test
    void ephemeralsOfServer255DoNotBecomeTtlNodes() throws Exception {
        long session = 0xff00_0012_3456_0001L;
        Path from = snapshot(new Sample(100));
        ZooKeeperData data = ZooKeeperData.read(from, from, SILENT);
        ZooKeeperTree tree = data.tree();
        for (long id : new long[] {session, session + 1}) {
            tree.createSession(id, 5000);
            tree.create("/lock" + (id - session), TreeNode.created(9, 9, id, SnapshotFile.OPEN_ACL).toNode(AclList.OPEN, null), -1);
        }
        tree.closeSession(session + 1, List.of(), 10);
        tree.finish();
        assertEquals(List.of(session), tree.unusableSessions());
        Path to = directory.resolve("to");
        new Importer(data, NEWEST).importAlone(to, to, 255, new Random(1));

        Path back = directory.resolve("back");
        Exporter.write(to, to, back, SILENT);
        ZooKeeperTree imported = ZooKeeperData.read(back, back, SILENT).tree();
        long owner = imported.nodes.get("/lock0").owner;
        assertTrue(Owner.isSession(owner));
        assertEquals(Map.of(SESSION, 30_000, owner, 5000), imported.sessions);
        assertEquals(null, imported.nodes.get("/lock1"));
        assertEquals(Owner.ofTtl(5000), imported.nodes.get("/odd/ttl").owner);
    }

    @Test
    void aSnapshotTellsItsLengthBeforeAndItsDamageAfterwards() throws Exception {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        SnapshotWriter writer = new SnapshotWriter(new Sample(300));
        assertEquals(300, writer.write(out, SILENT));
        byte[] bytes = out.toByteArray();
        assertEquals(writer.length(), bytes.length);
        SnapshotCheck found = SnapshotCheck.of(new ByteArrayInputStream(bytes));
        assertEquals(new SnapshotCheck(LAST_ZXID, 300, 1, found.digest()), found);
        for (int i = 0; i < bytes.length; i += 1 + bytes.length / 500) {
            byte[] damaged = bytes.clone();
            damaged[i] ^= 4;
            assertThrows(IOException.class, () -> SnapshotCheck.of(new ByteArrayInputStream(damaged)), "byte " + i);
            int end = i;
            assertThrows(IOException.class, () -> SnapshotCheck.of(new ByteArrayInputStream(bytes, 0, end)), "cut at " + i);
        }
    }

    @Test
    void nothingIsWrittenOver() throws Exception {
        Path from = snapshot(new Sample(100));
        Path to = directory.resolve("to");
        new Importer(ZooKeeperData.read(from, from, SILENT), NEWEST).importAlone(to, to, 1, new Random(1));
        ZooKeeperData data = ZooKeeperData.read(from, from, SILENT);
        assertThrows(DataDirectoryException.class, () -> new Importer(data, NEWEST).importAlone(to, to, 1, new Random(1)));
        assertThrows(ZooKeeperDataException.class, () -> Exporter.write(to, to, from, SILENT));
    }

    /** Where the process died half way nothing is left that a server would take for data. */
    @Test
    void anImportThatFailsLeavesNoDataDirectory() throws Exception {
        Sample tree = new Sample(100);
        Path from = snapshot(tree);
        ZooKeeperData data = ZooKeeperData.read(from, from, SILENT);
        data.tree().change("/odd", node -> node.aclNumber = 99);
        Path to = directory.resolve("to");
        assertThrows(RuntimeException.class, () -> new Importer(data, NEWEST).importAlone(to, to, 1, new Random(1)));
        assertTrue(Files.notExists(to.resolve("lockstep-3")));
        new Importer(ZooKeeperData.read(from, from, SILENT), NEWEST).importAlone(to, to, 1, new Random(1));
        assertTrue(Files.exists(to.resolve("lockstep-3")));
    }

    /** A tree that begins with the third epoch would lack the first two. */
    @Test
    void withoutAWholeSnapshotTheLogsMustGoBackToTheBeginning() throws Exception {
        Path version2 = Files.createDirectories(directory.resolve("version-2"));
        Files.createFile(version2.resolve("snapshot.300000000"));
        byte[] empty = ByteBuffer.allocate(2 * Integer.BYTES + Long.BYTES).putInt(LogFile.MAGIC).putInt(LogFile.VERSION).array();
        Files.write(version2.resolve("log.300000001"), empty);
        String message = assertThrows(ZooKeeperDataException.class, () -> ZooKeeperData.read(directory, directory, SILENT)).getMessage();
        assertTrue(message.contains("set snapshot.trust.empty=true"), message);
        assertEquals(3, ZooKeeperData.read(directory, directory, true, directory, SILENT).nodeCount());
        for (String proofOfEarlierWrites : List.of("snapshot.200000007", "log.200000008")) {
            Path file = Files.write(version2.resolve(proofOfEarlierWrites), empty);
            message = assertThrows(ZooKeeperDataException.class, () -> ZooKeeperData.read(directory, directory, true, directory, SILENT)).getMessage();
            assertTrue(message.contains("do not go back to the first transaction"), message);
            Files.delete(file);
        }
        Files.write(version2.resolve("log.1"), empty);
        assertEquals(3, ZooKeeperData.read(directory, directory, SILENT).nodeCount());
    }

    @Tag("slow")
    @Test
    void aclsThatDoNotFitInMemoryGetSeveralNumbers() throws Exception {
        Sample tree = new Sample(100);
        for (int i = 0; i < 300; i++) {
            tree.add("/odd/acl" + i, 0, AclList.of(List.of(new Acl(Perms.ALL, new Id("digest", i % 150 + "x".repeat(100_000))))), null);
        }
        SnapshotWriter writer = new SnapshotWriter(tree);
        assertEquals(2, writer.passes());
        Path from = snapshot(tree);
        assertEquals(writer.length(), Files.size(from.resolve("version-2/snapshot." + Long.toHexString(LAST_ZXID))));
        try (ZooKeeperData data = ZooKeeperData.read(from, from, SILENT)) {
            ScratchNodes read = data.tree().nodes;
            tree.forEachNode((path, node) -> assertEquals(node.acl.hash(), read.aclOf(read.get(path)).hash(), path));
        }
    }
}

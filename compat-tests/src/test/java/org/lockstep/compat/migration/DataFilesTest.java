package org.lockstep.compat.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.compat.servers.ServerProcess.PATIENCE;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.compat.servers.ApacheProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.zkfiles.ZooKeeperData;
import org.lockstep.zkfiles.ZooKeeperDataException;
import org.lockstep.zkfiles.io.Progress;

/** Files of ZooKeeper that were written under load, compressed, cut off or damaged. Its own digest says whether the tree is right. */
@Tag("slow")
class DataFilesTest {
    private static final int TIMEOUT_MILLIS = (int) PATIENCE.toMillis();
    private static final int ROUNDS = 150;
    private static final int LOG_HEADER_BYTES = 16;

    @TempDir
    private static Path shared;
    private static Path written;

    @TempDir
    private Path directory;

    /** Snapshots come every few dozen transactions, while subtrees are deleted and made again, and sessions come and go. */
    @BeforeAll
    static void write() throws Exception {
        written = write(shared, "");
    }

    private static Path write(Path where, String compression) throws Exception {
        ServerOptions options = new ServerOptions(where).heapMegabytes(256).set("snapCount", "40").set("preAllocSize", "1024")
                .set("maxSessionTimeout", Integer.toString(TIMEOUT_MILLIS))
                .jvmFlag("-Dzookeeper.snapshot.compression.method=" + compression);
        try (ApacheProcess apache = new ApacheProcess(options)) {
            apache.start();
            ZooKeeper client = new ZooKeeper(apache.connectString(), TIMEOUT_MILLIS, event -> { });
            try {
                EveryKind.make(client, "/every", false);
                for (int i = 0; i < ROUNDS; i++) {
                    change(client, "/tree" + i % 3, i);
                    if (i % 25 == 0) {
                        brieflyConnect(apache.connectString(), i);
                    }
                }
                client.exists("/", false);
            } finally {
                apache.kill();
                client.close();
            }
        }
        return where.resolve("data");
    }

    private static void change(ZooKeeper client, String top, int round) {
        // Nobody waits for answers: many transactions are on their way while a snapshot is written.
        for (String below : List.of("/b/c", "/b", "/a", "")) {
            client.delete(top + below, -1, (code, path, context) -> { }, null);
        }
        for (String below : List.of("", "/a", "/b", "/b/c", "/b/c/" + round)) {
            client.create(top + below, new byte[round], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT,
                    (code, path, context, name) -> { }, null);
        }
        client.setData(top + "/b", new byte[1], -1, (code, path, context, stat) -> { }, null);
        client.delete(top + "/b/c/" + round, -1, (code, path, context) -> { }, null);
    }

    private static void brieflyConnect(String server, int round) throws Exception {
        ZooKeeper client = new ZooKeeper(server, TIMEOUT_MILLIS, event -> { });
        client.create("/mine" + round, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        client.close();
    }

    private static ZooKeeperData read(Path dataDir) {
        return ZooKeeperData.read(dataDir, dataDir, Progress.lines(line -> { }));
    }

    private static void assertWhole(ZooKeeperData data) {
        assertTrue(data.hasDigest(), data::source);
        assertTrue(data.isDigestEqual(), data::source);
    }

    private Path copy() throws IOException {
        Path copy = Files.createDirectories(directory.resolve("version-2"));
        for (Path file : files(written, "")) {
            Files.copy(file, copy.resolve(file.getFileName()));
        }
        return directory;
    }

    /** The files in {@code dataDir} whose names begin so, by their zxids. */
    private static List<Path> files(Path dataDir, String prefix) throws IOException {
        try (Stream<Path> files = Files.list(dataDir.resolve("version-2"))) {
            return files.filter(file -> file.getFileName().toString().startsWith(prefix))
                    .sorted(Comparator.comparingInt((Path file) -> file.getFileName().toString().length())
                            .thenComparing(Comparator.naturalOrder())).toList();
        }
    }

    private static Path last(List<Path> files) {
        return files.get(files.size() - 1);
    }

    private static void flip(Path file, long offset) throws IOException {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(offset);
            int old = bytes.read();
            bytes.seek(offset);
            bytes.write(old ^ 1);
        }
    }

    @Test
    void fromEverySnapshotTheLogsLeadToTheSameTree() throws Exception {
        Path data = copy();
        List<Path> snapshots = files(data, "snapshot");
        assertTrue(snapshots.size() > 5, snapshots::toString);
        long lastZxid = read(data).lastZxid();
        for (int i = snapshots.size() - 1; i > 0; i--) {
            ZooKeeperData read = read(data);
            assertWhole(read);
            assertEquals(lastZxid, read.lastZxid());
            Files.delete(snapshots.get(i));
        }
        assertWhole(read(data));
    }

    @Tag("release")
    @ParameterizedTest
    @ValueSource(strings = {"gz", "snappy"})
    void compressedSnapshotsAreRead(String method) throws Exception {
        Path data = write(directory, method);
        assertTrue(last(files(data, "snapshot")).toString().endsWith("." + method));
        assertWhole(read(data));
    }

    /** ASCII is the default of Java 17 and older without a locale, as in many containers and services. */
    @Test
    void pathsThatWereHashedInAsciiAreNoDivergence() throws Exception {
        ServerOptions options = new ServerOptions(directory).heapMegabytes(256).set("preAllocSize", "1024")
                .jvmFlag("-Dfile.encoding=US-ASCII");
        Path data = directory.resolve("data");
        try (ApacheProcess apache = new ApacheProcess(options)) {
            apache.start();
            ZooKeeper client = new ZooKeeper(apache.connectString(), TIMEOUT_MILLIS, event -> { });
            try {
                client.create("/caf\u00e9", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                assertWhole(read(data));
            } finally {
                client.close();
            }
        }
    }

    @Test
    void aDamagedSnapshotIsPassedOverForTheOneBefore() throws Exception {
        Path data = copy();
        Path newest = last(files(data, "snapshot"));
        flip(newest, Files.size(newest) / 2);
        ZooKeeperData read = read(data);
        assertWhole(read);
        assertTrue(!read.source().contains(newest.getFileName().toString()), read.source());
    }

    /** As after a power cut: what was being written has no bytes, and nothing in it was acknowledged. */
    @Test
    void emptyFilesAreNoDamageAndLogsMayLieElsewhere() throws Exception {
        Path data = copy();
        long lastZxid = read(data).lastZxid();
        Path logs = Files.createDirectories(directory.resolve("logs/version-2"));
        for (Path log : files(data, "log")) {
            Files.move(log, logs.resolve(log.getFileName()));
        }
        Files.createFile(data.resolve("version-2/snapshot." + Long.toHexString(lastZxid + 1)));
        Files.createFile(logs.resolve("log." + Long.toHexString(lastZxid + 1)));
        ZooKeeperData read = ZooKeeperData.read(data, logs.getParent(), Progress.lines(line -> { }));
        assertWhole(read);
        assertEquals(lastZxid, read.lastZxid());
    }

    /** A copy of the snapshot alone, as some make it for a backup, is a tree as well; it may be older than what was acknowledged. */
    @Test
    void aSnapshotWithoutItsLogsIsRead() throws Exception {
        Path data = copy();
        for (Path log : files(data, "log")) {
            Files.delete(log);
        }
        assertTrue(read(data).nodeCount() > 10);
    }

    @Test
    void aTornTailIsNoDamage() throws Exception {
        Path data = copy();
        Path log = last(files(data, "log"));
        long lastZxid = read(data).lastZxid();
        byte[] bytes = Files.readAllBytes(log);
        int end = bytes.length;
        while (bytes[end - 1] == 0) {
            end--;
        }
        try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "rw")) {
            file.setLength(end - 5L);
        }
        // ZooKeeper takes its snapshots at random, so one may have the last transaction.
        Files.deleteIfExists(log.resolveSibling("snapshot." + Long.toHexString(lastZxid)));
        ZooKeeperData read = read(data);
        assertWhole(read);
        assertEquals(lastZxid - 1, read.lastZxid());
        assertTrue(read.source().contains("never acknowledged"), read.source());
    }

    @Test
    void aDamagedLogIsRefused() throws Exception {
        Path data = copy();
        Path log = last(files(data, "log"));
        flip(log, LOG_HEADER_BYTES + 30);
        String message = assertThrows(ZooKeeperDataException.class, () -> read(data)).getMessage();
        assertTrue(message.startsWith(data.resolve("version-2").resolve(log.getFileName()) + " is damaged: the record at byte 16 has a wrong"
                + " checksum"), message);
    }

    @Test
    void aMissingLogIsRefused() throws Exception {
        Path data = copy();
        List<Path> logs = files(data, "log");
        List<Path> snapshots = files(data, "snapshot");
        for (Path snapshot : snapshots.subList(1, snapshots.size())) {
            Files.delete(snapshot);
        }
        Files.delete(logs.get(logs.size() / 2));
        String message = assertThrows(ZooKeeperDataException.class, () -> read(data)).getMessage();
        assertTrue(message.startsWith("transactions are missing between"), message);
    }
}

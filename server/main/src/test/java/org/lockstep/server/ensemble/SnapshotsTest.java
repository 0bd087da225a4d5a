package org.lockstep.server.ensemble;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.directory.DirectoryReplacement;
import org.lockstep.server.StartException;
import org.lockstep.server.admin.LateSnapshot;
import org.lockstep.server.serving.TestClient;
import org.lockstep.wire.OpCode;
import org.lockstep.zkfiles.OwnSnapshot;
import org.lockstep.zkfiles.SnapshotFile;
import org.lockstep.zkfiles.TreeNode;
import org.lockstep.zkfiles.ZooKeeperFilesRecord;

/** The snapshots that a server keeps in {@code version-2}. */
@Tag("slow")
class SnapshotsTest {
    private static final int EPHEMERAL = 1;

    @TempDir
    private Path temp;

    private EmbeddedEnsemble ensemble;

    private record Contents(List<Long> sessions, List<String> paths) implements SnapshotFile.Sink {
        static Contents of(Path file) throws IOException {
            Contents contents = new Contents(new ArrayList<>(), new ArrayList<>());
            SnapshotFile.read(file, contents, _ -> {});
            return contents;
        }

        @Override
        public void session(long id, int timeoutMillis) {
            sessions.add(id);
        }

        @Override
        public void node(String path, TreeNode node, byte[] data) {
            paths.add(path);
        }
    }

    @AfterEach
    void stopServers() {
        ensemble.close();
        assertEquals(List.of(), ensemble.failures);
    }

    private void startAlone(String intervalMillis) throws Exception {
        ensemble = new EmbeddedEnsemble(temp, "durable", 1).listing(1).with("snapshotIntervalMillis", intervalMillis);
        ensemble.start(1);
    }

    private Path version2() {
        return ensemble.dataDir(1).resolve("version-2");
    }

    private List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(version2())) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    private OwnSnapshot newest(int id) {
        return OwnSnapshot.newestIn(ensemble.dataDir(id));
    }

    private OwnSnapshot awaitCurrent() throws Exception {
        ensemble.await("the snapshot is current", () -> {
            OwnSnapshot newest = newest(1);
            return newest != null
                    && newest.zxid() == ensemble.server(1).lastZxid()
                    && Files.notExists(ensemble.dataDir(1).resolve("lockstep-3/ZOOKEEPER-FILES.changing"));
        });
        return newest(1);
    }

    @Test
    void snapshotsFollowTheWritesAndOnlyThatOfAStopHasSessions() throws Exception {
        startAlone("20");
        try (TestClient client = ensemble.client(1)) {
            client.call(OpCode.CREATE, TestClient.createBody("/lock", "", EPHEMERAL));
            awaitCurrent();
            client.create("/a", "");
            OwnSnapshot older = awaitCurrent();
            client.create("/b", "");
            OwnSnapshot periodic = awaitCurrent();
            Contents backup = Contents.of(periodic.file());
            assertFalse(periodic.isOfStop());
            assertEquals(List.of(), backup.sessions());
            assertTrue(backup.paths().contains("/b") && !backup.paths().contains("/lock"), backup::toString);

            ensemble.stop(1);
            Contents last = Contents.of(newest(1).file());
            assertTrue(newest(1).isOfStop());
            assertEquals(List.of(client.sessionId), last.sessions());
            assertTrue(last.paths().containsAll(List.of("/a", "/b", "/lock")), last::toString);
            assertEquals(List.of("acceptedEpoch", "currentEpoch", nameOf(older), nameOf(periodic)), names());
            assertEquals(
                    periodic.zxid() >>> 32,
                    Long.parseLong(Files.readString(version2().resolve("currentEpoch"))));
        }
        ensemble.start(1);
    }

    private static String nameOf(OwnSnapshot snapshot) {
        return snapshot.file().getFileName().toString();
    }

    @Test
    void anIdleServerWritesOnlyWhatWasTakenAway() throws Exception {
        startAlone("20");
        awaitCurrent();
        ensemble.create(1, "/a");
        Path file = awaitCurrent().file();
        FileTime written = Files.getLastModifiedTime(file);
        Thread.sleep(1500);
        assertEquals(written, Files.getLastModifiedTime(file));

        Files.delete(file);
        assertEquals(file, awaitCurrent().file());
        Files.move(version2(), temp.resolve("away"));
        assertEquals(file, awaitCurrent().file());
        ensemble.restart(1);
    }

    @Test
    void aSnapshotThatCannotBeWrittenIsReportedUntilItIs() throws Exception {
        Files.createFile(Files.createDirectories(temp.resolve("server1")).resolve("version-2"));
        startAlone("20");
        ensemble.await("it is overdue", () -> ensemble.word(1, "srvr").contains(LateSnapshot.FIELD));
        assertFalse(ensemble.word(1, "mntr").contains("zk_snapshot_overdue_seconds\t0"));
        Files.delete(version2());
        ensemble.await("it is on time", () -> ensemble.word(1, "mntr").contains("zk_snapshot_overdue_seconds\t0"));
        assertFalse(ensemble.word(1, "srvr").contains(LateSnapshot.FIELD));
    }

    @Test
    void aDiskWithoutSpareSpaceGetsNoSnapshot() throws Exception {
        ensemble = new EmbeddedEnsemble(temp, "durable", 1).listing(1).with("snapshotIntervalMillis", "20");
        ensemble.with("diskReserveBytes", Long.toString(temp.toFile().getTotalSpace()));
        ensemble.start(1);
        ensemble.await("it is overdue", () -> ensemble.word(1, "srvr").contains(LateSnapshot.FIELD));
        ensemble.stop(1);
        assertEquals(List.of(), names());
    }

    /** ZooKeeper's way to restore, with a file that this server has written itself, and before or after the stop. */
    @Test
    void anArchivedSnapshotThatIsPutBackIsNotIgnored() throws Exception {
        startAlone("300000");
        ensemble.restart(1);
        Path archived = Files.copy(newest(1).file(), temp.resolve(nameOf(newest(1))));
        ensemble.restart(1);
        for (int round = 0; round < 2; round++) {
            DirectoryReplacement.deleteTree(version2());
            Thread.sleep(20); // beyond the file system's clock tick
            Files.copy(archived, Files.createDirectory(version2()).resolve(archived.getFileName()));
            if (round == 0) {
                ensemble.stop(1);
            }
            StartException why = assertThrows(StartException.class, () -> ensemble.start(1));
            assertTrue(why.getMessage().contains("lockstep restore"), why.getMessage());
        }
    }

    @Test
    void aSnapshotOfAnotherHistoryDoesNotStayTheNewest() throws Exception {
        startAlone("300000");
        ensemble.stop(1);
        Path early = Files.move(ensemble.dataDir(1), temp.resolve("early"));
        ensemble.start(1);
        for (int i = 0; i < 3; i++) {
            ensemble.restart(1);
        }
        ensemble.stop(1);
        long abandoned = newest(1).zxid();
        DirectoryReplacement.deleteTree(early.resolve("version-2"));
        Path other = Files.move(version2(), temp.resolve("other"));
        ensemble.wipe(1);
        Files.move(early, ensemble.dataDir(1));
        ensemble.start(1);
        // As after a server has replaced its data to join another ensemble.
        Files.delete(ensemble.dataDir(1).resolve("lockstep-3/ZOOKEEPER-FILES"));
        Files.move(other, version2());
        long zxid = ensemble.server(1).lastZxid();
        ensemble.stop(1);

        assertEquals(zxid, newest(1).zxid());
        assertTrue(names().contains("abandoned." + Long.toHexString(abandoned)), names()::toString);
        assertEquals(zxid >>> 32, Long.parseLong(Files.readString(version2().resolve("acceptedEpoch"))));
        ensemble.start(1);
    }

    @Test
    void damageToTheSnapshotOrToWhatGoesWithItDoesNotStopTheServer() throws Exception {
        startAlone("300000");
        Random random = new Random(1);
        for (int round = 0; round < 16; round++) {
            ensemble.stop(1);
            Path file = List.of(
                            newest(1).file(),
                            version2().resolve("currentEpoch"),
                            version2().resolve("acceptedEpoch"),
                            ensemble.dataDir(1).resolve("lockstep-3/ZOOKEEPER-FILES"))
                    .get(round % 4);
            byte[] bytes = Files.readAllBytes(file);
            if (round < 4) {
                random.nextBytes(bytes);
            } else {
                bytes[bytes.length - 1 - random.nextInt(Math.min(64, bytes.length))] ^= (byte) (1 << random.nextInt(8));
            }
            Files.write(file, bytes);
            long zxid = ensemble.start(1).lastZxid();
            ensemble.restart(1);
            assertEquals(zxid, newest(1).zxid());
            assertEquals(Long.toString(zxid >>> 32), Files.readString(version2().resolve("currentEpoch")));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"acceptedEpoch", "currentEpoch"})
    void anEpochThatDamageHasRaisedFreesNoLock(String name) throws Exception {
        startAlone("300000");
        try (TestClient holder = ensemble.client(1)) {
            holder.call(OpCode.CREATE, TestClient.createBody("/lock", "", EPHEMERAL));
            ensemble.stop(1);
            Path file = version2().resolve(name);
            Files.writeString(file, Long.toString(Long.parseLong(Files.readString(file)) + 4));
            ensemble.start(1);
            assertTrue(ensemble.has(1, "/lock"));
        }
    }

    /** The files are those of a restart, which writes no snapshot. The periodic one has the same zxid, but no lock. */
    @Test
    void aZooKeeperThatRanOnAPeriodicSnapshotIsNotTakenOver() throws Exception {
        startAlone("20");
        try (TestClient holder = ensemble.client(1)) {
            holder.call(OpCode.CREATE, TestClient.createBody("/lock", "", EPHEMERAL));
            OwnSnapshot periodic = awaitCurrent();
            Path saved = Files.copy(periodic.file(), temp.resolve("saved"));
            ensemble.stop(1);
            Files.move(saved, periodic.file(), StandardCopyOption.REPLACE_EXISTING);
            new ZooKeeperFilesRecord(ensemble.dataDir(1), ensemble.dataDir(1)).update();

            Files.createFile(version2().resolve("log." + Long.toHexString(periodic.zxid() + 1)));
            StartException why = assertThrows(StartException.class, () -> ensemble.start(1));
            assertTrue(why.getMessage().startsWith("ZooKeeper has run in"), why.getMessage());
            Files.move(version2(), temp.resolve("away"));
            ensemble.start(1);
            assertTrue(ensemble.has(1, "/lock"));
        }
    }

    @Test
    void anIntervalOfZeroTurnsThemOff() throws Exception {
        startAlone("0");
        ensemble.stop(1);
        assertNull(newest(1));
        assertTrue(Files.notExists(version2()));
    }

    /** The first can leave the view, the second cannot, and the third is cut off. */
    @Test
    void theSnapshotOfAStopHasWhatOtherServersHaveAcknowledged() throws Exception {
        ensemble = new EmbeddedEnsemble(temp, "durable", 3).withoutDemotions();
        ensemble.form();
        AtomicLong acknowledged = new AtomicLong();
        try (TestClient client = ensemble.client(3)) {
            client.create("/a", "");
            CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> {
                try {
                    TestClient.Frame reply;
                    while ((reply = client.call(OpCode.SET_DATA, TestClient.setBody("/a", "x"))).err() == 0) {
                        acknowledged.set(reply.zxid());
                    }
                } catch (IOException closed) {
                    // Server 3 has lost its majority.
                }
            });
            for (int id = 1; id <= 2; id++) {
                long before = acknowledged.get();
                ensemble.await("writes go on", () -> acknowledged.get() > before + 20);
                long zxid = acknowledged.get();
                ensemble.stop(id);
                assertTrue(newest(id).isOfStop() && newest(id).zxid() >= zxid, newest(id) + " lacks " + zxid);
            }
            ensemble.stop(3);
            writer.join();
            assertTrue(newest(3).isOfStop() && newest(3).zxid() >= acknowledged.get());
            assertEquals(
                    List.of(client.sessionId), Contents.of(newest(3).file()).sessions());
        }
    }
}

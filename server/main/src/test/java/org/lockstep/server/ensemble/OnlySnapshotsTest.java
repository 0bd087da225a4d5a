package org.lockstep.server.ensemble;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.backup.Restore;
import org.lockstep.directory.DirectoryReplacement;
import org.lockstep.server.StartException;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.serving.TestClient;
import org.lockstep.server.storage.ServerRecovery;
import org.lockstep.wire.OpCode;
import org.lockstep.zkfiles.OwnSnapshot;
import org.lockstep.zkfiles.io.Progress;
import org.lockstep.zkfiles.recovery.Recovery;

/** Servers that have lost lockstep-3, or have got an older one, beside their own snapshots. */
@Tag("slow")
class OnlySnapshotsTest {
    private static final String WAITING = "waiting for data from the other servers";

    @TempDir
    private Path temp;

    private final ExecutorService starter = Executors.newCachedThreadPool();
    private final LogLines log = new LogLines();
    private EmbeddedEnsemble ensemble;

    @AfterEach
    void stopServers() {
        starter.shutdownNow();
        log.close();
        ensemble.close();
        assertEquals(List.of(), ensemble.failures);
    }

    private void stopAndLoseData(int... ids) throws IOException {
        for (int id : ids) {
            ensemble.stop(id);
            assertNotNull(OwnSnapshot.newestIn(ensemble.dataDir(id)));
            DirectoryReplacement.deleteTree(ensemble.dataDir(id).resolve("lockstep-3"));
        }
    }

    /** A start returns only after the takeover. */
    private Future<?> launch(int id) throws Exception {
        Future<?> start = starter.submit(() -> ensemble.start(id));
        ensemble.await(
                "server " + id + " has read its snapshot",
                () -> start.isDone() || Files.exists(ensemble.dataDir(id).resolve("zookeeper-takeover")));
        return start;
    }

    private void recoverFrom(int id, int... others) throws Exception {
        ServerConfig config = ensemble.config(id);
        UUID recovered;
        try (Recovery recovery = Recovery.open(config.dataDir(), config.dataLogDir())) {
            ServerRecovery.prepare(recovery, config);
            recovered = recovery.commit().outcome().ensembleId();
        }
        for (int other : others) {
            try (Recovery recovery = Recovery.open(ensemble.dataDir(other), ensemble.dataDir(other))) {
                recovery.prepareToJoin(recovered);
                recovery.commit();
            }
        }
    }

    private void form() throws Exception {
        ensemble = new EmbeddedEnsemble(temp, "durable", 3);
        ensemble.form();
        ensemble.create(1, "/old");
    }

    @Test
    void aServerCopiesTheDataOfItsPeersAndTwoWaitForALateOne() throws Exception {
        form();
        stopAndLoseData(1);
        ensemble.create(2, "/new");
        ensemble.start(1);
        assertTrue(ensemble.has(1, "/new"));
        ensemble.awaitView(1, 1, 2, 3);

        stopAndLoseData(1);
        ensemble.create(2, "/newest");
        stopAndLoseData(2);
        ensemble.stop(3);
        List<Future<?>> starts = List.of(launch(1), launch(2));
        ensemble.await("they wait", () -> log.has("has only a snapshot, and waits"));
        assertFalse(starts.get(0).isDone() || starts.get(1).isDone());
        ensemble.start(3);
        for (Future<?> start : starts) {
            start.get();
        }
        assertFalse(log.has("No server has more than a snapshot"));
        assertTrue(Files.exists(ensemble.dataDir(2).resolve("lockstep-3/REPLACES-DAMAGED")));
        assertThrows(IOException.class, () -> new TestClient(ensemble.clientPort(2)).close());
    }

    @Test
    void allStartFromTheNewestSnapshotWithoutItsSessions() throws Exception {
        form();
        stopAndLoseData(3);
        ensemble.create(1, "/new");
        try (TestClient holder = ensemble.client(1)) {
            long zxid = holder.call(OpCode.CREATE, TestClient.createBody("/lock", "", 1))
                    .zxid();
            stopAndLoseData(1, 2);
            for (Future<?> start : List.of(launch(1), launch(2), launch(3))) {
                start.get();
            }
            assertTrue(ensemble.has(3, "/new"));
            assertFalse(ensemble.has(3, "/lock"));
            assertTrue(log.has("0 minutes old. Later writes are lost"), log::toString);
            assertTrue(ensemble.server(3).lastZxid() > zxid + (1000L << 32), "the lost ensemble may have gone on");
            Exception expired = assertThrows(
                    IOException.class,
                    () -> new TestClient(ensemble.clientPort(3), holder.sessionId, holder.password, zxid));
            assertEquals("session expired", expired.getMessage());
        }
    }

    @Tag("release")
    @Test
    void emptyServersFoundNoEmptyEnsembleBesideASnapshot() throws Exception {
        form();
        stopAndLoseData(1, 2, 3);
        ensemble.wipe(2);
        ensemble.wipe(3);
        ensemble.start(2);
        ensemble.start(3);
        ensemble.start(1);
        ensemble.await("they wait", () -> log.has(WAITING) && log.has("has been without a view for"));
        assertThrows(IOException.class, () -> new TestClient(ensemble.clientPort(2)).close());
        List.of(1, 2, 3).forEach(ensemble::stop);

        recoverFrom(1, 2, 3);
        ensemble.startAll();
        assertTrue(ensemble.has(3, "/old"));
    }

    @Tag("release")
    @Test
    void aServerThatListsOnlyItselfWaitsForTheVotersThatItRemembers() throws Exception {
        form();
        stopAndLoseData(1);
        ensemble.create(2, "/new");
        ensemble.listing(1, 1).start(1);
        assertTrue(ensemble.has(1, "/new"));
    }

    /** As with one replica of the chart. A sole voter writes no zoo.cfg.members. */
    private void loseDataOfSoleVoter() throws Exception {
        ensemble = new EmbeddedEnsemble(temp, "durable", 1).with("standaloneEnabled", "false");
        ensemble.with("bootstrap.wait", "100").start(1);
        ensemble.create(1, "/old");
        stopAndLoseData(1);
    }

    @Test
    void aSoleVoterThatMayHaveGrownFoundsNoEmptyTreeBesideItsSnapshot() throws Exception {
        loseDataOfSoleVoter();
        ensemble.start(1);
        ensemble.await(
                "it has decided",
                () -> log.has("has been without a view for")
                        || log.containing("View 1 begins").size() > 1);
        assertThrows(IOException.class, () -> new TestClient(ensemble.clientPort(1)).close());
        ensemble.stop(1);

        recoverFrom(1);
        ensemble.start(1);
        assertTrue(ensemble.has(1, "/old"));
    }

    @Test
    void aSoleVoterServesARestoredSnapshot() throws Exception {
        loseDataOfSoleVoter();
        Path snapshot = OwnSnapshot.newestIn(ensemble.dataDir(1)).file();
        Path archived = Files.copy(snapshot, temp.resolve(snapshot.getFileName()));
        ensemble.wipe(1);
        new Restore(archived, Restore.Point.LATEST, Progress.silent(), _ -> {}).toDirectory(ensemble.dataDir(1));

        ensemble.start(1);
        assertFalse(log.has("starts with an empty data directory"));
        assertTrue(ensemble.has(1, "/old"));
    }

    @Test
    void anOlderDirectoryIsServedIfItWasPutBackButALaterSnapshotIsNotIgnored() throws Exception {
        ensemble = new EmbeddedEnsemble(temp, "durable", 1).listing(1);
        Path data = ensemble.dataDir(1).resolve("lockstep-3");
        ensemble.start(1);
        ensemble.create(1, "/old");
        ensemble.stop(1);
        HotCopyTest.run("cp", "-a", data, temp.resolve("older"));
        ensemble.start(1);
        ensemble.create(1, "/new");
        stopAndLoseData(1);
        Path later = OwnSnapshot.newestIn(ensemble.dataDir(1)).file();
        Path saved = Files.copy(later, temp.resolve("saved"));

        HotCopyTest.run("cp", "-a", temp.resolve("older"), data);
        ensemble.start(1);
        assertFalse(ensemble.has(1, "/new"));
        assertTrue(log.has("was put there after"), log::toString);
        ensemble.stop(1);

        HotCopyTest.run("cp", saved, later.resolveSibling("snapshot.900000000"));
        StartException refusal = assertThrows(StartException.class, () -> ensemble.start(1));
        assertTrue(refusal.getMessage().contains("lockstep restore"), refusal::getMessage);
    }
}

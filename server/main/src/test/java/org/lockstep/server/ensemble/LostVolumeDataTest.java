package org.lockstep.server.ensemble;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.server.serving.TestClient;

/** Under no-sync, servers are killed and their volumes lose unsynced data while the kernel, and its boot id, stay. */
@Tag("slow")
class LostVolumeDataTest {
    private static final String HOLE = "although the machine has not rebooted";
    private static final String SHORTER = "This server had applied the log up to";
    private static final int WRITES = 10;

    @TempDir
    Path dir;

    private final LogLines log = new LogLines();
    private EmbeddedEnsemble ensemble;
    private int size;
    private List<DiskSnapshot> earlier;
    private List<DiskSnapshot> killed;
    private Session idle;
    private Session writer;

    private record Session(long id, byte[] password, long lastZxid) {}

    @AfterEach
    void stop() {
        log.close();
        ensemble.close();
        assertEquals(List.of(), ensemble.failures);
    }

    @Test
    void aStandaloneServerStartsAndExpiresExactlyTheSessionsThatSawLostWrites() throws Exception {
        writeAndKill(1);
        restart(killed);
        assertNothingLost();
        assertFalse(log.has(HOLE) || log.has(SHORTER));

        restart(List.of(killed.get(0).withTailsOf(earlier.get(0))));
        assertLost();
        assertTrue(log.has(SHORTER));

        restart(List.of(killed.get(0).withHoleSince(earlier.get(0))));
        assertLost();
        assertTrue(log.has(HOLE));

        restart(earlier);
        assertLost();
    }

    @Test
    void aClientThatIsAheadOfARestoredSnapshotIsExpired() throws Exception {
        writeAndKill(1);
        restart(killed);
        ensemble.restart(1);
        ensemble.client(1).close();
        try (TestClient client = resume(writer)) {
            writer = sessionOf(client, client.create("/two-views-later", "").zxid());
        }
        restart(earlier);
        assertLost();
    }

    @Test
    void anEnsembleLosesWritesOnlyIfEveryVolumeDoes() throws Exception {
        writeAndKill(3);
        restart(List.of(
                killed.get(0).withTailsOf(earlier.get(0)), killed.get(1).withHoleSince(earlier.get(1)), killed.get(2)));
        assertNothingLost();
        assertEquals(1, log.containing(HOLE).size());

        restart(IntStream.range(0, size)
                .mapToObj(i -> killed.get(i).withTailsOf(earlier.get(i)))
                .toList());
        assertLost();

        restart(IntStream.range(0, size)
                .mapToObj(i -> killed.get(i).withHoleSince(earlier.get(i)))
                .toList());
        assertLost();
    }

    /** One session is fsynced and then stays idle. The other goes on writing, and nothing of that is fsynced. */
    private void writeAndKill(int servers) throws Exception {
        size = servers;
        ensemble = new EmbeddedEnsemble(dir, "no-sync", size)
                .with("maxUnsyncedMillis", "60000")
                .with("checkpointMillis", "3600000")
                .with("barrierPaths", "/barrier")
                .patient()
                .withoutDemotions();
        if (size == 1) {
            ensemble.listing(1);
        }
        startAll();
        try (TestClient first = ensemble.client(1);
                TestClient second = ensemble.client(1)) {
            long zxid = first.create("/fsynced", "").zxid();
            idle = sessionOf(first, zxid);
            writer = sessionOf(second, zxid);
        }
        stopAll();
        startAll();
        try (TestClient client = resume(writer)) {
            DiskSnapshot.awaitFirstTick(ensemble, IntStream.rangeClosed(1, size).toArray());
            // Once this is answered, no fsync is in flight that could cover the next writes.
            assertEquals(0, client.create("/barrier", "").err());
            earlier = snapshots();
            for (int i = 0; i < WRITES; i++) {
                writer = sessionOf(
                        client, client.create("/n" + i, "x".repeat(2000)).zxid());
            }
            killed = snapshots();
        }
    }

    private void assertNothingLost() throws Exception {
        resume(idle).close();
        try (TestClient client = resume(writer)) {
            assertTrue(client.exists("/n" + (WRITES - 1)));
        }
    }

    private void assertLost() throws Exception {
        int warnings = log.containing("its client has seen zxid").size();
        assertEquals(
                "session expired",
                assertThrows(IOException.class, () -> resume(writer)).getMessage());
        assertEquals(warnings + 1, log.containing("its client has seen zxid").size());
        assertTrue(ensemble.word(size, "mntr").contains("zk_lockstep_refused_lost_writes_total\t1\n"));
        try (TestClient client = resume(idle)) {
            assertTrue(client.exists("/fsynced"));
            assertFalse(client.exists("/n" + (WRITES - 1)));
        }
    }

    private static Session sessionOf(TestClient client, long lastZxid) {
        return new Session(client.sessionId, client.password, lastZxid);
    }

    private TestClient resume(Session session) throws IOException {
        return new TestClient(ensemble.clientPort(size), session.id(), session.password(), session.lastZxid());
    }

    private List<DiskSnapshot> snapshots() throws IOException {
        List<DiskSnapshot> snapshots = new ArrayList<>();
        for (int id = 1; id <= size; id++) {
            snapshots.add(DiskSnapshot.of(ensemble.dataDir(id)));
        }
        return snapshots;
    }

    private void restart(List<DiskSnapshot> disks) throws Exception {
        stopAll();
        for (DiskSnapshot disk : disks) {
            disk.restore();
        }
        startAll();
    }

    private void stopAll() {
        IntStream.rangeClosed(1, size).forEach(ensemble::stop);
    }

    private void startAll() throws Exception {
        ensemble.startAll();
        ensemble.awaitView(1, IntStream.rangeClosed(1, size).boxed().toArray(Integer[]::new));
        ensemble.client(size).close();
    }
}

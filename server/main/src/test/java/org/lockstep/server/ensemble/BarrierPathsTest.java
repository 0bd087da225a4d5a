package org.lockstep.server.ensemble;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.server.serving.TestClient;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.OpCode;

/** {@code barrierPaths} and the count of unsynced writes, on servers whose background fsync is too rare to help. */
class BarrierPathsTest {
    private static final int OBSERVER = 4;
    private static final String WRITES = "zk_lockstep_unsynced_writes";
    private static final String AGE = "zk_lockstep_unsynced_age_ms";

    @TempDir
    Path dir;

    private EmbeddedEnsemble ensemble;

    @AfterEach
    void stop() {
        ensemble.close();
        assertEquals(List.of(), ensemble.failures);
    }

    @Tag("slow")
    @Test
    void aPowerLossTakesOnlyTheWritesThatWereCountedAsUnsynced() throws Exception {
        configure("write-barrier", 1).with("barrierPaths", "/locks").listing(1).start(1);
        DiskSnapshot disk;
        try (TestClient client = ensemble.client(1)) {
            DiskSnapshot.awaitFirstTick(ensemble, 1);
            client.create("/before", "");
            assertTrue(metric(1, WRITES) >= 1 && metric(1, AGE) >= 1);
            client.create("/locks", "");
            assertEquals(List.of(0L, 0L), List.of(metric(1, WRITES), metric(1, AGE)));
            client.create("/after", "");
            assertEquals(1, metric(1, WRITES));
            disk = DiskSnapshot.of(ensemble.dataDir(1));
        }
        ensemble.stop(1);
        disk.afterPowerLoss().restore();
        ensemble.with("fsyncPolicy", "durable").start(1);
        assertEquals(List.of("/before", "/locks"), existing(1, "/before", "/locks", "/after"));
        ensemble.await("the policy is durable", () -> metric(1, "zk_fsync_policy") == 0);
        try (TestClient client = ensemble.client(1)) {
            client.create("/locks/a", "");
            client.create("/durable", "");
            assertEquals(0, metric(1, WRITES));
        }
    }

    @Test
    @Tag("slow")
    void barriersHoldThroughAnObserverAndAcrossViewChanges() throws Exception {
        // Servers 2 and 3 must be members when the power fails.
        configure("no-sync", OBSERVER)
                .withObserver(OBSERVER)
                .patient()
                .withoutDemotions()
                .with("barrierPaths", "/locks");
        ensemble.form();
        List<DiskSnapshot> disks = new ArrayList<>();
        try (TestClient client = ensemble.client(OBSERVER)) {
            DiskSnapshot.awaitFirstTick(ensemble, 1, 2, 3, OBSERVER);
            client.create("/before", "");
            for (int id = 1; id <= OBSERVER; id++) {
                assertTrue(metric(id, WRITES) >= 1, "server " + id + " counts writes that others acknowledged");
            }
            client.create("/locks", "");
            assertEquals(0, metric(OBSERVER, WRITES));

            // Barriers are in flight while a member leaves, and while it returns.
            for (int change = 0; change < 2; change++) {
                for (int i = 0; i < 500; i++) {
                    client.gather(OpCode.SET_DATA, TestClient.setBody("/locks", "v" + i));
                    client.flush();
                }
                if (change == 0) {
                    ensemble.stop(3);
                } else {
                    ensemble.start(3);
                }
                for (int i = 0; i < 500; i++) {
                    assertEquals(ErrorCode.OK, client.read().err());
                }
            }
            ensemble.awaitView(2, 1, 2, 3);
            DiskSnapshot.awaitFirstTick(ensemble, 1, 2, 3);
            client.create("/locks/last", "");
            client.create("/after", "");
            for (int id = 1; id <= 3; id++) {
                disks.add(DiskSnapshot.of(ensemble.dataDir(id)));
            }
        }
        for (int id = OBSERVER; id >= 1; id--) {
            ensemble.stop(id);
        }
        ensemble.with("restartGrace", "0");
        for (int id = 2; id <= 3; id++) {
            disks.get(id - 1).afterPowerLoss().restore();
            ensemble.start(id);
        }
        assertEquals(List.of("/before", "/locks/last"), existing(2, "/before", "/locks/last", "/after"));
    }

    private EmbeddedEnsemble configure(String policy, int size) {
        ensemble = new EmbeddedEnsemble(dir, policy, size);
        return ensemble.with("maxUnsyncedMillis", "60000").with("checkpointMillis", "3600000");
    }

    private List<String> existing(int id, String... paths) throws Exception {
        List<String> found = new ArrayList<>();
        try (TestClient client = ensemble.client(id)) {
            for (String path : paths) {
                if (client.call(OpCode.EXISTS, TestClient.getBody(path, false)).err() == ErrorCode.OK) {
                    found.add(path);
                }
            }
        }
        return found;
    }

    private long metric(int id, String name) {
        String mntr = ensemble.word(id, "mntr");
        return mntr.lines()
                .filter(line -> line.startsWith(name + "\t"))
                .mapToLong(line -> Long.parseLong(line.substring(name.length() + 1)))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no " + name + " in: " + mntr));
    }
}

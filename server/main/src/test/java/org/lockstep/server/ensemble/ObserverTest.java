package org.lockstep.server.ensemble;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.directory.DataDirectory;
import org.lockstep.ensemble.core.MemberLog;
import org.lockstep.files.StorageOptions;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.log.order.LmdbLog;
import org.lockstep.replica.disk.LostWrites;
import org.lockstep.server.serving.TestClient;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

/** Three voters and an observer, server 4, on loopback and real disks. */
@Tag("slow")
class ObserverTest {
    private static final int OBSERVER = 4;
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(120);

    @TempDir
    Path dir;

    private EmbeddedEnsemble ensemble(String policy) {
        return new EmbeddedEnsemble(dir, policy, OBSERVER).withObserver(OBSERVER).patient();
    }

    private static void assertSees(TestClient client, String path) throws Exception {
        assertEquals(0, client.call(OpCode.SYNC, new JuteWriter().writeString("/")).err());
        assertEquals(0, client.call(OpCode.GET_DATA, TestClient.getBody(path, false)).err(), path);
    }

    /** It writes no log: what it applies must not count as what its log still has to flush. */
    @ParameterizedTest
    @ValueSource(strings = {"durable", "no-sync", "write-barrier"})
    void howeverMuchIsWrittenItGoesOnServing(String policy) throws Exception {
        try (EmbeddedEnsemble ensemble = ensemble(policy)) {
            ensemble.form();
            ensemble.with("maxUnsyncedBytes", "4096");
            ensemble.stop(OBSERVER);
            ensemble.start(OBSERVER);
            try (TestClient here = ensemble.client(OBSERVER); TestClient there = new TestClient(ensemble.clientPort(2))) {
                for (int round = 0; round < 10; round++) {
                    here.createMany("here" + round + "-", 20, 1000);
                    there.createMany("there" + round + "-", 20, 1000);
                }
                assertSees(here, "/there9-19");
                assertSees(there, "/here9-19");
            }
            assertEquals(List.of(), ensemble.failures);
        }
    }

    @Test
    void itServesAgainInTheViewThatItLeft() throws Exception {
        try (EmbeddedEnsemble ensemble = ensemble("durable").withoutDemotions()) {
            ensemble.form();
            try (TestClient there = new TestClient(ensemble.clientPort(1)); TestClient here = ensemble.client(OBSERVER)) {
                there.createMany("before", 5, 10);
                assertSees(here, "/before4");
            }
            long viewId = ensemble.server(1).viewId();
            ensemble.stop(OBSERVER);
            ensemble.start(OBSERVER);
            try (TestClient here = ensemble.client(OBSERVER)) {
                assertSees(here, "/before4");
                here.createMany("after", 5, 10);
            }
            assertEquals(viewId, ensemble.server(1).viewId());
            assertEquals(List.of(), ensemble.failures);
        }
    }

    /** Its state says nothing of zxids that a power loss has taken back: it must hear of them, to send their clients away. */
    @Test
    void withTheStateComesWhichWritesWereLost() throws Exception {
        LostWrites lost = LostWrites.decode(null);
        lost.add(0x1_0000_0005L, 0x2_0000_0000L);
        try (EmbeddedEnsemble ensemble = new EmbeddedEnsemble(dir, "no-sync", OBSERVER).withObserver(OBSERVER)
                .with("checkpointMillis", "100")) {
            for (int id = 1; id < OBSERVER; id++) {
                ensemble.start(id);
            }
            ensemble.awaitView(1, 1, 2, 3);
            ensemble.stop(1);
            ensemble.awaitView(2, 2, 3); // else the restart finds a view that was chosen and never begun, and may call that a loss
            ensemble.stop(2);
            ensemble.stop(3);
            for (int id = 1; id < OBSERVER; id++) {
                onLog(id, log -> log.putRecord(LostWrites.RECORD, lost.encode()));
                ensemble.start(id);
            }
            ensemble.awaitView(3, 1, 2, 3);
            long deadline = System.nanoTime() + PATIENCE_NANOS;
            for (int attempt = 0; ; attempt++) {
                letGo(ensemble, "attempt" + attempt + "-");
                ensemble.start(OBSERVER);
                ensemble.client(OBSERVER).close();
                if (ensemble.startedOver(OBSERVER)) {
                    break;
                }
                // Logs are trimmed lazily, so one may still have reached back to the beginning.
                assertTrue(System.nanoTime() < deadline, "nothing was copied");
                ensemble.stop(OBSERVER);
                ensemble.wipe(OBSERVER);
            }
            try (TestClient here = ensemble.client(OBSERVER)) {
                assertSees(here, "/attempt0-0-0");
                assertSees(here, "/attempt0-7-99");
                here.createMany("own", 20, 10);
            }
            assertTrue(ensemble.has(1, "/own19"));
            assertEquals(List.of(), ensemble.failures);
            ensemble.stop(OBSERVER);
            onLog(OBSERVER, log -> assertTrue(LostWrites.decode(log.record(LostWrites.RECORD)).includes(0x1_0000_0006L)));
        }
    }

    private void onLog(int id, Consumer<MemberLog> task) {
        Path data = dir.resolve("server" + id);
        try (DataDirectory directory = DataDirectory.open(data, data, StorageOptions.DEFAULT);
                MemberLog log =
                        LmdbLog.openMember(directory, FsyncPolicy.NO_SYNC, StorageOptions.DEFAULT, new MetricRegistry())) {
            task.accept(log);
        }
    }

    /** Writes until a checkpoint has taken the beginning of the log along. */
    private static void letGo(EmbeddedEnsemble ensemble, String prefix) throws Exception {
        try (TestClient there = new TestClient(ensemble.clientPort(1))) {
            BooleanSupplier passed = ensemble.checkpointsPassed(1, 2, 3);
            for (int round = 0; round < 8 || !passed.getAsBoolean(); round++) {
                there.createMany(prefix + round + "-", 100, 10_000);
                Thread.sleep(250);
            }
        }
    }
}

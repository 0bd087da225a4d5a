package org.lockstep.server.ensemble;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.directory.DataDirectory;
import org.lockstep.files.StorageOptions;
import org.lockstep.server.StartException;
import org.lockstep.server.serving.TestClient;
import org.lockstep.state.Checkpoint;
import org.lockstep.state.Node;
import org.lockstep.state.StateBase.Table;
import org.lockstep.store.StateStore;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

/** States that are wrong although all of their checksums are valid. */
@Tag("slow")
class DivergedServerTest {
    private static final String PATH = "/parent/node";
    private static final String RIGHT = "the right data";

    @TempDir
    Path dir;

    /** Whether an edited file still has the content digest from before the edit, and so contradicts itself. */
    private enum StoredDigest {
        KEPT,
        REMOVED
    }

    @Test
    void divergedServersRepairThemselvesWithoutAnyWrite() throws Exception {
        try (EmbeddedEnsemble ensemble = new EmbeddedEnsemble(dir, "durable", 4).withObserver(4)) {
            ensemble.form();
            createNode(ensemble);
            for (int id = 2; id <= 4; id++) {
                assertEquals(RIGHT, data(ensemble, id));
            }
            for (int id = 4; id >= 1; id--) {
                ensemble.stop(id);
            }
            edit(ensemble, 2, StoredDigest.KEPT, DivergedServerTest::changeRollingDigest);
            edit(ensemble, 3, StoredDigest.REMOVED, DivergedServerTest::changeData);
            edit(ensemble, 4, StoredDigest.REMOVED, DivergedServerTest::changeData);

            ensemble.startAll();
            long startNanos = System.nanoTime();
            ensemble.awaitView(2, 1, 2, 3);
            try (TestClient unaffected = ensemble.client(2)) {
                ensemble.await("the repairs", () -> quarantined(ensemble, 3, 4).equals(List.of(1L, 1L)));
                System.out.println(
                        "Found after " + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos) + " ms");
                ensemble.awaitView(3, 1, 2, 3);
                assertEquals(RIGHT, data(ensemble, 3));
                assertEquals(RIGHT, data(ensemble, 4));
                assertEquals(0, unaffected.create("/later", "").err());
            }
            assertEquals(List.of(0L, 0L, 1L, 1L), quarantined(ensemble, 1, 2, 3, 4));
            assertEquals(List.of(), ensemble.failures);
        }
    }

    /** A server that has replayed an older release's log can have another rolling digest for good. */
    @Test
    void equalTreesMatchWhateverTheirHistoryAndIdleComparisonsWriteNothing() throws Exception {
        try (EmbeddedEnsemble ensemble = new EmbeddedEnsemble(dir, "durable", 3)) {
            ensemble.form();
            createNode(ensemble);
            assertEquals(RIGHT, data(ensemble, 3));
            ensemble.stop(3);
            edit(ensemble, 3, StoredDigest.KEPT, DivergedServerTest::changeRollingDigest);
            ensemble.start(3);
            ensemble.awaitView(2, 1, 2, 3);
            try (TestClient writer = ensemble.client(1)) {
                ensemble.await("comparisons under load", () -> {
                    assertEquals(
                            0,
                            writer.call(OpCode.SET_DATA, TestClient.setBody(PATH, RIGHT))
                                    .err());
                    return gauge(ensemble, 3, "state.digests_compared") >= 3;
                });
                long zxid = ensemble.server(1).lastZxid();
                ensemble.await("the last write", () -> ensemble.server(3).lastZxid() == zxid);
                long appends = appendCount(ensemble);
                TimeUnit.MILLISECONDS.sleep(1500); // three periods, in which nothing may happen
                assertEquals(zxid, ensemble.server(3).lastZxid());
                assertEquals(appends, appendCount(ensemble));
                assertNotEquals(ensemble.server(1).digest(), ensemble.server(3).digest());
            }
            assertFalse(ensemble.startedOver(3));
            assertEquals(List.of(), ensemble.failures);
        }
    }

    @Test
    void inAViewOfTwoTheFilesDecideOrBothRefuseClients() throws Exception {
        try (LogLines log = new LogLines();
                EmbeddedEnsemble ensemble = new EmbeddedEnsemble(dir, "durable", 3)) {
            ensemble.with(2, "readonlymode.enabled", "true").form();
            createNode(ensemble);
            ensemble.stop(3);
            ensemble.stop(1);
            edit(ensemble, 1, StoredDigest.KEPT, DivergedServerTest::changeData);
            ensemble.start(1);
            ensemble.await("the repair", () -> ensemble.startedOver(1));
            ensemble.awaitView(2, 1, 2);
            assertEquals(RIGHT, data(ensemble, 1));

            ensemble.stop(1);
            edit(ensemble, 1, StoredDigest.REMOVED, DivergedServerTest::changeData);
            ensemble.start(1);
            ensemble.await(
                    "the alarm",
                    () -> gauge(ensemble, 1, "state.disputed") + gauge(ensemble, 2, "state.disputed") == 2);
            assertTrue(log.has("All keep their state"));
            assertTrue(gauge(ensemble, 2, "state.digest_mismatches") > 0);
            assertEquals(List.of(1L, 0L), quarantined(ensemble, 1, 2));
            Thread.sleep(2500); // read-only mode would have begun
            assertTrue(log.has("refuses clients: its state differs"));
            for (int id : List.of(1, 2)) {
                assertTrue(ensemble.word(id, "mntr").endsWith("zk_state_disputed\t1\n"), "server " + id);
                assertThrows(IOException.class, () -> new TestClient(ensemble.clientPort(id)), "server " + id);
                assertTrue(ensemble.word(id, "srvr").contains("Start servers [3]"));
            }
            ensemble.awaitView(2, 1, 2);

            ensemble.start(3); // it may copy either state, and then votes for that one
            ensemble.await("the third vote", () -> ensemble.startedOver(1) || ensemble.startedOver(2));
            ensemble.awaitView(3, 1, 2, 3);
            assertEquals(data(ensemble, 2), data(ensemble, 1));
            ensemble.await(
                    "the end of the alarm",
                    () -> gauge(ensemble, 1, "state.disputed") + gauge(ensemble, 2, "state.disputed") == 0);
            assertEquals(List.of(), ensemble.failures);
        }
    }

    @Test
    void aWriteThatMissesAZnodeLeadsToARepair() throws Exception {
        try (EmbeddedEnsemble ensemble = new EmbeddedEnsemble(dir, "durable", 3)) {
            ensemble.form();
            createNode(ensemble);
            try (TestClient owner = ensemble.client(1)) {
                JuteWriter ephemeral = TestClient.createBody("/parent/ephemeral", "", 1);
                assertEquals(0, owner.call(OpCode.CREATE, ephemeral).err());
                assertEquals(RIGHT, data(ensemble, 3));
                ensemble.stop(3);
                edit(ensemble, 3, StoredDigest.KEPT, (state, sink) -> sink.node("/parent", null));
                assertEquals(
                        0, owner.call(OpCode.CLOSE_SESSION, new JuteWriter()).err());
            }
            try (LogLines log = new LogLines()) {
                ensemble.start(3);
                ensemble.await("the repair", () -> ensemble.startedOver(3));
                assertTrue(log.has("node /parent is referenced but missing"));
            }
            ensemble.awaitView(3, 1, 2, 3);
            assertEquals(RIGHT, data(ensemble, 3));
            assertEquals(List.of(), ensemble.failures);
        }
    }

    @Test
    void aStandaloneServerStopsWhenAChildIsMissing() throws Exception {
        try (EmbeddedEnsemble standalone = new EmbeddedEnsemble(dir, "durable", 1).listing(1)) {
            standalone.start(1);
            createNode(standalone);
            standalone.stop(1);
            edit(standalone, 1, StoredDigest.KEPT, (state, sink) -> sink.node(PATH, null));
            standalone.start(1);
            assertThrows(IOException.class, () -> {
                try (TestClient client = new TestClient(standalone.clientPort(1))) {
                    client.call(OpCode.GET_CHILDREN, TestClient.getBody("/parent", false));
                }
            });
            assertStopsWithDamage(standalone, "do not match their digest");
        }
    }

    @Test
    void thePeriodicScrubFindsDamageThatNobodyReads() throws Exception {
        try (EmbeddedEnsemble standalone =
                new EmbeddedEnsemble(dir, "durable", 1).listing(1).with("scrubIntervalMillis", "50")) {
            standalone.start(1);
            createNode(standalone);
            StateTables.await(standalone, 1);
            standalone.restart(1);
            standalone.await("two scrubs", () -> gauge(standalone, 1, "state.scrubs") >= 2);
            assertTrue(gauge(standalone, 1, "state.scrub.last.time.seconds") > 0);
            StateTables.flip(standalone.dataDir(1), RIGHT);
            assertStopsWithDamage(standalone, "the checksum of the block");
        }
    }

    private static void assertStopsWithDamage(EmbeddedEnsemble standalone, String reason) throws Exception {
        standalone.await("the server stops", () -> !standalone.failures.isEmpty());
        assertTrue(standalone.failures.get(0).contains(reason), standalone.failures.toString());
        standalone.stop(1);
        String refusal =
                assertThrows(StartException.class, () -> standalone.start(1)).getMessage();
        assertTrue(refusal.contains("lockstep-3/state.") && refusal.contains(reason), refusal);
    }

    private static void createNode(EmbeddedEnsemble ensemble) throws Exception {
        try (TestClient client = ensemble.client(1)) {
            assertEquals(0, client.create("/parent", "").err());
            assertEquals(0, client.create(PATH, RIGHT).err());
        }
    }

    private static String data(EmbeddedEnsemble ensemble, int id) throws Exception {
        try (TestClient client = ensemble.client(id)) {
            return client.data(PATH);
        }
    }

    /** 0 while the server is reinitializing. */
    private static long gauge(EmbeddedEnsemble ensemble, int id, String name) {
        Gauge<?> gauge = ensemble.server(id).metrics().getGauges().get(name);
        return gauge == null ? 0 : (Long) gauge.getValue();
    }

    private static long appendCount(EmbeddedEnsemble ensemble) {
        return ensemble.server(1).metrics().getTimers().get("log.secure").getCount();
    }

    private static List<Long> quarantined(EmbeddedEnsemble ensemble, Integer... ids) {
        return List.of(ids).stream()
                .map(id -> gauge(ensemble, id, "storage.set.aside"))
                .toList();
    }

    private static void changeData(StateStore state, Checkpoint.Sink sink) {
        Node n = state.find(PATH);
        byte[] data = "wrong".getBytes(UTF_8);
        sink.node(
                PATH,
                new Node(n.czxid, n.mzxid, n.pzxid, n.ctimeMillis, n.mtimeMillis, 0, 0, 0, 0, n.owner, n.acl, data));
    }

    /** The rolling digest is the last of the counters. */
    private static void changeRollingDigest(StateStore state, Checkpoint.Sink sink) {
        state.forEach(Table.META, (key, value) -> {
            if (new String(key, UTF_8).equals("counters")) {
                value[value.length - 1] ^= 1;
                sink.entry(Table.META, key, value);
            }
        });
    }

    /** Changes the state of a stopped server, and leaves its log position as it is. */
    private static void edit(
            EmbeddedEnsemble ensemble, int id, StoredDigest digest, BiConsumer<StateStore, Checkpoint.Sink> change) {
        try (DataDirectory directory = DataDirectory.open(ensemble.dataDir(id), StorageOptions.DEFAULT);
                StateStore state = StateStore.open(directory, new MetricRegistry())) {
            byte[] mark = state.mark();
            byte[] contentDigest = digest == StoredDigest.KEPT ? state.contentDigest() : null;
            state.write(new Checkpoint() {
                @Override
                public byte[] mark() {
                    return mark;
                }

                @Override
                public byte[] contentDigest() {
                    return contentDigest;
                }

                @Override
                public int nodeCount() {
                    return 1;
                }

                @Override
                public void writeTo(Sink sink) {
                    change.accept(state, sink);
                }
            });
        }
    }
}

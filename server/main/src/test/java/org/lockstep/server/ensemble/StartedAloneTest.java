package org.lockstep.server.ensemble;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.server.serving.TestClient;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.zkfiles.recovery.Recovery;

/** A package has started every server standalone, and the server list comes later. */
@Tag("slow")
class StartedAloneTest {
    private static final int READ_AND_CREATE = 5;
    private static final String CONFLICT = "answered as another ensemble";

    @TempDir
    Path dir;

    private final LogLines log = new LogLines();
    private EmbeddedEnsemble ensemble;

    @BeforeEach
    void configure() {
        ensemble = new EmbeddedEnsemble(dir, "no-sync", 3).with("maxUnsyncedMillis", "60000");
    }

    @AfterEach
    void stop() {
        ensemble.close();
        log.close();
        assertEquals(List.of(), ensemble.failures);
    }

    @Test
    void serversThatOnlyHealthChecksHaveUsedFormTheEnsemble() throws Exception {
        ensemble.with(3, "fsyncPolicy", "durable");
        startAlone(1, 2, 3);
        TestClient check = ensemble.client(1);
        assertEquals(ErrorCode.OK, check.create("/canary", "").err());
        ensemble.restart(1); // the checkpoint has the znode, and only the log has its deletion
        long seenZxid;
        try (TestClient client = ensemble.client(1)) {
            seenZxid = succeed(
                    client,
                    OpCode.DELETE,
                    new JuteWriter().writeString("/canary").writeInt(-1));
        }
        check.close();
        crash(1);

        list(1);
        ensemble.await("server 1 waits for the others", () -> log.has("bootstrap.expect=3"));
        assertRefusesClients(1);
        ensemble.stop(2);
        ensemble.stop(3);
        list(3, 2);
        ensemble.awaitView(1, 1, 2, 3);
        ensemble.create(1, "/shared");
        assertTrue(ensemble.has(3, "/shared"));
        IOException refusal = assertThrows(
                IOException.class,
                () -> new TestClient(ensemble.clientPort(2), check.sessionId, check.password, seenZxid));
        assertEquals("session expired", refusal.getMessage());
    }

    @ParameterizedTest
    @CsvSource({"1, 1 2 3", "1, 2 3 1", "3, 3 2 1", "3, 1 2 3"})
    void theDataOfOneServerSurvivesWhetherItRestartsFirstOrLast(int holder, String order) throws Exception {
        int[] ids = Stream.of(order.split(" ")).mapToInt(Integer::parseInt).toArray();
        startAlone(1, 2, 3);
        ensemble.create(holder, "/kept");
        for (int id : ids) {
            ensemble.stop(id);
            list(id);
            if (id == holder && id == 1 && id == ids[0]) {
                ensemble.create(id, "/while-the-others-run-alone");
            }
        }
        ensemble.awaitView(1, 1, 2, 3);
        for (int id : ids) {
            assertTrue(ensemble.has(id, "/kept"));
            assertEquals(id == holder ? 0 : 1, movedAside(ensemble.dataDir(id)).size());
        }
    }

    /** The write is only in the log, because the server crashes. */
    @ParameterizedTest
    @ValueSource(strings = {"nothing", "znode", "ephemeral", "quota", "data", "root ACL", "config ACL"})
    void anythingThatAClientHasStoredCountsAsData(String kind) throws Exception {
        ensemble.with("skipACL", "yes");
        startAlone(1);
        try (TestClient client = ensemble.client(1)) {
            switch (kind) {
                case "nothing" -> assertFalse(client.exists("/app"));
                case "znode" -> succeed(client, OpCode.CREATE, TestClient.createBody("/app", ""));
                case "ephemeral" -> succeed(client, OpCode.CREATE, TestClient.createBody("/lock", "", 1));
                case "quota" -> succeed(client, OpCode.CREATE, TestClient.createBody("/zookeeper/quota/app", ""));
                case "data" -> succeed(client, OpCode.SET_DATA, TestClient.setBody("/zookeeper", "text"));
                case "root ACL" -> succeed(client, OpCode.SET_ACL, restrict("/"));
                default -> succeed(client, OpCode.SET_ACL, restrict("/zookeeper/config"));
            }
            crash(1);
        }
        list(1);
        assertEquals(
                kind.equals("nothing") ? 1 : 0, movedAside(ensemble.dataDir(1)).size());
        assertFalse(log.has("Cannot check whether"));
    }

    @Test
    void ifSeveralHoldDataNobodyServesUntilTheOperatorChooses() throws Exception {
        ensemble.with("bootstrap.wait", "3600000");
        startAlone(1, 2, 3);
        ensemble.create(1, "/one");
        ensemble.create(2, "/two");
        List.of(1, 2, 3).forEach(ensemble::stop);
        list(3, 1);
        ensemble.await("server 3 follows", () -> ensemble.word(3, "srvr").contains("bootstrap.wait to connect"));
        assertRefusesClients(1, 3);
        list(2);
        for (int id = 1; id <= 3; id++) {
            awaitConflict(id);
        }
        assertRefusesClients(1, 2, 3);
        assertTrue(log.has("Choose the ensemble whose data you want"));

        UUID chosen = awaitConflict(2);
        for (int id : List.of(1, 3)) {
            ensemble.stop(id);
            join(id, chosen);
        }
        list(1, 3);
        ensemble.awaitView(1, 1, 2, 3);
        assertTrue(ensemble.has(1, "/two"));
        assertFalse(ensemble.has(1, "/one"));
    }

    @Test
    void aServerThatServesAloneStopsWhenOtherDataAppears() throws Exception {
        ensemble.with("bootstrap.wait", "200");
        startAlone(1, 2);
        ensemble.create(1, "/one");
        ensemble.create(2, "/two");
        ensemble.stop(1);
        list(1);
        try (TestClient client = ensemble.client(1)) {
            succeed(client, OpCode.CREATE, TestClient.createBody("/lock", "", 1));
            ensemble.stop(2);
            list(2);
            assertTrue(client.isClosed());
            UUID chosen = awaitConflict(1);

            ensemble.stop(2);
            join(2, chosen);
            assertRefusesClients(1);
            list(2);
            ensemble.awaitView(1, 1, 2);
            assertTrue(ensemble.has(2, "/one"));
            try (TestClient resumed = new TestClient(ensemble.clientPort(2), client.sessionId, client.password, 0)) {
                assertTrue(resumed.exists("/lock"));
            }
        }
    }

    @Test
    void anEnsembleOfOneKeepsItsDiskForItsFollowers() throws Exception {
        ensemble.with("standaloneEnabled", "false").with("bootstrap.wait", "0");
        ensemble.listing(1, 1).start(1);
        list(2, 3);
        ensemble.client(2).close();
        ensemble.stop(1);
        list(1);
        ensemble.awaitView(1, 1, 2, 3);
        assertEquals(List.of(), movedAside(ensemble.dataDir(1)));
    }

    @Test
    void aCrashBetweenMovingTheLogAndTheStateLeavesAServerThatCanFoundTheEnsemble() throws Exception {
        Path logDir = dir.resolve("log1");
        ensemble.with(1, "dataLogDir", logDir.toString());
        startAlone(1);
        ensemble.stop(1);
        Path folder = Files.createDirectory(logDir.resolve("standalone-20260101-000000"));
        Files.move(logDir.resolve("lockstep-3"), folder.resolve("lockstep-3"));

        list(1, 2, 3);
        ensemble.awaitView(1, 1, 2, 3);
        assertEquals(1, movedAside(ensemble.dataDir(1)).size());
        assertFalse(log.has("is damaged"));
    }

    private void startAlone(int... ids) throws Exception {
        for (int id : ids) {
            ensemble.listing(id).start(id);
        }
    }

    /** Starts stopped servers with the list of all three. */
    private void list(int... ids) throws Exception {
        for (int id : ids) {
            ensemble.listing(id, 1, 2, 3).start(id);
        }
    }

    private void crash(int id) throws IOException {
        DiskSnapshot disk = DiskSnapshot.of(ensemble.dataDir(id));
        ensemble.stop(id);
        disk.restore();
    }

    private void join(int id, UUID ensembleId) throws Exception {
        try (Recovery recovery = Recovery.open(ensemble.dataDir(id), ensemble.dataDir(id))) {
            recovery.prepareToJoin(ensembleId);
            recovery.commit();
        }
    }

    /** Returns the ensemble that the server names as its own. */
    private UUID awaitConflict(int id) throws Exception {
        ensemble.await(
                "server " + id + " reports the conflict",
                () -> ensemble.word(id, "srvr").contains(CONFLICT));
        String status = ensemble.word(id, "srvr");
        Matcher own = Pattern.compile("(?s)that of ensemble ([-0-9a-f]+).*recover --join")
                .matcher(status);
        assertTrue(own.find(), status);
        return UUID.fromString(own.group(1));
    }

    private void assertRefusesClients(int... ids) {
        for (int id : ids) {
            assertThrows(IOException.class, () -> new TestClient(ensemble.clientPort(id)), "server " + id);
        }
    }

    private static long succeed(TestClient client, int opcode, JuteWriter body) throws IOException {
        TestClient.Frame reply = client.call(opcode, body);
        assertEquals(ErrorCode.OK, reply.err());
        return reply.zxid();
    }

    private static JuteWriter restrict(String path) {
        return new JuteWriter()
                .writeString(path)
                .writeInt(1)
                .writeInt(READ_AND_CREATE)
                .writeString("world")
                .writeString("anyone")
                .writeInt(-1);
    }

    private static List<Path> movedAside(Path dataDir) throws IOException {
        try (Stream<Path> entries = Files.list(dataDir)) {
            return entries.filter(entry -> entry.getFileName().toString().startsWith("standalone-"))
                    .toList();
        }
    }
}

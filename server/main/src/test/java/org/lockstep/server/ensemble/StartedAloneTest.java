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
import java.util.stream.IntStream;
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
    private static final int ORIGINAL = 9;
    private static final String CONFLICT = "answered as another ensemble";
    private static final String ONE_VOTER = "is the only voter so far";
    private static final String CHOOSE = "Choose the ensemble whose data you want";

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
        ensemble.await("server 1 waits for the others", () -> log.has("not reached servers [2, 3]"));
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

    @Test
    void unusedServersWaitForAllVotersBecauseTheLastMayHoldData() throws Exception {
        ensemble.with("bootstrap.wait", "200");
        startAlone(1, 2, 3);
        ensemble.create(1, "/kept");
        List.of(1, 2, 3).forEach(ensemble::stop);
        list(2, 3);
        ensemble.await(
                "they wait or serve",
                () -> log.has("bootstrap.expect=3") || ensemble.word(2, "srvr").contains("Mode:"));
        assertRefusesClients(2, 3);
        list(1);
        ensemble.awaitView(1, 1, 2, 3);
        assertTrue(ensemble.has(3, "/kept"));
    }

    @Test
    void dataThatComesAfterALoweredBootstrapExpectIsKept() throws Exception {
        ensemble.with("bootstrap.wait", "200");
        startAlone(1, 2, 3);
        ensemble.create(1, "/kept");
        List.of(1, 2, 3).forEach(ensemble::stop);
        ensemble.with("bootstrap.expect", "2");
        list(2, 3);
        ensemble.awaitView(1, 2, 3);
        list(1);
        UUID chosen = awaitConflict(1);
        for (int id : List.of(2, 3)) {
            ensemble.stop(id);
            join(id, chosen);
        }
        list(2, 3);
        assertTrue(ensemble.has(3, "/kept"));
    }

    @ParameterizedTest
    @CsvSource({"1 2 3, 1 2 3", "1 2 3, 3 2 1", "4 5 6, 6 5 4", "2 3, 1 2 3"})
    void identicalCopiesFormOneEnsemble(String copies, String order) throws Exception {
        TestClient owner = cloneStandalone(ids(copies));
        for (int id : ids(order)) {
            ensemble.listing(id, ids(order)).start(id);
        }
        ensemble.awaitView(1, IntStream.of(ids(order)).sorted().boxed().toArray(Integer[]::new));
        int moved = 0;
        for (int id : ids(order)) {
            assertTrue(ensemble.has(id, "/kept"));
            moved += movedAside(ensemble.dataDir(id)).size();
        }
        assertEquals(ids(copies).length - 1, moved);
        try (TestClient resumed =
                new TestClient(ensemble.clientPort(ids(order)[1]), owner.sessionId, owner.password, 0)) {
            assertTrue(resumed.exists("/lock"));
        }
    }

    @Test
    void aCopyJoinsAfterTheOthersHaveWritten() throws Exception {
        ensemble.with("bootstrap.wait", "200");
        cloneStandalone(1, 2, 3);
        startAlone(3); // a session and a view are no difference
        assertTrue(ensemble.has(3, "/kept"));
        ensemble.stop(3);

        list(1);
        list(2);
        ensemble.awaitView(1, 1, 2);
        ensemble.create(2, "/together");
        list(3);
        ensemble.awaitView(1, 1, 2, 3);
        assertTrue(ensemble.has(3, "/together"));
    }

    @Test
    void aMajorityGoesAheadIfACopyStopsBeforeItHasJoined() throws Exception {
        ensemble.with("bootstrap.wait", "200");
        cloneStandalone(1, 2, 3);
        ensemble.with(2, "server.1", ensemble.address(ORIGINAL)); // server 2 answers, but cannot reach server 1
        list(2);
        ensemble.await("server 2 has begun", () -> ensemble.word(2, "srvr").contains(ONE_VOTER));
        list(1);
        ensemble.await("they have met", () -> ensemble.word(1, "srvr").contains("the same data as server 2"));
        ensemble.stop(2);
        assertRefusesClients(1);

        list(3);
        ensemble.awaitView(1, 1, 3);
        ensemble.create(1, "/together");
        ensemble.with(2, "server.1", ensemble.address(1));
        list(2);
        ensemble.awaitView(1, 1, 2, 3);
        assertTrue(ensemble.has(2, "/together"));
    }

    @Test
    void aCopyTakesItsFollowerAlong() throws Exception {
        cloneStandalone(1, 2);
        list(2, 3);
        ensemble.await("server 3 follows", () -> ensemble.word(3, "srvr").contains(ONE_VOTER));
        list(1);
        ensemble.awaitView(1, 1, 2, 3);
        assertTrue(ensemble.has(3, "/kept"));
    }

    @Test
    void copiesSayWhichServerTheyWaitFor() throws Exception {
        cloneStandalone(2, 3);
        list(2, 3);
        ensemble.await("server 3 names it", () -> ensemble.word(3, "srvr").contains("Start server 1"));
        assertRefusesClients(2, 3);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aCopyThatHasChangedIsKept(int changed) throws Exception {
        ensemble.with("bootstrap.wait", "3600000");
        cloneStandalone(1, 2, 3);
        startAlone(changed);
        try (TestClient client = ensemble.client(changed)) {
            succeed(client, OpCode.SET_DATA, TestClient.setBody("/kept", "changed"));
        }
        ensemble.stop(changed);
        list(1, 2, 3);
        ensemble.await("the conflict has lasted", () -> log.containing(CHOOSE).size() >= 3);
        assertRefusesClients(1, 2, 3);
        assertEquals(List.of(), movedAside(ensemble.dataDir(1)));
        assertEquals(List.of(), movedAside(ensemble.dataDir(2)));
        assertEquals(changed == 1 ? 0 : 1, movedAside(ensemble.dataDir(3)).size());
    }

    @ParameterizedTest
    @CsvSource({"1, 1 2 3", "1, 2 3 1", "3, 3 2 1", "3, 1 2 3"})
    void theDataOfOneServerSurvivesWhetherItRestartsFirstOrLast(int holder, String order) throws Exception {
        int[] ids = ids(order);
        startAlone(1, 2, 3);
        ensemble.create(holder, "/kept");
        for (int id : ids) {
            ensemble.stop(id);
            list(id);
            if (id == holder && id == 1 && id == ids[0]) {
                ensemble.await("it waits for the others", () -> log.has("[2, 3] cannot be reached"));
                assertRefusesClients(id);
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
        ensemble.await("server 3 follows", () -> ensemble.word(3, "srvr").contains(ONE_VOTER));
        assertRefusesClients(1, 3);
        list(2);
        for (int id = 1; id <= 3; id++) {
            awaitConflict(id);
        }
        assertRefusesClients(1, 2, 3);
        ensemble.await("the log has the advice", () -> log.has(CHOOSE));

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
    void aServerThatWaitsAloneNamesOtherDataWhenItAppears() throws Exception {
        ensemble.with("bootstrap.wait", "200");
        startAlone(1, 2);
        ensemble.create(1, "/one");
        ensemble.create(2, "/two");
        try (TestClient client = ensemble.client(1)) {
            succeed(client, OpCode.CREATE, TestClient.createBody("/lock", "", 1));
            ensemble.stop(1);
            list(1);
            ensemble.await("it waits or serves", () -> ensemble.word(1, "srvr").matches("(?s).*(only voter|Mode:).*"));
            assertRefusesClients(1);
            ensemble.stop(2);
            list(2);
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

    private static int[] ids(String list) {
        return Stream.of(list.split(" ")).mapToInt(Integer::parseInt).toArray();
    }

    /** Gives each server a copy of a stopped standalone server's data. Returns the client that owns its ephemeral. */
    private TestClient cloneStandalone(int... ids) throws Exception {
        startAlone(ORIGINAL);
        ensemble.create(ORIGINAL, "/kept");
        try (TestClient owner = ensemble.client(ORIGINAL)) {
            succeed(owner, OpCode.CREATE, TestClient.createBody("/lock", "", 1));
            ensemble.stop(ORIGINAL);
            Path from = ensemble.dataDir(ORIGINAL);
            for (int id : ids) {
                try (Stream<Path> files = Files.walk(from)) {
                    for (Path file : files.toList()) {
                        Files.copy(file, ensemble.dataDir(id).resolve(from.relativize(file)));
                    }
                }
            }
            return owner;
        }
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

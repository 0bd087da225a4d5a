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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.server.StartException;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.serving.TestClient;
import org.lockstep.server.storage.ServerRecovery;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.zkfiles.io.Progress;
import org.lockstep.zkfiles.recovery.Exporter;
import org.lockstep.zkfiles.recovery.Findings;
import org.lockstep.zkfiles.recovery.Findings.Coverage;
import org.lockstep.zkfiles.recovery.Recovery;
import org.lockstep.zkfiles.recovery.RecoveryException;

/** Servers start from a recovered directory. */
@Tag("slow")
class RecoveryTest {
    @TempDir
    private Path temp;

    private EmbeddedEnsemble ensemble;
    private Findings findings;

    @AfterEach
    void stopServers() {
        ensemble.close();
        assertEquals(List.of(), ensemble.failures);
    }

    private UUID recover(int id) throws Exception {
        ServerConfig config = ensemble.config(id);
        try (Recovery recovery = Recovery.open(config.dataDir(), config.dataLogDir())) {
            findings = ServerRecovery.prepare(recovery, config);
            return recovery.commit().outcome().ensembleId();
        }
    }

    private void join(int id, UUID ensembleId) throws Exception {
        ServerConfig config = ensemble.config(id);
        try (Recovery recovery = Recovery.open(config.dataDir(), config.dataLogDir())) {
            recovery.prepareToJoin(ensembleId);
            recovery.commit();
        }
    }

    private TestClient resume(int id, TestClient session, long lastZxidSeen) throws IOException {
        return new TestClient(ensemble.clientPort(id), session.sessionId, session.password, lastZxidSeen);
    }

    private static long createEphemeral(TestClient client, String path) throws IOException {
        JuteWriter body = TestClient.createBody(path, "", 1);
        TestClient.Frame reply = client.call(OpCode.CREATE, body);
        assertEquals(ErrorCode.OK, reply.err());
        return reply.zxid();
    }

    @Test
    void oldDisksCannotMixInAndOnlySessionsThatSawLostWritesExpire() throws Exception {
        ensemble = new EmbeddedEnsemble(temp, "durable", 3)
                .with(1, "minView", "3") // so it stops without leaving the view, and learns of no later one
                .with(1, "dataLogDir", temp.resolve("log1").toString());
        ensemble.form();
        TestClient kept = ensemble.client(2);
        TestClient sawMore = ensemble.client(3);
        createEphemeral(sawMore, "/saw-more");
        long keptZxid = createEphemeral(kept, "/kept");
        ensemble.stop(1);
        ensemble.awaitView(2, 2, 3);
        long lostZxid = sawMore.create("/lost", "").zxid();
        kept.close();
        sawMore.close();

        // Servers 2 and 3 go on with the old data, and server 4 is listed by the new ensemble.
        UUID recovered = ensemble(1, 2, 4).recover(1);
        assertTrue(findings.laterViewPossible());
        assertThrows(RecoveryException.class, () -> join(1, recovered));
        join(4, recovered);
        ensemble.start(1);
        ensemble.await("it waits or serves", () -> ensemble.word(1, "srvr").matches("(?s).*(only voter|Mode:).*"));
        assertThrows(IOException.class, () -> new TestClient(ensemble.clientPort(1)), "a write would have one copy");
        ensemble.stop(1);
        try (LogLines log = new LogLines()) {
            ensemble.start(4);
            ensemble.await("the blank server is refused", () -> log.has("server 4 belongs to ensemble " + recovered));
            ensemble.start(1);
            ensemble.await(
                    "the old disk is refused",
                    () -> log.containing("zkServer.sh recover --join").stream()
                            .anyMatch(line -> line.contains("server 1") && line.contains("server 2")));
        }
        assertEquals(
                List.of(2, 3), ensemble.server(2).memberIds().stream().sorted().toList());

        ensemble.stop(2);
        join(2, recovered);
        ensemble.start(2);
        ensemble.awaitView(65_536, 1, 2, 4);

        Exception expired = assertThrows(IOException.class, () -> resume(4, sawMore, lostZxid));
        assertEquals("session expired", expired.getMessage());
        try (TestClient resumed = resume(2, kept, keptZxid)) {
            assertTrue(resumed.exists("/kept"));
            assertFalse(resumed.exists("/lost"));
            ensemble.await("the expired session's ephemeral is gone", () -> !resumed.exists("/saw-more"));
            ensemble.stop(1); // the other two are voters
            assertTrue(resumed.create("/after", "").zxid() > lostZxid);
        }
    }

    /** A client does not report the zxid of an event, so its own zxid proves nothing. */
    @Test
    void allSessionsEndIfTheSurvivorMayLackWrites() throws Exception {
        ensemble = new EmbeddedEnsemble(temp, "durable", 2).withObserver(2);
        ensemble.startAll();
        ensemble.awaitView(1, 1);
        ensemble.create(1, "/old");
        TestClient watcher = ensemble.client(1);
        long zxid = createEphemeral(watcher, "/lock");
        ensemble.await("the observer has the lock", () -> ensemble.has(2, "/lock"));
        ensemble.stop(2);
        ensemble.create(1, "/lost");
        ensemble.stop(1);
        watcher.close();

        ensemble.with(2, "server.2", ensemble.address(2)).listing(2, 2);
        recover(2);
        assertEquals(Coverage.NOT_A_MEMBER, findings.coverage());
        ensemble.start(2);
        assertTrue(ensemble.has(2, "/old"));
        Exception expired = assertThrows(IOException.class, () -> resume(2, watcher, zxid));
        assertEquals("session expired", expired.getMessage());
        assertFalse(ensemble.has(2, "/lock"));
    }

    /** The old ensemble has gone on into the epochs that the new one uses. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void anOldExportKeepsOnlyTheSessionsThatSawNothingLater(int restarts) throws Exception {
        ensemble = new EmbeddedEnsemble(temp, "durable", 1).listing(1).with("featureLevel", "8");
        ensemble.start(1);
        TestClient idle = ensemble.client(1);
        TestClient busy = ensemble.client(1);
        createEphemeral(busy, "/released");
        long idleZxid = createEphemeral(idle, "/held");
        ensemble.stop(1);
        idle.close();
        busy.close();
        Exporter.write(ensemble.dataDir(1), ensemble.dataDir(1), temp.resolve("export"), Progress.lines(_ -> {}));
        ensemble.start(1);
        for (int i = 0; i < restarts; i++) {
            ensemble.restart(1);
        }
        long busyZxid;
        try (TestClient resumed = resume(1, busy, idleZxid)) {
            busyZxid = createEphemeral(resumed, "/taken");
        }
        ensemble.stop(1);

        ensemble.wipe(1);
        Files.createDirectories(ensemble.dataDir(1));
        Files.move(temp.resolve("export/version-2"), ensemble.dataDir(1).resolve("version-2"));
        ensemble.start(1);
        ensemble.restart(1);
        try (TestClient rival = ensemble.client(1)) {
            assertTrue(createEphemeral(rival, "/taken") > busyZxid);
            Exception expired = assertThrows(IOException.class, () -> resume(1, busy, busyZxid));
            assertEquals("session expired", expired.getMessage());
            assertFalse(rival.exists("/released"));
        }
        try (TestClient resumed = resume(1, idle, idleZxid)) {
            assertTrue(resumed.exists("/held"));
        }
    }

    /** Follows docs/tasks/renumber-servers.md. */
    @Test
    void twoHostsSwapTheirIds() throws Exception {
        ensemble = new EmbeddedEnsemble(temp, "no-sync", 3).withoutDemotions(); // server 1 must be in the last view
        ensemble.form();
        TestClient client = ensemble.client(1);
        long zxid = createEphemeral(client, "/lock");
        List.of(1, 2, 3).forEach(ensemble::stop);
        client.close();
        Files.move(ensemble.dataDir(1), temp.resolve("swapped"));
        Files.move(ensemble.dataDir(3), ensemble.dataDir(1));
        Files.move(temp.resolve("swapped"), ensemble.dataDir(3));
        for (int id = 1; id <= 3; id++) { // the hosts keep their addresses
            ensemble.with(id, "server.1", ensemble.address(3)).with(id, "server.3", ensemble.address(1));
        }
        Exception refusal = assertThrows(StartException.class, () -> ensemble.start(1));
        assertTrue(refusal.getMessage().contains("docs/tasks/renumber-servers.md"), refusal::getMessage);

        UUID renumbered = recover(1); // this host was stopped last
        assertEquals(Coverage.COMPLETE, findings.coverage());
        join(2, renumbered);
        join(3, renumbered);
        ensemble.form();
        try (TestClient resumed = resume(3, client, zxid)) {
            assertTrue(resumed.exists("/lock"));
            ensemble.stop(1);
            assertEquals(ErrorCode.OK, resumed.create("/after", "").err());
        }
    }

    private RecoveryTest ensemble(int... ids) {
        for (int id : ids) {
            ensemble.listing(id, ids);
        }
        return this;
    }

    @Test
    void anObserverBecomesStandaloneAndGrowsWithoutTheReconfiguredServers() throws Exception {
        ensemble = new EmbeddedEnsemble(temp, "durable", 3)
                .withObserver(3)
                .with("bootstrap.wait", "0")
                .with("reconfigEnabled", "true")
                .with("skipACL", "yes");
        ensemble.startAll();
        try (TestClient client = ensemble.client(3)) {
            ensemble.reconfig(1, ensemble.line(9, "observer"), null);
            client.create("/data", "");
            ensemble.await(
                    "the observer has the change",
                    () -> client.data("/zookeeper/config").contains("server.9"));
        }
        List.of(3, 1, 2).forEach(ensemble::stop);

        Exception observer = assertThrows(RecoveryException.class, () -> recover(3));
        assertTrue(observer.getMessage().contains("remove :observer"), observer::getMessage);
        ensemble.withObserver(0).listing(3);
        recover(3);
        assertEquals(Coverage.NOT_A_MEMBER, findings.coverage());
        assertEquals(SharedSettings.LEVEL_MAX, findings.featureLevel());
        assertTrue(Files.exists(ensemble.dataDir(3).resolve("lockstep-3/state.manifest")));
        assertFalse(Files.exists(ensemble.dataDir(3).resolve("lockstep-3/state.mdb")));
        ensemble.start(3);
        try (TestClient client = ensemble.client(3)) {
            assertTrue(client.exists("/data"));
            assertEquals("", client.data("/zookeeper/config"));
        }
        ensemble.stop(3);

        // From a standalone directory to three servers: one is simply wiped, and one still has its old disk.
        ensemble(1, 2, 3).recover(3);
        assertEquals(Coverage.COMPLETE, findings.coverage());
        assertFalse(findings.laterViewPossible());
        ensemble.wipe(1);
        ensemble.start(2);
        ensemble.start(1);
        ensemble.start(3);
        try (TestClient client = ensemble.client(1)) {
            assertTrue(client.exists("/data"));
            assertFalse(client.data("/zookeeper/config").contains("server.9"));
        }
        assertEquals(0, ensemble.server(2).viewId());
        try (LogLines log = new LogLines()) {
            ensemble.restart(2);
            ensemble.await("the old disk is still refused", () -> log.has("server 2 belongs to ensemble"));
        }
    }
}

package org.lockstep.server.ensemble;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.Gauge;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.server.admin.RoleText;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.serving.TestClient;
import org.lockstep.server.storage.ServerRecovery;
import org.lockstep.zkfiles.recovery.Findings;
import org.lockstep.zkfiles.recovery.Recovery;

/** Cron jobs that were written for ZooKeeper's files run on all servers at once. Server 3 has a dataLogDir. */
@Tag("slow")
class CleanupJobsTest {
    private static final List<Integer> ALL = List.of(1, 2, 3);
    private static final String LARGE = "x".repeat(200_000);
    private static final String BY_NAME = """
            for d in server? log3; do
                find $d -name 'log.*' -mtime +1 -delete
                find $d -type f -name 'log*' -exec rm -f {} +
                find $d -name 'snapshot.*' -delete
                ls -t $d/version-2/log.* $d/*/log.* 2>/dev/null | tail -n +2 | xargs rm -f
            done
            """;
    private static final String OLD_FILES = "find server? log3 -type f ! -name myid -mtime +1";

    @TempDir
    private Path temp;

    private EmbeddedEnsemble ensemble;

    @AfterEach
    void stopServers() {
        ensemble.close();
        assertEquals(List.of(), ensemble.failures);
    }

    private EmbeddedEnsemble threeServers() {
        return new EmbeddedEnsemble(temp, "durable", 3)
                .with(3, "dataLogDir", temp.resolve("log3").toString());
    }

    /** Leaves tables, value files and segments on every server. */
    private void formWithData(EmbeddedEnsemble three) throws Exception {
        ensemble = three;
        ensemble.form();
        write("/a");
        restartAll("true");
        write("/b");
    }

    private void write(String path) throws Exception {
        for (int id : ALL) {
            try (TestClient client = ensemble.client(id)) {
                assertEquals(0, client.create(path + id, LARGE).err());
            }
        }
    }

    private void restartAll(String meanwhile) throws Exception {
        ALL.forEach(ensemble::stop);
        shell(meanwhile);
        ensemble.form();
    }

    private String shell(String script) throws Exception {
        Process process = new ProcessBuilder("sh", "-ec", script)
                .directory(temp.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);
        return output;
    }

    /** -1 while the server is reopening. */
    private long gauge(int id, String name) {
        Gauge<?> gauge = ensemble.server(id).metrics().getGauges().get(name);
        return gauge == null ? -1 : ((Number) gauge.getValue()).longValue();
    }

    private void awaitRepair(int id) throws Exception {
        ensemble.await(
                "server " + id + " has restored its files",
                () -> gauge(id, "storage.files.deleted") > 0 && gauge(id, "storage.files.missing") == 0);
    }

    private void assertNothingIsLost(String... paths) throws Exception {
        for (int id : ALL) {
            try (TestClient client = ensemble.client(id)) {
                for (String path : paths) {
                    assertEquals(LARGE, client.data(path + id));
                }
            }
        }
        assertEquals("", shell("find . -name 'damaged-*'"));
    }

    @Test
    void jobsThatGoByNameOrAgeInterruptNobody() throws Exception {
        formWithData(threeServers());
        try (TestClient client = ensemble.client(1)) {
            shell("find server? log3 -type f -exec touch -c -t 202001010000 {} +\n" + BY_NAME);
            for (int id : ALL) {
                awaitRepair(id);
                assertFalse(ensemble.startedOver(id));
            }
            ensemble.await("no file is old", () -> shell(OLD_FILES).isEmpty());
            assertEquals(0, client.create("/connected", "").err());
        }
        write("/c");

        restartAll(BY_NAME + OLD_FILES + " -delete");
        assertNothingIsLost("/a", "/b", "/c");
        assertEquals(1, gauge(3, "storage.files.deleted"));
    }

    @Test
    void allServersRestoreAllTheirFiles() throws Exception {
        formWithData(threeServers());
        String files = "find server? log3 -type f ! -name myid ";
        String kinds = shell(files);
        assertTrue(kinds.contains(".table") && kinds.contains(".values") && kinds.contains("tail.segment"), kinds);
        shell(files + "-delete");
        for (int id : ALL) {
            ensemble.await("server " + id + " has reopened", () -> ensemble.startedOver(id));
            awaitRepair(id);
        }
        ensemble.awaitView(1, 1, 2, 3);
        write("/c");

        // This time they are stopped before they notice.
        shell(files + "-delete");
        restartAll("true");
        assertNothingIsLost("/a", "/b", "/c");
    }

    @Test
    void aDeletedMyIdIsReportedUntilItIsWrittenAgain() throws Exception {
        ensemble = threeServers();
        ensemble.form();
        shell("rm server2/myid");
        ensemble.await("srvr shows it", () -> ensemble.word(2, "srvr").contains("Missing files: 1"));
        shell("echo 2 >server2/myid");
        ensemble.await("it is no longer missing", () -> gauge(2, "storage.files.missing") == 0);
    }

    @Test
    void aStandaloneServerRestoresItsWholeDirectory() throws Exception {
        ensemble = new EmbeddedEnsemble(temp, "durable", 1).with("checkpointMillis", "3600000");
        ensemble.start(1);
        ensemble.create(1, "/a");
        ensemble.restart(1);
        ensemble.create(1, "/b");
        shell("rm -r server1/lockstep-3");
        ensemble.await("srvr shows it", () -> ensemble.word(1, "srvr").contains("Missing files: "));
        ensemble.await("it has reopened", () -> ensemble.startedOver(1));
        awaitRepair(1);
        assertTrue(ensemble.has(1, "/a") && ensemble.has(1, "/b"));
        assertFalse(ensemble.word(1, "srvr").contains("Missing files"));
    }

    /** An older release has no second link to the log. */
    @Test
    void recoverFindsTheDataThatAllServersHaveQuarantined() throws Exception {
        formWithData(threeServers().withoutDemotions()); // server 1 must have every write
        ALL.forEach(ensemble::stop);
        shell("rm */lockstep-3/tail.keep.* server2/lockstep-3/FORMAT\n" + BY_NAME);
        ensemble.startAll();
        ensemble.await(
                "the advice that status shows names recover",
                () -> RoleText.field(ensemble.word(1, "srvr"), "Next step: ").contains("zkServer.sh recover"));
        ALL.forEach(ensemble::stop);

        UUID recovered = null;
        for (int id : List.of(3, 2, 1)) {
            ServerConfig config = ensemble.config(id);
            try (Recovery recovery = Recovery.open(config.dataDir(), config.dataLogDir())) {
                Findings found = ServerRecovery.prepare(recovery, config);
                assertTrue(found.problems().get(0).matches(".* was quarantined in .*/damaged-.*"), found::toString);
                recovered = id == 1 ? recovery.commit().outcome().ensembleId() : null;
            }
        }
        for (int id : List.of(2, 3)) {
            ServerConfig config = ensemble.config(id);
            try (Recovery recovery = Recovery.open(config.dataDir(), config.dataLogDir())) {
                recovery.prepareToJoin(recovered);
                recovery.commit();
            }
        }
        shell("rm -r */damaged-*");
        ensemble.form();
        assertNothingIsLost("/a", "/b");
    }
}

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
import org.lockstep.server.ExitCode;
import org.lockstep.server.StartException;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.serving.TestClient;
import org.lockstep.server.storage.ServerRecovery;
import org.lockstep.zkfiles.recovery.Recovery;

/** Servers that start without one or both of their volumes, and each way out that their messages name. */
@Tag("slow")
class MissingVolumeTest {
    private static final String DATA = "lockstep-3";

    @TempDir
    private Path temp;

    private EmbeddedEnsemble ensemble;

    @AfterEach
    void stopServers() {
        ensemble.close();
        assertEquals(List.of(), ensemble.failures);
    }

    private void configure(int size) {
        ensemble = new EmbeddedEnsemble(temp, "durable", size);
        for (int id = 1; id <= size; id++) {
            ensemble.with(id, "dataLogDir", logDir(id).toString());
        }
    }

    private Path logDir(int id) {
        return temp.resolve("log" + id);
    }

    /** Returns where the volume's files are meanwhile. */
    private Path unmount(Path directory) throws IOException {
        return Files.move(
                directory, Files.createTempDirectory(temp, "unmounted").resolve("volume"));
    }

    private void mount(Path volume, Path directory) throws IOException {
        if (Files.exists(directory)) {
            unmount(directory);
        }
        Files.move(volume, directory);
    }

    private void assertRefused(int id, String setting) {
        StartException refusal = assertThrows(StartException.class, () -> ensemble.start(id));
        assertEquals(ExitCode.UNABLE_TO_ACCESS_DATADIR, refusal.exitCode(), refusal.getMessage());
        assertTrue(refusal.getMessage().contains("Mount the volume of " + setting + ","), refusal.getMessage());
    }

    private void assertMountingAgainLosesNothing(int id, Path directory, String setting) throws Exception {
        ensemble.create(id, "/" + setting);
        ensemble.stop(id);
        Path volume = unmount(directory);
        assertRefused(id, setting);
        mount(volume, directory);
        ensemble.start(id);
        assertTrue(ensemble.has(id, "/" + setting));
    }

    private UUID recover(int id) throws Exception {
        ServerConfig config = ensemble.config(id);
        try (Recovery recovery = Recovery.open(config.dataDir(), config.dataLogDir())) {
            List<String> problems = ServerRecovery.prepare(recovery, config).problems();
            assertEquals(1, problems.size(), problems::toString);
            assertTrue(problems.get(0).matches("dataLogDir .* holds no log; .* mount it .*"), problems::toString);
            return recovery.commit().outcome().ensembleId();
        }
    }

    /** Returns a zxid that a new ensemble cannot reach in its first view. */
    private static long writeInLaterView(TestClient client) throws IOException {
        TestClient.Frame reply = client.create("/seen", "");
        assertTrue(reply.zxid() >>> Integer.SIZE > 1);
        return reply.zxid();
    }

    private void assertExpired(int id, TestClient old, long zxid) {
        IOException refusal = assertThrows(
                IOException.class, () -> new TestClient(ensemble.clientPort(id), old.sessionId, old.password, zxid));
        assertEquals("session expired", refusal.getMessage());
    }

    @Test
    void aStandaloneServerWaitsForItsVolume() throws Exception {
        configure(1);
        ensemble.listing(1).start(1);
        assertMountingAgainLosesNothing(1, logDir(1), "dataLogDir");
        assertMountingAgainLosesNothing(1, ensemble.dataDir(1), "dataDir");

        ensemble.stop(1);
        unmount(logDir(1));
        recover(1);
        ensemble.start(1);
        assertTrue(ensemble.has(1, "/dataDir"), "a clean stop has checkpointed every write");

        ensemble.stop(1);
        ensemble.wipe(1);
        assertRefused(1, "dataDir");
        unmount(logDir(1).resolve(DATA));
        ensemble.start(1);
        assertFalse(ensemble.has(1, "/dataDir"));
    }

    @Test
    void aMemberWaitsForItsVolume() throws Exception {
        configure(3);
        ensemble.form();
        assertMountingAgainLosesNothing(3, logDir(3), "dataLogDir");
        assertMountingAgainLosesNothing(3, ensemble.dataDir(3), "dataDir");

        // One member has lost its log for good.
        ensemble.stop(3);
        unmount(logDir(3));
        unmount(ensemble.dataDir(3).resolve(DATA));
        ensemble.start(3);
        assertTrue(ensemble.has(3, "/dataDir"));

        // All have, as when only dataDir is a volume and the containers are replaced.
        for (int id = 3; id >= 1; id--) {
            ensemble.stop(id);
            unmount(logDir(id));
            assertRefused(id, "dataLogDir");
        }
        UUID recovered = recover(1);
        for (int id = 2; id <= 3; id++) {
            try (Recovery recovery = Recovery.open(ensemble.dataDir(id), logDir(id))) {
                recovery.prepareToJoin(recovered);
                recovery.commit();
            }
        }
        ensemble.startAll();
        assertTrue(ensemble.has(2, "/dataDir"));
    }

    @Test
    void clientsOfAWipedStandaloneServerAreExpired() throws Exception {
        ensemble = new EmbeddedEnsemble(temp, "durable", 1).listing(1);
        ensemble.start(1);
        ensemble.restart(1);
        try (TestClient old = ensemble.client(1)) {
            long zxid = writeInLaterView(old);
            ensemble.stop(1);
            ensemble.wipe(1);
            ensemble.start(1);
            assertExpired(1, old, zxid);
            for (int i = 0; i < 3; i++) {
                ensemble.create(1, "/more" + i);
            }
            assertExpired(1, old, zxid);
        }
    }

    @Test
    void clientsOfAWipedEnsembleAreExpired() throws Exception {
        ensemble = new EmbeddedEnsemble(temp, "durable", 3);
        ensemble.form();
        ensemble.stop(3);
        ensemble.awaitView(2, 1, 2);
        try (TestClient old = ensemble.client(1)) {
            long zxid = writeInLaterView(old);
            List.of(1, 2).forEach(ensemble::stop);
            for (int id = 1; id <= 3; id++) {
                ensemble.wipe(id);
            }
            ensemble.startAll();
            assertFalse(ensemble.has(2, "/seen"));
            assertExpired(2, old, zxid);
        }
    }
}

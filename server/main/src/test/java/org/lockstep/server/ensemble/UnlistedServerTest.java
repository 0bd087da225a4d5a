package org.lockstep.server.ensemble;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.server.serving.TestClient;

/** A server that the ensemble does not list, yet or any more, follows it and serves clients without a vote. */
@Tag("slow")
@Tag("release")
class UnlistedServerTest {
    private static final int EXTRA = 4;

    @TempDir
    Path dir;

    private static void assertServesWithoutVote(EmbeddedEnsemble ensemble, String path) throws Exception {
        ensemble.awaitView(1, 1, 2, 3);
        ensemble.await("server 4 follows", () -> ensemble.word(EXTRA, "mntr").contains("observing - broadcast"));
        ensemble.create(EXTRA, path);
        assertTrue(ensemble.has(1, path));
    }

    private static boolean resumes(EmbeddedEnsemble ensemble, TestClient session) {
        try (TestClient resumed = new TestClient(ensemble.clientPort(EXTRA), session.sessionId, session.password, 0)) {
            return resumed.sessionId == session.sessionId;
        } catch (IOException e) {
            assertFalse("session expired".equals(e.getMessage()));
            return false;
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"observer", "participant"})
    void itServesBeforeItIsAddedAndAfterItIsRemoved(String roleInItsOwnFile) throws Exception {
        try (EmbeddedEnsemble ensemble = new EmbeddedEnsemble(dir, "durable", 3).reconfigurable()) {
            ensemble.form();
            ensemble.with(EXTRA, "server.4", ensemble.address(EXTRA) + ":" + roleInItsOwnFile)
                    .start(EXTRA);
            assertServesWithoutVote(ensemble, "/unlisted");

            ensemble.reconfig(1, ensemble.line(EXTRA, "observer"), null);
            ensemble.reconfig(1, ensemble.line(EXTRA, "participant"), null);
            ensemble.awaitView(2, 1, 2, 3, EXTRA);

            try (TestClient session = ensemble.client(EXTRA)) {
                ensemble.reconfig(1, null, String.valueOf(EXTRA));
                assertServesWithoutVote(ensemble, "/removed");
                ensemble.await("the session resumes", () -> resumes(ensemble, session));
            }
            assertFalse(ensemble.word(EXTRA, "conf").contains("server.4="));

            ensemble.restart(EXTRA);
            assertServesWithoutVote(ensemble, "/restarted");
            ensemble.reconfig(1, ensemble.line(EXTRA, "participant"), null);
            ensemble.awaitView(2, 1, 2, 3, EXTRA);
            assertTrue(ensemble.has(EXTRA, "/unlisted"));
            assertEquals(List.of(), ensemble.failures);
        }
    }
}

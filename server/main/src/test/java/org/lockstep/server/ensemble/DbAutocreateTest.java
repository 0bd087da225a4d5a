package org.lockstep.server.ensemble;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.server.StartException;

/** With {@code db.autocreate=false}, only the operator starts a new tree. */
@Tag("slow")
class DbAutocreateTest {
    @TempDir
    Path dir;

    private EmbeddedEnsemble ensemble;

    @AfterEach
    void stop() {
        ensemble.close();
        assertEquals(List.of(), ensemble.failures);
    }

    @Test
    void emptyServersWaitForTheFileButJoinWithoutIt() throws Exception {
        configure(3);
        ensemble.startAll();
        Thread.sleep(1000); // they would form a view at once
        assertFalse(ensemble.word(1, "srvr").contains("Mode:"), ensemble.word(1, "srvr"));

        for (int id = 1; id <= 3; id++) {
            Files.createFile(initializeFile(id));
            ensemble.restart(id);
        }
        ensemble.awaitView(1, 1, 2, 3);
        ensemble.create(1, "/kept");
        ensemble.await("the file is deleted", () -> Files.notExists(initializeFile(3)));

        ensemble.stop(3);
        ensemble.wipe(3);
        ensemble.start(3);
        assertTrue(ensemble.has(3, "/kept"));
    }

    @Test
    void aSingleServerIsRefusedUntilItHasTheFile() throws Exception {
        configure(1);
        String refusal =
                assertThrows(StartException.class, () -> ensemble.start(1)).getMessage();
        assertTrue(
                refusal.contains("db.autocreate=false")
                        && refusal.contains(initializeFile(1).toString()),
                refusal);

        Files.createFile(initializeFile(1));
        ensemble.start(1);
        ensemble.create(1, "/kept");
        ensemble.await("the file is deleted", () -> Files.notExists(initializeFile(1)));
        ensemble.restart(1);
        assertTrue(ensemble.has(1, "/kept"));
    }

    private void configure(int size) {
        ensemble = new EmbeddedEnsemble(dir, "durable", size)
                .with("db.autocreate", "false")
                .with("bootstrap.wait", "0");
    }

    private Path initializeFile(int id) {
        return ensemble.dataDir(id).resolve("initialize");
    }
}

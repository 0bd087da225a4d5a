package org.lockstep.server.ensemble;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.server.ExitCode;
import org.lockstep.server.StartException;

/** A data directory runs only as the server that it belongs to. */
class CopiedDiskTest {
    @TempDir
    Path dir;

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }

    private static void assertRefused(EmbeddedEnsemble ensemble, int id, String reason) {
        StartException refusal = assertThrows(StartException.class, () -> ensemble.start(id));
        assertEquals(ExitCode.UNABLE_TO_ACCESS_DATADIR, refusal.exitCode());
        assertTrue(refusal.getMessage().contains(reason), refusal.getMessage());
    }

    @Test
    void anUnusedCopyIsReplacedAndAMembersCopyIsRefused() throws Exception {
        try (EmbeddedEnsemble ensemble = new EmbeddedEnsemble(dir, "durable", 3);
                LogLines log = new LogLines()) {
            ensemble.start(1);
            ensemble.await("server 1 names the setting", () -> log.has("bootstrap.expect=3"));
            ensemble.stop(1);
            copy(ensemble.dataDir(1), ensemble.dataDir(2));
            ensemble.form();
            assertEquals(1, log.containing("was created by server 1").size());
            ensemble.create(2, "/data");

            ensemble.stop(2);
            copy(ensemble.dataDir(2), ensemble.dataDir(4));
            ensemble.listing(4, 1, 2, 3, 4);
            assertRefused(ensemble, 4, "holds the identity and votes of server 2, but this is server 4");
            Path idFile = ensemble.dataDir(4).resolve("lockstep-3/SERVER-ID");
            Files.delete(idFile); // as an earlier release left it
            assertRefused(ensemble, 4, "holds the identity and votes of server 2, but this is server 4");
            assertFalse(Files.exists(idFile));

            assertRefused(ensemble.listing(2), 2, "zkServer.sh recover");
            ensemble.listing(2, 1, 2, 3).start(2);
            assertTrue(ensemble.has(2, "/data"));
            assertEquals(List.of(), ensemble.failures);
        }
    }

    @Test
    @Tag("slow")
    void anObserversCopyIsReplaced() throws Exception {
        try (EmbeddedEnsemble ensemble = new EmbeddedEnsemble(dir, "durable", 4).withObserver(4);
                LogLines log = new LogLines()) {
            ensemble.form();
            ensemble.create(4, "/data");
            ensemble.stop(4);
            copy(ensemble.dataDir(4), ensemble.dataDir(5));
            ensemble.listing(5, 1, 2, 3, 5).start(5);
            assertTrue(log.has("was created by server 4"));
            assertTrue(ensemble.has(5, "/data"));
            assertEquals(List.of(), ensemble.failures);
        }
    }
}

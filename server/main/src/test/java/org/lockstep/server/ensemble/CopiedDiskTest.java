package org.lockstep.server.ensemble;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.directory.DirectoryReplacement;
import org.lockstep.server.ExitCode;
import org.lockstep.server.StartException;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.storage.ServerRecovery;
import org.lockstep.zkfiles.recovery.Recovery;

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

    @Tag("slow")
    @Test
    void anUnusedCopyIsReplacedAndAMembersCopyIsRefused() throws Exception {
        try (EmbeddedEnsemble ensemble = new EmbeddedEnsemble(dir, "durable", 3);
                LogLines log = new LogLines()) {
            ensemble.start(1);
            ensemble.await("server 1 names the setting", () -> log.has("bootstrap.expect=3"));
            ensemble.await("and the remedy for pods", () -> log.has("podManagementPolicy: Parallel"));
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

    @Tag("release")
    @Test
    @Tag("slow")
    void copiesOfAnObserverFoundNoEmptyEnsembleAndCanBeRecovered() throws Exception {
        try (EmbeddedEnsemble ensemble = new EmbeddedEnsemble(dir, "durable", 4).withObserver(4);
                LogLines log = new LogLines()) {
            ensemble.form();
            ensemble.create(4, "/data");
            for (int id = 4; id >= 1; id--) {
                ensemble.stop(id);
            }
            for (int id = 5; id <= 7; id++) {
                copy(ensemble.dataDir(4), ensemble.dataDir(id));
                ensemble.listing(id, 5, 6, 7).start(id);
                assertTrue(Files.exists(ensemble.dataDir(id).resolve("lockstep-3/REPLACES-DAMAGED")));
            }
            ensemble.await("the servers have met", () -> {
                String status = ensemble.word(7, "srvr");
                assertFalse(status.contains("Mode:"), status);
                return status.contains("but no server that has a view");
            });
            assertEquals(
                    3,
                    log.containing("run zkServer.sh recover on this server only")
                            .size());

            for (int id = 5; id <= 7; id++) {
                ensemble.stop(id);
            }
            recoverFromMovedCopy(ensemble.config(5));
            for (int id = 5; id <= 7; id++) {
                ensemble.start(id);
            }
            assertTrue(ensemble.has(7, "/data"));
            assertEquals(List.of(), ensemble.failures);
        }
    }

    @Test
    @Tag("slow")
    void aPartialCopyOfAnObserverFoundsNoEnsembleEither() throws Exception {
        try (EmbeddedEnsemble ensemble = new EmbeddedEnsemble(dir, "durable", 4).withObserver(4)) {
            ensemble.form();
            ensemble.create(4, "/data");
            ensemble.stop(4);
            copy(ensemble.dataDir(4), ensemble.dataDir(5));
            Path files = ensemble.dataDir(5).resolve("lockstep-3");
            Files.delete(files.resolve("state.manifest"));

            ensemble.listing(5, 5, 6, 7).start(5);
            assertTrue(Files.exists(files.resolve("REPLACES-DAMAGED")));
        }
    }

    /** The server that stops first is not in the last view of the copies. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    @Tag("slow")
    void coldCopiesOfAMajorityWaitForTheServerWithNewerWrites(int stopsFirst) throws Exception {
        try (EmbeddedEnsemble ensemble = new EmbeddedEnsemble(dir, "durable", 3).with("restartGrace", "3600000")) {
            ensemble.form();
            List.of(stopsFirst, 2, 4 - stopsFirst).forEach(ensemble::stop);
            for (int id = 1; id <= 2; id++) {
                copy(ensemble.dataDir(id), dir.resolve("copy" + id));
            }
            ensemble.form();
            ensemble.create(3, "/newer");
            List.of(1, 2, 3).forEach(ensemble::stop);

            for (int id = 1; id <= 2; id++) {
                ensemble.wipe(id);
                copy(dir.resolve("copy" + id), ensemble.dataDir(id));
                ensemble.start(id);
            }
            ensemble.await(
                    "they wait or serve",
                    () -> (ensemble.word(1, "srvr") + ensemble.word(2, "srvr"))
                            .matches("(?s).*(restartGrace|Mode:).*"));
            ensemble.start(3);
            assertTrue(ensemble.has(1, "/newer"));
            assertEquals(List.of(), ensemble.failures);
        }
    }

    private static void recoverFromMovedCopy(ServerConfig config) throws Exception {
        Path current = config.dataDir().resolve("lockstep-3");
        DirectoryReplacement.deleteTree(current);
        try (DirectoryStream<Path> moved = Files.newDirectoryStream(config.dataDir(), "server-4-*")) {
            Files.move(moved.iterator().next(), current);
        }
        try (Recovery recovery = Recovery.open(config.dataDir(), config.dataLogDir())) {
            ServerRecovery.prepare(recovery, config);
            recovery.commit();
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

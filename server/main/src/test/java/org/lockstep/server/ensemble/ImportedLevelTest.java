package org.lockstep.server.ensemble;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.files.FeatureLevelMark;
import org.lockstep.server.LockstepServer;
import org.lockstep.zkfiles.io.Progress;
import org.lockstep.zkfiles.recovery.Exporter;

/**
 * An ensemble starts on ZooKeeper's files, as after a restore. Server 3 imports them, and the others copy its state.
 */
@Tag("slow")
class ImportedLevelTest {
    @TempDir
    private Path temp;

    private EmbeddedEnsemble ensemble;

    @BeforeEach
    void leaveZooKeeperFiles() throws Exception {
        ensemble = new EmbeddedEnsemble(temp.resolve("ensemble"), "no-sync", 4).withObserver(4);
        try (EmbeddedEnsemble source = new EmbeddedEnsemble(temp.resolve("source"), "no-sync", 1).listing(1)) {
            source.start(1);
            source.create(1, "/imported");
            source.stop(1);
            for (int id = 1; id <= 3; id++) {
                Exporter.write(source.dataDir(1), source.dataDir(1), ensemble.dataDir(id), Progress.lines(line -> {}));
            }
        }
    }

    @AfterEach
    void stopServers() {
        ensemble.close();
        assertEquals(List.of(), ensemble.failures);
    }

    /** A start returns only when all voters have met. */
    private void startAll() throws Exception {
        List<Callable<LockstepServer>> starts = new ArrayList<>();
        for (int id : List.of(1, 2, 3, 4)) {
            starts.add(() -> ensemble.start(id));
        }
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            for (Future<LockstepServer> start : threads.invokeAll(starts)) {
                start.get();
            }
        } finally {
            threads.shutdown();
        }
        for (int id = 1; id <= 4; id++) {
            assertTrue(ensemble.has(id, "/imported"));
        }
    }

    private boolean hasFile(int id, String prefix) throws IOException {
        try (Stream<Path> files = Files.list(ensemble.dataDir(id).resolve("lockstep-3"))) {
            return files.anyMatch(file -> file.getFileName().toString().startsWith(prefix));
        }
    }

    @Test
    void everyServerWritesTablesAtOnce() throws Exception {
        startAll();

        for (int id = 1; id <= 4; id++) {
            assertEquals(SharedSettings.LEVEL_MAX, FeatureLevelMark.read(ensemble.dataDir(id)));
            // Received tables have a generation above 0, whereas imported ones do not.
            assertEquals(id == 3, hasFile(id, "state.0."), "server " + id);
        }
    }

    @Tag("release")
    @Test
    void aVoterThatDoesNotImportLimitsTheLevelToo() throws Exception {
        ensemble.with(1, "featureLevel", "7");
        startAll();

        for (int id = 1; id <= 4; id++) {
            assertEquals(7, FeatureLevelMark.read(ensemble.dataDir(id)));
        }
    }
}

package org.lockstep.server.ensemble;

import static java.nio.file.StandardWatchEventKinds.ENTRY_CREATE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.directory.DataDirectory;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.files.StorageOptions;

/** A new data directory gets the state format of its ensemble's feature level, and never the other one. */
@Tag("slow")
class NewDirectoryTest {
    private final Set<String> seenFiles = new TreeSet<>();
    private final List<WatchKey> watched = new ArrayList<>();

    @TempDir
    private Path temp;

    private WatchService watcher;
    private EmbeddedEnsemble ensemble;

    @BeforeEach
    void startWatcher() throws IOException {
        watcher = temp.getFileSystem().newWatchService();
    }

    @AfterEach
    void stopServers() throws IOException {
        watcher.close();
        ensemble.close();
        assertEquals(List.of(), ensemble.failures);
    }

    private Path files(int id) {
        return ensemble.dataDir(id).resolve("lockstep-3");
    }

    /** Creates the directory as a start would, so that no file escapes the watcher. */
    private void startNew(int id) throws Exception {
        DataDirectory.open(ensemble.dataDir(id), StorageOptions.DEFAULT).close();
        try (Stream<Path> files = Files.list(files(id))) {
            files.forEach(file -> seenFiles.add(file.getFileName().toString()));
        }
        watched.add(files(id).register(watcher, ENTRY_CREATE));
        ensemble.start(id);
    }

    private boolean hasSeen(String prefix) {
        for (WatchKey key : watched) {
            key.pollEvents().forEach(event -> seenFiles.add(String.valueOf(event.context())));
        }
        return seenFiles.stream().anyMatch(name -> name.startsWith(prefix));
    }

    private void assertOnlyFormatOf(int level) throws Exception {
        ensemble.await("the state", () -> hasSeen(level < 3 ? "state.mdb" : "state.manifest"));
        assertFalse(hasSeen(level < 3 ? "state.manifest" : "state.mdb"), seenFiles::toString);
    }

    /** Older releases need that file, so it cannot wait for the first checkpoint. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3, SharedSettings.LEVEL_MAX})
    void aStandaloneServerHasItsStateBeforeItsFirstWrite(int level) throws Exception {
        ensemble = new EmbeddedEnsemble(temp, "no-sync", 1)
                .listing(1)
                .with("featureLevel", Integer.toString(level))
                .with("checkpointMillis", "600000");
        startNew(1);
        ensemble.create(1, "/a");

        assertTrue(Files.exists(files(1).resolve(level < 3 ? "state.mdb" : "state.manifest")));
        assertOnlyFormatOf(level);
        ensemble.restart(1);
        assertTrue(ensemble.has(1, "/a"));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, SharedSettings.LEVEL_MAX})
    void foundersAnObserverAndAWipedMemberFollowTheEnsemble(int level) throws Exception {
        ensemble = new EmbeddedEnsemble(temp, "no-sync", 4)
                .withObserver(4)
                .with("checkpointMillis", "20")
                .with(1, "featureLevel", Integer.toString(level));
        for (int id = 1; id <= 4; id++) {
            startNew(id);
        }
        ensemble.create(1, "/a");
        assertTrue(ensemble.has(4, "/a"));
        assertTrue(ensemble.has(3, "/a"));
        ensemble.stop(3);
        ensemble.wipe(3);
        startNew(3);

        assertTrue(ensemble.has(3, "/a"));
        ensemble.close();
        assertOnlyFormatOf(level);
    }

    @Test
    void aServerThatWaitsForItsEnsembleHasNoStateYet() throws Exception {
        ensemble = new EmbeddedEnsemble(temp, "no-sync", 3).with("scrubIntervalMillis", "1000");
        startNew(1);
        ensemble.await(
                "a scrub",
                () -> (Long) ensemble.server(1)
                                .metrics()
                                .getGauges()
                                .get("state.scrubs")
                                .getValue()
                        > 0);
        ensemble.restart(1);
        ensemble.stop(1);

        assertTrue(Files.exists(files(1).resolve("state.blank")));
        assertFalse(hasSeen("state.m"), seenFiles::toString);
    }
}

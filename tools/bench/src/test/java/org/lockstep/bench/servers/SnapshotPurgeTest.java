package org.lockstep.bench.servers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotPurgeTest {
    /** A busy server starts a new log even when it skips the snapshot, so three snapshots may need many logs. */
    @Test
    void everyLogThatAKeptSnapshotNeedsStays(@TempDir Path directory) throws IOException {
        List<String> kept =
                List.of("log.19", "log.21", "log.31", "log.41", "log.51", "snapshot.100", "snapshot.20", "snapshot.30");
        for (String name : kept) {
            Files.createFile(directory.resolve(name));
        }
        for (String name : List.of("log.1", "log.f", "snapshot.0", "snapshot.e")) {
            Files.createFile(directory.resolve(name));
        }

        assertEquals(5, SnapshotPurge.purge(directory).size());

        try (Stream<Path> files = Files.list(directory)) {
            assertEquals(
                    kept,
                    files.map(file -> file.getFileName().toString()).sorted().toList());
        }
    }
}

package org.lockstep.server.restart;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class FileCreationsTest {
    private static final long HOUR_MILLIS = 3_600_000;

    @Test
    void aFileThatIsMovedIntoPlaceEndsTheWait(@TempDir Path directory) throws Exception {
        Path unfinished = Files.createFile(directory.resolve("request.new"));
        try (FileCreations creations = new FileCreations(directory)) {
            assertFalse(creations.await(HOUR_MILLIS), "the caller must check once after the watch has begun");
            Files.move(unfinished, directory.resolve("request"));
            assertTrue(creations.await(HOUR_MILLIS));
        }
    }

    @Test
    void aDirectoryThatCannotBeWatchedIsLeftToPolling(@TempDir Path directory) throws Exception {
        try (FileCreations creations = new FileCreations(directory.resolve("missing"))) {
            assertFalse(creations.await(HOUR_MILLIS));
            assertFalse(creations.await(HOUR_MILLIS));
        }
    }
}

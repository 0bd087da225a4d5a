package org.lockstep.server.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.directory.DataDirectory;
import org.lockstep.files.StorageOptions;
import org.lockstep.server.LockstepServer;
import org.lockstep.server.serving.TestServer;

class DirectorySizesTest {
    private static final long FOLDERS = 20;

    @TempDir
    Path temp;

    @Test
    void foldersWithinAreCountedAndLinksToThemAreNot() throws Exception {
        try (DataDirectory directory = DataDirectory.open(temp.resolve("state"), temp.resolve("log"), StorageOptions.DEFAULT)) {
            DirectorySizes before = DirectorySizes.count(directory);
            Files.write(Files.createDirectory(directory.path().resolve("sub")).resolve("f"), new byte[478]);
            Files.createSymbolicLink(directory.path().resolve("circle"), directory.path());
            Files.write(directory.logPath().resolve("f"), new byte[12]);

            DirectorySizes after = DirectorySizes.count(directory);
            assertEquals(478, after.stateBytes() - before.stateBytes());
            assertEquals(12, after.logBytes() - before.logBytes());
        }
    }

    @Test
    @Timeout(600)
    void whoAsksDoesNotCountButHearsOfChangesLater() throws Exception {
        try (LockstepServer server = LockstepServer.start(TestServer.config(temp))) {
            boolean behind = false;
            for (int made = 1; made <= FOLDERS; made++) {
                Files.createDirectory(temp.resolve("damaged-" + made));
                behind |= setAside(server) < made;
            }
            assertTrue(behind, "the disk is asked each time");
            while (setAside(server) < FOLDERS) {
                Thread.sleep(20);
            }
        }
    }

    private static long setAside(LockstepServer server) {
        return (Long) server.metrics().getGauges().get("storage.set.aside").getValue();
    }
}

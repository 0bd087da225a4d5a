package org.lockstep.server.ensemble;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.files.DirectoryLock;
import org.lockstep.server.serving.TestClient;

/** It shows something only under a umask that lets others read, such as the usual 022. */
class FileModesTest {
    @TempDir
    private Path temp;

    @Test
    void newFilesAreTheOwnersAloneAndAnExistingDirectoryKeepsItsMode() throws Exception {
        Path logDir = temp.resolve("new/log");
        try (EmbeddedEnsemble server = new EmbeddedEnsemble(temp, "durable", 1).listing(1)) {
            Path dataDir = Files.createDirectories(server.dataDir(1));
            Files.setPosixFilePermissions(dataDir, PosixFilePermissions.fromString("rwxrwxr-x"));
            server.with("dataLogDir", logDir.toString()).start(1);
            try (TestClient client = server.client(1)) {
                client.createMany("large", 2, 200_000);
            }
            server.restart(1);

            assertEquals("rwxrwxr-x", modeOf(dataDir));
            assertEquals("rwx------", modeOf(logDir));
            assertTrue(Files.exists(dataDir.resolve("lockstep-3/state.manifest")));
            assertEquals(List.of(), sharedFilesIn(dataDir));
            assertEquals(List.of(), sharedFilesIn(logDir));
        }
    }

    @Test
    void theDirectoriesOfAnEarlierReleaseBecomeTheOwnersAlone() throws Exception {
        Path logDir = temp.resolve("log");
        try (EmbeddedEnsemble server = new EmbeddedEnsemble(temp, "durable", 1).listing(1)) {
            server.with("dataLogDir", logDir.toString()).start(1);
            server.create(1, "/secret");
            server.stop(1);
            Path dataDir = server.dataDir(1);
            List<Path> own = List.of(
                    dataDir.resolve("lockstep-3"),
                    logDir.resolve("lockstep-3"),
                    dataDir.resolve("damaged-20260101-120000"),
                    logDir.resolve("other-history-20260101-120000"));
            List<Path> others = List.of(dataDir, dataDir.resolve("version-2"), dataDir.resolve("server-logs"));
            for (Path directory : Stream.concat(own.stream(), others.stream()).toList()) {
                Files.createDirectories(directory);
                Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
            }

            server.start(1);
            assertTrue(server.has(1, "/secret"));
            for (Path directory : own) {
                assertEquals("rwx------", modeOf(directory), directory::toString);
            }
            for (Path directory : others) {
                assertEquals("rwxr-xr-x", modeOf(directory), directory::toString);
            }
        }
    }

    private static String modeOf(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    private static List<String> sharedFilesIn(Path directory) throws IOException {
        List<String> shared = new ArrayList<>();
        try (var files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                if (!file.endsWith(DirectoryLock.FILE_NAME) && !file.endsWith("myid") && isShared(file)) {
                    shared.add(file.getFileName().toString());
                }
                if (Files.isDirectory(file)) {
                    shared.addAll(sharedFilesIn(file));
                }
            }
        }
        return shared;
    }

    private static boolean isShared(Path file) throws IOException {
        try {
            return !modeOf(file).endsWith("------");
        } catch (NoSuchFileException deletedByTheServer) {
            return false;
        }
    }
}

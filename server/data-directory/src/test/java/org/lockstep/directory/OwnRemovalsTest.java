package org.lockstep.directory;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.lockstep.files.DirectoryFormat;
import org.lockstep.files.GuardedFiles;
import org.lockstep.files.StorageOptions;

/** The server tells its own deletions and moves from another program's, whenever they happen. */
class OwnRemovalsTest {
    private static final int REMOVALS = 2000;

    @TempDir
    Path data;

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"delete, false", "move, false", "delete, true", "move, true"})
    void anotherThreadNeverSeesTheFileAsMissing(String how, boolean isReopening) throws Exception {
        try (ServerDirectories directories = new ServerDirectories(data, data)) {
            if (isReopening) {
                directories.beginReopening();
            }
            FutureTask<Void> removals = new FutureTask<>(() -> {
                for (int i = 0; i < REMOVALS; i++) {
                    Path table = createTable();
                    if (how.equals("move")) {
                        GuardedFiles.move(table, data.resolve("aside"), ATOMIC_MOVE);
                    } else {
                        GuardedFiles.deleteIfExists(table);
                    }
                }
                return null;
            });
            new Thread(removals).start();
            boolean wasMissing = false;
            while (!removals.isDone() && !wasMissing) {
                wasMissing = isReopening ? directories.lacksFiles() : directories.hasDeletedFiles();
                Thread.yield();
            }
            removals.get();
            assertFalse(wasMissing);
        }
    }

    @Test
    void aDeletedFileStaysMissingAfterTheServerHasFailedToMoveIt() throws Exception {
        try (ServerDirectories directories = new ServerDirectories(data, data)) {
            Path table = createTable();
            Files.delete(table);
            assertThrows(NoSuchFileException.class, () -> GuardedFiles.move(table, data.resolve("aside")));
            assertTrue(directories.hasDeletedFiles());
        }
    }

    @ParameterizedTest
    @CsvSource({"state.1.1.table", "state.1.1.values"})
    void aTableThatVanishesAsItIsCreatedIsMissingUntilTheServerRemovesIt(String name) throws Exception {
        try (ServerDirectories directories = new ServerDirectories(data, data)) {
            Path file =
                    Files.createDirectories(data.resolve(DirectoryFormat.NAME)).resolve(name);
            // On Linux, this option unlinks the file before the opening returns.
            GuardedFiles.open(file, CREATE_NEW, WRITE, DELETE_ON_CLOSE).close();
            assertTrue(directories.hasDeletedFiles());
            GuardedFiles.deleteIfExists(file);
            assertFalse(directories.hasDeletedFiles());
        }
    }

    @Test
    void anOpeningThatFindsItsFileDeletedDoesNotBlamePermissions() {
        try (DataDirectory directory = DataDirectory.open(data, StorageOptions.DEFAULT)) {
            Path file = directory.path().resolve("tail.segment.7");
            IOException failure = assertThrows(
                    NoSuchFileException.class, () -> directory.heldFiles().hold(file));
            String message = directory.unusable("cannot open " + file, failure).getMessage();
            assertTrue(
                    message.contains("tail.segment.7 was deleted just as this server opened it; stop any job"),
                    message);
            assertFalse(message.contains("write access"), message);
        }
    }

    private Path createTable() throws IOException {
        Path table = Files.createDirectories(data.resolve(DirectoryFormat.NAME)).resolve("state.1.1.table");
        GuardedFiles.open(table, CREATE_NEW, WRITE).close();
        return table;
    }
}

package org.lockstep.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.lockstep.zkfiles.ZooKeeperDataException;
import org.lockstep.zkfiles.io.Progress;

/** Which backups a rotation deletes or replaces. */
class RotationDirectoryTest {
    @TempDir
    private Path path;

    @Test
    void aNewDirectoryIsPrivateAndALinkToOneIsFollowed() throws IOException {
        Path created = path.resolve("above/backups");
        new RotationDirectory(created).close();
        assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(created)));
        new RotationDirectory(Files.createSymbolicLink(path.resolve("link"), created)).close();
    }

    @ParameterizedTest
    @CsvSource({
        "0 24 48 72 96, 4, 48 72 96",
        "0 24 48 72 73 74 75, 6, 24 48 72 73 74 75", // gaps do not shorten the history
        "0 500 1000 1500, 3, 500 1000 1500",
        "0 24 48 72 96, 3, 24 48 72 96" // an unverified backup does not count
    })
    void keepsThreeDailyBackups(String startHours, int verified, String keptHours) throws IOException {
        List<Path> foreign = new ArrayList<>();
        for (String name : List.of("snapshot.1", "state.1", "order.1")) {
            foreign.add(Files.createFile(path.resolve(name)));
        }
        try (RotationDirectory directory = new RotationDirectory(path)) {
            for (String hour : startHours.split(" ")) {
                Path state = path.resolve("state." + hour);
                directory.claim(state, origin(Long.parseLong(hour), "a"));
                Files.createFile(state);
                Files.createFile(BackupFiles.orderOf(state));
            }
            directory.prune(directory.list().get(verified), 3, Duration.ofDays(1), line -> {});
        }
        assertTrue(foreign.stream().allMatch(Files::exists));
        assertEquals(
                Stream.of(keptHours.split(" "))
                        .map(hour -> path.resolve("state." + hour))
                        .toList(),
                BackupFiles.list(path).stream()
                        .filter(file -> !foreign.contains(file))
                        .toList());
    }

    @Test
    void theLastBackupOfALostEnsembleStays() throws IOException {
        try (RotationDirectory directory = new RotationDirectory(path)) {
            for (int hour = 0; hour < 4; hour++) {
                Path state = path.resolve("state." + hour);
                directory.claim(state, origin(hour, hour < 2 ? "a" : "b"));
                Files.createFile(state);
                Files.createFile(BackupFiles.orderOf(state));
            }
            directory.prune(directory.list().get(3), 1, Duration.ofHours(1), line -> {});
        }
        assertEquals(List.of(path.resolve("state.1"), path.resolve("state.3")), BackupFiles.list(path));
    }

    /** The empty ensemble that replaces a lost one can have the higher zxids. */
    @Test
    void aRestoreDoesNotChooseBetweenEnsembles() throws IOException {
        try (RotationDirectory directory = new RotationDirectory(path)) {
            for (int hour = 1; hour <= 2; hour++) {
                Path state = path.resolve("state." + hour);
                directory.claim(state, origin(hour, "e" + hour));
                Files.createFile(state);
            }
        }
        ZooKeeperDataException refusal = assertThrows(
                ZooKeeperDataException.class,
                () -> BackupChoice.choose(path, Restore.Point.LATEST, Progress.silent(), line -> {}));
        assertTrue(refusal.getMessage().contains("they name different ensembles"), refusal.getMessage());
    }

    @Test
    void anotherEnsembleCannotReplaceABackupWithTheSameZxid() throws IOException {
        Path state = path.resolve("state.100000000");
        try (RotationDirectory directory = new RotationDirectory(path)) {
            ResumeFile first = origin(1, "a");
            directory.claim(state, first);
            Files.createFile(BackupFiles.orderOf(state));
            assertThrows(FileAlreadyExistsException.class, () -> directory.claim(state, origin(2, "b")));
            assertEquals(first, ResumeFile.read(state));
        }
    }

    private static ResumeFile origin(long hour, String ensemble) {
        return new ResumeFile(TimeUnit.HOURS.toMillis(hour), UUID.randomUUID(), 0, ensemble, null);
    }
}

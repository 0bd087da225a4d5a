package org.lockstep.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.log.Fixtures.SMALL;
import static org.lockstep.log.Fixtures.at;
import static org.lockstep.log.Fixtures.openLog;
import static org.lockstep.log.Fixtures.slots;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DataDirectoryException.Kind;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.log.order.LmdbLog;

/** The log on a disk of its own (dataLogDir). */
class SeparateLogTest {
    @TempDir
    Path temp;
    private Path data;
    private Path logs;

    @BeforeEach
    void name() {
        data = temp.resolve("data");
        logs = temp.resolve("logs");
    }

    private DataDirectory open() {
        return DataDirectory.open(data, logs, SMALL);
    }

    private DataDirectoryException refused(Path dataLogDir, Kind kind) {
        DataDirectoryException refusal = assertThrows(DataDirectoryException.class,
                () -> DataDirectory.open(data, dataLogDir, SMALL).close());
        assertEquals(kind, refusal.kind(), refusal.getMessage());
        return refusal;
    }

    @ParameterizedTest
    @EnumSource(FsyncPolicy.class)
    void everyFileOfTheLogLiesInDataLogDir(FsyncPolicy policy) throws IOException {
        try (DataDirectory directory = open(); LmdbLog log = openLog(directory, policy)) {
            log.secure(slots(1, 1, 4, 100));
            assertTrue(Files.exists(logs.resolve("lockstep-3/log.mdb")));
            assertTrue(Files.exists(logs.resolve("lockstep-3/tail.0")));
            assertEquals(policy.isLazy(), Files.exists(logs.resolve("lockstep-3/tail.boot")));
            assertFalse(hasAny(data.resolve("lockstep-3"), "{log,tail}.*"));
            assertTrue(hasAny(data.resolve("lockstep-3"), "state.manifest"));
        }
        try (DataDirectory directory = open(); LmdbLog log = openLog(directory, policy)) {
            assertEquals(at(1, 3), log.last());
        }
    }

    private static boolean hasAny(Path directory, String glob) throws IOException {
        try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, glob)) {
            return found.iterator().hasNext();
        }
    }

    @Test
    void oneDirectoryUnderTwoNamesIsOne() throws IOException {
        Files.createDirectories(data);
        Path link = Files.createSymbolicLink(temp.resolve("link"), data);
        try (DataDirectory directory = DataDirectory.open(data, link, SMALL)) {
            assertEquals(directory.path(), directory.logPath());
        }
    }

    @Test
    void twoServersDoNotShareALogDirectory() {
        DataDirectory.open(temp.resolve("data2"), SMALL).close();
        try (DataDirectory first = open()) {
            DataDirectoryException refusal = assertThrows(DataDirectoryException.class,
                    () -> DataDirectory.open(temp.resolve("data2"), logs, SMALL).close());
            assertEquals(Kind.IN_USE, refusal.kind());
            assertTrue(refusal.getMessage().startsWith("dataLogDir " + logs), refusal.getMessage());
            assertTrue(Files.exists(first.logPath()));
        }
        open().close();
    }

    @Test
    void aLogThatLiesWithTheStateStaysThere() {
        DataDirectory.open(data, SMALL).close();
        assertTrue(refused(logs, Kind.UNUSABLE).getMessage().contains("remove dataLogDir"));
        DataDirectory.open(data, SMALL).close();
    }

    @Test
    void forgettingDataLogDirIsNoLossOfTheLog() {
        open().close();
        assertTrue(refused(data, Kind.UNUSABLE).getMessage().contains("set dataLogDir"));
        open().close();
    }

    /** Both kinds of server refuse with this message, and leave every file where it is. */
    private void assertLeftAlone(String message) throws IOException {
        List<Path> before = files();
        for (Executable open : List.<Executable>of(() -> open().close(), () -> DataDirectory.openMember(data, logs, SMALL).close())) {
            DataDirectoryException refusal = assertThrows(DataDirectoryException.class, open);
            assertFalse(refusal.isDamage(), refusal.getMessage());
            assertTrue(refusal.getMessage().startsWith(message), refusal.getMessage());
            assertEquals(before, files());
        }
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.walk(temp)) {
            return files.sorted().toList();
        }
    }

    @Test
    void aMissingVolumeIsNotDamage() throws IOException {
        open().close();
        Path volume = Files.move(logs, temp.resolve("elsewhere"));
        assertLeftAlone("dataLogDir " + logs + " holds no log");
        Files.createDirectory(logs);
        assertLeftAlone("dataLogDir " + logs + " holds no log");
        Files.move(volume, logs, StandardCopyOption.REPLACE_EXISTING);

        Files.move(data, volume);
        assertLeftAlone("dataDir " + data + " holds no data");
        Files.move(volume, data);
        open().close();
    }

    @Test
    void theWrongVolumeIsNotDamage() throws IOException {
        open().close();
        logs = temp.resolve("logs2");
        DataDirectory.open(temp.resolve("data2"), logs, SMALL).close();
        assertLeftAlone("dataLogDir " + logs + " holds the log of another data directory");
    }

    @Test
    void aFileThatIsMissingFromAMountedVolumeIsDamage() throws IOException {
        open().close();
        Files.delete(logs.resolve("lockstep-3/log.mdb"));
        refused(logs, Kind.DAMAGED);
        try (DataDirectory directory = DataDirectory.openMember(data, logs, SMALL)) {
            assertTrue(directory.isReplacement());
        }
        // The quarantined log belongs to the former disk, and says nothing about this one.
        Files.move(logs.resolve("lockstep-3"), temp.resolve("elsewhere"));
        assertLeftAlone("dataLogDir " + logs + " holds no log");
    }

    @ParameterizedTest
    @ValueSource(strings = {"damaged-20260101-000000/lockstep-3", "server-2-id"})
    void aMemberThatCrashedAfterMovingItsLogAsideGoesOn(String folder) throws IOException {
        open().close();
        Files.createDirectories(logs.resolve(folder).getParent());
        Files.move(logs.resolve("lockstep-3"), logs.resolve(folder));
        try (DataDirectory directory = DataDirectory.openMember(data, logs, SMALL)) {
            assertTrue(directory.isReplacement());
        }
    }

    @Test
    void theLogOfAnotherServerIsLeftAlone() throws IOException {
        open().close();
        byte[] before = Files.readAllBytes(logs.resolve("lockstep-3/log.mdb"));
        data = temp.resolve("data2");
        refused(logs, Kind.FOREIGN_FORMAT);
        assertEquals(-1, Arrays.mismatch(before, Files.readAllBytes(logs.resolve("lockstep-3/log.mdb"))));
    }

    @Test
    void aCrashBetweenTheTwoDirectoriesIsMadeGood() throws IOException {
        String id;
        try (DataDirectory directory = open()) {
            id = directory.diskId();
        }
        Files.move(data.resolve("lockstep-3"), data.resolve("lockstep-3.new"));
        try (DataDirectory directory = open(); LmdbLog log = openLog(directory, FsyncPolicy.DURABLE)) {
            assertNotEquals(id, directory.diskId());
            log.secure(slots(1, 1, 2, 10));
        }
    }
}

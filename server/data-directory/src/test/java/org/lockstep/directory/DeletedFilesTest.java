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
import static org.lockstep.store.StoreFixtures.node;

import com.codahale.metrics.MetricRegistry;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.LogFailedException;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DiskSpace;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.log.Views;
import org.lockstep.log.order.LmdbLog;
import org.lockstep.store.StateStore;
import org.lockstep.store.StoreFixtures.MapCheckpoint;

/** Another program deletes files of a data directory. */
class DeletedFilesTest {
    private Path temp;
    private Path data;
    private Path files;

    @BeforeEach
    void writeFourSlots(@TempDir Path directory) throws IOException {
        temp = directory.toRealPath();
        data = temp.resolve("data");
        files = data.resolve("lockstep-3");
        try (DataDirectory opened = open();
                LmdbLog log = openLog(opened, FsyncPolicy.DURABLE)) {
            log.secure(slots(1, 1, 4, 100));
        }
    }

    private DataDirectory open() {
        return Directories.openDirectory(data);
    }

    private List<Path> list(String glob) throws IOException {
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(files, glob)) {
            entries.forEach(found::add);
        }
        return found;
    }

    private void delete(String glob) throws IOException {
        for (Path file : list(glob)) {
            Files.delete(file);
        }
    }

    private void assertLastSlot(int index) {
        try (DataDirectory directory = open();
                LmdbLog log = openLog(directory, FsyncPolicy.DURABLE)) {
            assertEquals(at(1, index), log.last());
        }
    }

    private void assertLogIsMissing() {
        String refusal = assertThrows(DataDirectoryException.class, this::open).getMessage();
        assertTrue(refusal.contains("log.mdb is damaged: it is missing"), refusal);
    }

    private static FileCheck begin(DataDirectory directory) {
        FileCheck check = new FileCheck(directory, () -> {}, () -> DiskSpace.UNLIMITED);
        check.begin();
        return check;
    }

    private static List<Path> missing(DataDirectory directory) {
        return directory.heldFiles().restorer().missing();
    }

    /** As cp -r does it, which keeps no hard links. */
    private void replaceWithACopy() throws IOException {
        Path original = Files.move(files, temp.resolve("original"));
        Files.createDirectory(files);
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(original)) {
            for (Path file : entries) {
                Files.copy(file, files.resolve(file.getFileName()));
            }
        }
    }

    @Test
    void aLogThatWasDeletedDuringAStopComesBack() throws IOException {
        delete("log*");
        assertLastSlot(3);
    }

    @Test
    void aCopyOfTheLinkIsNotTakenForTheLog() throws IOException {
        replaceWithACopy();
        delete("log*");
        assertLogIsMissing();
    }

    @Test
    void aCopiedDirectoryIsProtectedFromItsFirstStartOn() throws IOException {
        replaceWithACopy();
        assertLastSlot(3);
        delete("log*");
        assertLastSlot(3);
        assertEquals(1, list("tail.keep.*").size());
    }

    /** As kubectl cp leaves it. */
    @ParameterizedTest
    @ValueSource(strings = {"log.mdb", "tail.keep.*"})
    void aCopyWorksIfOneNameOfTheLogHasBecomeAnEmptyFile(String glob) throws IOException {
        replaceWithACopy();
        Files.write(list(glob).get(0), new byte[0]);
        assertLastSlot(3);
        assertTrue(Files.isSameFile(list("tail.keep.*").get(0), files.resolve("log.mdb")));
    }

    @Test
    void theOldLinkIsNotUsedAfterAnotherDirectoryWasCopiedOverThisOne() throws IOException {
        Files.copy(files.resolve("log.mdb"), files.resolve("tail.keep.0"));
        delete("log*");
        assertLogIsMissing();
    }

    @Test
    void theLinkFollowsALogThatWasReplaced() throws IOException {
        Path copy = Files.copy(files.resolve("log.mdb"), temp.resolve("copy"));
        Files.move(copy, files.resolve("log.mdb"), StandardCopyOption.REPLACE_EXISTING);
        assertLastSlot(3);
        assertEquals(1, list("tail.keep.*").size());
        assertTrue(Files.isSameFile(list("tail.keep.*").get(0), files.resolve("log.mdb")));
    }

    @Test
    void aLinkThatAMoveToDataLogDirHasLeftBehindIsNotUsed() throws IOException {
        Path logs = Files.createDirectories(temp.resolve("logs/lockstep-3"));
        for (Path file : list("{log.mdb,tail.0,tail.1}")) {
            Files.move(file, logs.resolve(file.getFileName()));
        }
        assertLogIsMissing();
        DataDirectory.open(data, temp.resolve("logs"), SMALL).close();
    }

    @Test
    void eitherNameOfAnOpenLogIsRestoredInPlace() throws IOException {
        try (DataDirectory directory = open();
                LmdbLog log = openLog(directory, FsyncPolicy.DURABLE)) {
            FileCheck check = begin(directory);
            for (String glob : List.of("log.mdb", "tail.keep.*")) {
                delete(glob);
                assertFalse(check.run());
                assertEquals(1, directory.heldFiles().restorer().takeDeletedCount());
                assertEquals(List.of(), missing(directory));
                assertTrue(Files.isSameFile(list("tail.keep.*").get(0), files.resolve("log.mdb")));
            }
            log.secure(slots(1, 4, 6, 100));
        }
        assertLastSlot(5);
    }

    @ParameterizedTest
    @EnumSource
    void closingRestoresWhatWasWrittenAfterTheDeletion(FsyncPolicy policy) throws IOException {
        try (DataDirectory directory = open();
                LmdbLog log = openLog(directory, policy)) {
            FileCheck check = begin(directory);
            delete("{log,tail,FORMAT}*");
            Files.delete(data.resolve("lockstep.lock"));
            assertTrue(check.run());
            assertEquals(list("FORMAT"), List.of(files.resolve("FORMAT")));
            assertEquals(ProcessHandle.current().pid() + "\n", Files.readString(data.resolve("lockstep.lock")));
            assertEquals(
                    List.of(files.resolve("log.mdb"), files.resolve("tail.0"), files.resolve("tail.1")),
                    missing(directory));
            log.secure(slots(1, 4, 6, 100));
        }
        assertLastSlot(5);
    }

    @Test
    void aLogThatAStopHasRestoredHasItsLinkAgain() throws IOException {
        try (DataDirectory directory = open();
                LmdbLog log = openLog(directory, FsyncPolicy.DURABLE)) {
            delete("{log.mdb,tail.keep.*}");
            log.secure(slots(1, 4, 6, 100));
        }
        delete("log*");
        assertLastSlot(5);
    }

    @Test
    void whatTheServerDeletesStaysDeleted() throws IOException {
        DirectoryOwner owner = new DirectoryOwner(data);
        try (DataDirectory directory = open()) {
            owner.setJoined(true);
            FileCheck check = begin(directory);
            owner.setJoined(false);
            check.run();
            assertEquals(0, directory.heldFiles().restorer().takeDeletedCount());
        }
        assertFalse(owner.hasJoined());
    }

    @Test
    void writesAfterAChangeToDurableSurviveAReboot() {
        data = temp.resolve("new");
        try (DataDirectory directory = open();
                LmdbLog log = openLog(directory, FsyncPolicy.NO_SYNC)) {
            FileCheck check = begin(directory);
            changePolicy(log, FsyncPolicy.DURABLE);
            check.run();
            assertEquals(0, directory.heldFiles().restorer().takeDeletedCount());
            log.secure(slots(1, 0, 4, 100));
            log.sync();
        }
        try (DataDirectory directory = DataDirectory.open(data, SMALL, "another boot");
                LmdbLog log = openLog(directory, FsyncPolicy.DURABLE)) {
            assertEquals(at(1, 3), log.last());
        }
    }

    @Test
    void aBootIdThatWasDeletedBeforeAChangeToDurableStaysDeleted() throws IOException {
        data = temp.resolve("new");
        try (DataDirectory directory = open();
                LmdbLog log = openLog(directory, FsyncPolicy.NO_SYNC)) {
            Files.delete(directory.tailBootFile());
            changePolicy(log, FsyncPolicy.DURABLE);
            log.secure(slots(1, 0, 4, 100));
            log.sync();
        }
        try (DataDirectory directory = DataDirectory.open(data, SMALL, "another boot");
                LmdbLog log = openLog(directory, FsyncPolicy.DURABLE)) {
            assertEquals(at(1, 3), log.last());
        }
    }

    @Test
    void theBootIdIsRestoredAfterAChangeToNoSync() throws IOException {
        data = temp.resolve("new");
        try (DataDirectory directory = open();
                LmdbLog log = openLog(directory, FsyncPolicy.DURABLE)) {
            FileCheck check = begin(directory);
            changePolicy(log, FsyncPolicy.NO_SYNC);
            Files.delete(directory.tailBootFile());
            check.run();
            assertEquals(directory.bootId() + "\n", Files.readString(directory.tailBootFile()));
        }
    }

    @Test
    void aWriteAheadFileThatAChangeOfPolicyHasCreatedIsRestoredWithItsWrites() throws IOException {
        data = temp.resolve("new");
        files = data.resolve("lockstep-3");
        try (DataDirectory directory = open();
                LmdbLog log = openLog(directory, FsyncPolicy.NO_SYNC)) {
            delete("tail.[01]");
            changePolicy(log, FsyncPolicy.DURABLE);
            log.secure(slots(1, 0, 4, 100));
            log.sync();
            delete("tail.[01]");
        }
        assertLastSlot(3);
    }

    /** Like {@code find -atime}, tmpwatch goes by the access time, which writes do not change. */
    @Test
    void aFileThatIsOnlyWrittenGetsARecentAccessTime() throws IOException {
        try (DataDirectory directory = open()) {
            FileCheck check = begin(directory);
            FileTime old = FileTime.fromMillis(0);
            Files.setAttribute(directory.tailFile(0), "lastAccessTime", old);
            check.run();
            assertNotEquals(old, Files.getAttribute(directory.tailFile(0), "lastAccessTime"));
        }
    }

    private static void changePolicy(LmdbLog log, FsyncPolicy policy) {
        ViewRecord view = Views.atLevel2(Views.view(1, 1, null), policy);
        log.install(view, view.members().get(0), Effect.Base.EMPTY, Trim.nothing(0));
    }

    private static StateStore openTables(DataDirectory directory) {
        return StateStore.open(directory, new MetricRegistry());
    }

    private static void writeCheckpoint(StateStore store) {
        store.write(new MapCheckpoint("mark").node("/a", node(1, new byte[10])));
    }

    @Test
    void onlyTheMarksOfThisReleaseAreRestored() throws IOException {
        try (DataDirectory directory = open()) {
            directory.markFeatureLevel(SharedSettings.LEVEL_OLDEST_SERVED);
            Path foreign = Files.createFile(data.resolve("lockstep-99"));
            FileCheck check = begin(directory);
            Files.delete(foreign);
            Files.delete(data.resolve("lockstep-9"));
            check.run();
            assertFalse(Files.exists(foreign));
            assertTrue(Files.exists(data.resolve("lockstep-9")));
        }
    }

    @Test
    void aCheckpointThatLacksDataDirNamesTheCause() throws IOException {
        data = temp.resolve("new");
        try (DataDirectory directory = DataDirectory.open(data, SMALL);
                StateStore store = openTables(directory)) {
            begin(directory);
            DirectoryReplacement.deleteTree(data);
            String message = assertThrows(LogFailedException.class, () -> writeCheckpoint(store))
                    .getMessage();
            assertTrue(message.contains(": " + data + " was deleted or moved"), message);
        }
        assertFalse(Files.exists(data));
    }

    @Test
    void aCheckpointBringsBackBothDirectories() throws IOException {
        data = temp.resolve("new");
        Path logs = temp.resolve("logs");
        try (DataDirectory directory = DataDirectory.open(data, logs, SMALL);
                LmdbLog log = openLog(directory, FsyncPolicy.DURABLE);
                StateStore store = openTables(directory)) {
            FileCheck check = begin(directory);
            DirectoryReplacement.deleteTree(directory.path());
            DirectoryReplacement.deleteTree(directory.logPath());
            writeCheckpoint(store);
            log.secure(slots(1, 1, 4, 100));
            check.end();
        }
        try (DataDirectory directory = DataDirectory.open(data, logs, SMALL);
                LmdbLog log = openLog(directory, FsyncPolicy.DURABLE);
                StateStore store = openTables(directory)) {
            assertEquals(at(1, 3), log.last());
            assertEquals(10, store.find("/a").data.length);
        }
    }

    /** The failure may have come after the new manifest had got its name. */
    @Test
    void aTableOfAFailedCheckpointIsRestoredToo() throws IOException {
        data = temp.resolve("new");
        files = data.resolve("lockstep-3");
        List<Path> tables;
        try (DataDirectory directory = DataDirectory.open(data, SMALL);
                StateStore store = openTables(directory)) {
            writeCheckpoint(store);
            Files.createDirectory(files.resolve("state.manifest.new"));
            assertThrows(LogFailedException.class, () -> writeCheckpoint(store));
            tables = list("*.table");
            assertEquals(2, tables.size());
            delete("*.table");
        }
        assertEquals(tables, tables.stream().filter(Files::exists).toList());
    }

    @Test
    void theLastCheckpointDoesNotUndoAReset() throws IOException {
        data = temp.resolve("new");
        try (DataDirectory directory = DataDirectory.open(data, SMALL);
                StateStore store = openTables(directory)) {
            FileCheck check = begin(directory);
            DirectoryReplacement.deleteTree(directory.path());
            check.end();
            assertThrows(LogFailedException.class, () -> writeCheckpoint(store));
        }
        assertFalse(DataDirectory.exists(data));
    }

    @Test
    void aScriptCanStillDeleteTheDirectoryAndRestart() throws IOException {
        try (DataDirectory directory = open();
                LmdbLog log = openLog(directory, FsyncPolicy.DURABLE)) {
            FileCheck check = begin(directory);
            DirectoryReplacement.deleteTree(files);
            assertFalse(check.run());
            assertTrue(missing(directory).contains(files.resolve("log.mdb")));
            assertEquals(at(1, 3), log.last());
        }
        assertFalse(Files.exists(files));
    }

    @Test
    void nothingIsWrittenToTheMountPointOfAVolumeThatIsGone() throws IOException {
        try (DataDirectory directory = open();
                LmdbLog log = openLog(directory, FsyncPolicy.DURABLE)) {
            FileCheck check = begin(directory);
            Files.move(data, temp.resolve("volume"));
            Files.createDirectory(data);
            assertFalse(check.run() || check.run());
            assertTrue(missing(directory).contains(files.resolve("log.mdb")));
            assertEquals(List.of(), List.of(data.toFile().list()));

            Files.move(temp.resolve("volume"), data, StandardCopyOption.REPLACE_EXISTING);
            assertFalse(check.run());
            assertEquals(List.of(), missing(directory));
            assertEquals(at(1, 3), log.last());
        }
    }
}

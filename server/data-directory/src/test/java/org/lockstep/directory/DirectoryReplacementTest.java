package org.lockstep.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DirectoryFormat;
import org.lockstep.files.StorageOptions;

class DirectoryReplacementTest {
    @TempDir
    private Path temp;

    /** After a crash a server finds the old directory, finds the new one, or refuses. It never starts blank. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCrashAfterAnyStepIsRepairedByRunningItAgain(boolean separateLog) throws IOException {
        int refusals = 0;
        for (int crashAfter = 1; ; crashAfter++) {
            Path data = temp.resolve("data" + crashAfter);
            Path log = separateLog ? temp.resolve("log" + crashAfter) : data;
            String oldDisk;
            try (DataDirectory old = DataDirectory.open(data, log, StorageOptions.DEFAULT)) {
                old.markFeatureLevel(7);
                oldDisk = old.diskId();
            }
            UUID newDisk = UUID.randomUUID();
            if (replace(data, log, newDisk, crashAfter)) {
                assertReplaced(data, log, oldDisk, newDisk);
                break;
            }
            if (DirectoryReplacement.isUnfinished(data)) {
                refusals++;
                Exception refused = assertThrows(DataDirectoryException.class, () -> diskOf(data, log));
                assertTrue(refused.getMessage().contains("run zkServer.sh recover"), refused::getMessage);
                assertThrows(DataDirectoryException.class, () -> DirectoryFormat.refuseOthers(data), "older releases");
                Path otherLog = temp.resolve("other");
                assertThrows(DataDirectoryException.class, () -> replace(data, otherLog, newDisk, 0));
            }
            if (DirectoryReplacement.isUnfinished(data) || diskOf(data, log).equals(oldDisk)) {
                assertTrue(replace(data, log, newDisk, 0));
            }
            assertReplaced(data, log, oldDisk, newDisk);
        }
        assertEquals(separateLog ? 8 : 6, refusals, "one for each moved directory and mark, and the commit");
    }

    /** Returns false if it crashed. */
    private static boolean replace(Path data, Path log, UUID disk, int crashAfter) throws IOException {
        AtomicInteger steps = new AtomicInteger();
        try (StoppedDirectory directory = StoppedDirectory.lock(data, log)) {
            DirectoryReplacement replacement = new DirectoryReplacement(directory, () -> {
                if (steps.incrementAndGet() == crashAfter) {
                    throw new IOException("crash");
                }
            });
            if (!DirectoryReplacement.isUnfinished(data)) {
                replacement.begin();
                replacement.create(Founding.joining(disk));
                replacement.commit("the note");
            }
            assertEquals("the note", replacement.note());
            replacement.finish();
            return true;
        } catch (IOException e) {
            assertEquals("crash", e.getMessage());
            return false;
        }
    }

    private static String diskOf(Path data, Path log) {
        try (DataDirectory directory = DataDirectory.openMember(data, log, StorageOptions.DEFAULT)) {
            return directory.diskId();
        }
    }

    private static void assertReplaced(Path data, Path log, String oldDisk, UUID newDisk) throws IOException {
        assertEquals(newDisk.toString(), diskOf(data, log));
        assertFalse(Files.exists(data.resolve("lockstep-9")));
        List<Path> backups = List.of(backupIn(data), backupIn(log));
        assertTrue(Files.exists(backups.get(0).resolve("lockstep-9")));
        assertEquals(oldDisk, diskOf(backups.get(0), backups.get(1)));
    }

    private static Path backupIn(Path root) throws IOException {
        try (var entries = Files.list(root)) {
            List<Path> found = entries.filter(
                            entry -> entry.getFileName().toString().startsWith("before-recovery-"))
                    .toList();
            assertEquals(1, found.size(), found::toString);
            return found.get(0);
        }
    }
}

package org.lockstep.server.http;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.backup.ContinuousBackup;
import org.lockstep.backup.SnapshotBackup;
import org.lockstep.backup.SnapshotSource;
import org.lockstep.server.EmbeddedAdmin;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.server.ensemble.EmbeddedEnsemble;
import org.lockstep.zkfiles.SnapshotCheck;
import org.lockstep.zkfiles.io.Progress;

/** A continuous backup ends at a restored disk, and only there. */
@Tag("slow")
class BackupHistoryTest implements Facts {
    private static final String GAP = "a new full backup starts";
    private static final String REFUSED = "Cannot fetch transactions";

    @TempDir
    private Path directory;

    private final List<String> messages = new CopyOnWriteArrayList<>();
    private EmbeddedEnsemble ensemble;
    private SnapshotSource source;
    private volatile BackupAccess lastAccess;
    /** If set, requests are checked against the view of this earlier moment. */
    private volatile BackupAccess staleAccess;

    private int rounds;

    @AfterEach
    void stopServer() {
        ensemble.close();
    }

    @Test
    void anotherViewWithTheSameIdEndsTheBackup() throws Exception {
        startWithCopy();
        fetchOnceAfter(this::restoreCopy);
        assertTrue(logged("another history") && logged(GAP), messages::toString);
    }

    @Test
    void aRestoredServerInAnEarlierViewEndsTheBackup() throws Exception {
        startWithCopy();
        restart();
        fetchOnceAfter(this::restoreCopy);
        assertTrue(logged("another history") && logged(GAP), messages::toString);
    }

    @Test
    void aBackupOutlastsAStateWhoseNameIsTaken() throws Exception {
        startWithCopy();
        Path backups = directory.resolve("backups");
        Executable restore = () -> {
            restoreCopy();
            long zxid = saveSnapshot().zxid();
            for (int i = 0; i < 100; i++) { // each session that ends takes a zxid
                Files.createFile(backups.resolve("order." + Long.toHexString(zxid + i)));
            }
        };
        new ContinuousBackup(List.of(source), backups, Long.MAX_VALUE, messages::add).run(() -> {
            if (rounds++ == 0) {
                assertDoesNotThrow(restore);
            }
            return logged("after the next write");
        });
    }

    @Test
    void aViewThatBeginsAfterTheCheckIsNotRead() throws Exception {
        startWithCopy();
        fetchOnceAfter(() -> {
            staleAccess = lastAccess;
            restoreCopy();
        });
        assertTrue(logged(REFUSED), messages::toString);
    }

    @Test
    void aMemberThatHasMissedANewHistoryCausesNoGap() throws Exception {
        startWithCopy();
        fetchOnceAfter(() -> {});
        BackupAccess beforeRestart = lastAccess;
        restart();
        fetchOnceAfter(() -> staleAccess = beforeRestart);
        assertTrue(logged(REFUSED), messages::toString);
        assertFalse(logged(GAP), messages::toString);
    }

    @Test
    void aSnapshotDoesNotReplaceThatOfAnotherHistory() throws Exception {
        startWithCopy();
        SnapshotCheck lost = saveSnapshot();
        assertEquals(lost, saveSnapshot());
        restoreCopy();
        Path file = SnapshotBackup.fileIn(directory, saveSnapshot());
        Files.move(SnapshotBackup.fileIn(directory, lost), file, StandardCopyOption.REPLACE_EXISTING);

        IOException refusal = assertThrows(IOException.class, this::saveSnapshot);
        assertTrue(refusal.getMessage().contains("other data with the same zxid"), refusal::toString);
        assertEquals(lost, SnapshotCheck.of(file, bytes -> {}));
    }

    private SnapshotCheck saveSnapshot() throws Exception {
        // The last admin server may not have noticed yet that its download is over.
        source = new SnapshotSource(EmbeddedAdmin.open(this), null, Duration.ofSeconds(120));
        try (SnapshotBackup backup = SnapshotBackup.request(source, Long.MAX_VALUE, Progress.silent())) {
            return backup.saveIn(directory);
        }
    }

    private void startWithCopy() throws Exception {
        ensemble = new EmbeddedEnsemble(directory, "no-sync", 1)
                .listing(1)
                .with("checkpointMillis", "600000")
                .with("admin.snapshot.ignoreAcls", "true");
        source = new SnapshotSource(EmbeddedAdmin.open(this), null, Duration.ofSeconds(120));
        ensemble.start(1);
        ensemble.create(1, "/old");
        ensemble.stop(1);
        try (Stream<Path> files = Files.walk(ensemble.dataDir(1))) {
            for (Path file : files.toList()) {
                Files.copy(
                        file,
                        directory.resolve("copy").resolve(ensemble.dataDir(1).relativize(file)));
            }
        }
        ensemble.start(1);
        ensemble.create(1, "/lost");
    }

    private void restart() throws Exception {
        ensemble.restart(1);
        ensemble.create(1, "/restarted");
    }

    /** Also writes until the log has passed the backup's position. */
    private void restoreCopy() throws Exception {
        ensemble.stop(1);
        ensemble.wipe(1);
        Files.move(directory.resolve("copy"), ensemble.dataDir(1));
        ensemble.start(1);
        for (int i = 0; i < 10; i++) {
            ensemble.create(1, "/new" + i);
        }
    }

    /** A new backup saves the state, waits for {@code event}, and asks for the log once. */
    private void fetchOnceAfter(Executable event) throws Exception {
        rounds = 0;
        Path backups = Files.createTempDirectory(directory, "backups");
        new ContinuousBackup(List.of(source), backups, Long.MAX_VALUE, messages::add).run(() -> {
            if (rounds++ > 0) {
                return true;
            }
            assertDoesNotThrow(event);
            return false;
        });
        assertEquals(List.of(), ensemble.failures);
    }

    private boolean logged(String text) {
        return messages.stream().anyMatch(line -> line.contains(text));
    }

    @Override
    @SuppressWarnings("unchecked")
    public <T> T ask(Function<ServerFacts, T> question) {
        T answer = new EmbeddedAdmin(ensemble, 1).ask(question);
        if (answer instanceof BackupAccess access) {
            lastAccess = access;
            return staleAccess == null ? answer : (T) staleAccess;
        }
        return answer;
    }

    @Override
    public long standsStillMillis() {
        return 0;
    }

    @Override
    public void onNote(BiConsumer<Integer, byte[]> listener) {
        // only the web page uses notes
    }
}

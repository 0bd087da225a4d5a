package org.lockstep.server.takeover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.zip.Adler32;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.directory.DirectoryReplacement;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.server.ExitCode;
import org.lockstep.server.LockstepServer;
import org.lockstep.server.StartException;
import org.lockstep.server.serving.TestServer;
import org.lockstep.zkfiles.io.Progress;
import org.lockstep.zkfiles.recovery.Exporter;

/** What can go wrong around a takeover, and after it. */
@Tag("slow")
class ZooKeeperTakeoverTest {
    @TempDir
    private Path directory;
    private Path dataDir;
    private long zxid;

    /** A version-2 as ZooKeeper leaves it. */
    @BeforeEach
    void leaveData() throws Exception {
        Path source = directory.resolve("source");
        start(source).close();
        dataDir = directory.resolve("data");
        zxid = Exporter.write(source, source, dataDir, Progress.lines(line -> { })).zxid();
    }

    private static LockstepServer start(Path dataDir) throws Exception {
        Path logDir = dataDir.resolveSibling(dataDir.getFileName() + "-log");
        // Without snapshots of its own, as after a kill, ZooKeeper's files stay the newest. SnapshotsTest has the other case.
        return LockstepServer.start(TestServer.config(dataDir, "dataLogDir", (Files.exists(logDir) ? logDir : dataDir).toString(),
                "snapshotIntervalMillis", "0"));
    }

    @Test
    void aSecondStartGoesOnUntilZooKeeperHasRunAgain() throws Exception {
        start(dataDir).close();
        assertTrue(Files.exists(dataDir.resolve("lockstep-3/state.manifest")));
        try (LockstepServer again = start(dataDir)) {
            assertTrue(again.lastZxid() > zxid);
        }
        Path newer = Files.createFile(dataDir.resolve("version-2/log." + Long.toHexString(zxid + 1)));
        StartException why = assertThrows(StartException.class, () -> start(dataDir));
        assertEquals(ExitCode.UNABLE_TO_ACCESS_DATADIR, why.exitCode());
        assertTrue(why.getMessage().startsWith("ZooKeeper has run in " + dataDir + " since"), why.getMessage());
        Files.delete(newer);
        start(dataDir).close();
    }

    private static void assertRefusesAndNamesTheRestoreCommand(Path dataDir) {
        StartException why = assertThrows(StartException.class, () -> start(dataDir));
        assertEquals(ExitCode.UNABLE_TO_ACCESS_DATADIR, why.exitCode());
        assertTrue(why.getMessage().contains("run lockstep restore SNAPSHOT NEW_DATADIR"), why.getMessage());
    }

    /** The saved snapshot is an older one, the very one that was taken over, or a later one. */
    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 1})
    void aSnapshotInAnEmptiedVersion2IsNotIgnored(int zxidChange) throws Exception {
        start(dataDir).close();
        Path saved = Files.move(dataDir.resolve("version-2"), directory.resolve("saved"));
        Path copy = Files.createDirectory(dataDir.resolve("version-2")).resolve("snapshot." + Long.toHexString(zxid + zxidChange));
        Files.copy(saved.resolve("snapshot." + Long.toHexString(zxid)), copy);
        assertRefusesAndNamesTheRestoreCommand(dataDir);
        Files.delete(copy);
        start(dataDir).close();
    }

    @Test
    void aSnapshotIsNotIgnoredWhereZooKeeperNeverRan() throws Exception {
        Path source = directory.resolve("source");
        Files.move(dataDir.resolve("version-2"), source.resolve("version-2"));
        assertRefusesAndNamesTheRestoreCommand(source);
    }

    @Test
    void aPurgeOfOlderFilesOrAnExportInPlaceIsNoRestore() throws Exception {
        Path older = Files.createFile(dataDir.resolve("version-2/snapshot.1"));
        start(dataDir).close();
        Files.delete(older);
        start(dataDir).close();
        Path source = directory.resolve("source");
        Exporter.write(source, source, source, Progress.silent());
        start(source).close();
    }

    /** An empty log, as ZooKeeper leaves one if it is killed before it writes to it. */
    private Path addLog(Path parent) throws Exception {
        return Files.createFile(Files.createDirectories(parent.resolve("version-2")).resolve("log." + Long.toHexString(zxid + 1)));
    }

    private Path snapshot() {
        return dataDir.resolve("version-2/snapshot." + Long.toHexString(zxid));
    }

    /** Like {@code find -mtime +7 -delete}. Without the record, the takeover was that of an earlier release. */
    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void aPurgeOfTheNewestFilesIsNoRestore(boolean logFirst, boolean hasRecord) throws Exception {
        Path log = addLog(dataDir);
        start(dataDir).close();
        for (Path file : List.of(dataDir.resolve("version-2/acceptedEpoch"), dataDir.resolve("version-2/currentEpoch"),
                logFirst ? log : snapshot())) {
            Files.delete(file);
        }
        if (!hasRecord) {
            Files.delete(dataDir.resolve("lockstep-3/ZOOKEEPER-FILES"));
        }
        start(dataDir).close();
    }

    @Test
    void logsInTheDataDirAreNotIgnoredForADataLogDir() throws Exception {
        Path log = addLog(dataDir);
        Path logs = Files.createDirectories(directory.resolve("data-log/version-2"));
        StartException why = assertThrows(StartException.class, () -> start(dataDir).close());
        assertTrue(why.getMessage().contains(log + " is missing from"), why.getMessage());
        Files.move(log, logs.resolve(log.getFileName()));
        start(dataDir).close();
    }

    /** ZooKeeper preallocates its logs, so a copy from before the last writes has the same name and size. */
    @Test
    void aStaleCopyOfALogDoesNotHideTheOriginal() throws Exception {
        ByteBuffer bytes = ByteBuffer.allocate(64).put(new byte[] {'Z', 'K', 'L', 'G'}).putInt(2).putLong(0);
        Path copy = Files.write(addLog(directory.resolve("data-log")), bytes.array());
        Path log = Files.write(addLog(dataDir), bytes.putLong(1).array());
        StartException why = assertThrows(StartException.class, () -> start(dataDir).close());
        assertTrue(why.getMessage().contains(log + " differs from " + copy), why.getMessage());
        Files.write(log, Files.readAllBytes(copy));
        start(dataDir).close();
    }

    /** The next log begins an epoch, so no gap in the zxids would reveal the loss. */
    @Test
    void aMissingOlderLogIsNoticed() throws Exception {
        Path older = addLog(dataDir);
        Path logs = Files.createDirectories(directory.resolve("data-log/version-2"));
        Files.createFile(logs.resolve("log." + Long.toHexString(zxid + (1L << 32) + 1)));
        StartException why = assertThrows(StartException.class, () -> start(dataDir).close());
        assertTrue(why.getMessage().contains(older + " is missing from"), why.getMessage());
    }

    @Test
    void aLogThatTheSnapshotCoversMayStayBehind() throws Exception {
        Files.createFile(dataDir.resolve("version-2/log.1"));
        addLog(directory.resolve("data-log"));
        start(dataDir).close();
        assertTrue(Files.exists(dataDir.resolve("lockstep-3/state.manifest")));
    }

    @Test
    void logsThatStayInTheDataLogDirAreNoRestore() throws Exception {
        addLog(directory.resolve("data-log"));
        start(dataDir).close();
        Files.move(dataDir.resolve("version-2"), directory.resolve("away"));
        start(dataDir).close();
    }

    @Test
    void aBackupInTheDataDirIsNoRestore() throws Exception {
        start(dataDir).close();
        Files.move(snapshot(), dataDir.resolve("snapshot." + Long.toHexString(zxid + 100)));
        DirectoryReplacement.deleteTree(dataDir.resolve("version-2"));
        start(dataDir).close();
    }

    @Test
    void touchingOrCompressingTheFilesIsNoRestore() throws Exception {
        start(dataDir).close();
        Files.setLastModifiedTime(snapshot(), FileTime.fromMillis(0));
        start(dataDir).close();
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(Path.of(snapshot() + ".gz")))) {
            Files.copy(snapshot(), out);
        }
        Files.delete(snapshot());
        start(dataDir).close();
    }

    @Test
    void aCopyOfAPurgedDirectoryIsNoRestore() throws Exception {
        Path log = addLog(dataDir);
        start(dataDir).close();
        Files.delete(log);
        // What cp -a and chown -R leave an hour later: the inodes have changed long after the files were written.
        FileTime hourAgo = FileTime.from(Instant.now().minus(Duration.ofHours(1)));
        Files.setLastModifiedTime(dataDir.resolve("lockstep-3/ZOOKEEPER-FILES"), hourAgo);
        Path copy = directory.resolve("copy");
        assertEquals(0, new ProcessBuilder("cp", "-a", dataDir.toString(), copy.toString()).start().waitFor());
        assertEquals(0, new ProcessBuilder("touch", copy.resolve(dataDir.relativize(snapshot())).toString()).start().waitFor());
        start(copy).close();
    }

    @Test
    void otherContentUnderTheSameNameIsNotIgnored() throws Exception {
        start(dataDir).close();
        Path other = Exporter.write(dataDir, dataDir, directory.resolve("other"), Progress.silent()).file();
        Files.write(snapshot(), Files.readAllBytes(other));
        assertRefusesAndNamesTheRestoreCommand(dataDir);
    }

    @Test
    void aTakeoverByAnEarlierReleaseIsCheckedAgainstItsNote() throws Exception {
        Path record = dataDir.resolve("lockstep-3/ZOOKEEPER-FILES");
        start(dataDir).close();
        Files.delete(record);
        start(dataDir).close();
        Files.delete(record);
        Files.move(dataDir.resolve("version-2/snapshot." + Long.toHexString(zxid)), dataDir.resolve("version-2/snapshot.1"));
        assertRefusesAndNamesTheRestoreCommand(dataDir);
    }

    @Test
    void aTreeWithAWrongDigestIsServedOnlyOnRequest() throws Exception {
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(snapshot()));
        int seal = bytes.limit() - Long.BYTES - Integer.BYTES - "/".length(); // the digest ends here
        bytes.putLong(seal - Long.BYTES, bytes.getLong(seal - Long.BYTES) + 1);
        Adler32 checksum = new Adler32();
        checksum.update(bytes.array(), 0, seal);
        Files.write(snapshot(), bytes.putLong(seal, checksum.getValue()).array());

        StartException why = assertThrows(StartException.class, () -> start(dataDir).close());
        assertEquals(ExitCode.DATA_DAMAGED, why.exitCode());
        assertTrue(why.getMessage().contains("digest.enabled=false"), why.getMessage());
        assertTrue(Files.notExists(dataDir.resolve("lockstep-3")));
        try (LockstepServer server = LockstepServer.start(TestServer.config(dataDir, "digest.enabled", "false"))) {
            assertTrue(server.lastZxid() > zxid);
        }
    }

    @Test
    void aTakeoverThatWasInterruptedBeginsAnew() throws Exception {
        new TakeoverNote(zxid, null, SharedSettings.LEVEL_MAX, false).write(dataDir);
        Files.writeString(Files.createDirectory(dataDir.resolve("lockstep-3.new")).resolve("state.mdb"), "half");
        try (LockstepServer server = start(dataDir)) {
            assertTrue(server.lastZxid() > zxid);
        }
    }

    /** The search through /proc leaves out this process, just as it misses one in another container. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void theDataOfAServerInAnotherContainerIsRefused() throws Exception {
        try (OutputStream _ = Files.newOutputStream(dataDir.resolve("version-2/log." + Long.toHexString(zxid + 1)))) {
            StartException why = assertThrows(StartException.class, () -> start(dataDir));
            assertTrue(why.getMessage().contains("another container"), why.getMessage());
        }
        start(dataDir).close();
    }

    @Test
    void theDataOfAServerThatRunsIsRefused() throws Exception {
        Path log = Files.createFile(dataDir.resolve("version-2/log." + Long.toHexString(zxid + 1)));
        Process zooKeeper = new ProcessBuilder("sleep", "600").redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile())).start();
        try {
            StartException why = assertThrows(StartException.class, () -> start(dataDir));
            assertTrue(why.getMessage().contains("process " + zooKeeper.pid()) && why.getMessage().contains("stop ZooKeeper first"),
                    why.getMessage());
            assertTrue(Files.notExists(dataDir.resolve("lockstep-3")));
        } finally {
            zooKeeper.destroyForcibly().waitFor();
        }
        start(dataDir).close();
    }
}

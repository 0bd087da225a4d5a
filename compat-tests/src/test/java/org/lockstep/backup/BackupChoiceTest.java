package org.lockstep.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.backup.BackedUpServer.assertContains;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.wire.door.FreePorts;
import org.lockstep.zkfiles.ZooKeeperDataException;
import org.lockstep.zkfiles.io.Progress;

/** The ways in which a directory comes to hold several histories. File times give no hint, unless a test says so. */
@Tag("slow")
class BackupChoiceTest {
    private static final Instant COPIED = Instant.parse("2026-06-01T00:00:00Z");

    @TempDir
    private static Path directory;

    // One history, oldest first. Its disks were copied before the last backup.
    private static Path empty;
    private static Path first;
    private static Path followed;
    private static Path second;
    private static Path last;

    private static Path ofCopiedDisks;
    private static Path ofRestoredFirst;

    // An ensemble that began with empty disks.
    private static Path rebuiltEmpty;
    private static Path rebuiltFollowed;
    private static Path rebuiltOvertaking;

    @TempDir
    private Path backups;

    private final List<String> remarks = new ArrayList<>();

    @BeforeAll
    static void takeBackups() throws Exception {
        try (Site site = new Site("old")) {
            empty = site.snapshot();
            site.write("/app", "/app/a", "/app/b", "/app", "/app");
            first = site.snapshot();
            followed = site.follow("/app/a", "/app/c");
            site.client.delete("/app/b", -1);
            site.write("/app/b");
            second = site.snapshot();
        }
        Path disks = directory.resolve("old");
        try (Stream<Path> files = Files.walk(disks)) {
            for (Path file : files.toList()) {
                Files.copy(file, directory.resolve("copy").resolve(disks.relativize(file)));
            }
        }
        try (Site site = new Site("old")) {
            site.write("/app", "/app", "/app");
            last = site.snapshot();
        }
        try (Site site = new Site("copy")) {
            site.write("/app");
            ofCopiedDisks = site.snapshot();
        }
        new Restore(first, Restore.Point.LATEST, Progress.silent(), line -> {})
                .toDirectory(directory.resolve("restored/data"));
        try (Site site = new Site("restored")) {
            site.write("/app");
            ofRestoredFirst = site.snapshot();
        }
        try (Site site = new Site("rebuilt")) {
            rebuiltEmpty = site.snapshot();
            rebuiltFollowed = site.follow("/app");
            site.write(Collections.nCopies(20, "/app").toArray(String[]::new));
            rebuiltOvertaking = site.snapshot();
        }
    }

    @Test
    void oneHistoryNeedsNoQuestion() throws Exception {
        gather(empty, first, followed, second, last);
        assertEquals(last.getFileName(), choose(Restore.Point.LATEST));
    }

    @Test
    void aRestoreOfTheLastBackupContinuesItsHistory() throws Exception {
        gather(first, ofRestoredFirst);
        assertEquals(ofRestoredFirst.getFileName(), choose(Restore.Point.LATEST));
    }

    @Test
    void aRebuiltEnsembleHasLowerZxids() throws Exception {
        gather(first, rebuiltFollowed);
        assertAsks("disagree on the past", "--to-time");
        assertContains(
                String.join("\n", remarks),
                first.getFileName() + ": zxid ",
                "file modified at 20",
                rebuiltFollowed.getFileName() + ": from zxid ");
        Moment end = BackupExtent.read(rebuiltFollowed).last();
        assertEquals(rebuiltFollowed.getFileName(), choose(new Restore.Point(Long.MAX_VALUE, end.timeMillis())));
        assertThrows(ZooKeeperDataException.class, () -> choose(new Restore.Point(end.zxid(), Long.MAX_VALUE)));
    }

    @Test
    void aRebuiltEnsembleIsStillEmpty() throws Exception {
        gather(first, rebuiltEmpty);
        Files.setLastModifiedTime(backups.resolve(rebuiltEmpty.getFileName()), FileTime.from(COPIED.plusSeconds(60)));
        assertAsks("its file is newer");
    }

    /** Two ensembles that share the directory look the same. */
    @Test
    void aRebuiltEnsembleHasOvertakenTheOldOne() throws Exception {
        gather(second, rebuiltOvertaking);
        assertAsks("disagree on the past");
    }

    @Test
    void continuousBackupsWithoutARotationNameNoEnsemble() throws Exception {
        gather(followed, rebuiltFollowed);
        assertAsks("may be of different ensembles");
    }

    /** The restore then fails, and names that backup's end as the moment to ask for. */
    @Test
    void aTimeAfterAllBackupsLeadsToTheOneThatEndedLast() throws Exception {
        gather(followed, rebuiltFollowed);
        long endMillis = BackupExtent.read(rebuiltFollowed).last().timeMillis();
        assertEquals(rebuiltFollowed.getFileName(), choose(new Restore.Point(Long.MAX_VALUE, endMillis + 1)));
    }

    @Test
    void anotherEnsembleHasOnlyHigherZxids() throws Exception {
        gather(rebuiltFollowed, ofRestoredFirst);
        assertAsks("may be of different ensembles");
    }

    /** A clone looks the same. Both histories change the same znode, so only its times tell them apart. */
    @Test
    void restoredDisksReuseZxids() throws Exception {
        gather(second, last, ofCopiedDisks);
        assertAsks("disagree on the past of /app");
    }

    @Test
    void anOlderBackupWasRestoredIntoANewEnsemble() throws Exception {
        gather(first, second, ofRestoredFirst);
        assertAsks("disagree on the past of /app");
    }

    private void gather(Path... chosen) throws IOException {
        for (Path backup : chosen) {
            try (Stream<Path> files = Files.list(backup.getParent())) {
                for (Path file : files.toList()) {
                    Files.setLastModifiedTime(
                            Files.copy(file, backups.resolve(file.getFileName())), FileTime.from(COPIED));
                }
            }
        }
    }

    private Path choose(Restore.Point point) throws IOException {
        return BackupChoice.choose(backups, point, Progress.silent(), remarks::add)
                .getFileName();
    }

    private void assertAsks(String... parts) {
        assertContains(
                assertThrows(ZooKeeperDataException.class, () -> choose(Restore.Point.LATEST))
                        .getMessage(),
                parts);
        assertTrue(remarks.size() >= 2, remarks::toString);
    }

    /** A standalone server on the disks of that name. Each backup gets a directory of its own. */
    private static final class Site implements AutoCloseable {
        final ZooKeeper client;
        private final ServerProcess server;
        private final String admin;

        Site(String name) throws Exception {
            int adminPort = FreePorts.next();
            admin = "127.0.0.1:" + adminPort;
            ServerOptions options = new ServerOptions(Files.createDirectories(directory.resolve(name)));
            server = new LockstepProcess(options.adminPort(adminPort)).start();
            client = new ZooKeeper(server.connectString(), 40_000, event -> {});
            Await.until("the client connects", () -> client.getState().isConnected());
        }

        /** Creates or changes each znode. */
        void write(String... paths) throws Exception {
            for (String path : paths) {
                if (client.exists(path, false) == null) {
                    client.create(path, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                } else {
                    client.setData(path, admin.getBytes(UTF_8), -1);
                }
            }
        }

        Path snapshot() throws Exception {
            Path to = Files.createTempDirectory(directory, "backup");
            try (SnapshotBackup backup =
                    SnapshotBackup.request(new SnapshotSource(admin), Long.MAX_VALUE, Progress.silent())) {
                return SnapshotBackup.fileIn(to, backup.saveIn(to));
            }
        }

        /** Makes a continuous backup without a rotation, during which it writes these znodes. */
        Path follow(String... paths) throws Exception {
            SnapshotSource source = new SnapshotSource(admin);
            PlainDirectory to = new PlainDirectory(Files.createTempDirectory(directory, "backup"));
            try (LogSources sources = new LogSources(List.of(source), line -> {});
                    BackupWriter writer = BackupWriter.download(source, sources, to, Long.MAX_VALUE)) {
                write(paths);
                long zxid = client.exists(paths[paths.length - 1], false).getMzxid();
                Await.until("the backup has the writes", () -> {
                    writer.advance(true);
                    return writer.extent().last().zxid() >= zxid;
                });
                return writer.state();
            }
        }

        @Override
        public void close() {
            try (server) {
                client.close();
                server.stop();
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }
    }

    private record PlainDirectory(Path path) implements BackupWriter.Destination {
        @Override
        public DraftFile newDraft() throws IOException {
            return new DraftFile(path);
        }

        @Override
        public void claim(Path state, ResumeFile origin) {
            assertTrue(Files.notExists(state), state::toString);
        }
    }
}

package org.lockstep.backup;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.lockstep.backup.BackedUpServer.assertContains;
import static org.lockstep.backup.BackedUpServer.createTree;
import static org.lockstep.backup.BackedUpServer.listedRange;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.admin.ScriptRunner;
import org.lockstep.compat.clients.Await;
import org.lockstep.zkfiles.io.Progress;

/** {@code lockstep backup --rotate}. The test of the Debian package fills its disk. */
@Tag("slow")
class RotatingBackupTest {
    @TempDir
    private Path directory;

    private BackedUpServer site;
    private ZooKeeper client;

    @BeforeEach
    void start() throws Exception {
        site = new BackedUpServer(directory);
        client = site.connect();
        createTree(client, "/app", 3, 10);
    }

    @AfterEach
    void stop() {
        site.close();
    }

    @Test
    void aDeletionAcrossRotationsAndRestartsLeavesNoGap() throws Exception {
        site.startBackup("1s", 100);
        Path first = site.newest();
        Stat before = client.setData("/app", null, -1);
        awaitRotation();
        ZKUtil.deleteRecursive(client, "/app/d0", 3);
        awaitRotation();

        site.killBackup();
        Path draft = Files.createFile(site.backups.resolve("rotation1.part"));
        Files.write(BackupFiles.orderOf(site.newest()), new byte[] {0, 0, 1}, StandardOpenOption.APPEND);
        ZKUtil.deleteRecursive(client, "/app/d1", 3);
        site.startBackup("24h", 100);
        assertContains(site.log(), "Resuming ");
        assertFalse(Files.exists(draft));
        try (ScriptRunner.Running second = site.launchBackup("second", "1s", 1)) {
            assertContains(second.await().toString(), "exit code 1", "another rotating backup");
        }

        site.server.stop();
        site.server.start();
        client = site.connect();
        ZKUtil.deleteRecursive(client, "/app", 3);
        site.undelete(0, "/app", "--deletion", listedRange(site.undelete(1, "/app")));
        assertEquals(33, client.getAllChildrenNumber("/app"));
        String report = site.restore(0, "--verify");
        assertFalse(report.contains("Gap"), report);

        String time = Instant.ofEpochMilli(before.getMtime())
                .atOffset(ZoneOffset.ofHours(-8))
                .toString();
        assertContains(
                site.restore(0, "--to-time", time, directory.resolve("then").toString()),
                "up to zxid 0x" + Long.toHexString(before.getMzxid()));
        assertContains(site.restore(0, directory.resolve("now").toString()), "using " + site.newest());
        assertEquals(
                first,
                BackupChoice.choose(
                        site.backups,
                        new Restore.Point(before.getMzxid() - 1, Long.MAX_VALUE),
                        Progress.silent(),
                        line -> {}));

        site.killBackup();
        site.startBackup("1s", 2);
        awaitRotation();
        Await.until("two backups are left", () -> site.states().size() == 2);

        // A lower --keep frees space.
        site.killBackup();
        site.startBackup("24h", 1);
        site.awaitLogged("Deleted ");
    }

    @Tag("release")
    @Test
    void aDamagedBackupIsReplacedBeforeAnyIsDeleted() throws Exception {
        site.startBackup("1s", 2);
        Path intact = site.newest();
        client.setData("/app", null, -1);
        awaitRotation();
        site.killBackup();
        byte[] state = Files.readAllBytes(site.newest());
        state[state.length / 2] ^= 1;
        Files.write(site.newest(), state);
        assertContains(site.restore(17, directory.resolve("restored").toString()), "is damaged", intact.toString());
        assertContains(site.undelete(17, "/app"), "may hide a deletion");

        site.startBackup("24h", 1);
        site.awaitLogged("Deleted " + intact);
        assertEquals(
                List.of("Verification", "Saved", "Verified", "Deleted"),
                site.log()
                        .lines()
                        .map(line -> line.split(" ")[0])
                        .filter(word -> word.matches("Verif.*|Saved|Deleted"))
                        .toList());
        site.restore(0, "--verify");
    }

    @Tag("release")
    @Test
    void aDeletionThatBeganInAGapIsUndoneFromBeforeTheGap() throws Exception {
        site.startBackup("24h", 7);
        site.killBackup();
        Files.delete(ResumeFile.beside(site.newest()));
        ZKUtil.deleteRecursive(client, "/app/d0", 3);
        site.startBackup("24h", 7);
        ZKUtil.deleteRecursive(client, "/app", 3);
        String question = site.undelete(1, "/app");
        assertContains(question, "11 znodes below /app", "in a gap between backups");
        assertContains(
                site.undelete(0, "/app", "--deletion", listedRange(question)), "lack the last moments of 11 znodes");
        assertEquals(33, client.getAllChildrenNumber("/app"));
    }

    @Tag("release")
    @Test
    void aSmallDeleteInAGapDoesNotCostTheWritesOfThatGap() throws Exception {
        site.startBackup("24h", 7);
        site.killBackup();
        Files.delete(ResumeFile.beside(site.newest()));
        client.delete("/app/d0/n0", -1);
        byte[] newer = "newer".getBytes(StandardCharsets.UTF_8);
        client.setData("/app/d1/n1", newer, -1);
        site.startBackup("24h", 7);
        ZKUtil.deleteRecursive(client, "/app", 3);
        site.undelete(0, "/app", "--deletion", listedRange(site.undelete(1, "/app")));
        assertEquals(33, client.getAllChildrenNumber("/app"));
        assertArrayEquals(newer, client.getData("/app/d1/n1", false, null));
    }

    @Tag("release")
    @Test
    void itStartsWhateverTheServersEnvironmentHolds() throws Exception {
        Path conf = Files.createDirectory(directory.resolve("etc"));
        String takenPort = site.server.connectString().replaceFirst(".*:", "");
        Files.writeString(conf.resolve("java.env"), """
                JVMFLAGS="$JVMFLAGS -Xms512m -XX:+UseG1GC -Xlog:gc:/missing/gc.log -Djava.io.tmpdir=/missing
                    -Dcom.sun.management.jmxremote.host=127.0.0.1 -Dcom.sun.management.jmxremote.port=%s -Duser.timezone=Asia/Tokyo"
                export JAVA_TOOL_OPTIONS='-javaagent:/missing/exporter.jar -Dname="a b"'
                """.formatted(takenPort));
        site.environment("ZOOCFGDIR", conf.toString());
        site.startBackup("24h", 7);
        assertContains(site.log(), "+09:00");
    }

    @Test
    void itPicksUpAChangedPassword() throws Exception {
        client.addAuthInfo("digest", "alice:password".getBytes(StandardCharsets.UTF_8));
        Path password = Files.createFile(
                directory.resolve("super.txt"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        site.environment(
                "ZK_SUPER_PASSWORD_FILE",
                Files.writeString(password, "outdated\n").toString());
        try (ScriptRunner.Running backup = site.launchBackup("waiting", "24h", 7)) {
            Await.until("the denial", () -> backup.said().contains("the super user's password is wrong"));
            assertFalse(backup.said().contains("Saved"), backup::said);

            Files.writeString(password, "secret\n");
            Await.until("the backup starts", () -> backup.said().contains("Verified "));

            // The servers have not got this one yet.
            Files.writeString(password, "next\n");
            client.setACL("/app", ZooDefs.Ids.CREATOR_ALL_ACL, -1);
            site.awaitBackedUp();
            assertEquals(1, site.states().size(), backup::said);
        }
    }

    /** Waits until the newest state has every write, and the backup before it reaches that far too. */
    private void awaitRotation() throws Exception {
        long zxid = Long.decode(site.server.status("Zxid: "));
        Await.until("a new backup is verified", () -> {
            List<Path> states = site.states();
            Path newest = states.get(states.size() - 1);
            return BackupFiles.zxidOf(newest) >= zxid
                    && site.log().contains("Verified " + newest)
                    && BackupExtent.read(states.get(states.size() - 2)).last().zxid() >= zxid;
        });
    }
}

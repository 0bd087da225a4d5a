package org.lockstep.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.backup.BackedUpServer.assertContains;
import static org.lockstep.backup.BackedUpServer.createTree;

import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.clients.Await;
import org.lockstep.zkfiles.ZooKeeperDataException;
import org.lockstep.zkfiles.io.Progress;

/** {@code lockstep restore} with the directory of a backup that is still being written. */
@Tag("slow")
class UndeleteTest {
    private static BackedUpServer site;
    private static ZooKeeper app;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        site = new BackedUpServer(directory);
        site.useSuperUser();
        site.startBackup("24h", 7);
        app = site.connect();
    }

    @AfterAll
    static void stop() {
        site.close();
    }

    @Test
    void undoesADeleteOfManyTransactionsAndSessions() throws Exception {
        ZooKeeper alice = site.connect();
        alice.addAuthInfo("digest", "alice:password".getBytes(UTF_8));
        createTree(app, "/app", 30, 100);
        alice.setACL("/app/d0/n99", ZooDefs.Ids.CREATOR_ALL_ACL, -1);
        app.create("/app/obsolete", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        app.delete("/app/obsolete", -1);
        app.setData("/app/d7/n7", "latest".getBytes(UTF_8), -1);
        app.create("/app/lock", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        ZKUtil.deleteRecursive(alice, "/app/d0", 10);
        ZKUtil.deleteRecursive(site.connect(), "/app", 1000);

        String preview = site.undelete(0, "/app", "--dry-run");
        assertContains(
                preview,
                "3031 znodes, including /app",
                "101 znodes by session 0x" + Long.toHexString(alice.getSessionId()),
                "ip:127.0.0.1",
                "digest:alice",
                "+05:30",
                "To restore: 3031 missing");
        assertFalse(preview.contains("alice:"), preview);
        assertNull(app.exists("/app", false));

        app.create("/app", "default".getBytes(UTF_8), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        assertContains(
                site.undelete(0, "/app"),
                "3030 missing znodes (+)",
                "~ /app (data)",
                "kept the newer data or ACL of 1 znode",
                "100 % restoring znodes");
        assertEquals(3030, app.getAllChildrenNumber("/app"));
        assertEquals("default", data("/app"));
        assertEquals("latest", data("/app/d7/n7"));
        assertThrows(KeeperException.NoAuthException.class, () -> data("/app/d0/n99"));
    }

    @Test
    void theOperatorChoosesAmongSeveralDeletions() throws Exception {
        for (int parents : List.of(2, 5)) {
            createTree(app, "/twice", parents, 0);
            ZKUtil.deleteRecursive(app, "/twice", 1);
        }
        String list = site.undelete(1, "/twice");
        assertContains(list, "found 2 deletions");
        assertNull(app.exists("/twice", false));
        Matcher first = Pattern.compile("Deletion (\\w+): 3 znodes").matcher(list);
        assertTrue(first.find(), list);
        site.undelete(0, "/twice", "--deletion", first.group(1));
        assertEquals(2, app.getAllChildrenNumber("/twice"));
    }

    @Test
    void theSurvivorsOfAPartialDeletionKeepTheirNewerData() throws Exception {
        createTree(app, "/partial", 2, 5);
        assertContains(site.undelete(1, "/partial"), "found no deletion");
        ZKUtil.deleteRecursive(app, "/partial/d0", 2);
        app.setData("/partial/d1", "newer".getBytes(UTF_8), -1);
        assertContains(site.undelete(0, "/partial"), "6 znodes below /partial");
        assertEquals(12, app.getAllChildrenNumber("/partial"));
        assertEquals("newer", data("/partial/d1"));
    }

    @Test
    void anEarlierCleanupNeitherHidesTheMistakeNorCostsWrites() throws Exception {
        createTree(app, "/cleaned", 40, 0);
        for (int i = 0; i < 12; i++) {
            app.delete("/cleaned/d" + i, -1);
            app.setData("/cleaned", ("step " + i).getBytes(UTF_8), -1);
        }
        ZKUtil.deleteRecursive(site.connect(), "/cleaned", 1000);
        String list = site.undelete(1, "/cleaned");
        assertContains(list, "29 znodes by session");
        Matcher advice = Pattern.compile("largest with --deletion (\\w+), .* --deletion (\\w+)")
                .matcher(list);
        assertTrue(advice.find(), list);
        site.undelete(0, "/cleaned", "--deletion", advice.group(1));
        assertEquals(28, app.getAllChildrenNumber("/cleaned"));
        site.undelete(0, "/cleaned", "--deletion", advice.group(2));
        assertEquals(40, app.getAllChildrenNumber("/cleaned"));
        assertEquals("step 11", data("/cleaned"));
    }

    @Test
    void aStaleBackupDoesNotChooseAnOldDeletion() throws Exception {
        createTree(app, "/stale", 1, 0);
        app.delete("/stale/d0", -1);
        site.awaitBackedUp();
        Clock tomorrow = Clock.offset(Clock.systemUTC(), Duration.ofDays(1));
        Undelete undelete = new Undelete(site.backups, "/stale", tomorrow, Progress.silent(), line -> {}, line -> {});
        Restore.Target target = new Restore.Target(site.server.connectString(), null, Map.of());
        Exception refusal = assertThrows(ZooKeeperDataException.class, () -> undelete.run(target, null, false));
        assertContains(refusal.getMessage(), "the backups end at");
        assertNull(app.exists("/stale/d0", false));
    }

    @Test
    void deletesThatLookRoutineCanBeUndone() throws Exception {
        createTree(app, "/refilled", 1, 5);
        ZKUtil.deleteRecursive(app, "/refilled/d0", 1000);
        createTree(app, "/refilled/other", 5, 0);
        String list = site.undelete(1, "/refilled");
        Matcher routine = Pattern.compile("(0x\\w+) .* 6 znodes by").matcher(list);
        assertTrue(routine.find(), list);
        site.undelete(0, "/refilled", "--deletion", routine.group(1));
        assertEquals(12, app.getAllChildrenNumber("/refilled"));
    }

    @Test
    void refusesAChroot() throws Exception {
        assertContains(
                site.restore(2, "--undelete", "/app", "--server", site.server.connectString() + "/app"),
                "remove the chroot");
    }

    @Test
    @Tag("release")
    void aMillionZnodesFitTheDefaultHeap(@TempDir Path directory) throws Exception {
        try (BackedUpServer large = new BackedUpServer(directory)) {
            large.startBackup("24h", 7);
            ZooKeeper client = large.connect();
            createTree(client, "/large", 1000, 1000);
            large.killBackup();
            large.startBackup("1s", 2);
            Await.until(
                    "a state with the whole tree is verified",
                    () -> large.states().size() > 1 && large.log().contains("Verified " + large.newest()));
            large.killBackup();
            large.startBackup("24h", 7);
            for (int i = 0; i < 1000; i++) {
                String parent = "/large/d" + i;
                client.multi(IntStream.range(0, 1000)
                        .mapToObj(j -> Op.delete(parent + "/n" + j, -1))
                        .toList());
            }
            ZKUtil.deleteRecursive(client, "/large", 1000);
            assertContains(large.undelete(0, "/large"), "1001001 znodes, including /large", "50 % restoring znodes");
            for (int i = 0; i < 1000; i++) {
                assertEquals(1000, client.exists("/large/d" + i, false).getNumChildren());
            }
        }
    }

    private static String data(String path) throws Exception {
        return new String(app.getData(path, false, null), UTF_8);
    }
}

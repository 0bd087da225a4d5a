package org.lockstep.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.lockstep.backup.BackedUpServer.assertContains;
import static org.lockstep.backup.BackedUpServer.createTree;
import static org.lockstep.backup.BackedUpServer.find;
import static org.lockstep.backup.BackedUpServer.listedRange;

import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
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

    @Tag("release")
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

        String question = site.undelete(1, "/app");
        assertContains(
                question,
                "2930 znodes, including /app",
                "101 znodes below /app",
                "by session 0x" + Long.toHexString(alice.getSessionId()),
                "ip:127.0.0.1",
                "digest:alice",
                "+05:30");
        assertFalse(question.contains("alice:"), question);
        assertNull(app.exists("/app", false));

        String range = find("Deletion (\\w+): 101 ", question) + ".." + find("Deletion (\\w+): 2930 ", question);
        app.create("/app", "default".getBytes(UTF_8), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        String output = site.undelete(0, "/app", "--deletion", range);
        assertContains(output, "3030 missing znodes (+)", "~ /app (data)", "kept the newer data or ACL of 1 znode");
        assertFalse(output.matches("(?s).*\\dZ.*"), "all times are local: " + output);
        assertEquals(3030, app.getAllChildrenNumber("/app"));
        assertEquals("default", data("/app"));
        assertEquals("latest", data("/app/d7/n7"));
        assertThrows(KeeperException.NoAuthException.class, () -> data("/app/d0/n99"));
    }

    @Tag("release")
    @Test
    void theOperatorChoosesAmongSeveralDeletions() throws Exception {
        for (int parents : List.of(2, 5)) {
            createTree(app, "/twice", parents, 0);
            ZKUtil.deleteRecursive(app, "/twice", 1);
        }
        String list = site.undelete(1, "/twice");
        assertContains(list, "/twice was deleted more than once");
        assertNull(app.exists("/twice", false));
        site.undelete(0, "/twice", "--deletion", find("Deletion (\\w+): 3 znodes", list));
        assertEquals(2, app.getAllChildrenNumber("/twice"));
    }

    @Tag("release")
    @Test
    void theSurvivorsOfAPartialDeletionKeepTheirNewerData() throws Exception {
        createTree(app, "/partial", 2, 5);
        assertContains(site.undelete(1, "/partial"), "found no deletion");
        ZKUtil.deleteRecursive(app, "/partial/d0", 2);
        app.setData("/partial/d1", "newer".getBytes(UTF_8), -1);
        assertContains(site.undelete(0, "/partial/d0"), "6 znodes, including /partial/d0");
        assertEquals(12, app.getAllChildrenNumber("/partial"));
        assertEquals("newer", data("/partial/d1"));
    }

    @Tag("release")
    @Test
    void anEarlierCleanupNeitherHidesTheMistakeNorCostsWrites() throws Exception {
        createTree(app, "/cleaned", 40, 0);
        for (int i = 0; i < 12; i++) {
            app.delete("/cleaned/d" + i, -1);
            app.setData("/cleaned", ("step " + i).getBytes(UTF_8), -1);
        }
        ZKUtil.deleteRecursive(site.connect(), "/cleaned", 1000);
        String list = site.undelete(1, "/cleaned");
        site.undelete(0, "/cleaned", "--deletion", removalIn(list));
        assertEquals(28, app.getAllChildrenNumber("/cleaned"));
        site.undelete(0, "/cleaned", "--deletion", listedRange(list));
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
        Exception refusal = assertThrows(ZooKeeperDataException.class, () -> undelete.run(target, null, false, false));
        assertContains(refusal.getMessage(), "the backups end at");
        assertNull(app.exists("/stale/d0", false));
    }

    @Tag("release")
    @Test
    void aBackupThatHasJustStoppedDoesNotChooseAnOldDeletion(@TempDir Path directory) throws Exception {
        try (BackedUpServer stopped = new BackedUpServer(directory)) {
            stopped.startBackup("24h", 7);
            ZooKeeper client = stopped.connect();
            createTree(client, "/app", 1, 0);
            ZKUtil.deleteRecursive(client, "/app", 1000);
            createTree(client, "/app", 2, 0);
            stopped.awaitBackedUp();
            stopped.killBackup();
            ZKUtil.deleteRecursive(client, "/app", 1000);

            String[] command = {"--undelete", "/app", "--server", stopped.server.connectString()};
            assertContains(stopped.restore(1, command), "the backups end at");
            createTree(client, "/app", 0, 0);
            assertContains(stopped.restore(1, command), "the backups end at");
            assertEquals(0, client.getAllChildrenNumber("/app"));
        }
    }

    @Test
    void anIntendedDeleteBeforeTheAccidentCostsNeitherValuesNorSequenceNumbers() throws Exception {
        createTree(app, "/busy", 2, 5);
        ZKUtil.deleteRecursive(site.connect(), "/busy/d0", 1000);
        app.setData("/busy/d1/n1", "updated".getBytes(UTF_8), -1);
        for (int i = 0; i < 20; i++) {
            app.delete(create("/busy/d1/lock-", "", CreateMode.EPHEMERAL_SEQUENTIAL), -1);
        }
        ZKUtil.deleteRecursive(site.connect(), "/busy", 1000);

        String question = site.undelete(1, "/busy");
        assertNull(app.exists("/busy", false));
        assertContains(
                site.undelete(0, "/busy", "--deletion", removalIn(question)), "Not to undo", "6 znodes below /busy");
        assertNull(app.exists("/busy/d0", false));
        assertEquals("updated", data("/busy/d1/n1"));
        assertEquals("/busy/d1/lock-0000000025", create("/busy/d1/lock-", "", CreateMode.EPHEMERAL_SEQUENTIAL));
    }

    /** The steps of "Znodes were deleted" in troubleshooting.md. */
    @Test
    void theRunbookUndoesTheAccidentOnABusyTree() throws Exception {
        ZooKeeper broker = site.connect();
        broker.addAuthInfo("digest", "kafka:password".getBytes(UTF_8));
        ZooKeeper consumer = site.connect();
        createSkeleton("production");
        broker.create("/kafka/users", "scram".getBytes(UTF_8), ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
        broker.create("/kafka/users/bob", null, ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
        for (int i = 0; i < 3; i++) {
            consumer.delete(create("/kafka/queue/item-", "done", CreateMode.PERSISTENT_SEQUENTIAL), -1);
        }
        assertContains(site.undelete(1, "/kafka"), "found no accident");
        String waiting = create("/kafka/queue/item-", "waiting", CreateMode.PERSISTENT_SEQUENTIAL);
        create("/kafka/lock-", "", CreateMode.EPHEMERAL_SEQUENTIAL);
        ZKUtil.deleteRecursive(broker, "/kafka", 2);
        createSkeleton("default");
        consumer.delete(create("/kafka/queue/item-", "done", CreateMode.PERSISTENT_SEQUENTIAL), -1);

        String accident = "--deletion=" + removalIn(site.undelete(1, "/kafka", "--dry-run"));
        try {
            site.useUser("");
            String anonymous = site.undelete(1, "/kafka", accident, "--dry-run");
            assertContains(anonymous, "NoAuth for /kafka/users/bob", "no password was given", "nothing was written");
            assertFalse(anonymous.contains("again"), anonymous);
            site.useUser("super:wrong");
            assertContains(
                    site.undelete(1, "/kafka", accident), "the super user's password is wrong", "nothing was written");
            assertNull(app.exists("/kafka/users", false));
        } finally {
            site.useSuperUser();
        }
        String preview = site.undelete(0, "/kafka", accident, "--dry-run");
        assertContains(preview, "+ " + waiting, "~ /kafka/config (data)", "add --overwrite");
        assertEquals("default", data("/kafka/config"));

        site.undelete(0, "/kafka", accident, "--overwrite");
        assertEquals("production", data("/kafka/config"));
        assertEquals(List.of("item-0000000003"), app.getChildren("/kafka/queue", false));
        assertEquals(List.of("bob"), broker.getChildren("/kafka/users", false));
        assertThrows(KeeperException.NoAuthException.class, () -> data("/kafka/users"));
    }

    private static String removalIn(String question) {
        return find("removed the path with --deletion (\\w+)", question);
    }

    private static void createSkeleton(String config) throws Exception {
        create("/kafka", "", CreateMode.PERSISTENT);
        create("/kafka/queue", "", CreateMode.PERSISTENT);
        create("/kafka/config", config, CreateMode.PERSISTENT);
    }

    private static String create(String path, String data, CreateMode mode) throws Exception {
        return app.create(path, data.getBytes(UTF_8), ZooDefs.Ids.OPEN_ACL_UNSAFE, mode);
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
            large.undeleteAll("/large");
            for (int i = 0; i < 1000; i++) {
                assertEquals(1000, client.exists("/large/d" + i, false).getNumChildren());
            }
        }
    }

    private static String data(String path) throws Exception {
        return new String(app.getData(path, false, null), UTF_8);
    }
}

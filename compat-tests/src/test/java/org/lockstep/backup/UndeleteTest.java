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
import java.util.List;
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
        assertContains(site.undelete(0, "/app"), "3030 missing znodes (+), 1 to overwrite", "100 % restoring znodes");
        assertEquals(3030, app.getAllChildrenNumber("/app"));
        assertEquals("/app", data("/app"));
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

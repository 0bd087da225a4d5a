package org.lockstep.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.lockstep.backup.BackedUpServer.assertContains;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.lockstep.zkfiles.ZooKeeperDataException;
import org.lockstep.zkfiles.io.Progress;

/** A dry run fails exactly where the real run would, and changes nothing. */
@Tag("slow")
class DryRunTest {
    private static BackedUpServer site;
    private static ZooKeeper admin;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        site = new BackedUpServer(directory);
        admin = site.connect();
        admin.addAuthInfo("digest", "super:secret".getBytes(UTF_8));
    }

    @AfterAll
    static void stop() {
        site.close();
    }

    /** Alice has every permission, and everybody else all but {@code lacking}. */
    @ParameterizedTest
    @CsvSource({"child, 4", "all, 4", "data, 2", "acl, 16", "surplus, 8", "counter, 8", "all, 1"})
    void itFindsAMissingPermission(String damage, int lacking) throws Exception {
        String top = "/" + damage + lacking;
        Id alice = new Id("digest", DigestAuthenticationProvider.generateDigest("alice:password"));
        List<ACL> acl = new ArrayList<>(
                List.of(new ACL(Perms.ALL, alice), new ACL(Perms.ALL & ~lacking, ZooDefs.Ids.ANYONE_ID_UNSAFE)));
        admin.create(top, null, acl, CreateMode.PERSISTENT);
        create(top + "/child");
        if (damage.equals("counter")) {
            admin.delete(create(top + "/gone"), -1);
        }
        Restore restore = new Restore(snapshot(), Restore.Point.LATEST, Progress.silent(), line -> {});
        switch (damage) {
            case "child" -> admin.delete(top + "/child", -1);
            case "data" -> admin.setData(top, new byte[1], -1);
            case "acl" -> admin.setACL(top, new ArrayList<>(List.of(acl.get(1), acl.get(0))), -1);
            case "surplus" -> create(top + "/surplus");
            default -> ZKUtil.deleteRecursive(admin, top, 10);
        }

        Stat before = admin.exists(top, false);
        String refusal = assertThrows(ZooKeeperDataException.class, () -> run(restore, top, "alice:wrong", true))
                .getMessage();
        assertContains(refusal, "NoAuth for " + top, "the password of alice is wrong");
        assertFalse(refusal.contains("again"), refusal);
        run(restore, top, "alice:password", true);
        assertEquals(before, admin.exists(top, false));

        assertThrows(ZooKeeperDataException.class, () -> run(restore, top, "alice:wrong", false));
        run(restore, top, "alice:password", false);
        assertEquals(List.of("child"), admin.getChildren(top, false));
    }

    private static String create(String path) throws Exception {
        return admin.create(path, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }

    private static Path snapshot() throws Exception {
        SnapshotSource source = new SnapshotSource(site.adminAddress, "super:secret", Duration.ofMinutes(2));
        try (SnapshotBackup backup = SnapshotBackup.request(source, Long.MAX_VALUE, Progress.silent())) {
            return SnapshotBackup.fileIn(site.backups, backup.saveIn(site.backups));
        }
    }

    private static void run(Restore restore, String top, String user, boolean dryRun) throws Exception {
        restore.toServer(
                new Restore.Target(site.server.connectString(), user, Map.of()), top, dryRun, true, line -> {});
    }
}

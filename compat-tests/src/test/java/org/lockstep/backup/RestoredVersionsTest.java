package org.lockstep.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.lockstep.backup.BackedUpServer.assertContains;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.wire.door.FreePorts;
import org.lockstep.zkfiles.io.Progress;

/** Below feature level 9, as in the first hour after an upgrade, a server takes any version that a restore sends. */
@Tag("slow")
class RestoredVersionsTest {
    private static final String SUPER = "super:secret";

    @Test
    @SuppressWarnings("try") // the client can be interrupted while it closes
    void noVersionIsLoweredBelowLevelNine(@TempDir Path directory) throws Exception {
        int adminPort = FreePorts.next();
        ServerOptions options = new ServerOptions(directory)
                .adminPort(adminPort)
                .set("featureLevel", "8")
                .set("DigestAuthenticationProvider.superDigest", "super:lK75jTNcA+U9vtVEw5vB51mj/w4=");
        try (ServerProcess server = new LockstepProcess(options).start();
                ZooKeeper client = new ZooKeeper(server.connectString(), 40_000, _ -> {})) {
            Await.until("the client connects", () -> client.getState().isConnected());
            client.create("/config", "old".getBytes(UTF_8), OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            Path snapshot = backUp(adminPort, directory.resolve("backups"));
            client.setData("/config", "new".getBytes(UTF_8), 0);

            List<String> lines = new ArrayList<>();
            Restore.Target target = new Restore.Target(server.connectString(), SUPER, Map.of());
            new Restore(snapshot, Restore.Point.LATEST, Progress.silent(), _ -> {})
                    .toServer(target, "/", false, true, lines::add);

            Stat stat = new Stat();
            assertArrayEquals("old".getBytes(UTF_8), client.getData("/config", false, stat));
            assertEquals(2, stat.getVersion(), "one write, and the one that undid it");
            assertContains(lines.getLast(), "versions and times were not restored");
        }
    }

    private static Path backUp(int adminPort, Path backups) throws Exception {
        SnapshotSource source = new SnapshotSource("127.0.0.1:" + adminPort, SUPER, Duration.ofMinutes(2));
        try (SnapshotBackup backup = SnapshotBackup.request(source, Long.MAX_VALUE, Progress.silent())) {
            return SnapshotBackup.fileIn(backups, backup.saveIn(backups));
        }
    }
}

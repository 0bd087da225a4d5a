package org.lockstep.compat.migration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.compat.servers.ServerProcess.PATIENCE;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.clients.Cleanup;
import org.lockstep.compat.clients.InProcessServer;
import org.lockstep.compat.clients.JavaClients;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.wire.door.FreePorts;

/** Lockstep starts in the directories of ZooKeeper 3.4 servers that have large ids and no snapshot. */
@Tag("slow")
class UnusualTakeoverTest {
    private static final List<Long> IDS = List.of(1001L, 255L, 192_168_001_010L);
    private static final int TIMEOUT_MILLIS = 180_000;

    @TempDir
    private Path directory;

    private final List<ServerProcess> apache = new ArrayList<>();
    private final List<ServerProcess> lockstep = new ArrayList<>();

    @RegisterExtension
    final Cleanup cleanup = new Cleanup();

    private void prepare() throws IOException {
        List<String> addresses = IDS.stream()
                .map(id -> ServerProcess.HOST + ":" + FreePorts.next() + ":" + FreePorts.next())
                .toList();
        for (long id : IDS) {
            ServerOptions options = InProcessServer.embed(
                            new ServerOptions(Files.createDirectory(directory.resolve("server-" + id))))
                    .patient()
                    .heapMegabytes(192)
                    .jvmFlag("-XX:TieredStopAtLevel=1")
                    .jvmFlag("-XX:+UseSerialGC")
                    .set("initLimit", "10")
                    .set("syncLimit", "5")
                    .set("snapshot.trust.empty", "true")
                    .set("maxSessionTimeout", Integer.toString(TIMEOUT_MILLIS));
            for (int i = 0; i < IDS.size(); i++) {
                options.set("server." + IDS.get(i), addresses.get(i));
            }
            apache.add(cleanup.closeLater(ApacheVersions.server("3.4.14", options)));
            lockstep.add(cleanup.closeLater(new LockstepProcess(options)));
            Path dataDir = Files.createDirectories(apache.get(apache.size() - 1).dataDir());
            Files.writeString(dataDir.resolve("myid"), id + "\n");
            // As after a first election with no writes.
            Path version2 = Files.createDirectory(dataDir.resolve("version-2"));
            Files.writeString(version2.resolve("acceptedEpoch"), "1");
            Files.writeString(version2.resolve("currentEpoch"), "1");
        }
    }

    private static void start(List<ServerProcess> servers) throws IOException {
        for (ServerProcess server : servers) {
            server.launch();
        }
        for (ServerProcess server : servers) {
            server.awaitServing(PATIENCE);
        }
    }

    /** A server that joins late is sent a snapshot of the empty tree. Without this, the test would depend on timing. */
    private static void deleteEmptySnapshots(ServerProcess server) throws IOException {
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(server.dataDir().resolve("version-2"), "snapshot.{0,*00000000}")) {
            for (Path file : files) {
                Files.delete(file);
            }
        }
    }

    private ZooKeeper connect(ServerProcess server) throws Exception {
        return cleanup.closeLater(JavaClients.connect(server.connectString(), TIMEOUT_MILLIS));
    }

    @Test
    void theDataAndTheSessionsGoOn() throws Exception {
        prepare();
        start(apache);
        ZooKeeper client = connect(apache.get(0));
        client.create("/lock", null, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        for (ServerProcess server : apache) {
            server.kill();
            deleteEmptySnapshots(server);
        }

        start(lockstep);

        assertTrue(
                lockstep.get(0).log().contains("There is no snapshot"),
                lockstep.get(0).logTail());
        for (ServerProcess server : lockstep.subList(1, 3)) {
            ZooKeeper other = connect(server);
            assertEquals(client.getSessionId(), other.exists("/lock", false).getEphemeralOwner());
            other.create("/lock" + server.port(), null, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            String config = new String(other.getConfig(false, null), UTF_8);
            IDS.forEach(id -> assertTrue(config.contains("server." + id + "="), config));
            other.close();
        }
        TwoEnsembles.until("the session goes on, and only its ephemeral is left", () -> hasOnlyItsLock(client));
    }

    private static boolean hasOnlyItsLock(ZooKeeper client) throws Exception {
        try {
            return Set.of("lock", "zookeeper").equals(Set.copyOf(client.getChildren("/", false)));
        } catch (KeeperException.ConnectionLossException e) {
            return false;
        }
    }
}

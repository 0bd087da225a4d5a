package org.lockstep.compat.migration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.backup.Restore;
import org.lockstep.compat.admin.AdminHttp;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.wire.door.FreePorts;
import org.lockstep.zkfiles.ZooKeeperData;
import org.lockstep.zkfiles.io.Progress;
import org.lockstep.zkfiles.recovery.Exporter;

/**
 * CVE-2026-115448: nothing that walks the tree recurses. The size of the paths grows with the square of the depth, so
 * the server and the tools get a quarter of the usual stack instead of a deeper tree. The property
 * {@code deep.levels} sets the depth.
 */
@Tag("slow")
@Tag("release")
class DeepTreeTest {
    private static final int LEVELS = Integer.getInteger("deep.levels", 3000);
    private static final int STACK_KILOBYTES = 256;
    private static final int LEVELS_PER_MULTI = 20;
    /** So many of the deepest znodes are deleted before each restore. */
    private static final int LOST_LEVELS = 10;

    @TempDir
    private Path directory;

    private final int adminPort = FreePorts.next();

    private static String path(int level) {
        return "/d".repeat(level);
    }

    @Test
    void aVeryDeepTreeIsCountedBackedUpRestoredReplayedAndExported() throws Exception {
        ServerOptions options = new ServerOptions(Files.createDirectory(directory.resolve("server")))
                .heapMegabytes(1000)
                .jvmFlag("-Xss" + STACK_KILOBYTES + "k")
                .adminPort(adminPort)
                .set("DigestAuthenticationProvider.superDigest", TwoEnsembles.SUPER_DIGEST);
        try (ServerProcess server = new LockstepProcess(options).start()) {
            AdminHttp.awaitListening(server, adminPort);
            ZooKeeper client = TwoEnsembles.connect(server.connectString());
            try {
                createTree(client);
                assertQuotaCountsAll(client);
                backUpAndRestore(client, server);
            } finally {
                client.close();
            }

            server.kill();
            server.start();
            client = TwoEnsembles.connect(server.connectString());
            try {
                assertWhole(client);
            } finally {
                client.close();
            }
            server.stop();
            assertEquals(List.of(), server.errors());

            Path exported = directory.resolve("exported");
            onSmallStack(() -> Exporter.write(server.dataDir(), server.dataDir(), exported, Progress.silent()));
            ZooKeeperData read = onSmallStack(() -> ZooKeeperData.read(exported, exported, Progress.silent()));
            assertTrue(read.nodeCount() > LEVELS && read.isDigestEqual());
        }
    }

    private static void createTree(ZooKeeper client) throws Exception {
        for (int first = 1; first <= LEVELS; first += LEVELS_PER_MULTI) {
            client.multi(IntStream.range(first, Math.min(first + LEVELS_PER_MULTI, LEVELS + 1))
                    .mapToObj(level -> Op.create(path(level), null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT))
                    .toList());
        }
        assertWhole(client);
    }

    private static void assertQuotaCountsAll(ZooKeeper client) throws Exception {
        for (String node : List.of("", "/zookeeper_limits", "/zookeeper_stats")) {
            client.create(
                    "/zookeeper/quota/d" + node,
                    "count=-1,bytes=-1".getBytes(UTF_8),
                    OPEN_ACL_UNSAFE,
                    CreateMode.PERSISTENT);
        }
        byte[] stats = client.getData("/zookeeper/quota/d/zookeeper_stats", false, null);
        assertEquals("count=" + LEVELS + ",bytes=0", new String(stats, UTF_8));
    }

    private void backUpAndRestore(ZooKeeper client, ServerProcess server) throws Exception {
        byte[] snapshot = admin("snapshot", HttpRequest.newBuilder());
        Path backup = Files.write(directory.resolve("backup"), snapshot);
        Restore restore = new Restore(backup, Restore.Point.LATEST, Progress.silent(), remark -> {});

        deleteDeepest(client);
        admin("restore", HttpRequest.newBuilder().POST(HttpRequest.BodyPublishers.ofByteArray(snapshot)));
        assertWhole(client);

        deleteDeepest(client);
        onSmallStack(() -> {
            restore.toServer(server.connectString(), path(1), false, true, line -> {});
            return restore.toDirectory(directory.resolve("restored"));
        });
        assertWhole(client);
    }

    private static void deleteDeepest(ZooKeeper client) throws Exception {
        for (int level = LEVELS; level > LEVELS - LOST_LEVELS; level--) {
            client.delete(path(level), -1);
        }
    }

    private static void assertWhole(ZooKeeper client) throws Exception {
        assertEquals(LEVELS - 1, client.getAllChildrenNumber(path(1)));
        assertNotNull(client.exists(path(LEVELS), false));
    }

    private byte[] admin(String command, HttpRequest.Builder request) throws Exception {
        request.uri(URI.create("http://127.0.0.1:" + adminPort + "/commands/" + command))
                .header("Authorization", "digest super:secret");
        HttpResponse<byte[]> response =
                HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
        assertEquals(200, response.statusCode(), () -> new String(response.body(), UTF_8));
        return response.body();
    }

    private static <T> T onSmallStack(Callable<T> tool) throws Exception {
        FutureTask<T> result = new FutureTask<>(tool);
        new Thread(null, result, "small-stack", STACK_KILOBYTES << 10).start();
        return result.get();
    }
}

package org.lockstep.server;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.backup.Restore;
import org.lockstep.compat.admin.AdminHttp;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.http.AdminServer;
import org.lockstep.wire.door.FreePorts;
import org.lockstep.zkfiles.io.Progress;

/** A queue and its neighbours are restored into a running server. */
@Tag("slow")
class LiveRestoreTest implements Facts {
    private static final String SUPER = "super:secret";

    @TempDir
    private Path directory;

    private final int adminPort = FreePorts.next();
    private final HttpClient http = HttpClient.newHttpClient();
    private final List<AutoCloseable> opened = new ArrayList<>();
    private volatile LockstepServer server;
    private ZooKeeper client;
    private byte[] snapshot;
    private Map<String, Stat> backedUp;

    @BeforeEach
    void backUpAQueue() throws Exception {
        start("source");
        create("/queue", CreateMode.PERSISTENT);
        for (int i = 0; i < 5; i++) {
            enqueue();
        }
        for (int i = 0; i < 3; i++) {
            client.delete("/queue/item-000000000" + i, -1);
        }
        create("/config", CreateMode.PERSISTENT);
        client.setData("/config", new byte[100_000], -1);
        client.setData("/config", new byte[90_000], -1);
        client.setACL("/config", OPEN_ACL_UNSAFE, -1);
        backedUp = stats();
        takeSnapshot();
    }

    private void takeSnapshot() throws Exception {
        snapshot = send("snapshot", HttpRequest.newBuilder()).body();
    }

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
        opened.clear();
    }

    private void start(String name) throws Exception {
        Properties settings = new Properties();
        settings.setProperty("dataDir", directory.resolve(name).toString());
        settings.setProperty("clientPort", "0");
        settings.setProperty("clientPortAddress", "127.0.0.1");
        settings.setProperty("admin.serverAddress", "127.0.0.1");
        settings.setProperty("admin.serverPort", Integer.toString(adminPort));
        settings.setProperty("DigestAuthenticationProvider.superDigest", "super:lK75jTNcA+U9vtVEw5vB51mj/w4=");
        ServerConfig config = ServerConfig.of(settings);
        if (server == null) {
            AdminServer.open(config.admin(), this, "");
        }
        closeAll();
        server = LockstepServer.start(config);
        opened.add(server);
        client = new ZooKeeper(address(), 30_000, event -> {});
        opened.add(0, client);
        client.exists("/", false);
    }

    @Override
    public <T> T ask(Function<ServerFacts, T> question) {
        LockstepServer current = server;
        return current == null ? null : current.ask(question);
    }

    @Override
    public long standsStillMillis() {
        return 0;
    }

    @Override
    public void onNote(BiConsumer<Integer, byte[]> listener) {
        // only the web page uses notes
    }

    private String address() {
        return "127.0.0.1:" + server.clientPort();
    }

    private String create(String path, CreateMode mode) throws Exception {
        return client.create(path, new byte[] {1}, OPEN_ACL_UNSAFE, mode);
    }

    private int enqueue() throws Exception {
        return Integer.parseInt(
                create("/queue/item-", CreateMode.PERSISTENT_SEQUENTIAL).substring("/queue/item-".length()));
    }

    private Map<String, Stat> stats() throws Exception {
        Map<String, Stat> stats = new TreeMap<>();
        for (String path : ZKUtil.listSubTreeBFS(client, "/")) {
            if (!path.startsWith("/zookeeper")) {
                stats.put(path, client.exists(path, false));
            }
        }
        return stats;
    }

    private HttpResponse<byte[]> send(String command, HttpRequest.Builder request) throws Exception {
        HttpResponse<byte[]> response = http.send(
                request.uri(URI.create("http://127.0.0.1:" + adminPort + "/commands/" + command))
                        .header("Authorization", "digest " + SUPER)
                        .build(),
                HttpResponse.BodyHandlers.ofByteArray());
        assertEquals(200, response.statusCode(), () -> new String(response.body(), StandardCharsets.UTF_8));
        return response;
    }

    private void restoreOverHttp() throws Exception {
        send("restore", HttpRequest.newBuilder().POST(HttpRequest.BodyPublishers.ofByteArray(snapshot)));
    }

    private void restoreAsAClient(String path) throws Exception {
        restoreAsAClient(address(), path);
    }

    /** Returns the summary. */
    private String restoreAsAClient(String connectString, String path) throws Exception {
        Path file = Files.write(directory.resolve("backup"), snapshot);
        List<String> lines = new ArrayList<>();
        new Restore(file, Restore.Point.LATEST, Progress.silent(), remark -> {})
                .toServer(connectString, path, false, true, lines::add);
        return lines.get(lines.size() - 1);
    }

    @Test
    void anEmptyServerGetsEveryStat() throws Exception {
        start("empty");
        restoreOverHttp();
        assertEquals(backedUp, stats());
        start("empty");
        assertEquals(backedUp, stats());
        assertEquals(List.of(5, 6, 7), List.of(enqueue(), enqueue(), enqueue()));
        assertTrue(client.exists("/queue", false).getPzxid()
                > backedUp.get("/config").getMzxid());
    }

    @Test
    void aServerInUseGetsTheDataButLowersNoVersionOrCounter() throws Exception {
        String surplus = create("/queue/item-", CreateMode.PERSISTENT_SEQUENTIAL);
        create(surplus + "/below", CreateMode.PERSISTENT);
        create("/locks", CreateMode.PERSISTENT);
        create("/locks/a", CreateMode.PERSISTENT);
        create("/locks/a/held", CreateMode.EPHEMERAL);
        long seen = client.setData("/config", null, -1).getMzxid();
        restoreOverHttp();
        Stat expected = backedUp.get("/config");
        Stat found = client.exists("/config", false);
        assertTrue(found.getMzxid() > seen, "a client that reconnects must notice the change");
        assertEquals(expected.getDataLength(), found.getDataLength());
        for (int stale : List.of(expected.getVersion(), expected.getVersion() + 1)) {
            assertThrows(KeeperException.BadVersionException.class, () -> client.setData("/config", null, stale));
        }
        assertNull(client.exists(surplus, false));
        assertNotNull(client.exists("/locks/a/held", false));
        assertEquals(6, enqueue());
    }

    @Test
    void aServerInUseGetsHigherVersionsAndTheStatsOfMissingZnodes() throws Exception {
        client.delete("/config", -1);
        create("/config", CreateMode.PERSISTENT);
        for (int i = 0; i < 3; i++) {
            client.setACL("/config", OPEN_ACL_UNSAFE, -1);
        }
        String item = "/queue/item-0000000003";
        client.delete(item, -1);
        restoreOverHttp();

        Stat found = client.exists("/config", false);
        assertEquals(List.of(2, 3), List.of(found.getVersion(), found.getAversion()));
        assertEquals(backedUp.get(item).getCtime(), client.exists(item, false).getCtime());
    }

    @Test
    void locksStayWithTheirCurrentHolders() throws Exception {
        create("/released", CreateMode.EPHEMERAL);
        create("/passedOn", CreateMode.EPHEMERAL);
        takeSnapshot();
        client.delete("/released", -1);
        client.delete("/passedOn", -1);
        ZooKeeper other = new ZooKeeper(address(), 30_000, event -> {});
        opened.add(0, other);
        other.create("/passedOn", null, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        create("/taken", CreateMode.EPHEMERAL);

        restoreOverHttp();
        restoreAsAClient("/");

        assertNull(client.exists("/released", false));
        assertEquals(other.getSessionId(), client.exists("/passedOn", false).getEphemeralOwner());
        assertEquals(client.getSessionId(), client.exists("/taken", false).getEphemeralOwner());
    }

    @Test
    void anOrdinaryClientRestoresTheCountersOfASubtreeAndOfItsParent() throws Exception {
        ZKUtil.deleteRecursive(client, "/queue");
        restoreAsAClient("/queue");
        assertEquals(5, enqueue());

        ZKUtil.deleteRecursive(client, "/queue");
        create("/queue", CreateMode.PERSISTENT);
        restoreAsAClient("/queue/item-0000000003");
        assertEquals(List.of("item-0000000003"), client.getChildren("/queue", false));
        assertEquals(5, enqueue());
    }

    @Test
    void aSingleSurplusZnodeIsFoundBelowAChroot() throws Exception {
        create("/chroot", CreateMode.PERSISTENT);
        create("/chroot/surplus", CreateMode.PERSISTENT);
        restoreAsAClient(address() + "/chroot", "/");
        assertEquals(Set.of("config", "queue"), Set.copyOf(client.getChildren("/chroot", false)));
    }

    @Test
    void theLargestDataThatAClientCanSetIsRestored() throws Exception {
        int length = 0xfffff - 5 * Integer.BYTES - "/config".length(); // the header, two lengths and the version
        client.setData("/config", new byte[length], -1);
        takeSnapshot();
        client.delete("/config", -1);
        restoreOverHttp();
        assertEquals(length, client.exists("/config", false).getDataLength());
        assertTrue(restoreAsAClient(address(), "/config").startsWith("0 znodes differed"));
        client.delete("/config", -1);
        restoreAsAClient("/config");
        assertEquals(length, client.exists("/config", false).getDataLength());
    }

    @Test
    void theSummaryNamesWhatWasLeftOut() throws Exception {
        create("/zookeeper/quota/queue", CreateMode.PERSISTENT);
        client.create("/zookeeper/quota/queue/zookeeper_limits", new byte[0], OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        takeSnapshot();
        String summary = restoreAsAClient(address(), "/");
        assertTrue(summary.matches(".*versions and times were not restored.*quotas were not restored.*"), summary);
    }

    @Test
    void aBackupDuringARestoreIsToldAboutIt() throws Exception {
        try (Socket restore = new Socket("127.0.0.1", adminPort)) {
            String head = "POST /commands/restore HTTP/1.1\r\nAuthorization: digest " + SUPER
                    + "\r\nExpect: 100-continue\r\nContent-Length: " + snapshot.length + "\r\n\r\n";
            restore.getOutputStream().write(head.getBytes(StandardCharsets.UTF_8));
            var lines = new BufferedReader(new InputStreamReader(restore.getInputStream(), StandardCharsets.UTF_8));
            assertEquals(List.of("HTTP/1.1 100 Continue", ""), List.of(lines.readLine(), lines.readLine()));

            HttpResponse<String> backup =
                    AdminHttp.get(adminPort, "/commands/snapshot?form=state", "Authorization", "digest " + SUPER);
            assertEquals(429, backup.statusCode());
            assertTrue(backup.body().contains("a restore is running"), backup.body());

            restore.getOutputStream().write(snapshot);
            assertEquals("HTTP/1.1 200 OK", lines.readLine());
        }
        takeSnapshot();
    }

    @Test
    void aSnapshotWithoutStreamingReportsTheLastZxid() throws Exception {
        String zxid =
                "0x" + Long.toHexString(client.setData("/config", null, -1).getMzxid());
        HttpResponse<byte[]> response = send("snapshot?streaming=false", HttpRequest.newBuilder());
        assertEquals(zxid, response.headers().firstValue("last_zxid").orElse(""));
        String body = new String(response.body(), StandardCharsets.UTF_8);
        assertTrue(body.contains(zxid) && response.statusCode() == 200, body);
    }
}

package org.lockstep.compat.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.admin.AdminHttp;
import org.lockstep.compat.clients.InProcessServer;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.EnsembleProcesses.Kind;
import org.lockstep.compat.servers.EnsembleProcesses.Place;
import org.lockstep.wire.door.FreePorts;

/** ZooKeeper's admin commands {@code snapshot} and {@code restore}, on three servers whose clients stay. */
@Tag("slow")
class RestoreCommandTest {
    private static final String SUPER = "digest super:secret";
    private static final int SERVERS = 3;

    @TempDir
    private Path directory;

    private final int adminPort = FreePorts.next();
    private final HttpClient http = HttpClient.newHttpClient();

    private EnsembleProcesses servers() throws Exception {
        return new EnsembleProcesses(Kind.LOCKSTEP, SERVERS, Place.LOOPBACK, directory, options -> {
            options.withoutDemotions(); // a standby's snapshot could lack the last writes
            options.patient().heapMegabytes(128).jvmFlag("-XX:TieredStopAtLevel=1").jvmFlag("-XX:+UseSerialGC")
                    .set("DigestAuthenticationProvider.superDigest", TwoEnsembles.SUPER_DIGEST).set("extendedTypesEnabled", "true");
            if (options.serverId() == 1) {
                options.adminPort(adminPort);
            } else {
                InProcessServer.embed(options);
            }
        });
    }

    private HttpResponse<byte[]> send(HttpRequest.Builder request, String command, String who) throws Exception {
        return http.send(request.uri(URI.create("http://127.0.0.1:" + adminPort + "/commands/" + command)).header("Authorization", who)
                .build(), HttpResponse.BodyHandlers.ofByteArray());
    }

    private String restore(byte[] snapshot, String who, int status, boolean asksFirst) throws Exception {
        HttpResponse<byte[]> answer = send(HttpRequest.newBuilder().expectContinue(asksFirst)
                .POST(HttpRequest.BodyPublishers.ofByteArray(snapshot)), "restore", who);
        String text = new String(answer.body(), StandardCharsets.UTF_8);
        assertEquals(status, answer.statusCode(), text);
        return text;
    }

    /** The first line of the answer; by hand, as Java 17's own client then waits for ever. */
    private String refusedBeforeItIsSent(int length) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", adminPort)) {
            socket.getOutputStream().write(("POST /commands/restore HTTP/1.1\r\nHost: 127.0.0.1\r\nAuthorization: digest bob:secret\r\n"
                    + "Expect: 100-continue\r\nContent-Length: " + length + "\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
            return new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII)).readLine();
        }
    }

    /** Data, ACL, versions and times of each node: zxids are new ones. */
    private static Map<String, String> tree(ZooKeeper client) throws Exception {
        client.sync("/", (code, path, context) -> { }, null);
        Map<String, String> nodes = new TreeMap<>();
        for (String path : TreeText.of(client).keySet()) {
            if (!path.startsWith("/zookeeper")) {
                Stat stat = new Stat();
                String content = client.getACL(path, stat) + Arrays.toString(client.getData(path, false, null));
                nodes.put(path, content + List.of(stat.getVersion(), stat.getAversion(), stat.getCtime(), stat.getMtime()));
            }
        }
        return nodes;
    }

    @Test
    void allServersComeToTheSnapshotAndClientsStay() throws Exception {
        try (EnsembleProcesses servers = servers()) {
            servers.start();
            AdminHttp.awaitListening(servers.server(0), adminPort);
            List<ZooKeeper> clients = new ArrayList<>();
            for (int i = 0; i < SERVERS; i++) {
                clients.add(TwoEnsembles.connect(servers.server(i).connectString()));
                clients.get(i).addAuthInfo("digest", "super:secret".getBytes(StandardCharsets.UTF_8));
            }
            ZooKeeper client = clients.get(2);
            EveryKind.make(client, "/app", true);
            Map<String, String> before = tree(client);
            byte[] snapshot = send(HttpRequest.newBuilder(), "snapshot", SUPER).body();
            assertTrue(snapshot.length > 300_000, "larger than what other requests may be: " + snapshot.length);

            ZKUtil.deleteRecursive(client, "/app/acls");
            int versionInBackup = client.setData("/app/empty", null, -1).getVersion() - 1;
            client.create("/since", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            client.create("/since/mine", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            client.create("/alive", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            CountDownLatch told = new CountDownLatch(1);
            client.exists("/app/acls", event -> told.countDown());
            Map<String, String> after = tree(client);

            assertTrue(restore(snapshot, "digest bob:secret", 403, false).contains("only the super user may"));
            assertEquals("HTTP/1.1 403 Forbidden", refusedBeforeItIsSent(snapshot.length));
            assertTrue(restore(Arrays.copyOf(snapshot, 200_000), SUPER, 400, false).contains("nothing was changed"));
            assertEquals(after, tree(client));

            long session = client.getSessionId();
            String answer = restore(snapshot, SUPER, 200, true);
            assertTrue(answer.contains("\"last_zxid\"") && answer.contains("znodes differed below /"), answer);
            told.await();
            assertNotNull(client.exists("/alive", false));
            assertEquals(session, client.getSessionId());
            client.delete("/alive", -1);
            Stat changed = client.exists("/app/empty", false);
            assertEquals(versionInBackup + 2, changed.getVersion(), "one write, and the one that undid it");
            before.put("/app/empty", before.get("/app/empty").replaceFirst("\\[[^\\[]*$", "") + List.of(changed.getVersion(),
                    changed.getAversion(), changed.getCtime(), changed.getMtime()));
            for (ZooKeeper each : clients) {
                assertEquals(before, tree(each));
            }
            assertTrue(restore(snapshot, SUPER, 200, false).contains("0 znodes differed below /"));
            assertNull(client.exists("/since", false));
            for (ZooKeeper each : clients) {
                each.close();
            }
        }
    }
}

package org.lockstep.server.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.server.EmbeddedAdmin;
import org.lockstep.server.ensemble.EmbeddedEnsemble;
import org.lockstep.server.serving.TestClient;
import org.lockstep.state.acl.DigestAuth;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.door.FreePorts;

/** The admin port is no way around the client port. A caller at 127.0.0.2 stands for another host. */
class OtherHostsTest {
    private static final String OWN_HOST = "127.0.0.1";
    private static final String OTHER_HOST = "127.0.0.2";
    private static final String MADE_UP = "Authorization: digest made:up";
    private static final String SUPER = "Authorization: digest super:password";
    private static final String SECRET = "swordfish";
    private static final List<String> PROTECTED = List.of(
            "/page/znode?path=/",
            "/page/history?path=/",
            "/page/sessions?find=/",
            "/commands/snapshot",
            "/commands/initial_configuration",
            "/commands/system_properties",
            "/commands/stat_reset");

    private EmbeddedEnsemble ensemble;
    private int port;

    @BeforeEach
    void configure(@TempDir Path directory) {
        ensemble = new EmbeddedEnsemble(directory, "no-sync", 1)
                .listing(1)
                .with("admin.serverPort", "0")
                .with(
                        "DigestAuthenticationProvider.superDigest",
                        DigestAuth.idOf("super:password".getBytes(UTF_8), "SHA1"));
    }

    @AfterEach
    void stop() {
        ensemble.close();
    }

    private void openAdminPort() throws Exception {
        port = AdminServer.open(ensemble.config(1).admin(), new EmbeddedAdmin(ensemble, 1), "")
                .orElseThrow();
    }

    private static String get(int port, String from, String path, String... headers) throws IOException {
        return get(new Socket(OWN_HOST, port, InetAddress.getByName(from), 0), path, headers);
    }

    private static String get(Socket socket, String path, String... headers) throws IOException {
        try (socket) {
            String request = "GET " + path + " HTTP/1.0\r\n" + String.join("\r\n", headers) + "\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
        }
    }

    private String get(String from, String path, String... headers) throws IOException {
        return get(port, from, path, headers);
    }

    private int status(String from, String path, String... headers) throws IOException {
        return Integer.parseInt(get(from, path, headers).split(" ")[1]);
    }

    private boolean showsUsersToSuper(String from) throws IOException {
        String body = get(from, SessionsPage.URL, SUPER).split("\r\n\r\n", 2)[1];
        return (Boolean) ((Map<?, ?>) Json.parse(body.getBytes(ISO_8859_1))).get("shows_users");
    }

    @Test
    void itListensOnLoopbackAndWhereClientsConnect() throws Exception {
        ensemble.with("clientPortAddress", "127.0.0.3");
        openAdminPort();

        assertEquals(200, status(OWN_HOST, "/health/live"));
        new Socket("127.0.0.3", port).close();
        assertThrows(ConnectException.class, () -> new Socket("127.0.0.4", port).close());
    }

    @Test
    void aForwarderThatConnectsFromTheHostsOwnAddressIsAStranger() throws Exception {
        InetAddress host = InetAddress.getByName("127.0.0.3");
        ensemble.with("admin.serverAddress", "0.0.0.0").start(1);
        openAdminPort();

        for (String path : PROTECTED) {
            assertTrue(get(new Socket(host, port, host, 0), path, MADE_UP).contains(" 426 "), path);
        }
        assertEquals(200, status(OWN_HOST, "/page/znode?path=/"));
    }

    @Test
    void theClientPortsAddressIsAStrangersTooBecauseLoopbackIsOpen() throws Exception {
        InetAddress host = InetAddress.getByName("127.0.0.3");
        ensemble.with("clientPortAddress", host.getHostAddress()).start(1);
        openAdminPort();

        for (String path : PROTECTED) {
            assertTrue(get(new Socket(host, port, host, 0), path, MADE_UP).contains(" 426 "), path);
        }
        assertEquals(200, status(OWN_HOST, "/page/znode?path=/"));
    }

    @Test
    void aPortOnOneAddressAdmitsCallersFromThatAddress() throws Exception {
        InetAddress host = InetAddress.getByName("127.0.0.3");
        ensemble.with("admin.serverAddress", host.getHostAddress()).start(1);
        openAdminPort();

        assertTrue(get(new Socket(host, port, host, 0), "/page/znode?path=/").contains(" 200 "));
    }

    @Test
    void onlyAdmittedScrapersGetTheNamesOfNamespaces() throws Exception {
        int metrics = FreePorts.next();
        ensemble.with("metricsProvider.className", "org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider")
                .with("metricsProvider.httpHost", OWN_HOST)
                .with("metricsProvider.httpPort", String.valueOf(metrics))
                .start(1);
        openAdminPort();
        ensemble.create(1, "/" + SECRET);

        assertTrue(get(metrics, OWN_HOST, "/metrics").contains(SECRET));
        String forStranger = get(metrics, OTHER_HOST, "/metrics", MADE_UP);
        assertFalse(forStranger.contains(SECRET));
        assertTrue(forStranger.contains("write_per_namespace_count{key=\"/\"} 1.0"));
    }

    @Test
    void aForeignDomainThatPointsAtThisHostGetsOnlyMonitoring() throws Exception {
        ensemble.start(1);
        openAdminPort();
        String foreign = "Host: 127.0.0.1.foreign.test:" + port;
        for (String path : PROTECTED) {
            assertEquals(403, status(OWN_HOST, path, MADE_UP, foreign), path);
        }
        assertEquals(200, status(OWN_HOST, "/health/ready", foreign));
        assertEquals(200, status(OWN_HOST, "/commands/mntr", foreign));
        assertEquals(200, status(OWN_HOST, "/page/znode?path=/", SUPER, foreign));
        for (String own : List.of("localhost:8080", "zk1", "127.0.0.1:8080", "[::1]", "[::ffff:127.0.0.1]:8080")) {
            assertEquals(200, status(OWN_HOST, "/page/znode?path=/", "Host: " + own), own);
        }
    }

    @Test
    void aStrangerGetsOnlyHealthAndMetrics() throws Exception {
        ensemble.start(1);
        openAdminPort();
        assertEquals(426, status(OTHER_HOST, "/transport"));
        assertEquals(200, status(OWN_HOST, "/transport"));
        try (TestClient client = ensemble.client(1)) {
            client.call(OpCode.CREATE, TestClient.createBody("/" + SECRET, SECRET, 1));
            ensemble.await("the znode is among the busiest", () -> {
                client.call(OpCode.GET_DATA, TestClient.getBody("/" + SECRET, true));
                return get(OWN_HOST, "/page/status").contains(SECRET);
            });
            for (String path : PROTECTED) {
                assertEquals(426, status(OTHER_HOST, path, MADE_UP), path);
                assertEquals(426, status(OWN_HOST, path, MADE_UP, "X-Forwarded-For: 192.0.2.1"), path);
                assertEquals(200, status(OWN_HOST, path, MADE_UP), path);
            }
            for (String path : List.of("/", "/health/ready", "/page/status", "/page/events", "/commands/mntr")) {
                assertEquals(200, status(OTHER_HOST, path), path);
            }
            List<String> commands = Pattern.compile("href=\"([^\"]+)\"")
                    .matcher(get(OTHER_HOST, "/commands"))
                    .results()
                    .map(link -> link.group(1))
                    .toList();
            assertTrue(commands.contains("/commands/watches"), commands::toString);
            for (String path : commands) {
                assertFalse(get(OTHER_HOST, path, MADE_UP).contains(SECRET), path);
            }
            assertFalse(get(OTHER_HOST, "/page/status").contains(SECRET));
            assertTrue(showsUsersToSuper(OWN_HOST));
            assertFalse(showsUsersToSuper(OTHER_HOST), "the password came in the clear");
        }
    }
}

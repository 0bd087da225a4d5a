package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.admin.AdminHttp;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.wire.door.FreePorts;

/** ZooKeeper's own client, Curator, zkCli and OpenSSL, over TLS. */
@Tag("slow")
class TlsClientTest {
    @TempDir
    static Path directory;
    private static final int ADMIN_PORT = FreePorts.next();
    private static final int METRICS_PORT = FreePorts.next();
    private static TlsServer server;

    @BeforeAll
    static void start() throws Exception {
        server = new TlsServer(directory.resolve("server"), "pem",
                options -> metrics(admin(options, "server", ADMIN_PORT), "server", METRICS_PORT).set("admin.portUnification", "true"));
    }

    private static ServerOptions metrics(ServerOptions options, String name, int httpsPort) {
        return options.set("metricsProvider.className", "org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider")
                .set("metricsProvider.httpHost", "127.0.0.1").set("metricsProvider.httpsPort", Integer.toString(httpsPort))
                .set("metricsProvider.ssl.keyStore.location", directory.resolve(name).resolve("keys/server.pem").toString())
                .set("metricsProvider.ssl.trustStore.location", directory.resolve(name).resolve("keys/trust.pem").toString());
    }

    /** Its admin server has the key that clients see, too. */
    private static ServerOptions admin(ServerOptions options, String name, int port) {
        return options.adminPort(port)
                .set("ssl.quorum.keyStore.location", directory.resolve(name).resolve("keys/server.pem").toString());
    }

    /** The status of an answer of an admin server; {@code keys} is the authority that the client trusts. */
    private static int adminStatus(String scheme, int port, TlsKeys keys) throws Exception {
        return status(scheme + "://127.0.0.1:" + port + "/health/ready", keys);
    }

    private static int status(String url, TlsKeys keys) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[] {keys.authority().toTrustManager()}, null);
        return HttpClient.newBuilder().sslContext(context).build().send(
                HttpRequest.newBuilder(URI.create(url)).build(),
                HttpResponse.BodyHandlers.discarding()).statusCode();
    }

    @Test
    void theAdminServerTakesBoth() throws Exception {
        AdminHttp.awaitListening(server.process, ADMIN_PORT);
        assertEquals(200, adminStatus("https", ADMIN_PORT, server.keys));
        assertEquals(200, adminStatus("http", ADMIN_PORT, server.keys));
    }

    @Test
    void metricsOverHttpsNeedACertificate() throws Exception {
        AdminHttp.awaitListening(server.process, METRICS_PORT);
        String request = "GET /metrics HTTP/1.0\r\n\r\n";
        String key = server.keys.keyFile("scraper", server.keys.client("CN=scraper"), "pem").toString();
        String printed = server.openssl(METRICS_PORT, request, "-cert", key, "-key", key);
        assertTrue(printed.contains("lockstep_serving 1"), printed);

        TlsKeys strangers = new TlsKeys(directory.resolve("scrapers"));
        String strange = strangers.keyFile("scraper", strangers.client("CN=scraper"), "pem").toString();
        assertFalse(server.openssl(METRICS_PORT, request, "-cert", strange, "-key", strange).contains("lockstep_serving"));
        Await.logged(server.process, METRICS_PORT + ": TLS handshake failed: the certificate CN=scraper, issued by CN=Authority of scrapers");
        assertThrows(IOException.class, () -> status("https://127.0.0.1:" + METRICS_PORT + "/metrics", server.keys));
        assertThrows(IOException.class, () -> status("http://127.0.0.1:" + METRICS_PORT + "/metrics", server.keys));
        assertFalse(Files.readString(server.process.logFile()).contains("metricsProvider.httpPort"));
    }

    @Test
    void theAdminServerLogsWhyAHandshakeFailed() throws Exception {
        AdminHttp.awaitListening(server.process, ADMIN_PORT);
        server.openssl(ADMIN_PORT, "", "-tls1_2", "-cipher", "ECDHE-ECDSA-AES128-GCM-SHA256");
        Await.logged(server.process, ADMIN_PORT + ": TLS handshake failed: no cipher suite suits both sides");
    }

    @AfterAll
    static void stop() {
        server.close();
        assertEquals(List.of(), ServerExtension.complaints(server.process.logFile()));
    }

    @AfterEach
    void closeClients() throws InterruptedException {
        server.closeAll();
    }

    @Test
    void clientsOfBothPortsSeeTheSame() throws Exception {
        byte[] data = new byte[900_000];
        new Random(7).nextBytes(data);
        ZooKeeper secure = server.client(server.keys.client("CN=bob"));
        ZooKeeper plain = server.client(new ZKClientConfig(), server.process.port(), new CountDownLatch(1));
        CountDownLatch seen = new CountDownLatch(1);
        secure.exists("/big", event -> seen.countDown());
        plain.create("/big", data, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        Await.open("the event", seen);
        assertArrayEquals(data, secure.getData("/big", false, null));
        data[0]++;
        secure.setData("/big", data, 0);
        assertArrayEquals(data, plain.getData("/big", false, null));
    }

    @Tag("release")
    @Test
    void manyRequestsAtOnceAreAnsweredInOrder() throws Exception {
        ZooKeeper secure = server.client(server.keys.client("CN=eve"));
        int count = 5000;
        CountDownLatch answered = new CountDownLatch(count);
        List<String> names = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            secure.create("/n" + i, new byte[100], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL,
                    (code, path, context, name) -> {
                        names.add(name);
                        answered.countDown();
                    }, null);
        }
        Await.open("the answers", answered);
        assertEquals(IntStream.range(0, count).mapToObj(i -> "/n" + i).toList(), names);
    }

    @Test
    void aCertificateIsAnIdentity() throws Exception {
        X509Bundle alice = server.keys.client("CN=alice,O=Example");
        List<ACL> hers = Arrays.asList(new ACL(ZooDefs.Perms.ALL, new Id("x509", "CN=alice,O=Example")));
        ZooKeeper first = server.client(alice);
        first.create("/hers", new byte[0], hers, CreateMode.PERSISTENT);
        first.create("/also", new byte[0], ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
        assertEquals(hers, first.getACL("/also", null));
        ZooKeeper other = server.client(server.keys.client("CN=mallory"));
        assertThrows(KeeperException.NoAuthException.class, () -> other.getData("/hers", false, null));
        assertEquals(0, server.client(alice).getData("/hers", false, null).length);
    }

    @Test
    void opensslAsksAFourLetterWord() throws Exception {
        String key = server.keys.keyFile("openssl", server.keys.client("CN=openssl"), "pem").toString();
        for (String version : List.of("-tls1_2", "-tls1_3")) {
            String printed = server.openssl("srvr", "-cert", key, "-key", key, version);
            assertTrue(printed.contains("Verification: OK") && printed.contains("Mode: standalone"), printed);
        }
        String none = server.openssl("srvr");
        assertFalse(none.contains("Mode: "), none);
        Await.logged(server.process, "TLS handshake failed: it presented no certificate");
        String stranger = server.askAs(new TlsKeys(directory.resolve("strangers")).client("CN=alice,O=Example"));
        assertFalse(stranger.contains("Mode: "), stranger);
        Await.logged(server.process, "issued by CN=Authority of strangers, was rejected");
    }

    @Test
    void newKeysAreForWhoConnectsFromThenOn() throws Exception {
        try (TlsServer other = new TlsServer(directory.resolve("renewed"), "pem",
                options -> InProcessServer.embed(options).set("ssl.clientAuth", "none"))) {
            ZooKeeper before = other.client((X509Bundle) null);
            X509Bundle next = other.keys.server();
            String partOfIt = next.getCertificatePEM().lines().skip(5).findFirst().orElseThrow();
            other.keys.keyFile("server", next, "pem");
            Await.until("the new certificate", () -> other.openssl("ruok").contains(partOfIt));
            assertEquals(List.of("zookeeper"), before.getChildren("/", false));
        }
    }

    @Tag("release")
    @Test
    void onePortForBoth() throws Exception {
        int adminPort = FreePorts.next();
        int metricsPort = FreePorts.next();
        try (TlsServer other = new TlsServer(directory.resolve("both"), "pem", options ->
                metrics(admin(options, "both", adminPort), "both", metricsPort)
                .set("metricsProvider.httpPort", Integer.toString(metricsPort)).set("metricsProvider.ssl.need.client.auth", "false")
                .set("admin.forceHttps", "true").set("client.portUnification", "true").set("secureClientPort", "0"))) {
            int port = other.process.port();
            CountDownLatch connected = new CountDownLatch(2);
            ZooKeeper secure = other.client(other.clientConfig(other.keys.client("CN=bob")), port, connected);
            ZooKeeper plain = other.client(new ZKClientConfig(), port, connected);
            Await.open("both connections", connected);
            secure.create("/x", new byte[3], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            assertEquals(3, plain.getData("/x", false, null).length);
            AdminHttp.awaitListening(other.process, adminPort);
            assertEquals(200, adminStatus("https", adminPort, other.keys));
            assertThrows(IOException.class, () -> adminStatus("http", adminPort, other.keys));
            AdminHttp.awaitListening(other.process, metricsPort);
            for (String scheme : List.of("http", "https")) {
                assertEquals(200, status(scheme + "://127.0.0.1:" + metricsPort + "/metrics", other.keys));
            }
        }
    }

    @Test
    void curator() throws Exception {
        try (CuratorFramework client = Curators.builder(address(), ServerExtension.SESSION_TIMEOUT_MILLIS)
                .zkClientConfig(server.clientConfig(server.keys.client("CN=curator"))).build()) {
            client.start();
            client.create().withACL(ZooDefs.Ids.CREATOR_ALL_ACL).forPath("/lock");
            assertEquals(new Id("x509", "CN=curator"), client.getACL().forPath("/lock").get(0).getId());
            CountDownLatch changed = new CountDownLatch(1);
            client.getChildren().usingWatcher((Watcher) event -> changed.countDown()).forPath("/lock");
            assertTrue(new InterProcessMutex(client, "/lock").acquire(Await.LIMIT.toSeconds(), TimeUnit.SECONDS));
            Await.open("the event of the lock's node", changed);
            assertFalse(new InterProcessMutex(client, "/lock").acquire(0, TimeUnit.SECONDS));
        }
    }

    @Tag("release")
    @Test
    void zkCli() throws Exception {
        Path config = Files.writeString(directory.resolve("client.properties"), """
                zookeeper.client.secure=true
                zookeeper.clientCnxnSocket=org.apache.zookeeper.ClientCnxnSocketNetty
                zookeeper.ssl.trustStore.location=%s
                zookeeper.ssl.keyStore.location=%s
                """.formatted(server.keys.trustFile("pem"), server.keys.keyFile("cli", server.keys.client("CN=cli"), "pem")));
        try (ZkCli cli = ZkCli.session(address(), "-client-configuration", config.toString())) {
            cli.expectLine("create /from-cli hello auth::cdrwa", "Created /from-cli");
            cli.expectLine("get /from-cli", "hello");
            cli.expectLine("getAcl /from-cli", "'x509,'CN=cli");
        }
    }
    private static String address() {
        return ServerProcess.HOST + ":" + server.securePort;
    }
}

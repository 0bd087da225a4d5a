package org.lockstep.server.doctor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.server.LockstepServer;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.wire.door.FreePorts;

/** Which certificates {@code doctor} and the metrics announce, and when. */
@Tag("slow")
class CertificateExpiryTest {
    private static final Instant NOW = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    private static final int LONG = 3000;
    private static final int SOON = 10;
    private static final int EXPIRED = -1;

    private static X509Bundle root;
    private static X509Bundle server;

    @TempDir
    Path directory;

    @BeforeAll
    static void issue() throws Exception {
        root = ca("root", LONG).buildSelfSigned();
        server = certificate("server", 300).buildIssuedBy(root);
    }

    @ParameterizedTest(name = "{1} of {0} hours left: {2}")
    @CsvSource({"87600, 744, ok", "87600, 696, warn", "2160, 360, ok", "2160, 200, warn", "24, 4, ok", "24, 2, warn"})
    void theNoticeIsATenthOfTheLifetimeAndAtMostThirtyDays(int lifetime, int left, String level) throws Exception {
        X509Bundle own = certificate("server", LONG)
                .notBefore(NOW.minus(Duration.ofHours(lifetime - left)))
                .notAfter(NOW.plus(Duration.ofHours(left)))
                .buildIssuedBy(root);
        assertFindings(own, List.of(root), level + " .*the certificate CN=server in .*key.pem.* at " + end(own) + ".*");
    }

    @Test
    void intermediatesAndRootsAreAnnounced() throws Exception {
        X509Bundle oldRoot = ca("root", SOON + 1).buildSelfSigned();
        X509Bundle intermediate = ca("intermediate", SOON).buildIssuedBy(oldRoot);
        assertFindings(
                certificate("server", 300).buildIssuedBy(intermediate),
                List.of(oldRoot),
                "warn the CA certificate CN=intermediate in .*key.pem expires at " + end(intermediate) + "; renew it",
                "warn the CA certificate CN=root in .*trust.pem expires at " + end(oldRoot) + "; renew it");
    }

    @Test
    void eachExpiredCertificateOfTheChainIsReportedOnce() throws Exception {
        X509Bundle oldRoot = ca("root", EXPIRED).buildSelfSigned();
        X509Bundle intermediate = ca("intermediate", EXPIRED).buildIssuedBy(oldRoot);
        assertFindings(
                certificate("server", EXPIRED).buildIssuedBy(intermediate),
                List.of(oldRoot, root),
                "FAIL .*the certificate CN=server expired at .*",
                "FAIL the CA certificate CN=intermediate .* expired at .*",
                "warn the CA certificate CN=root .* expired at .*");
    }

    @Test
    void theClientsCaIsAnnouncedIfClientsAreVerified() throws Exception {
        List<X509Bundle> trusted = List.of(root, ca("clients", SOON).buildSelfSigned());
        assertFindings(server, trusted, "warn the CA certificate CN=clients .* or remove it if nobody needs it");
        assertQuiet(config("ssl.clientAuth=none"));
    }

    @Test
    void anExpiredCaCountsOnlyIfNoOtherIsLeft() throws Exception {
        X509Bundle expired = ca("clients", EXPIRED).buildSelfSigned();
        assertFindings(server, List.of(expired, root), "ok .*CN=server.*");
        assertFindings(server, List.of(expired), "warn the CA certificate CN=clients .* expired at .*");
    }

    @Test
    void aReplacedCaIsAnnouncedOnlyWhileTheServerDependsOnIt() throws Exception {
        X509Bundle old = ca("root", SOON).buildSelfSigned();
        X509Bundle issuedByOld = certificate("server", 300).buildIssuedBy(old);
        assertFindings(issuedByOld, List.of(old, root), "warn the CA certificate CN=root .* expires at .*");
        assertFindings(server, List.of(old, root), "ok .*CN=server.*");

        X509Bundle sameKey = ca("root", LONG).keyPair(old.getKeyPair()).buildIssuedBy(old);
        assertFindings(issuedByOld, List.of(old, sameKey), "ok .*CN=server.*");
    }

    @Test
    void ofAPublicBundleOnlyTheServersRootCounts() throws Exception {
        List<X509Bundle> bundle = new ArrayList<>();
        for (int i = 0; i < 21; i++) {
            bundle.add(ca("public" + i, SOON).buildSelfSigned());
        }
        assertFindings(server, bundle, "ok .*CN=server.*");
        assertQuiet(config("ssl.trustStore.location=", "ssl.clientAuth=none"));
        assertFindings(certificate("server", 300).buildIssuedBy(bundle.get(7)), bundle, "warn .*CN=public7 .*");
    }

    @Test
    void oldKeysThatStayInAStoreAreIgnored() throws Exception {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        char[] password = "secret".toCharArray();
        for (X509Bundle each : List.of(
                certificate("former name", EXPIRED).buildIssuedBy(root),
                certificate("server", SOON).buildIssuedBy(root),
                server)) {
            store.setKeyEntry(
                    "key" + store.size(), each.getKeyPair().getPrivate(), password, each.getCertificatePath());
        }
        Path file = directory.resolve("keys.jks");
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, password);
        }
        writeTrusted(List.of(root));
        assertQuiet(config("ssl.keyStore.location=" + file, "ssl.keyStore.password=secret"));
    }

    @Test
    void theMetricsFollowTheKeysThatClientsAndPeersGet() throws Exception {
        X509Bundle forClients = certificate("clients", SOON).buildIssuedBy(root);
        X509Bundle forPeers = certificate("peers", SOON + 1).buildIssuedBy(root);
        writeKey("key.pem", forClients);
        Path trust = writeTrusted(List.of(root));
        Files.writeString(Files.createDirectory(directory.resolve("data")).resolve("myid"), "1");
        ServerConfig config = config(
                "server.1=127.0.0.1:" + FreePorts.next() + ":1",
                "standaloneEnabled=false",
                "sslQuorum=true",
                "ssl.quorum.keyStore.location=" + writeKey("peer.pem", forPeers),
                "ssl.quorum.trustStore.location=" + trust);
        try (LockstepServer running = LockstepServer.start(config)) {
            assertMetrics(running, 2, 0, forClients);
            ByteArrayOutputStream text = new ByteArrayOutputStream();
            Doctor.examine(
                    new PrintStream(text, true, UTF_8),
                    directory.resolve("zoo.cfg").toString());
            assertTrue(text.toString(UTF_8).contains("CN=peers in " + directory.resolve("peer.pem") + " expires"));

            Files.writeString(
                    directory.resolve("key.pem"), forClients.getPrivateKeyPEM() + server.getCertificatePathPEM());
            assertThrows(ConfigException.class, () -> running.reload(config));
            assertMetrics(running, 2, 0, forClients);

            writeKey("key.pem", server);
            running.reload(config);
            assertMetrics(running, 1, 0, forPeers);

            X509Bundle expired = ca("root", EXPIRED).keyPair(root.getKeyPair()).buildIssuedBy(root);
            writeKey("peer.pem", server);
            writeTrusted(List.of(expired));
            running.reload(config);
            assertMetrics(running, 0, 1, expired);
        }
    }

    @Tag("release")
    @Test
    void prometheusSeesTheHttpsPortsAndTheirChangedFiles() throws Exception {
        int port = FreePorts.next();
        Path admin = writeKey("admin.pem", certificate("admin", SOON).buildIssuedBy(root));
        Path metrics = writeKey("metrics.pem", certificate("metrics", SOON).buildIssuedBy(root));
        ServerOptions options = new ServerOptions(directory)
                .heapMegabytes(128)
                .adminPort(FreePorts.next())
                .set("admin.forceHttps", "true")
                .set("ssl.quorum.keyStore.location", admin.toString())
                .set("metricsProvider.className", "org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider")
                .set("metricsProvider.httpHost", ServerProcess.HOST)
                .set("metricsProvider.httpPort", Integer.toString(port))
                .set("metricsProvider.httpsPort", Integer.toString(port))
                .set("metricsProvider.ssl.keyStore.location", metrics.toString())
                .set(
                        "metricsProvider.ssl.trustStore.location",
                        writeTrusted(List.of(root)).toString());
        try (ServerProcess process = new LockstepProcess(options).start()) {
            Await.logged(process, "metricsProvider.httpsPort: listening");
            Await.until(process, () -> scrape(port).contains("\nlockstep_tls_certificates_expiring 2.0\n"));

            writeKey("admin.pem", server);
            writeKey("metrics.pem", server);
            Await.until(process, () -> scrape(port).contains("\nlockstep_tls_certificates_expiring 0.0\n"));
            assertEquals(
                    Long.toString(end(server).getEpochSecond()),
                    process.mntr().get("zk_tls_first_expiry_time_seconds"));
        }
    }

    @Test
    void withoutTlsNothingExpires() throws Exception {
        ServerConfig config = config("client.portUnification=false");
        assertEquals(List.of(), findings(config));
        try (LockstepServer running = LockstepServer.start(config)) {
            assertEquals(0L, gauge(running, "tls.certificates.expiring"));
            assertNull(gauge(running, "tls.first.expiry.time.seconds"));
        }
    }

    private static CertificateBuilder certificate(String name, int daysLeft) {
        return new CertificateBuilder()
                .subject("CN=" + name)
                .ecp256()
                .notBefore(NOW.minus(Duration.ofDays(365)))
                .notAfter(NOW.plus(Duration.ofDays(daysLeft)));
    }

    private static CertificateBuilder ca(String name, int daysLeft) {
        return certificate(name, daysLeft).setIsCertificateAuthority(true);
    }

    private static Instant end(X509Bundle bundle) {
        return bundle.getCertificate().getNotAfter().toInstant();
    }

    private Path writeKey(String name, X509Bundle key) throws Exception {
        return Files.writeString(directory.resolve(name), key.getPrivateKeyPEM() + key.getCertificatePathPEM());
    }

    private Path writeTrusted(List<X509Bundle> trusted) throws Exception {
        return Files.write(
                directory.resolve("trust.pem"),
                trusted.stream().map(X509Bundle::getCertificatePEM).toList());
    }

    /** A server with TLS for clients. The given lines override that. */
    private ServerConfig config(String... lines) throws Exception {
        Stream<String> usual = Stream.of(
                "dataDir=" + directory.resolve("data"),
                "clientPort=" + FreePorts.next(),
                "clientPortAddress=127.0.0.1",
                "admin.enableServer=false",
                "client.portUnification=true",
                "ssl.keyStore.location=" + directory.resolve("key.pem"),
                "ssl.trustStore.location=" + directory.resolve("trust.pem"));
        return ServerConfig.load(Files.write(
                directory.resolve("zoo.cfg"),
                Stream.concat(usual, Stream.of(lines)).toList()));
    }

    private static List<String> findings(ServerConfig config) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        CertificateCheck.run(config, new Report(new PrintStream(text, true, UTF_8)));
        return text.toString(UTF_8)
                .lines()
                .map(line -> line.replaceFirst(" +TLS +", " "))
                .toList();
    }

    private void assertFindings(X509Bundle key, List<X509Bundle> trusted, String... patterns) throws Exception {
        writeKey("key.pem", key);
        writeTrusted(trusted);
        assertLinesMatch(List.of(patterns), findings(config()));
    }

    private static void assertQuiet(ServerConfig config) {
        assertLinesMatch(List.of("ok the first to expire is the certificate CN=server .*"), findings(config));
    }

    private static void assertMetrics(LockstepServer running, long expiring, long expired, X509Bundle first) {
        assertEquals(expiring, gauge(running, "tls.certificates.expiring"));
        assertEquals(expired, gauge(running, "tls.certificates.expired"));
        assertEquals(end(first).getEpochSecond(), gauge(running, "tls.first.expiry.time.seconds"));
    }

    private static Object gauge(LockstepServer running, String name) {
        return running.metrics().getGauges().get(name).getValue();
    }

    private static String scrape(int port) throws Exception {
        try (InputStream in =
                URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openStream()) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }
}

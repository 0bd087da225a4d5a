package org.lockstep.compat.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.lockstep.compat.servers.ServerProcess.HOST;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.RevocationServer;
import io.netty.pkitesting.X509Bundle;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Properties;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.ExistsRequest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.wire.FrameSocket;
import org.lockstep.server.EmbeddedFacts;
import org.lockstep.server.LockstepServer;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.http.AdminServer;
import org.lockstep.state.acl.DigestAuth;
import org.lockstep.wire.door.FreePorts;

/** A running server closes the connections whose rights are taken away, and no others. */
@Tag("slow")
class WithdrawnRightsTest {
    private static final String SUPER_DIGEST = "DigestAuthenticationProvider.superDigest";
    private static final String GUARDED = "/commands/system_properties";
    private static final int TIMEOUT_MILLIS = 600_000;

    @TempDir
    Path directory;

    @RegisterExtension
    final Cleanup cleanup = new Cleanup();

    private final int securePort = FreePorts.next();
    private Properties settings;
    private LockstepServer server;

    @BeforeEach
    void configure() {
        settings = new ServerOptions(directory)
                .set("admin.enableServer", "false")
                .set("maxSessionTimeout", Integer.toString(TIMEOUT_MILLIS))
                .config();
    }

    private void start() throws Exception {
        Files.createDirectories(Path.of(settings.getProperty("dataDir")));
        server = cleanup.closeLater(LockstepServer.start(ServerConfig.of(settings)));
    }

    private void reload(String key, String value) throws Exception {
        settings.setProperty(key, value);
        server.reload(ServerConfig.of(settings));
    }

    private static void read(RawClient client) throws IOException {
        client.call(OpCode.exists, new ExistsRequest("/", false));
    }

    private RawClient logIn(String password) throws Exception {
        RawClient client = cleanup.closeLater(RawClient.withSession(server.clientPort(), TIMEOUT_MILLIS));
        client.call(OpCode.auth, new AuthPacket(0, "digest", password.getBytes(UTF_8)));
        return client;
    }

    private static String digestOf(String password) {
        return DigestAuth.idOf(password.getBytes(UTF_8), "SHA1");
    }

    @Test
    void aNewSuperPasswordEndsTheConnectionsOfTheOldOne() throws Exception {
        settings.setProperty(SUPER_DIGEST, digestOf("super:leaked"));
        start();
        RawClient leaked = logIn("super:leaked");
        RawClient ordinary = logIn("user:password");
        reload("maxClientCnxns", "100");
        read(leaked);

        reload(SUPER_DIGEST, digestOf("super:new"));

        assertThrows(IOException.class, () -> read(leaked));
        read(ordinary);
    }

    private TlsKeys startWithTls() throws Exception {
        TlsKeys keys = new TlsKeys(directory.resolve("keys"));
        String keyStore =
                keys.keyFile("server", keys.client("CN=server"), "pem").toString();
        settings.setProperty("ssl.keyStore.location", keyStore);
        settings.setProperty("ssl.trustStore.location", keys.trustFile("pem").toString());
        settings.setProperty("secureClientPort", Integer.toString(securePort));
        settings.setProperty("secureClientPortAddress", HOST);
        start();
        return keys;
    }

    /** @param key null for a client without a certificate */
    private static SSLContext contextOf(TlsKeys keys, X509Bundle key) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                key == null ? null : key.toKeyManagerFactory().getKeyManagers(),
                new TrustManager[] {keys.authority().toTrustManager()},
                null);
        return context;
    }

    private RawClient connect(TlsKeys keys, X509Bundle key) throws Exception {
        return connect(contextOf(keys, key));
    }

    private RawClient connect(SSLContext context) throws Exception {
        Socket socket = context.getSocketFactory().createSocket();
        InetSocketAddress address = new InetSocketAddress(HOST, securePort);
        RawClient client =
                cleanup.closeLater(new RawClient(new FrameSocket(socket, address, TIMEOUT_MILLIS, TIMEOUT_MILLIS)));
        client.handshake(TIMEOUT_MILLIS);
        return client;
    }

    private static void awaitClose(RawClient client) throws Exception {
        Await.until("the end of the connection", () -> {
            try {
                read(client);
                return false;
            } catch (IOException closed) {
                return true;
            }
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"OPENSSL", "JDK"})
    void aReloadEndsTheRightsThatItTakesFromCertificates(String provider) throws Exception {
        settings.setProperty("ssl.sslProvider", provider);
        settings.setProperty("ssl.clientAuth", "want");
        settings.setProperty("X509AuthenticationProvider.superUser", "CN=admin");
        TlsKeys keys = startWithTls();
        TlsKeys retired = new TlsKeys(directory.resolve("retired"));
        Path both = Files.writeString(
                directory.resolve("both.pem"),
                keys.authority().getCertificatePEM() + retired.authority().getCertificatePEM());
        reload("ssl.trustStore.location", both.toString());
        X509Bundle intermediate = new CertificateBuilder()
                .subject("CN=intermediate")
                .setIsCertificateAuthority(true)
                .ecp256()
                .buildIssuedBy(keys.authority());
        SSLContext app = contextOf(
                keys, new CertificateBuilder().subject("CN=app").ecp256().buildIssuedBy(intermediate));
        RawClient ordinary = connect(app);
        RawClient resumed = connect(app);
        RawClient admin = connect(keys, keys.client("CN=admin"));
        RawClient anonymous = connect(keys, null);
        RawClient ofRetired = connect(keys, retired.client("CN=app"));

        reload("X509AuthenticationProvider.superUser", "CN=successor");
        awaitClose(admin);
        read(anonymous);
        reload("ssl.clientAuth", "need");
        awaitClose(anonymous);
        read(ofRetired);
        reload("ssl.trustStore.location", keys.trustFile("pem").toString());
        awaitClose(ofRetired);
        read(ordinary);
        read(resumed);
    }

    private void openHttpPorts() throws Exception {
        AdminServer.open(ServerConfig.of(settings).admin(), new EmbeddedFacts(server), "");
    }

    private int enableAdminPort() {
        int port = FreePorts.next();
        settings.setProperty("admin.enableServer", "true");
        settings.setProperty("admin.serverAddress", HOST);
        settings.setProperty("admin.serverPort", Integer.toString(port));
        return port;
    }

    private Socket https(SSLContext context, int port) throws IOException {
        return cleanup.closeLater(context.getSocketFactory().createSocket(HOST, port));
    }

    /** Asks as a caller on another host, and keeps the connection. Returns 0 if the server has closed it. */
    private static int status(Socket connection, String path, String headers) {
        String request = "HEAD " + path + " HTTP/1.1\r\nX-Forwarded-For: proxy\r\n" + headers + "\r\n";
        try {
            connection.getOutputStream().write(request.getBytes(UTF_8));
            List<String> head = new BufferedReader(new InputStreamReader(connection.getInputStream(), UTF_8))
                    .lines()
                    .takeWhile(line -> !line.isEmpty())
                    .toList();
            return head.isEmpty() ? 0 : Integer.parseInt(head.getFirst().split(" ")[1]);
        } catch (IOException | UncheckedIOException closed) {
            return 0;
        }
    }

    @Test
    void anOpenAdminConnectionLosesTheOldSuperPassword() throws Exception {
        int port = enableAdminPort();
        // Without HTTPS, and yet only the super user is admitted.
        settings.setProperty("admin.openToOtherHosts", "true");
        settings.setProperty("enforce.auth.enabled", "true");
        settings.setProperty("enforce.auth.schemes", "ip");
        settings.setProperty(SUPER_DIGEST, digestOf("super:leaked"));
        start();
        openHttpPorts();
        Socket connection = cleanup.closeLater(new Socket(HOST, port));
        assertEquals(200, status(connection, GUARDED, "Authorization: digest super:leaked\r\n"));

        reload(SUPER_DIGEST, digestOf("super:new"));
        for (String path : List.of(GUARDED, "/commands/snapshot?form=state")) {
            assertEquals(403, status(connection, path, "Authorization: digest super:leaked\r\n"));
        }
        assertEquals(200, status(connection, GUARDED, "Authorization: digest super:new\r\n"));
    }

    /** These ports check their settings every 10 s. */
    @Tag("release")
    @Test
    void theHttpsPortsEndTheRightsOfCertificates() throws Exception {
        int adminPort = enableAdminPort();
        int metricsPort = FreePorts.next();
        TlsKeys keys = new TlsKeys(directory.resolve("keys"));
        TlsKeys retired = new TlsKeys(directory.resolve("retired"));
        String keyStore = keys.keyFile("server", keys.server(), "pem").toString();
        Path trusted = Files.writeString(
                directory.resolve("trusted.pem"),
                keys.authority().getCertificatePEM() + retired.authority().getCertificatePEM());
        for (String prefix : List.of("ssl.", "metricsProvider.ssl.")) {
            settings.setProperty(prefix + "keyStore.location", keyStore);
            settings.setProperty(prefix + "trustStore.location", trusted.toString());
        }
        settings.remove("clientPort");
        settings.remove("clientPortAddress");
        settings.setProperty("secureClientPort", Integer.toString(securePort));
        settings.setProperty("secureClientPortAddress", HOST);
        settings.setProperty(
                "metricsProvider.className", "org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider");
        settings.setProperty("metricsProvider.httpHost", HOST);
        settings.setProperty("metricsProvider.httpsPort", Integer.toString(metricsPort));
        start();
        openHttpPorts();
        SSLContext ofRetired = contextOf(keys, retired.client("CN=app"));
        SSLContext ordinary = contextOf(keys, keys.client("CN=app"));
        Socket retiredAdmin = https(ofRetired, adminPort);
        Socket retiredScraper = https(ofRetired, metricsPort);
        Socket admin = https(ordinary, adminPort);
        Socket scraper = https(ordinary, metricsPort);
        assertEquals(200, status(retiredAdmin, GUARDED, ""));
        assertEquals(200, status(retiredScraper, "/metrics", ""));

        Files.writeString(trusted, keys.authority().getCertificatePEM());
        Await.until("the end of the retired CA's connections", () -> {
            assertEquals(200, status(admin, GUARDED, ""));
            assertEquals(200, status(scraper, "/metrics", ""));
            return status(retiredAdmin, GUARDED, "") + status(retiredScraper, "/metrics", "") == 0;
        });
        // That context would resume its TLS sessions.
        assertNotEquals(200, status(https(ofRetired, adminPort), GUARDED, ""));
        assertNotEquals(200, status(https(ofRetired, metricsPort), "/metrics", ""));

        reload("ssl.clientAuth", "none");
        Await.until("certificates admit nobody", () -> status(https(ordinary, adminPort), GUARDED, "") == 403);
        Await.until("nor on an open connection", () -> status(admin, GUARDED, "") != 200);
    }

    @Test
    void aMissingRevocationListClosesNobodyWhateverTheOrderOfTheChain() throws Exception {
        settings.setProperty("ssl.clientAuth", "want");
        TlsKeys keys = startWithTls();
        X509Bundle key = keys.client("CN=app");
        Certificate[] chain = {key.getCertificate(), keys.client("CN=unrelated").getCertificate()};
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setKeyEntry("key", key.getKeyPair().getPrivate(), new char[0], chain);
        KeyManagerFactory factory = KeyManagerFactory.getInstance("SunX509");
        factory.init(store, new char[0]);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                factory.getKeyManagers(), new TrustManager[] {keys.authority().toTrustManager()}, null);
        RawClient client = connect(context);
        settings.setProperty("ssl.crl", "true");

        // Each of these ends in a pass over all connections, in no particular order.
        for (int pass = 0; pass < 5; pass++) {
            reload("ssl.clientAuth", "want");
            RawClient anonymous = connect(keys, null);
            reload("ssl.clientAuth", "need");
            awaitClose(anonymous);
        }
        read(client);
    }

    /** The JDK caches a revocation list for 30 s. */
    @Tag("release")
    @Test
    void aRevocationEndsAnOpenConnectionButAMissingListDoesNot() throws Exception {
        TlsKeys keys = startWithTls();
        RevocationServer lists = RevocationServer.getInstance();
        lists.register(keys.authority());
        RawClient withoutList = connect(keys, keys.client("CN=unknown"));
        reload("ssl.crl", "true");
        X509Bundle key = new CertificateBuilder()
                .subject("CN=stolen")
                .ecp256()
                .addCrlDistributionPoint(lists.getCrlUri(keys.authority()))
                .buildIssuedBy(keys.authority());
        RawClient stolen = connect(keys, key);

        lists.revoke(key, Instant.now());

        awaitClose(stolen);
        read(withoutList);
    }
}

package org.lockstep.compat.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocket;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.server.LockstepServer;
import org.lockstep.server.StartException;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.tls.TlsCheck;
import org.lockstep.wire.door.FreePorts;

/** Lockstep and Apache ZooKeeper, both in this JVM, with key and trust stores made by openssl and keytool. */
@Tag("slow")
@Tag("release")
class TlsMatrixTest {
    private static final String HOST = "127.0.0.1";
    private static final int TIMEOUT_MILLIS = 120_000;
    private static final int CONNECT_REQUEST_BYTES = 44;

    @TempDir
    static Path directory;

    private static Stores stores;
    private static CapturedLog log;

    /** Explained in {@code stores.csv}. */
    enum Outcome {
        BOTH,
        LOCKSTEP,
        REFUSED,
        USELESS,
        ERROR,
        REJECTED
    }

    @BeforeAll
    static void makeStores() throws Exception {
        log = new CapturedLog();
        stores = new Stores(directory.resolve("stores"));
    }

    @AfterAll
    static void restoreLog() {
        log.close();
    }

    @AfterEach
    void noLineHidesItsCause() {
        String lines = log.toString();
        log.clear();
        assertFalse(lines.contains("General OpenSslEngine problem") || lines.contains("failed: null"), lines);
    }

    @ParameterizedTest(name = "{0} {1} {2}")
    @CsvFileSource(resources = "/tls/stores.csv", delimiter = '|')
    void servesWhereverZooKeeperDoes(Outcome outcome, String shorthand, String clientKey, String message)
            throws Exception {
        Map<String, String> settings = stores.settings("ssl.", Objects.requireNonNullElse(shorthand, ""));
        String client = Objects.requireNonNullElse(clientKey, "ec.p12");
        try (EmbeddedZooKeeper apache = new EmbeddedZooKeeper(directory, settings)) {
            boolean serves = opensSession(apache.startStandalone(true), client);
            System.out.println("ZooKeeper " + (serves ? "serves: " : "does not serve: ") + outcome + " " + shorthand);
            assertTrue(
                    outcome == Outcome.LOCKSTEP || serves == (outcome == Outcome.BOTH), "ZooKeeper serves: " + serves);
        }

        int port = FreePorts.next();
        settings.put("secureClientPort", Integer.toString(port));
        ServerConfig config = config(settings);
        if (outcome == Outcome.REFUSED || outcome == Outcome.USELESS) {
            String refusal = assertThrows(
                            StartException.class,
                            () -> LockstepServer.start(config).close())
                    .getMessage();
            assertTrue(refusal.contains(message) && namesTheFile(refusal, shorthand), refusal);
            assertEquals(List.of(refusal), TlsCheck.problems(config));
        }
        if (outcome == Outcome.REFUSED) {
            return;
        }
        log.clear();
        settings.put("clientPort", Integer.toString(FreePorts.next()));
        LockstepServer server = LockstepServer.start(config(settings));
        try (server) {
            if (outcome == Outcome.ERROR || outcome == Outcome.USELESS) {
                assertTrue(
                        log.has("ERROR TLS cannot work", message) && namesTheFile(log.toString(), shorthand),
                        log::toString);
            } else if (outcome == Outcome.REJECTED) {
                // Such lines are rate-limited, so the first attempts may leave none.
                await(() -> {
                    assertFalse(opensSession(port, client));
                    return log.has("TLS handshake failed", message);
                });
            } else {
                // Clients retry, and one with a key that BoringSSL lacks has to.
                boolean retries = List.of("ed25519.p12", "p521.p12", "pss.p12").contains(client);
                assertTrue(
                        opensSession(port, client) || retries && eventually(() -> opensSession(port, client)),
                        log::toString);
                assertFalse(log.has("TLS cannot work"), log::toString);
            }
        }
    }

    private static boolean namesTheFile(String text, String shorthand) {
        String[] first = shorthand.split("[= ]");
        return !List.of("key", "trust").contains(first[0]) || text.contains(first[1]);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "key=server-only.pem clientAuth=none",
                "key=server.jks key.password=secret trust=server-only.pem clientAuth=none sslProvider=JDK",
                "key=several.jks key.password=secret",
                "key=ed25519.p12 key.password=secret trust=trust.p12 trust.password=secret"
            })
    void serversConnectWhereverZooKeepersDo(String shorthand) throws Exception {
        Map<String, String> settings = stores.settings("ssl.quorum.", shorthand);
        try (EmbeddedZooKeeper apache = new EmbeddedZooKeeper(directory, settings)) {
            List<QuorumPeer> peers = apache.startPair();
            await(() -> peers.stream().allMatch(peer -> peer.getZabState() == QuorumPeer.ZabState.BROADCAST));
        }
        withPair(settings, (first, second) -> await(() -> first.memberIds().size() == 2));
        assertFalse(log.has("TLS cannot work"), log::toString);
    }

    @Test
    void serversExplainCertificatesWithoutClientAuth() throws Exception {
        withPair(stores.settings("ssl.quorum.", "key=server-only.pem"), (first, second) -> {
            assertTrue(log.has("ERROR", "server-only.pem", "set ssl.quorum.clientAuth=none"), log::toString);
            await(() -> log.has("TLS handshake failed", "CN=server-only", "Extended key usage does not permit"));
        });
    }

    @Test
    void aServerThatTrustsNoOtherIsRefused() {
        Map<String, String> settings = stores.settings("ssl.quorum.", "trust=nobody.jks");
        String refusal = assertThrows(StartException.class, () -> withPair(settings, (first, second) -> {}))
                .getMessage();
        assertTrue(refusal.contains("nobody.jks: the file contains no trusted certificate"), refusal);
    }

    @Test
    void serversVerifyEachOtherEvenWithoutClientAuth() throws Exception {
        Map<String, String> settings = stores.settings("ssl.quorum.", "key=server-only.pem clientAuth=none");
        withPair(settings, (first, second) -> {
            int port = Integer.parseInt(settings.get("server.1").split(":")[1]);
            await(() -> !opensSession(port, "stranger.p12") && log.has("the certificate CN=stranger", "was rejected"));
        });
    }

    @Test
    void aReloadKeepsAWorkingKeyAndRepairsABrokenOne() throws Exception {
        Path file = directory.resolve("stores/rotated.pem");
        Files.copy(file.resolveSibling("mismatch.pem"), file);
        int port = FreePorts.next();
        Map<String, String> settings = stores.settings("ssl.", "key=rotated.pem");
        settings.put("clientPort", Integer.toString(FreePorts.next()));
        settings.put("secureClientPort", Integer.toString(port));
        ServerConfig config = config(settings);
        try (LockstepServer server = LockstepServer.start(config)) {
            server.reload(config);
            Files.copy(file.resolveSibling("ec.pem"), file, StandardCopyOption.REPLACE_EXISTING);
            server.reload(config);
            assertTrue(opensSession(port, "ec.p12"));
            Files.copy(file.resolveSibling("mismatch.pem"), file, StandardCopyOption.REPLACE_EXISTING);
            assertThrows(ConfigException.class, () -> server.reload(config));
            assertTrue(opensSession(port, "ec.p12"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"OPENSSL", "JDK"})
    void fourLetterWordsWorkOnEveryPort(String provider) throws Exception {
        int secure = FreePorts.next();
        Map<String, String> settings = stores.settings("ssl.", "sslProvider=" + provider);
        settings.putAll(Map.of("secureClientPort", Integer.toString(secure), "client.portUnification", "true"));
        settings.put("clientPort", Integer.toString(FreePorts.next()));
        try (LockstepServer server = LockstepServer.start(config(settings))) {
            for (boolean halfClose : List.of(false, true)) {
                for (int i = 0; i < 20; i++) {
                    assertEquals("imok", ask(new Socket(HOST, server.clientPort()), "ruok", halfClose));
                }
                assertTrue(ask(new Socket(HOST, server.clientPort()), "stat\n", halfClose)
                        .contains("Node count"));
                for (int port : List.of(secure, server.clientPort())) {
                    for (String version : List.of("TLSv1.3", "TLSv1.2")) {
                        assertEquals("imok", askOverTls(port, version, halfClose), version + " " + halfClose);
                    }
                }
            }
            // Anything else still ends when its client closes the sending side.
            assertEquals("", ask(new Socket(HOST, server.clientPort()), "ru", true));
            assertEquals("", ask(new Socket(HOST, secure), "", true));
        }
    }

    @Test
    void portUnificationNeedsNoClientPort() throws Exception {
        int port = FreePorts.next();
        Map<String, String> settings = stores.settings("ssl.", "");
        settings.putAll(Map.of("secureClientPort", Integer.toString(port), "client.portUnification", "true"));
        try (LockstepServer server = LockstepServer.start(config(settings))) {
            assertEquals(ServerConfig.NO_PORT, server.clientPort());
            assertTrue(opensSession(port, "ec.p12"));
        }
    }

    /** Java reads on after close_notify only under TLS 1.3. Under 1.2, only the socket below is half-closed. */
    private static String askOverTls(int port, String version, boolean halfClose) throws Exception {
        try (Socket plain = new Socket(HOST, port);
                SSLSocket socket =
                        (SSLSocket) stores.client("ec.p12").getSocketFactory().createSocket(plain, HOST, port, true)) {
            socket.setEnabledProtocols(new String[] {version});
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write("ruok".getBytes(StandardCharsets.US_ASCII));
            if (halfClose) {
                (version.equals("TLSv1.3") ? socket : plain).shutdownOutput();
            }
            return new String(socket.getInputStream().readNBytes(4), StandardCharsets.UTF_8);
        }
    }

    private static String ask(Socket socket, String word, boolean halfClose) throws IOException {
        try (socket) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write(word.getBytes(StandardCharsets.US_ASCII));
            if (halfClose) {
                socket.shutdownOutput();
            }
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static boolean opensSession(int port, String clientKey) throws Exception {
        try (Socket socket = stores.client(clientKey).getSocketFactory().createSocket(HOST, port)) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.setTcpNoDelay(true);
            ByteBuffer request = ByteBuffer.allocate(Integer.BYTES + CONNECT_REQUEST_BYTES);
            request.putInt(CONNECT_REQUEST_BYTES)
                    .putInt(0)
                    .putLong(0)
                    .putInt(30_000)
                    .putLong(0)
                    .putInt(16);
            socket.getOutputStream().write(request.array());
            DataInputStream reply = new DataInputStream(socket.getInputStream());
            reply.readFully(new byte[3 * Integer.BYTES]); // length, protocol version and timeout
            return reply.readLong() != 0;
        } catch (IOException e) {
            return false;
        }
    }

    private interface PairCheck {
        void run(LockstepServer first, LockstepServer second) throws Exception;
    }

    /** Adds the server lines to {@code settings}. */
    private static void withPair(Map<String, String> settings, PairCheck check) throws Exception {
        settings.put("sslQuorum", "true");
        settings.put("server.1", HOST + ":" + FreePorts.next() + ":1");
        settings.put("server.2", HOST + ":" + FreePorts.next() + ":1");
        try (LockstepServer first = startMember(1, settings);
                LockstepServer second = startMember(2, settings)) {
            check.run(first, second);
        }
    }

    private static LockstepServer startMember(int id, Map<String, String> shared) throws Exception {
        Path data = Files.createTempDirectory(directory, "member");
        Files.writeString(data.resolve("myid"), Integer.toString(id));
        Map<String, String> settings = new HashMap<>(shared);
        settings.putAll(Map.of("dataDir", data.toString(), "clientPort", Integer.toString(FreePorts.next())));
        return LockstepServer.start(config(settings));
    }

    private static ServerConfig config(Map<String, String> settings) throws Exception {
        Properties config = new Properties();
        config.setProperty(
                "dataDir", Files.createTempDirectory(directory, "lockstep").toString());
        config.setProperty("clientPortAddress", HOST);
        config.setProperty("secureClientPortAddress", HOST);
        config.setProperty("fsyncPolicy", "no-sync");
        config.setProperty("4lw.commands.whitelist", "*");
        config.putAll(settings);
        return ServerConfig.of(config);
    }

    private static void await(Callable<Boolean> condition) throws Exception {
        assertTrue(eventually(condition), log::toString);
    }

    private static boolean eventually(Callable<Boolean> condition) throws Exception {
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
        while (!condition.call()) {
            if (System.nanoTime() > deadlineNanos) {
                return false;
            }
            Thread.sleep(50);
        }
        return true;
    }
}

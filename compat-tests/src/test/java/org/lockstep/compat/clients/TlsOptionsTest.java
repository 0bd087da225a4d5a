package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.pkitesting.X509Bundle;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.compat.providers.OwnKeys;
import org.lockstep.compat.servers.ServerProcess;

/** What the {@code ssl.} keys do to the handshake. */
@Tag("slow")
class TlsOptionsTest {
    private static final String SERVED = "Mode: standalone";

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"OPENSSL", "JDK"})
    void whoComesAgainResumesByTicketAndIsWhoItWas(String provider) throws Exception {
        try (TlsServer server = new TlsServer(directory, "pem",
                options -> InProcessServer.embed(options).set("ssl.sslProvider", provider).set("ssl.clientHostnameVerification", "true"))) {
            X509Bundle key = server.keys.server();
            String session = directory.resolve("session").toString();
            for (String version : List.of("-tls1_2", "-tls1_3")) {
                String first = server.askAs(key, version, "-sess_out", session);
                assertTrue(first.contains("New, TLS") && first.contains("TLS session ticket:"), first);
                String again = server.openssl("srvr", version, "-sess_in", session);
                assertTrue(again.contains("Reused, TLS") && again.contains(SERVED), again);
                String elsewhere = server.openssl("srvr", version, "-sess_in", session, "-bind", "127.0.0.2");
                assertFalse(elsewhere.contains(SERVED), "its certificate is for another host");
            }
        }
    }

    @Tag("release")
    @Test
    void aClientsHostMayBeKnownByName() throws Exception {
        Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 app.example\n");
        try (TlsServer server = new TlsServer(directory, "pem", options -> options.jvmFlag("-Djdk.net.hosts.file=" + hosts)
                .set("ssl.clientHostnameVerification", "true").set("ssl.allowReverseDnsLookup", "true"))) {
            assertEquals(List.of("zookeeper"), server.client(server.keys.client("CN=app.example")).getChildren("/", false));
            assertFalse(server.askAs(server.keys.client("CN=other.example")).contains(SERVED));
            Await.until("the reason", () -> server.process.logTail().contains("does not match app.example"));
        }
    }

    /** As an installation that keeps to FIPS has it. */
    @Tag("release")
    @Test
    void oneVersionOneCipherBcfksAndPasswordsInFiles() throws Exception {
        String password = Files.writeString(directory.resolve("password"), TlsKeys.PASSWORD + "\n").toString();
        Path providers = Files.writeString(directory.resolve("java.security"),
                "security.provider.12=" + BouncyCastleProvider.class.getName());
        try (TlsServer server = new TlsServer(directory, "bcfks", options -> options.set("fips-mode", "true")
                .jvmFlag("-Djava.security.properties=" + providers)
                .set("ssl.keyStore.password", "wrong").set("ssl.keyStore.passwordPath", password)
                .set("ssl.trustStore.password", "wrong").set("ssl.trustStore.passwordPath", password)
                .set("ssl.enabledProtocols", "TLSv1.2").set("ssl.ciphersuites", "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384"))) {
            X509Bundle key = server.keys.client("CN=bob");
            assertTrue(server.askAs(key).contains(SERVED));
            assertFalse(server.askAs(key, "-tls1_3").contains(SERVED));
            assertFalse(server.askAs(key, "-cipher", "ECDHE-RSA-AES128-GCM-SHA256").contains(SERVED));
            assertTrue(Files.readString(server.process.logFile()).contains("using the JDK"));
        }
    }

    @Test
    void aClassOfTheUsersHasTheKeys() throws Exception {
        TlsKeys own = new TlsKeys(directory.resolve("own"));
        String trust = own.trustFile("pem").toString();
        try (TlsServer server = new TlsServer(directory, "pem", options -> options.set("own.trust", trust)
                .set("own.key", directory.resolve("keys/server.pem").toString())
                .set("ssl.context.supplier.class", OwnKeys.class.getName()))) {
            assertTrue(server.askAs(own.client("CN=bob")).contains(SERVED));
            assertFalse(server.askAs(server.keys.client("CN=bob")).contains(SERVED), "the files do not count");
        }
    }

    @Test
    void whoBeginsHandshakesAndFallsSilentKeepsNobodyOut() throws Exception {
        List<Socket> silent = new ArrayList<>();
        try (TlsServer server = new TlsServer(directory, "pem", options -> InProcessServer.embed(options).set("maxClientCnxns", "50")
                .set("netty.server.outstandingHandshake.limit", "4").set("nio.sessionlessCnxnTimeout", "600000"))) {
            for (int i = 0; i <= 50; i++) {
                silent.add(new Socket(ServerProcess.HOST, server.securePort, InetAddress.getByName("127.0.0.2"), 0));
                silent.get(i).getOutputStream().write(22);
            }
            Await.until("the refusal", () -> server.process.logTail().contains("have not completed the TLS handshake yet"));
            assertEquals(List.of("zookeeper"), server.client(server.keys.client("CN=bob")).getChildren("/", false));
        } finally {
            for (Socket socket : silent) {
                socket.close();
            }
        }
    }
}

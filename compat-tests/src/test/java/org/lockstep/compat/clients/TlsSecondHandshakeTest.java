package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.RevocationServer;
import io.netty.pkitesting.X509Bundle;
import java.lang.reflect.Proxy;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509KeyManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.compat.providers.UnitProvider;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.wire.door.FreePorts;

/** Who resumes or renegotiates gets no further than a first handshake would take it. */
@Tag("slow")
class TlsSecondHandshakeTest {
    private static final String SERVED = "Mode: standalone";

    @TempDir
    Path directory;

    @Test
    void theJdkResumesNobodyWhereCertificatesAreLookedUp() throws Exception {
        try (TlsServer server = new TlsServer(directory, "pem",
                options -> options.set("ssl.crl", "true").set("ssl.sslProvider", "JDK"))) {
            RevocationServer lists = RevocationServer.getInstance();
            lists.register(server.keys.authority());
            X509Bundle key = new CertificateBuilder().subject("CN=bob").ecp256()
                    .addCrlDistributionPoint(lists.getCrlUri(server.keys.authority())).buildIssuedBy(server.keys.authority());
            String session = directory.resolve("session").toString();
            assertTrue(server.askAs(key, "-tls1_2", "-sess_out", session).contains(SERVED));
            Thread.sleep(1500);
            assertFalse(server.openssl("srvr", "-tls1_2", "-sess_in", session).contains(SERVED), "resumed, and not looked up");
            assertTrue(server.askAs(key, "-tls1_2", "-sess_in", session).contains(SERVED));
        }
    }

    @Tag("release")
    @ParameterizedTest
    @ValueSource(strings = {"OPENSSL", "JDK"})
    void aTicketOfTheAdminServerDoesNotOutliveTheCertificate(String provider) throws Exception {
        int port = FreePorts.next();
        try (TlsServer server = new TlsServer(directory, "pem", options -> options.set("admin.enableServer", "true")
                .set("admin.serverPort", Integer.toString(port)).set("admin.forceHttps", "true")
                .set("admin.serverAddress", ServerProcess.HOST)
                .set("admin.needClientAuth", "true").set("ssl.quorum.sslProvider", provider)
                .set("ssl.quorum.keyStore.location", directory.resolve("keys/server.pem").toString())
                .set("ssl.quorum.trustStore.location", directory.resolve("keys/trust.pem").toString()))) {
            String lasting = server.keys.keyFile("lasting", server.keys.client("CN=ann"), "pem").toString();
            Await.until("the admin server", () -> isServed(server, port, "-cert", lasting));
            Instant end = Instant.now().plusSeconds(8);
            String brief = server.keys.keyFile("brief", new CertificateBuilder().subject("CN=bob").notAfter(end).ecp256()
                    .buildIssuedBy(server.keys.authority()), "pem").toString();
            List<String> versions = List.of("-tls1_2", "-tls1_3");
            for (String version : versions) {
                assertTrue(isServed(server, port, version, "-cert", brief, "-sess_out", directory + "/session" + version));
            }
            Await.until("its end, and the JDK's second", () -> Instant.now().isAfter(end.plusSeconds(1)));
            assertAll(versions.stream().map(version ->
                    () -> assertFalse(isServed(server, port, version, "-sess_in", directory + "/session" + version), version)));
        }
    }

    private static boolean isServed(TlsServer server, int port, String... arguments) throws Exception {
        return server.openssl(port, "GET /commands/ruok HTTP/1.0\r\n\r\n", arguments).contains("200 OK");
    }

    @Tag("release")
    @Test
    void nobodyShakesHandsAgainWithoutAPlace() throws Exception {
        try (TlsServer server = new TlsServer(directory, "pem", options -> options.set("ssl.sslProvider", "JDK"));
                SSLSocket socket = connect(server, new AtomicReference<>(server.keys.server()))) {
            socket.startHandshake();
            socket.startHandshake();
            assertThrows(SSLHandshakeException.class, socket.getInputStream()::read);
        }
    }

    /** The first certificate names its host, the second has a unit. */
    @Tag("release")
    @Test
    void theProviderIsAskedAboutTheCertificateWhoseHostWasChecked() throws Exception {
        String jars = Stream.of(System.getProperty("java.class.path").split(":")).filter(jar -> jar.contains("/netty-"))
                .reduce(ProviderJars.directory(directory.resolve("lib-ext"), "3.9.7").toString(), (all, jar) -> all + ":" + jar);
        try (TlsServer server = new TlsServer(directory, "pem", options -> options.set("authProviderPath", jars)
                .set("authProvider.unit", UnitProvider.class.getName()).set("ssl.authProvider", "unit")
                .jvmFlag("-Djdk.tls.rejectClientInitiatedRenegotiation=false")
                .set("nio.sessionlessCnxnTimeout", "600000")
                .set("ssl.sslProvider", "JDK").set("ssl.clientHostnameVerification", "true"))) {
            AtomicReference<X509Bundle> key = new AtomicReference<>(server.keys.server());
            try (SSLSocket socket = connect(server, key)) {
                socket.startHandshake();
                key.set(server.keys.client("CN=elsewhere,OU=sales"));
                socket.getSession().invalidate();
                CountDownLatch shaken = new CountDownLatch(1);
                socket.addHandshakeCompletedListener(event -> shaken.countDown());
                socket.startHandshake();
                socket.setSoTimeout(100);
                Await.until("the second handshake", () -> {
                    assertThrows(SocketTimeoutException.class, socket.getInputStream()::read); // reading drives it
                    return shaken.getCount() == 0;
                });
                socket.setSoTimeout(ServerExtension.SESSION_TIMEOUT_MILLIS);
                socket.getOutputStream().write(ByteBuffer.allocate(48).putInt(44).putInt(28, 16).array()); // asks for a session
                assertEquals(-1, socket.getInputStream().read(), "it has got a session");
            }
        }
    }

    /** Shows whatever {@code key} holds when it is asked. */
    private static SSLSocket connect(TlsServer server, AtomicReference<X509Bundle> key) throws Exception {
        KeyManager keys = (KeyManager) Proxy.newProxyInstance(null, new Class<?>[] {X509KeyManager.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "getPrivateKey" -> key.get().getKeyPair().getPrivate();
                    case "getCertificateChain" -> key.get().getCertificatePath();
                    default -> "key";
                });
        SSLContext context = SSLContext.getInstance("TLSv1.2");
        context.init(new KeyManager[] {keys}, new TrustManager[] {server.keys.authority().toTrustManager()}, null);
        return (SSLSocket) context.getSocketFactory().createSocket(ServerProcess.HOST, server.securePort);
    }
}

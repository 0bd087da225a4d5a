package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.servers.Command;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.EnsembleProcesses.Kind;
import org.lockstep.compat.servers.EnsembleProcesses.Place;
import org.lockstep.compat.servers.FastStart;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.server.tls.ServerStores;
import org.lockstep.server.tls.ToolTls;
import org.lockstep.wire.door.FreePorts;

/** In the same JVM, no port accepts a cipher suite or a certificate that ZooKeeper's refuses. */
@NullMarked
@Tag("slow")
class TlsPolicyTest {
    private static final String USUAL = "jdk.tls.disabledAlgorithms=SSLv3, TLSv1, TLSv1.1, RC4, DES, MD5withRSA,"
            + " DH keySize < 1024, EC keySize < 224, 3DES_EDE_CBC, anon, NULL, ECDH";
    private static final String FIPS = """
            security.provider.1=org.bouncycastle.jcajce.provider.BouncyCastleFipsProvider
            security.provider.2=org.bouncycastle.jsse.provider.BouncyCastleJsseProvider fips:BCFIPS
            security.provider.3=SUN
            security.provider.4=
            ssl.KeyManagerFactory.algorithm=PKIX
            """;
    private static final String AES_256 = "TLS_AES_256_GCM_SHA384";
    private static final String CHACHA = "TLS_CHACHA20_POLY1305_SHA256";
    private static final String ECDHE_AES_256 = "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384";
    private static final List<String> SUITES = List.of(
            AES_256,
            CHACHA,
            ECDHE_AES_256,
            "TLS_AES_128_GCM_SHA256",
            "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA",
            "TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA",
            "TLS_RSA_WITH_AES_128_GCM_SHA256",
            "TLS_RSA_WITH_AES_128_CBC_SHA",
            "TLS_RSA_WITH_AES_256_CBC_SHA");
    private static final int TIMEOUT_MILLIS = 60_000;

    private enum Port {
        CLIENT,
        PEER,
        ADMIN
    }

    @TempDir
    Path directory;

    private TlsKeys keys;
    private Path keyStore;
    private Path trustStore;
    private SSLContext client;

    @BeforeEach
    void makeKeys() throws Exception {
        keys = new TlsKeys(directory.resolve("keys"));
        X509Bundle server = keys.server();
        keyStore = keys.keyFile("server", server, "jks");
        trustStore = keys.trustFile("jks");
        client = presenting(server);
    }

    @Tag("release")
    @Test
    void boringSslServesTheUsualPolicy() throws Exception {
        Consumer<ServerOptions> jvm = options -> options.jvmFlag(policyFlag(USUAL));
        try (EnsembleProcesses apache = start(Kind.APACHE, 1, jvm);
                EnsembleProcesses lockstep = start(Kind.LOCKSTEP, 1, jvm)) {
            Map<Port, Set<String>> allowed = accepted(apache);
            allowed.get(Port.CLIENT).add(CHACHA); // the JVM allows it, and only Netty's defaults leave it out
            assertAcceptsOnly(allowed, lockstep);
            assertOnEveryPort(lockstep, "using BoringSSL, because it can enforce the JVM's TLS policy");
            commandsObeyTheirClientProperties(lockstep);
            commandsObeyTheirJvm(lockstep);
        }
    }

    private void commandsObeyTheirClientProperties(EnsembleProcesses lockstep) throws Exception {
        InetSocketAddress address = new InetSocketAddress(ServerProcess.HOST, port(lockstep, Port.CLIENT));
        Path file = clientProperties("ciphersuites=" + AES_256 + "," + ECDHE_AES_256, "enabledProtocols=TLSv1.2");
        ToolTls tls = ToolTls.of(Map.of(ToolTls.VARIABLE, file.toString()), ServerStores.NONE);
        try (SSLSocket socket = tls.connect(address, false, TIMEOUT_MILLIS)) {
            assertEquals(ECDHE_AES_256, socket.getSession().getCipherSuite());
        }
        clientProperties("ciphersuites=TLS_NONE");
        ToolTls wrong = ToolTls.of(Map.of(ToolTls.VARIABLE, file.toString()), ServerStores.NONE);
        String error =
                assertThrows(ToolTls.Failure.class, () -> wrong.context(false)).toString();
        assertTrue(error.contains("ciphersuites=TLS_NONE lists nothing that this JVM allows"), error);
    }

    private void commandsObeyTheirJvm(EnsembleProcesses lockstep) throws Exception {
        // The authority signs with that algorithm. The handshake itself does not need it.
        List<String> command = FastStart.ofTestClasses()
                .command(List.of(policyFlag(USUAL + ", SHA256withECDSA")), "org.lockstep.cli.Lockstep");
        String error =
                assertThrows(IOException.class, () -> status(command, lockstep)).toString();
        assertTrue(error.matches("(?s).*is not trusted.*SHA256withECDSA.*"), error);
    }

    @Test
    void disabledSuitesAndKeySizesAreRefused() throws Exception {
        String policy = USUAL + ", AES_128_CBC, AES_256_CBC, AES_128_GCM, CHACHA20_POLY1305, TLS_AES_128_GCM_SHA256, "
                + CHACHA + ", RSA keySize < 2048";
        Consumer<ServerOptions> jvm = options -> options.jvmFlag(policyFlag(policy));
        // With this setting, Lockstep still checks a peer's certificate, in a second way.
        Consumer<ServerOptions> anyUsage = options -> options.set("ssl.quorum.clientAuth", "want");
        try (EnsembleProcesses apache = start(Kind.APACHE, 1, jvm);
                EnsembleProcesses lockstep = start(Kind.LOCKSTEP, 1, jvm.andThen(anyUsage))) {
            Map<Port, Set<String>> allowed = accepted(apache);
            assertEquals(Set.of(AES_256, ECDHE_AES_256), allowed.get(Port.CLIENT));
            assertAcceptsOnly(allowed, lockstep);
            assertOnEveryPort(lockstep, "using the JDK, because BoringSSL cannot enforce \"AES_128_CBC\"");

            SSLContext weak = presenting(withSmallKey());
            for (Port port : Port.values()) {
                assertFalse(accepts(weak, port(apache, port), ECDHE_AES_256), port.name());
                assertFalse(accepts(weak, port(lockstep, port), ECDHE_AES_256), port.name());
            }
        }
    }

    private X509Bundle withSmallKey() throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(1024);
        return new CertificateBuilder()
                .subject("CN=small")
                .addSanIpAddress(ServerProcess.HOST)
                .rsa2048()
                .keyPair(generator.generateKeyPair())
                .buildIssuedBy(keys.authority());
    }

    @Tag("release")
    @Test
    void bouncyCastlesFipsProvidersDoAllTls() throws Exception {
        List<String> flags = List.of(
                policyFlag(FIPS + USUAL), "-Dorg.bouncycastle.fips.approved_only=true", "-XX:TieredStopAtLevel=1");
        String classPath = fipsClassPath();
        keyStore = keys.keyFile("server", keys.server(), "bcfks");
        trustStore = keys.trustFile("bcfks");
        Consumer<ServerOptions> jvm = options -> {
            flags.forEach(options::jvmFlag);
            options.classPath(classPath).plainStart();
        };
        try (EnsembleProcesses apache = start(Kind.APACHE, 1, jvm);
                EnsembleProcesses lockstep = start(Kind.LOCKSTEP, 2, jvm)) {
            Map<Port, Set<String>> allowed = accepted(apache);
            assertFalse(allowed.get(Port.CLIENT).contains(CHACHA));
            assertAcceptsOnly(allowed, lockstep);
            assertOnEveryPort(
                    lockstep,
                    "using the JDK's provider BCJSSE, because BoringSSL would bypass the security provider BCFIPS");

            List<String> command = new ArrayList<>(flags);
            command.add(
                    0, Path.of(System.getProperty("java.home"), "bin", "java").toString());
            command.addAll(List.of("-cp", classPath, "org.lockstep.cli.Lockstep"));
            String status = status(command, lockstep);
            assertTrue(status.contains("2 of 2 voters are serving"), status);
        }
    }

    /** The FIPS jars have the same packages as Bouncy Castle's usual ones, which make the tests' certificates. */
    private static String fipsClassPath() {
        return Stream.concat(
                        Stream.of(Path.of("target", "fips").toAbsolutePath() + "/*"),
                        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                                .filter(entry -> !entry.contains("bouncycastle")))
                .collect(Collectors.joining(File.pathSeparator));
    }

    private String status(List<String> lockstepCommand, EnsembleProcesses ensemble) throws IOException {
        List<String> command = new ArrayList<>(List.of("env", ToolTls.VARIABLE + "=" + clientProperties()));
        command.addAll(lockstepCommand);
        String servers = ensemble.options().stream()
                .map(options -> ServerProcess.HOST + ":" + options.config().getProperty("secureClientPort"))
                .collect(Collectors.joining(","));
        command.addAll(List.of("status", "--server", servers));
        return Command.slowOutput(command.toArray(String[]::new));
    }

    private Path clientProperties(String... more) throws IOException {
        Stream<String> stores = stores().entrySet().stream().map(entry -> entry.getKey() + "=" + entry.getValue());
        return Files.write(
                directory.resolve("client.properties"),
                Stream.concat(stores, Stream.of(more))
                        .map(line -> "zookeeper.ssl." + line)
                        .toList());
    }

    private Map<String, String> stores() {
        return Map.of(
                "keyStore.location",
                keyStore.toString(),
                "keyStore.password",
                TlsKeys.PASSWORD,
                "trustStore.location",
                trustStore.toString(),
                "trustStore.password",
                TlsKeys.PASSWORD);
    }

    private String policyFlag(String properties) {
        try {
            return "-Djava.security.properties="
                    + Files.writeString(Files.createTempFile(directory, "java", ".security"), properties);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private EnsembleProcesses start(Kind kind, int size, Consumer<ServerOptions> jvm) throws IOException {
        Path own = Files.createDirectories(directory.resolve(kind.name()));
        return new EnsembleProcesses(kind, size, Place.LOOPBACK, own, options -> {
                    options.patient()
                            .heapMegabytes(256)
                            .adminPort(FreePorts.next())
                            .set("standaloneEnabled", "false")
                            .set("serverCnxnFactory", "org.apache.zookeeper.server.NettyServerCnxnFactory")
                            .set("secureClientPort", Integer.toString(FreePorts.next()))
                            .set("secureClientPortAddress", ServerProcess.HOST)
                            .set("sslQuorum", "true")
                            .set("ssl.quorum.enabledProtocols", "TLSv1.3,TLSv1.2")
                            .set("admin.forceHttps", "true")
                            .set("admin.needClientAuth", "true");
                    stores().forEach((key, value) ->
                            options.set("ssl." + key, value).set("ssl.quorum." + key, value));
                    jvm.accept(options);
                })
                .start();
    }

    private static int port(EnsembleProcesses ensemble, Port port) {
        Properties config = ensemble.options().get(0).config();
        return Integer.parseInt(
                switch (port) {
                    case CLIENT -> config.getProperty("secureClientPort");
                    case PEER -> config.getProperty("server.1").split(":")[1];
                    case ADMIN -> config.getProperty("admin.serverPort");
                });
    }

    private void assertAcceptsOnly(Map<Port, Set<String>> allowed, EnsembleProcesses lockstep) throws Exception {
        accepted(lockstep).forEach((port, suites) -> {
            assertTrue(suites.containsAll(Set.of(AES_256, ECDHE_AES_256)), port + " accepts only " + suites);
            suites.removeAll(allowed.get(port));
            assertEquals(Set.of(), suites, port + " accepts more than ZooKeeper's " + allowed.get(port));
        });
    }

    private static void assertOnEveryPort(EnsembleProcesses lockstep, String logged) throws IOException {
        String log = lockstep.server(0).log();
        assertEquals(
                Port.values().length,
                log.lines().filter(line -> line.contains(logged)).count(),
                log);
    }

    private Map<Port, Set<String>> accepted(EnsembleProcesses ensemble) throws Exception {
        Map<Port, Set<String>> accepted = new EnumMap<>(Port.class);
        for (Port port : Port.values()) {
            Await.until(port + " listens", () -> listens(port(ensemble, port)));
            accepted.put(port, new TreeSet<>());
            for (String suite : SUITES) {
                if (accepts(client, port(ensemble, port), suite)) {
                    accepted.get(port).add(suite);
                }
            }
        }
        return accepted;
    }

    private boolean listens(int port) throws IOException {
        try {
            accepts(client, port, AES_256);
            return true;
        } catch (ConnectException notYet) {
            return false;
        }
    }

    private static boolean accepts(SSLContext context, int port, String suite) throws IOException {
        try (SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(ServerProcess.HOST, port)) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.setEnabledCipherSuites(new String[] {suite});
            try {
                socket.startHandshake();
                socket.getSession().invalidate();
                return true;
            } catch (SocketTimeoutException e) {
                throw e;
            } catch (IOException refused) {
                return false;
            }
        }
    }

    private SSLContext presenting(X509Bundle key) throws Exception {
        return ((JdkSslContext) SslContextBuilder.forClient()
                        .sslProvider(SslProvider.JDK)
                        .keyManager(key.toKeyManagerFactory())
                        .trustManager(keys.authority().getCertificate())
                        .build())
                .context();
    }
}

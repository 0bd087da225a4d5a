package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.lockstep.compat.admin.ScriptRunner;
import org.lockstep.server.LockstepServer;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.state.acl.DigestAuth;
import org.lockstep.wire.door.FreePorts;

/**
 * Three servers that accept only TLS on every port. The first is started by the scripts and has the admin server; the
 * others are embedded. Their certificate names 127.0.0.1, but not localhost.
 */
final class TlsOnlyEnsemble {
    static final String SUPER = "super:secret";

    final TlsKeys keys;
    final int adminPort = FreePorts.next();
    final Path conf;
    final Path passwordFile;
    final Path serverKey;
    final Path clientKey;
    final Path trustStore;
    private final Path directory;
    private final int[] ports = {0, FreePorts.next(), FreePorts.next(), FreePorts.next()};
    private final List<LockstepServer> embedded = new ArrayList<>();

    TlsOnlyEnsemble(Path directory) throws Exception {
        this.directory = directory;
        keys = new TlsKeys(directory.resolve("keys"));
        X509Bundle certificate = new CertificateBuilder()
                .subject("CN=server")
                .addSanIpAddress("127.0.0.1")
                .ecp256()
                .buildIssuedBy(keys.authority());
        serverKey = keys.keyFile("server", certificate, "pem");
        clientKey = keys.keyFile("operator", keys.client("CN=operator"), "pem");
        trustStore = keys.trustFile("pem");
        conf = Files.createDirectory(directory.resolve("conf"));
        passwordFile = Files.writeString(directory.resolve("password"), "secret\n");
        Files.setPosixFilePermissions(passwordFile, PosixFilePermissions.fromString("rw-------"));
    }

    void start(String clientAuth) throws Exception {
        Properties shared = new Properties();
        shared.putAll(Map.of("sslQuorum", "true", "ssl.clientAuth", clientAuth, "reconfigEnabled", "true"));
        // The test checks what doctor says of a member, and follows its log with a backup.
        shared.putAll(Map.of("lagTimeout", "off", "failureTimeout", "6000", "slowTimeout", "30000"));
        shared.putAll(Map.of("heartbeatMillis", "125", "4lw.commands.whitelist", "srvr"));
        shared.put(
                "DigestAuthenticationProvider.superDigest",
                DigestAuth.idOf(SUPER.getBytes(StandardCharsets.UTF_8), "SHA1"));
        for (String prefix : List.of("ssl.", "ssl.quorum.")) {
            shared.put(prefix + "keyStore.location", serverKey.toString());
            shared.put(prefix + "trustStore.location", trustStore.toString());
        }
        for (int id = 1; id <= 3; id++) {
            shared.put("server." + id, "127.0.0.1:" + FreePorts.next() + ":" + FreePorts.next() + ";;" + address(id));
        }
        for (int id = 3; id >= 1; id--) {
            Path data = Files.createDirectory(directory.resolve("data" + id));
            Files.writeString(data.resolve("myid"), Integer.toString(id));
            Properties own = (Properties) shared.clone();
            own.put("dataDir", data.toString());
            if (id > 1) {
                embedded.add(LockstepServer.start(ServerConfig.of(own), (what, cause) -> {}));
            } else {
                startByScript(own);
            }
        }
    }

    private void startByScript(Properties settings) throws Exception {
        settings.putAll(Map.of("admin.forceHttps", "true", "admin.serverAddress", "localhost"));
        settings.put("admin.serverPort", Integer.toString(adminPort));
        try (Writer out = Files.newBufferedWriter(conf.resolve("zoo.cfg"))) {
            for (String key : settings.stringPropertyNames()) {
                out.write(key + "=" + settings.getProperty(key) + "\n");
            }
        }
        Files.copy(Path.of("../conf/logback.xml"), conf.resolve("logback.xml")); // reload reads the log
        ScriptRunner.Run started = onServerHost("lockstep").run("server", "start");
        assertEquals(0, started.code(), started.toString());
    }

    String address(int id) {
        return "127.0.0.1:" + ports[id];
    }

    /** Runs a script with the first server's zoo.cfg at hand. */
    ScriptRunner onServerHost(String script) throws Exception {
        return new ScriptRunner(directory, script).environment("ZOOCFGDIR", conf.toString());
    }

    /** Runs a script without a zoo.cfg. */
    ScriptRunner elsewhere(String script) throws Exception {
        Path empty = Files.createDirectories(directory.resolve("elsewhere"));
        return new ScriptRunner(directory, script).environment("ZOOCFGDIR", empty.toString());
    }

    /** A session of the super user with the first server. */
    ZooKeeper connect() throws Exception {
        ZKClientConfig config = new ZKClientConfig();
        config.setProperty("zookeeper.client.secure", "true");
        config.setProperty("zookeeper.clientCnxnSocket", "org.apache.zookeeper.ClientCnxnSocketNetty");
        config.setProperty("zookeeper.ssl.trustStore.location", trustStore.toString());
        config.setProperty("zookeeper.ssl.keyStore.location", clientKey.toString());
        config.setProperty("zookeeper.sasl.client", "false"); // or the client would expect the name localhost
        CountDownLatch connected = new CountDownLatch(1);
        ZooKeeper client = new ZooKeeper(
                address(1),
                ServerExtension.SESSION_TIMEOUT_MILLIS,
                event -> {
                    if (event.getState() == KeeperState.SyncConnected) {
                        connected.countDown();
                    }
                },
                config);
        Await.open("a session over TLS", connected);
        client.addAuthInfo("digest", SUPER.getBytes(StandardCharsets.UTF_8));
        return client;
    }

    void stop() throws Exception {
        ScriptRunner.Run stopped = onServerHost("zkServer.sh").run("stop");
        embedded.forEach(LockstepServer::close);
        assertEquals(0, stopped.code(), stopped.toString());
    }
}

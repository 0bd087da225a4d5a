package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.directory.DirectoryReplacement;
import org.lockstep.zkfiles.ZooKeeperData;

/** Three servers that speak TLS with each other, come to do so while they serve, and take no stranger for one of them. */
@Tag("slow")
class PeerTlsTest {
    private static final int SIZE = 3;

    @TempDir
    Path directory;
    private TlsKeys keys;

    @BeforeEach
    void makeKeys() throws Exception {
        keys = new TlsKeys(directory.resolve("keys"));
    }

    private EnsembleProcesses ensemble() throws IOException {
        return new EnsembleProcesses(SIZE, directory, each -> {
            InProcessServer.embed(each).patient()
                    .jvmFlag("-Dio.netty.leakDetection.level=paranoid");
        });
    }

    private void giveKey(ServerOptions server, X509Bundle key) throws Exception {
        server.set("ssl.quorum.keyStore.location", keys.keyFile("server-" + server.serverId(), key, "pem").toString())
                .set("ssl.quorum.trustStore.location", keys.trustFile("pem").toString());
    }

    /** The three rounds of TLS and of SASL (docs/reference/security.md) in one: clients notice nothing but lost connections. */
    @Tag("release")
    @Test
    void anEnsembleGoesOverToTlsAndSaslWhileItServes() throws Exception {
        Path jaas = Files.writeString(directory.resolve("jaas.conf"), """
                QuorumServer { %1$s required user_server="well kept"; };
                QuorumLearner { %1$s required username="server" password="well kept"; };
                """.formatted("org.apache.zookeeper.server.auth.DigestLoginModule"));
        try (EnsembleProcesses ensemble = ensemble().start();
                AcknowledgedWrites writes = new AcknowledgedWrites(ensemble.connectString())) {
            for (ServerOptions each : ensemble.options()) {
                giveKey(each, keys.server());
                each.jvmFlag("-Djava.security.auth.login.config=" + jaas);
            }
            writes.acrossRestarts(ensemble, Map.of("portUnification", "true", "quorum.auth.enableSasl", "true"), 0, 1, 2);
            writes.acrossRestarts(ensemble, Map.of("sslQuorum", "true", "quorum.auth.learnerRequireSasl", "true"), 0, 1, 2);
            writes.acrossRestarts(ensemble, Map.of("portUnification", "false", "quorum.auth.serverRequireSasl", "true"), 0, 1, 2);
            assertTrue(writes.stop() > 0);
            ZooKeeper client = writes.client();
            assertEquals(List.of(), writes.missing(client), "acknowledged and not there");
            for (int i = 0; i < SIZE; i++) {
                String log = Files.readString(ensemble.server(i).logFile());
                for (String guard : List.of("TLS", "SASL")) { // behind a semicolon it would say who may come without
                    assertTrue(log.lines().anyMatch(line -> line.matches(".*" + guard + " between servers enabled, using [^;]*")), log);
                }
                assertFalse(log.contains("LEAK"), log);
            }
        }
    }

    /** Such a server asks its peers whether they have data before it has set up TLS or SASL. */
    @Tag("release")
    @ParameterizedTest
    @ValueSource(strings = {"sslQuorum", "quorum.auth.enableSasl quorum.auth.learnerRequireSasl quorum.auth.serverRequireSasl"})
    void aServerWithOnlyASnapshotFindsItsPeers(String guards) throws Exception {
        Path jaas = Files.writeString(directory.resolve("jaas.conf"), """
                QuorumServer { %1$s required user_server="well kept"; };
                QuorumLearner { %1$s required username="server" password="well kept"; };
                """.formatted("org.apache.zookeeper.server.auth.DigestLoginModule"));
        try (EnsembleProcesses ensemble = ensemble()) {
            for (ServerOptions each : ensemble.options()) {
                giveKey(each, keys.server());
                each.jvmFlag("-Djava.security.auth.login.config=" + jaas);
                List.of(guards.split(" ")).forEach(guard -> each.set(guard, "true"));
            }
            Path dataDir = ensemble.start().server(0).dataDir();
            ensemble.server(0).stop();
            assertTrue(ZooKeeperData.endsWithOwnSnapshot(dataDir, dataDir));
            DirectoryReplacement.deleteTree(dataDir.resolve("lockstep-3"));
            ensemble.server(0).start(Duration.ofSeconds(60));
        }
    }

    @Test
    void whoProvesNothingIsNoServerOfTheEnsemble() throws Exception {
        try (EnsembleProcesses ensemble = ensemble()) {
            for (ServerOptions each : ensemble.options()) {
                giveKey(each, keys.server());
                each.set("sslQuorum", "true").set("bootstrap.expect", "2");
            }
            // Somebody else vouches for it.
            keys.keyFile("server-3", new TlsKeys(directory.resolve("strangers")).server(), "pem");
            ensemble.launch();
            Await.view(ensemble.server(0), "1,2");
            Await.logged(ensemble.server(0), "TLS handshake failed");
            // The right authority, but it is the key of another machine. It is read without a restart.
            keys.keyFile("server-3", keys.client("CN=elsewhere.example.org"), "pem");
            Await.logged(ensemble.server(0), "elsewhere.example.org) does not match 127.0.0.1");
            assertTrue(ensemble.server(0).word("srvr").matches("(?s).*members (1,2|2,1);.*"));
            keys.keyFile("server-3", keys.server(), "pem");
            Await.view(ensemble.server(0), "1,2,3");
        }
    }
}

package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.RevocationServer;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.compat.providers.OwnKeys;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;

/** What the {@code ssl.quorum.} keys do between servers. */
@Tag("slow")
@Tag("release")
class PeerTlsOptionsTest {
    @TempDir
    Path directory;

    private EnsembleProcesses ensemble(int size) throws IOException {
        return new EnsembleProcesses(size, directory, each -> each.patient().heapMegabytes(192)
                .jvmFlag("-XX:+UseSerialGC").jvmFlag("-XX:TieredStopAtLevel=1").set("sslQuorum", "true"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aClassOfTheUsersHasTheKeys(boolean checksHosts) throws Exception {
        TlsKeys keys = new TlsKeys(directory.resolve("keys"));
        Path key = keys.keyFile("server", checksHosts ? keys.server() : keys.client("CN=elsewhere"), "pem");
        try (EnsembleProcesses ensemble = ensemble(2)) {
            for (ServerOptions each : ensemble.options()) {
                each.set("ssl.quorum.context.supplier.class", OwnKeys.class.getName()).set("own.key", key.toString())
                        .set("own.trust", keys.trustFile("pem").toString())
                        .set("ssl.quorum.hostnameVerification", Boolean.toString(checksHosts));
            }
            ensemble.launch();
            Await.view(ensemble.server(0), "1,2");
        }
    }

    @Test
    void aReloadWhoseKeysForServersAreRefusedLeavesThoseForClients() throws Exception {
        TlsKeys keys = new TlsKeys(directory.resolve("keys"));
        Path forServers = keys.keyFile("peer", keys.server(), "pem");
        X509Bundle first = keys.server();
        Path forClients = keys.keyFile("door", first, "pem");
        try (EnsembleProcesses ensemble = ensemble(2)) {
            for (ServerOptions each : ensemble.options()) {
                each.heedingHangup().set("ssl.quorum.keyStore.location", forServers.toString()).set("client.certReload", "false")
                        .set("ssl.quorum.trustStore.location", keys.trustFile("pem").toString()).set("ssl.clientAuth", "none")
                        .set("client.portUnification", "true").set("ssl.keyStore.location", forClients.toString());
            }
            ensemble.launch();
            Await.view(ensemble.server(0), "1,2");
            keys.keyFile("door", keys.server(), "pem");
            Files.writeString(forServers, "no key");
            ServerProcess server = ensemble.server(0);
            new ProcessBuilder("sh", "-c", "kill -HUP " + server.pid()).start().waitFor();
            Await.logged(ensemble.server(0), "Configuration refused");

            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {keys.authority().toTrustManager()}, null);
            try (SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(server.host(), server.port())) {
                assertEquals(first.getCertificate(), socket.getSession().getPeerCertificates()[0]);
            }
        }
    }

    @Test
    void aServerLosesItsConnectionsWhenItsAuthorityIsRemoved() throws Exception {
        TlsKeys keys = new TlsKeys(directory.resolve("keys"));
        TlsKeys retired = new TlsKeys(directory.resolve("retired"));
        Path trusted = Files.writeString(directory.resolve("trusted.pem"),
                keys.authority().getCertificatePEM() + retired.authority().getCertificatePEM());
        try (EnsembleProcesses ensemble = ensemble(2)) {
            for (ServerOptions each : ensemble.options()) {
                TlsKeys issuer = each.serverId() == 1 ? keys : retired;
                InProcessServer.embed(each).set("ssl.quorum.trustStore.location", trusted.toString())
                        .set("ssl.quorum.keyStore.location", issuer.keyFile("server", issuer.server(), "pem").toString());
            }
            ensemble.launch();
            Await.view(ensemble.server(0), "1,2");

            Files.move(keys.trustFile("pem"), trusted, StandardCopyOption.ATOMIC_MOVE);

            Await.until("the loss of the majority", () -> !ensemble.server(0).word("srvr").contains("Mode: "));
        }
    }

    @Test
    void aServerWhoseCertificateWasRevokedStaysOut() throws Exception {
        TlsKeys keys = new TlsKeys(directory.resolve("keys"));
        RevocationServer lists = RevocationServer.getInstance();
        lists.register(keys.authority());
        try (EnsembleProcesses ensemble = ensemble(3)) {
            for (ServerOptions each : ensemble.options()) {
                X509Bundle key = new CertificateBuilder().subject("CN=server").addSanIpAddress("127.0.0.1").ecp256()
                        .addCrlDistributionPoint(lists.getCrlUri(keys.authority())).buildIssuedBy(keys.authority());
                if (each.serverId() == 3) {
                    lists.revoke(key, Instant.now());
                }
                each.set("ssl.quorum.keyStore.location", keys.keyFile("server-" + each.serverId(), key, "pem").toString())
                        .set("ssl.quorum.trustStore.location", keys.trustFile("pem").toString())
                        .set("ssl.quorum.crl", "true").set("bootstrap.expect", "2");
            }
            ensemble.launch();
            Await.view(ensemble.server(0), "1,2");
            Await.logged(ensemble.server(0), "TLS handshake failed");
            assertTrue(ensemble.server(0).word("srvr").matches("(?s).*members (1,2|2,1);.*"));
        }
    }
}

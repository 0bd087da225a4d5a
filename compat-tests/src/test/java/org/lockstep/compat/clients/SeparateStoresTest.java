package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.lockstep.compat.servers.ServerProcess.HOST;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.servers.EnsembleProcesses;

/** ZooKeeper 3.10's stores for the two ends of a connection. */
@Tag("slow")
class SeparateStoresTest {
    @TempDir
    Path directory;

    /** Each CA signs for one end only, so the servers meet only if both ends use their own stores. */
    @Test
    void eachEndIsVerifiedByItsOwnCa() throws Exception {
        TlsKeys accepting = new TlsKeys(directory.resolve("accepting"));
        TlsKeys dialing = new TlsKeys(directory.resolve("dialing"));
        String acceptingKey =
                accepting.keyFile("key", accepting.server(), "pem").toString();
        String dialingKey = dialing.keyFile("key", dialing.server(), "pem").toString();
        String acceptingCa = accepting.trustFile("pem").toString();
        String dialingCa = dialing.trustFile("pem").toString();
        try (EnsembleProcesses ensemble = new EnsembleProcesses(
                2,
                directory,
                each -> InProcessServer.embed(each)
                        .patient()
                        .set("sslQuorum", "true")
                        .set("ssl.quorum.keyStore.location", acceptingKey)
                        .set("ssl.quorum.trustStore.location", acceptingCa)
                        .set("ssl.quorum.client.keyStore.location", dialingKey)
                        .set("ssl.quorum.server.trustStore.location", dialingCa)
                        .set("client.portUnification", "true")
                        .set("ssl.keyStore.location", acceptingKey)
                        .set("ssl.trustStore.location", acceptingCa)
                        .set("ssl.server.trustStore.location", dialingCa))) {
            ensemble.launch();
            Await.view(ensemble.server(0), "1,2");

            int port = ensemble.server(0).port();
            assertEquals("imok", askRuok(port, dialing, accepting));
            assertThrows(IOException.class, () -> askRuok(port, accepting, accepting));
        }
    }

    private static String askRuok(int port, TlsKeys clientsCa, TlsKeys serversCa) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                clientsCa.client("CN=app").toKeyManagerFactory().getKeyManagers(),
                new TrustManager[] {serversCa.authority().toTrustManager()},
                null);
        try (Socket socket = context.getSocketFactory().createSocket(HOST, port)) {
            socket.getOutputStream().write("ruok".getBytes(StandardCharsets.US_ASCII));
            byte[] answer = socket.getInputStream().readNBytes(4);
            if (answer.length == 0) {
                throw new IOException("closed without an answer");
            }
            return new String(answer, StandardCharsets.US_ASCII);
        }
    }
}

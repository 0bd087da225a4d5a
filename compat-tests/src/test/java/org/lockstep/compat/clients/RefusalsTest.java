package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.wire.door.FreePorts;

/** What is refused has the same name in the log, in {@code mntr} and for Prometheus. */
@Tag("slow")
class RefusalsTest {
    private static final int TIMEOUT_MILLIS = 40_000;

    private int metricsPort;

    private interface Deed {
        void by(RawClient client) throws IOException;
    }

    @Test
    void eachKindIsCountedAndToldOnce(@TempDir Path directory) throws Exception {
        metricsPort = FreePorts.next();
        ServerOptions options = new ServerOptions(directory).heapMegabytes(128).logLevel("INFO")
                .set("metricsProvider.className", "org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider")
                .set("metricsProvider.httpHost", ServerProcess.HOST).set("metricsProvider.httpPort", "" + metricsPort);
        try (ServerProcess server = new LockstepProcess(options).start(); RawClient owner = new RawClient(server)) {
            long sessionId = owner.handshake(0, TIMEOUT_MILLIS, 0, new byte[16]).getSessionId();
            check(server, "lockstep_refused_frame_size_total", client -> client.write(new byte[] {1, 0, 0, 0}));
            check(server, "lockstep_refused_malformed_total", client -> client.write(RawClient.framed(new byte[3])));
            check(server, "lockstep_refused_session_password_total",
                    client -> client.handshake(0, TIMEOUT_MILLIS, sessionId, new byte[16]));
            check(server, "lockstep_refused_client_ahead_total", client ->
                    assertThrows(IOException.class, () -> client.handshake(Long.MAX_VALUE, TIMEOUT_MILLIS, 0, new byte[16])));
            long dropped = count(server, "connection_drop_count");
            new RawClient(server).close();
            Await.until("the drop is counted", () -> count(server, "connection_drop_count") == dropped + 1);
            assertLogged(server, session(sessionId) + ", connect): wrong session password");
            assertLogged(server, "(no session, connect): it has seen zxid");
            assertNamed(server, "setWatches): the request length of 1280000 bytes", 1_280_000, OpCode.setWatches);
            assertNamed(server, "unknown): unknown request type 77", 8, 77);
            assertNamed(server, "auth) failed", 8, OpCode.auth);
        }
    }

    /** Sends the length and the header of a request. */
    private static void assertNamed(ServerProcess server, String end, int length, int opcode) throws Exception {
        try (RawClient client = new RawClient(server)) {
            long sessionId = client.handshake(0, TIMEOUT_MILLIS, 0, new byte[16]).getSessionId();
            client.write(ByteBuffer.allocate(12).putInt(length).putInt(1).putInt(opcode).array());
            assertLogged(server, session(sessionId) + ", " + end);
        }
    }

    private static String session(long id) {
        return "(session 0x" + Long.toHexString(id);
    }

    private static void assertLogged(ServerProcess server, String text) throws Exception {
        Await.until(text, () -> Files.readString(server.logFile()).contains(text));
    }

    private void check(ServerProcess server, String name, Deed deed) throws Exception {
        assertEquals(0, count(server, name), name);
        try (RawClient client = new RawClient(server)) {
            deed.by(client);
            assertTrue(client.isClosedByServer(), name);
        }
        assertEquals(1, count(server, name), name);
        assertEquals(1, Files.readAllLines(server.logFile()).stream().filter(line -> line.endsWith("[" + name + "]")).count());
        Await.until(name + " for Prometheus", () -> {
            try (InputStream page = URI.create("http://" + server.host() + ":" + metricsPort + "/metrics").toURL().openStream()) {
                return new String(page.readAllBytes(), StandardCharsets.UTF_8).contains("\n" + name + " 1");
            }
        });
    }

    static long count(ServerProcess server, String name) throws IOException {
        return Long.parseLong(server.mntr().get("zk_" + name));
    }
}

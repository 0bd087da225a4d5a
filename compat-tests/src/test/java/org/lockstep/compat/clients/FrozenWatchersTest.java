package org.lockstep.compat.clients;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.compat.servers.ServerProcess.HOST;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import javax.net.SocketFactory;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.SetDataRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.wire.FrameSocket;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.door.FreePorts;

/** Watchers stop reading, and then get tiny events one at a time. Their budget is compared with the JVM's count. */
@Tag("slow")
@Tag("release")
class FrozenWatchersTest {
    private static final int WATCHERS = 60;
    private static final int LATER_WATCHERS = 40;
    private static final int TIMEOUT_MILLIS = 300_000;
    private static final String LONG_PATH = "/" + "x".repeat(15_000);
    private static final String MEDIUM_PATH = "/" + "x".repeat(8300);
    private static final String SHORT_PATH = "/an-instance-of-a-service";
    private static final String OUTPUT = "lockstep_memory_output_bytes";
    private static final String DISCONNECTED = "lockstep_refused_unread_output_total";
    private static final String DIRECT = "jvm_buffer_pool_used_bytes{pool=\"direct\"";

    private final int metricsPort = FreePorts.next();
    private TlsServer server;
    private RawClient writer;

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void theyAreDisconnectedBeforeMemoryRunsOut(@TempDir Path directory) throws Exception {
        freezeWatchers(false, directory);
    }

    @Test
    void theSameHoldsWithTls(@TempDir Path directory) throws Exception {
        freezeWatchers(true, directory);
    }

    private void freezeWatchers(boolean tls, Path directory) throws Exception {
        server = new TlsServer(directory, "pem", this::configure);
        Await.until("metrics", () -> server.process.log().contains("metricsProvider.httpPort: listening"));
        SocketFactory sockets = tls ? server.keys.sockets() : SocketFactory.getDefault();
        int port = tls ? server.securePort : server.process.port();
        writer = watchEverything(sockets, port); // it reads its events, and so cannot outrun the I/O thread
        writer.call(OpCode.CREATE, new CreateRequest(LONG_PATH, null, OPEN_ACL_UNSAFE, 0));
        writer.call(OpCode.CREATE, new CreateRequest(SHORT_PATH, null, OPEN_ACL_UNSAFE, 0));
        RawClient late = watchEverything(sockets, port);
        for (int i = 0; i < WATCHERS; i++) {
            watchEverything(sockets, port);
        }
        long firstZxid = change(SHORT_PATH, 1);
        long limit = metric("lockstep_memory_output_limit_bytes");
        long directBefore = metric(DIRECT);

        while (metric(OUTPUT) < limit / 2) { // the kernel's buffers fill first
            change(LONG_PATH, 3);
        }
        long lastZxid = change(SHORT_PATH, 100);
        for (long next = firstZxid; next <= lastZxid; next++) {
            assertEquals(next, late.receive().zxid(), "a client that reads again gets every event");
        }

        int writes = 0;
        while (metric(DISCONNECTED) == 0) {
            change(SHORT_PATH, 200);
            writes += 200;
        }
        assertTrue(writes > limit / 2 / WATCHERS / 200, "only " + writes + " small events filled the budget");
        long used = metric(DIRECT) - directBefore;
        assertTrue(used < 2 * limit, used + " bytes are in use for a budget of " + limit);

        while (metric(DISCONNECTED) < WATCHERS / 4 * 3) {
            change(LONG_PATH, 50);
        }

        // Buffers of another size must reuse the memory of the earlier ones.
        writer.call(OpCode.CREATE, new CreateRequest(MEDIUM_PATH, null, OPEN_ACL_UNSAFE, 0));
        for (int i = 0; i < LATER_WATCHERS; i++) {
            watchEverything(sockets, port);
        }
        long disconnected = metric(DISCONNECTED);
        while (metric(DISCONNECTED) < disconnected + LATER_WATCHERS / 4 * 3) {
            change(MEDIUM_PATH, 80);
        }
        long pooled = metric(DIRECT) - directBefore;
        assertTrue(pooled < 2.5 * limit, pooled + " bytes are in use for a budget of " + limit);
    }

    private void configure(ServerOptions options) {
        options.jvmFlag("-XX:MaxDirectMemorySize=64m")
                .jvmFlag("-Dio.netty.leakDetection.level=simple")
                .set("ssl.clientAuth", "none")
                .set("fsyncPolicy", "no-sync")
                .set("maxClientCnxns", "0")
                .set("maxSessionTimeout", String.valueOf(TIMEOUT_MILLIS))
                .set("metricsProvider.className", "org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider")
                .set("metricsProvider.httpHost", HOST)
                .set("metricsProvider.httpPort", String.valueOf(metricsPort));
    }

    private RawClient watchEverything(SocketFactory sockets, int port) throws IOException {
        Socket socket = sockets.createSocket();
        InetSocketAddress address = new InetSocketAddress(HOST, port);
        RawClient client = new RawClient(new FrameSocket(socket, address, TIMEOUT_MILLIS, TIMEOUT_MILLIS));
        server.closeLater(client);
        client.handshake(TIMEOUT_MILLIS);
        client.call(OpCode.ADD_WATCH, new AddWatchRequest("/", AddWatchMode.PERSISTENT_RECURSIVE.getMode()));
        return client;
    }

    /** Returns the zxid of the last write. */
    private long change(String path, int times) {
        long zxid = 0;
        try {
            for (int i = 0; i < times; i++) {
                zxid = writer.call(OpCode.SET_DATA, new SetDataRequest(path, null, -1));
            }
        } catch (IOException e) {
            throw new AssertionError(server.process.logTail(), e);
        }
        return zxid;
    }

    private long metric(String name) throws IOException {
        URI metrics = URI.create("http://" + HOST + ":" + metricsPort + "/metrics");
        try (InputStream in = metrics.toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(name))
                    .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                    .findFirst()
                    .orElseThrow();
        }
    }
}

package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.EnsembleProcesses.Kind;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.compat.wire.FrameSocket;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Perms;

/**
 * Clients together send and request more data than the server has memory. All of them are answered, and so is a
 * bystander. The {@code memory.*} system properties scale the test up.
 */
@Tag("slow")
class MemoryBudgetTest {
    private static final int CLIENTS = Integer.getInteger("memory.clients", 150);
    private static final int HEAP_MEGABYTES = Integer.getInteger("memory.heap", 96);
    private static final int SERVERS = Integer.getInteger("memory.servers", 1);
    private static final int IO_THREADS = Integer.getInteger("memory.ioThreads", 2);
    private static final int DATA_BYTES = 1_000_000;
    private static final int STALLED_CLIENTS = 6;
    private static final int PATIENCE_MILLIS = 120_000;
    private static final byte[] DATA = new byte[DATA_BYTES];

    private final List<FrameSocket> sockets = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private EnsembleProcesses servers;

    private interface Step {
        void run(FrameSocket client, String path) throws IOException;
    }

    @AfterEach
    void stop() throws IOException {
        for (FrameSocket socket : sockets) {
            socket.close();
        }
        threads.shutdownNow();
        servers.close();
    }

    @Test
    void largeWritesAndReadsWaitForMemory(@TempDir Path directory) throws Exception {
        servers =
                EnsembleProcesses.standaloneOrEnsemble(Kind.LOCKSTEP, SERVERS, directory, MemoryBudgetTest::configure);
        servers.start();
        FrameSocket bystander = connect(0);
        create(bystander, "/bystander");
        List<FrameSocket> clients = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(connect(i));
            create(bystander, "/n" + i);
        }
        for (int i = 0; i < STALLED_CLIENTS; i++) {
            FrameSocket stalled = connect(i);
            threads.submit(() -> {
                beginSet(stalled, "/bystander", DATA_BYTES);
                stalled.write(DATA, 0, DATA_BYTES / 2);
                return null;
            });
        }

        runOnAll(clients, bystander, (client, path) -> set(client, path, DATA_BYTES));
        runOnAll(clients, bystander, (client, path) -> assertTrue(get(client, path) > DATA_BYTES));
        runOnAll(clients, bystander, MemoryBudgetTest::setPipelined);
        runOnAll(clients, bystander, MemoryBudgetTest::sendAndHangUp);
        runOnAll(List.of(connect(0)), bystander, (client, path) -> set(client, path, DATA_BYTES));

        for (ServerProcess server : servers.servers()) {
            assertTrue(server.isAlive() && !server.log().contains("OutOf"), server.logTail());
        }
    }

    private static ServerOptions configure(ServerOptions options) {
        return options.heapMegabytes(HEAP_MEGABYTES)
                .set("maxClientCnxns", "0")
                .set("maxSessionTimeout", String.valueOf(PATIENCE_MILLIS))
                .set("ioThreads", String.valueOf(IO_THREADS))
                .jvmFlag("-XX:+ExitOnOutOfMemoryError")
                .jvmFlag("-Dio.netty.leakDetection.level=simple");
    }

    /** Runs the step on all clients at once. The bystander writes and reads until they have finished. */
    private void runOnAll(List<FrameSocket> clients, FrameSocket bystander, Step step) throws Exception {
        CompletableFuture<Void> go = new CompletableFuture<>();
        List<Future<?>> results = new ArrayList<>();
        for (FrameSocket client : clients) {
            String path = "/n" + results.size();
            results.add(threads.submit(() -> {
                go.join();
                step.run(client, path);
                return null;
            }));
        }
        go.complete(null);
        long start = System.nanoTime();
        long slowestNanos = 0;
        try {
            for (Future<?> result : results) {
                while (!result.isDone()) {
                    long before = System.nanoTime();
                    set(bystander, "/bystander", 100);
                    get(bystander, "/bystander");
                    slowestNanos = Math.max(slowestNanos, System.nanoTime() - before);
                    TimeUnit.MILLISECONDS.sleep(10);
                }
                result.get();
            }
        } catch (Exception e) {
            throw new AssertionError(servers.server(0).logTail(), e);
        }
        System.out.printf(
                "%d clients took %s; the bystander waited at most %s%n",
                clients.size(), Duration.ofNanos(System.nanoTime() - start), Duration.ofNanos(slowestNanos));
    }

    private FrameSocket connect(int number) throws IOException {
        ServerProcess server = servers.server(number % SERVERS);
        Socket socket = new Socket();
        socket.setReceiveBufferSize(32 << 10); // or the kernel would hold the replies instead of the server
        InetSocketAddress address = new InetSocketAddress(server.host(), server.port());
        FrameSocket client = new FrameSocket(socket, address, PATIENCE_MILLIS, PATIENCE_MILLIS);
        sockets.add(client);
        client.send(FrameSocket.handshake(0, PATIENCE_MILLIS, 0, new byte[16]));
        client.readFrame();
        return client;
    }

    private static JuteWriter request(int opcode, String path) {
        return FrameSocket.newFrame().writeInt(1).writeInt(opcode).writeString(path);
    }

    private static void create(FrameSocket client, String path) throws IOException {
        JuteWriter frame = request(OpCode.CREATE, path).writeBuffer(new byte[0]);
        frame.writeInt(1).writeInt(Perms.ALL).writeString("world").writeString("anyone");
        client.send(frame.writeInt(0));
        readReply(client);
    }

    /** Sends a setData request up to its data. */
    private static void beginSet(FrameSocket client, String path, int bytes) throws IOException {
        JuteWriter head = request(OpCode.SET_DATA, path).writeInt(bytes);
        head.setInt(0, head.length() + bytes); // without the length prefix, but with the version
        client.write(head.array(), 0, head.length());
    }

    private static void sendSet(FrameSocket client, String path, int bytes) throws IOException {
        beginSet(client, path, bytes);
        client.write(DATA, 0, bytes);
        client.write(new byte[] {-1, -1, -1, -1}, 0, Integer.BYTES);
    }

    private static void set(FrameSocket client, String path, int bytes) throws IOException {
        sendSet(client, path, bytes);
        readReply(client);
    }

    private static void setPipelined(FrameSocket client, String path) throws IOException {
        int[] sizes = {15_000, 1_500, 1_500, 40_000, 1_500, 15_000, 15_000, 100, 15_000};
        for (int bytes : sizes) {
            sendSet(client, path, bytes);
        }
        for (int i = 0; i < sizes.length; i++) {
            readReply(client);
        }
    }

    /** A server reads all that is left in a closed socket, even a paused one. */
    private static void sendAndHangUp(FrameSocket client, String path) throws IOException {
        sendSet(client, path, 100_000);
        client.close();
    }

    private static int get(FrameSocket client, String path) throws IOException {
        client.send(request(OpCode.GET_DATA, path).writeBoolean(false));
        return readReply(client);
    }

    /** Returns the size of the reply's body. */
    private static int readReply(FrameSocket client) throws IOException {
        DataInputStream in = new DataInputStream(client.input());
        int bodyBytes = in.readInt() - 16;
        in.skipNBytes(Integer.BYTES + Long.BYTES);
        assertEquals(ErrorCode.OK, in.readInt());
        in.skipNBytes(bodyBytes);
        return bodyBytes;
    }
}

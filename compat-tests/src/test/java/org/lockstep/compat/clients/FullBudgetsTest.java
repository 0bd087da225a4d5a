package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.net.SocketFactory;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.SetDataRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.FourLetterWord;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.compat.wire.BulkSession;
import org.lockstep.compat.wire.FrameSocket;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.door.FreePorts;

/**
 * Servers with default limits outlive clients that fill all their memory budgets, and then all leave at once.
 * Every second client that stops reading or sending uses TLS.
 */
@Tag("slow")
@Tag("release")
class FullBudgetsTest {
    private static final int HEAP_MEGABYTES = 80;
    private static final int CLIENTS = 100;
    private static final int FROZEN_WATCHERS = 10;
    private static final int BATCH = 1000;
    private static final int PATIENCE_MILLIS = 120_000;

    private final List<BulkSession> sessions = new ArrayList<>();
    private final List<RawClient> frozen = new ArrayList<>();
    private final int securePort = FreePorts.next();
    private SocketFactory tlsSockets;
    private EnsembleProcesses servers;

    @AfterEach
    void stop() throws IOException {
        servers.close();
        for (BulkSession session : sessions) {
            session.close();
        }
        for (RawClient client : frozen) {
            client.close();
        }
    }

    @Test
    void serversLiveAndABystanderIsServed(@TempDir Path directory) throws Exception {
        TlsKeys keys = new TlsKeys(directory.resolve("keys"));
        tlsSockets = keys.sockets();
        Path keyFile = keys.keyFile("server", keys.client("CN=server"), "pem"); // much cheaper than an RSA key
        servers = EnsembleProcesses.standaloneOrEnsemble(
                EnsembleProcesses.Kind.LOCKSTEP, 2, directory, options -> configure(options, keyFile));
        servers.start();
        BulkSession bystander = connect(0, 1).get(0);
        for (int i = 0; i < FROZEN_WATCHERS; i++) {
            connectFrozen()
                    .call(OpCode.ADD_WATCH, new AddWatchRequest("/busy", AddWatchMode.PERSISTENT_RECURSIVE.getMode()));
        }

        List<BulkSession> watchers = connect(0, CLIENTS);
        int batch = 0;
        while (watchers.get(batch % CLIENTS)
                .watch(List.of(), BulkSession.paths(-BATCH * (1L + batch / CLIENTS), BATCH))) {
            batch++;
        }
        assertTrue(batch * BATCH > 10_000 * HEAP_MEGABYTES, batch + " batches of watches");
        assertServed(bystander, "/beside-watches");
        long kept = (batch - batch / CLIENTS) * BATCH + 1 + FROZEN_WATCHERS;
        Await.until("only the refused client has lost its watches", () -> gauge(0, "zk_watch_count") == kept);
        for (String word : List.of("wchc", "wchp")) {
            String listing = FourLetterWord.ask(
                    servers.server(0).host(), servers.server(0).port(), word, PATIENCE_MILLIS);
            assertEquals(
                    kept, listing.lines().filter(line -> line.startsWith("\t")).count());
        }

        // Server 1 has no watches, so it admits ephemerals for which server 0 must give up some of its own.
        List<BulkSession> owners = connect(1, CLIENTS);
        batch = 0;
        // The first session gets half of them, too many to end in one step.
        while (owners.get(batch % 2 == 0 ? 0 : batch % CLIENTS)
                .createEphemerals(BulkSession.paths((long) batch * BATCH, BATCH))) {
            batch++;
        }
        assertTrue(batch * BATCH > 2_500 * HEAP_MEGABYTES, batch + " batches of ephemerals");
        Await.until(
                "server 0 is within its budget",
                () -> gauge(0, "zk_memory_watches_bytes") + gauge(0, "zk_memory_ephemerals_bytes")
                        < 0.41 * (HEAP_MEGABYTES << 20));

        fillOutput();
        fillQueuesBehindStreams();
        fillInput();
        for (String budget : List.of("watches", "ephemerals", "output", "queued", "input")) {
            Await.until("most of the budget for " + budget + " is in use", () -> usedShare(budget) > 0.5);
        }

        // The deletions fill the budgets for changes and for the streamed listings.
        for (BulkSession owner : owners) {
            owner.end();
        }
        for (RawClient client : frozen.subList(0, FROZEN_WATCHERS / 2)) {
            client.close();
        }
        bystander.moveTo(servers.addresses().get(1));
        assertTrue(bystander.watch(List.of("/beside-watches"), List.of()));
        Await.until("the ephemerals are gone", ServerProcess.PATIENCE, () -> gauge(0, "zk_ephemerals_count") == 1);
        bystander.moveTo(servers.addresses().get(0));
        assertServed(bystander, "/afterwards");
        for (RawClient client : frozen) {
            client.close();
        }
        for (String budget : List.of("output", "queued", "streamed", "input")) {
            Await.until("the budget for " + budget + " is free again", () -> usedShare(budget) < 0.01);
        }
        for (ServerProcess server : servers.servers()) {
            assertTrue(server.isAlive(), server.logTail());
        }
    }

    private void fillOutput() throws IOException {
        String longPath = "/busy/" + "x".repeat(15_000);
        try (RawClient writer = RawClient.withSession(servers.server(0).port(), BulkSession.TIMEOUT_MILLIS)) {
            writer.call(OpCode.CREATE, new CreateRequest("/busy", null, Ids.OPEN_ACL_UNSAFE, 0));
            writer.call(OpCode.CREATE, new CreateRequest(longPath, null, Ids.OPEN_ACL_UNSAFE, 0));
            while (usedShare("output") < 0.6) {
                for (int i = 0; i < 5; i++) {
                    writer.call(OpCode.SET_DATA, new SetDataRequest(longPath, null, -1));
                    writer.call(OpCode.SET_DATA, new SetDataRequest("/busy", null, -1));
                }
            }
        }
    }

    private void fillQueuesBehindStreams() throws IOException {
        for (int i = 0; i < 3; i++) {
            RawClient client = connectFrozen();
            client.gather(
                    OpCode.GET_CHILDREN,
                    new JuteWriter().writeString("/zookeeper").writeBoolean(false));
            for (int read = 0; read < 1000; read++) {
                client.gather(
                        OpCode.EXISTS,
                        new JuteWriter().writeString("/" + "x".repeat(800)).writeBoolean(false));
            }
            client.flush();
        }
    }

    private void fillInput() throws IOException {
        for (int i = 0; i < 3; i++) {
            connectFrozen().write(ByteBuffer.allocate(900_000).putInt(1_000_000).array());
        }
    }

    private RawClient connectFrozen() throws IOException {
        boolean tls = frozen.size() % 2 == 1;
        Socket socket = tls ? tlsSockets.createSocket() : new Socket();
        InetSocketAddress address = new InetSocketAddress(
                ServerProcess.HOST, tls ? securePort : servers.server(0).port());
        RawClient client = new RawClient(new FrameSocket(socket, address, PATIENCE_MILLIS, PATIENCE_MILLIS));
        frozen.add(client);
        client.handshake(BulkSession.TIMEOUT_MILLIS);
        return client;
    }

    private double usedShare(String budget) throws IOException {
        return (double) gauge(0, "zk_memory_" + budget + "_bytes") / gauge(0, "zk_memory_" + budget + "_limit_bytes");
    }

    private ServerOptions configure(ServerOptions options, Path keyFile) {
        if (options.serverId() == 1) {
            options.set("secureClientPort", String.valueOf(securePort))
                    .set("secureClientPortAddress", ServerProcess.HOST)
                    .set("ssl.keyStore.location", keyFile.toString())
                    .set("ssl.clientAuth", "none");
        }
        return options.heapMegabytes(HEAP_MEGABYTES)
                .set("maxClientCnxns", "0")
                .set("maxSessionTimeout", String.valueOf(BulkSession.TIMEOUT_MILLIS))
                .set("eventJournalBytes", "1m")
                .set("fsyncPolicy", "no-sync")
                .set("failureTimeout", "20000")
                .set("slowTimeout", "60000")
                .jvmFlag("-XX:+ExitOnOutOfMemoryError");
    }

    private static void assertServed(BulkSession client, String path) throws IOException {
        assertTrue(client.createEphemerals(List.of(path)));
        assertTrue(client.watch(List.of(path), List.of()));
    }

    private List<BulkSession> connect(int index, int count) throws IOException {
        ServerProcess server = servers.server(index);
        for (int i = 0; i < count; i++) {
            sessions.add(new BulkSession(new InetSocketAddress(server.host(), server.port())));
        }
        return List.copyOf(sessions.subList(sessions.size() - count, sessions.size()));
    }

    private long gauge(int index, String name) throws IOException {
        ServerProcess server = servers.server(index);
        assertTrue(server.isAlive(), server::logTail);
        return Long.parseLong(FourLetterWord.monitor(server.host(), server.port(), PATIENCE_MILLIS)
                .get(name));
    }
}

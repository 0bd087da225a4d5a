package org.lockstep.compat.clients;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.FourLetterWord;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.wire.door.FreePorts;

/** Servers that may open 1,024 files get more connections than that on every port, while one client writes. */
@Tag("slow")
@Tag("release")
class OpenFilesTest {
    private static final int LIMIT = 1024;
    private static final int CONNECTIONS = Integer.getInteger("files.connections", 1100);
    private static final String HOST = ServerProcess.HOST;
    private static final int PATIENCE_MILLIS = (int) ServerProcess.PATIENCE.toMillis();
    private static final String PASSWORD = "password";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final List<AutoCloseable> connections = new ArrayList<>();
    private final List<AutoCloseable> servers = new ArrayList<>();
    private final AtomicInteger writes = new AtomicInteger();
    private FutureTask<Void> writer;
    private volatile boolean writing = true;

    @AfterEach
    void closeAll() throws Exception {
        writing = false;
        closeConnections();
        for (AutoCloseable server : servers) {
            server.close();
        }
    }

    @Test
    void aStandaloneServerRefusesSurplusClientsAndServesTheOthers() throws Exception {
        int secure = FreePorts.next();
        int admin = FreePorts.next();
        int metrics = FreePorts.next();
        Path keys = createKeys();
        ServerProcess server = new LockstepProcess(limited(new ServerOptions(directory))
                .set("ioThreads", System.getProperty("files.ioThreads", "2"))
                .set("secureClientPort", Integer.toString(secure))
                .set("secureClientPortAddress", HOST)
                .set("ssl.clientAuth", "none")
                .set("ssl.keyStore.location", keys.toString())
                .set("ssl.keyStore.password", PASSWORD)
                .adminPort(admin)
                .set("metricsProvider.className", "org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider")
                .set("metricsProvider.httpHost", HOST)
                .set("metricsProvider.httpPort", Integer.toString(metrics)));
        servers.add(server);
        server.start();
        Await.until(
                "the HTTP ports are open",
                ServerProcess.PATIENCE,
                () -> server.log().contains("metricsProvider.httpPort: listening"));
        startWriter(server);

        int refused = CONNECTIONS - openSessions(server);
        assertEquals(
                Integer.toString(refused),
                FourLetterWord.monitor(HOST, server.port(), PATIENCE_MILLIS)
                        .get("zk_lockstep_refused_open_files_total"));
        for (int port : List.of(server.port(), secure, admin, metrics)) {
            openIdleSockets(port);
            awaitWrites(server);
        }

        Await.until(
                "a plain probe is answered",
                ServerProcess.PATIENCE,
                () -> ask(new Socket(HOST, server.port()), "ruok").equals("imok"));
        SSLContext tls = trusting(keys);
        Await.until(
                "a TLS probe is answered",
                ServerProcess.PATIENCE,
                () -> ask(tls.getSocketFactory().createSocket(HOST, secure), "ruok")
                        .equals("imok"));
        assertTrue(get(metrics, "/metrics").contains("\nlockstep_serving 1"));
        String backup = get(admin, "/commands/snapshot");
        assertTrue(backup.startsWith("HTTP/1.1 200 "), backup);
        assertTrue(server.log().contains("this process may open 1024 files"), server::logTail);
        assertUnharmed(server);

        closeConnections();
        Await.until("clients are accepted again", ServerProcess.PATIENCE, () -> openSession(server));
        stopWriter();
    }

    @Test
    void aServerRejoinsPeersThatAreAtTheirLimit() throws Exception {
        // A server that is killed repeatedly must return to the view.
        EnsembleProcesses ensemble = new EnsembleProcesses(
                3, directory, each -> limited(each).patient().withoutDemotions().set("logKeptBytes", "64k"));
        servers.add(ensemble);
        ensemble.start();
        ServerProcess first = ensemble.server(0);
        ServerProcess restarted = ensemble.server(2);
        startWriter(first);
        openSessions(first);
        openSessions(ensemble.server(1));

        // A blank server copies a state only once its peers have deleted the start of their logs.
        Await.until("a state is copied", ServerProcess.PATIENCE, () -> {
            restarted.kill();
            restarted.wipe();
            for (int index = 0; index < 2; index++) {
                openIdleSockets(peerPort(ensemble.server(index), index + 1));
            }
            awaitWrites(first);
            return restarted.start().log().contains("Copying the state of server");
        });
        Await.until(
                "all servers are in the view",
                ServerProcess.PATIENCE,
                () -> "3"
                        .equals(FourLetterWord.monitor(HOST, first.port(), PATIENCE_MILLIS)
                                .get("zk_lockstep_view_members")));
        awaitWrites(first);
        stopWriter();
        for (int index = 0; index < 3; index++) {
            assertUnharmed(ensemble.server(index));
        }
    }

    private static ServerOptions limited(ServerOptions options) {
        return options.commandPrefix(List.of("sh", "-c", "ulimit -n " + LIMIT + " && exec \"$@\"", "sh"))
                .heapMegabytes(256)
                .set("maxClientCnxns", "0")
                .set("maxSessionTimeout", Integer.toString(PATIENCE_MILLIS))
                .set("checkpointMillis", "200");
    }

    private static int peerPort(ServerProcess server, int id) throws IOException {
        String line = FourLetterWord.ask(HOST, server.port(), "conf", PATIENCE_MILLIS)
                .lines()
                .filter(each -> each.startsWith("server." + id + "="))
                .findFirst()
                .orElseThrow();
        return Integer.parseInt(line.split(":")[1]);
    }

    /** Writes small and large values. The first failed write, even by a lost connection, fails the test. */
    private void startWriter(ServerProcess server) throws Exception {
        writer = new FutureTask<>(() -> {
            ZooKeeper client = new ZooKeeper(server.connectString(), PATIENCE_MILLIS, event -> {});
            try {
                client.create("/written", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                while (writing) {
                    client.setData("/written", new byte[writes.get() % 4 == 0 ? 900_000 : 100], writes.get());
                    writes.incrementAndGet();
                    Thread.sleep(100);
                }
            } finally {
                client.close();
            }
            return null;
        });
        new Thread(writer, "writer").start();
        awaitWrites(server);
    }

    private void awaitWrites(ServerProcess server) throws Exception {
        int target = writes.get() + 20;
        Await.until("the writer is served", ServerProcess.PATIENCE, () -> {
            assertTrue(server.isAlive(), server::logTail);
            if (writer.isDone()) {
                writer.get();
            }
            return writes.get() >= target;
        });
    }

    private void stopWriter() throws Exception {
        writing = false;
        writer.get(PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Returns how many sessions the server has accepted. */
    private int openSessions(ServerProcess server) throws IOException {
        int accepted = 0;
        for (int i = 0; i < CONNECTIONS; i++) {
            assertTrue(server.isAlive(), server::logTail);
            accepted += openSession(server) ? 1 : 0;
        }
        System.out.printf("%s accepted %d of %d sessions%n", server.connectString(), accepted, CONNECTIONS);
        // The server also holds up to 250 files of the test class path open.
        assertTrue(accepted > LIMIT / 4 && accepted < LIMIT, accepted + " sessions; " + server.logTail());
        return accepted;
    }

    private boolean openSession(ServerProcess server) throws IOException {
        RawClient client = new RawClient(HOST, server.port());
        try {
            client.handshake(PATIENCE_MILLIS);
            connections.add(client);
            return true;
        } catch (SocketTimeoutException e) {
            client.close();
            throw new AssertionError("a client was neither served nor refused: " + server.logTail(), e);
        } catch (IOException refused) {
            client.close();
            return false;
        }
    }

    /** Keeps only the oldest and the newest open, so that this process stays within its own limit. */
    private void openIdleSockets(int port) throws IOException {
        List<Socket> sockets = new ArrayList<>();
        connections.add(() -> {
            for (Socket socket : sockets) {
                socket.close();
            }
        });
        for (int i = 0; i < CONNECTIONS; i++) {
            sockets.add(new Socket(HOST, port));
            if (sockets.size() > LIMIT / 2) {
                sockets.remove(LIMIT / 3).close();
            }
        }
    }

    private void closeConnections() throws Exception {
        for (AutoCloseable connection : connections) {
            connection.close();
        }
        connections.clear();
    }

    private static void assertUnharmed(ServerProcess server) throws IOException {
        assertTrue(server.isAlive(), server::logTail);
        assertFalse(server.log().contains("Too many open files"), server::logTail);
        try (Stream<Path> files = Files.list(Path.of("/proc/" + server.pid() + "/fd"))) {
            long open = files.count();
            System.out.printf("%s has %d files open%n", server.connectString(), open);
            assertTrue(open < LIMIT - 128, open + " files are open");
        }
    }

    private static String get(int port, String path) throws IOException {
        String headers = "Host: localhost\r\nAuthorization: digest user:password\r\nConnection: close\r\n";
        return ask(new Socket(HOST, port), "GET " + path + " HTTP/1.1\r\n" + headers + "\r\n");
    }

    /** Returns the answer, or the error. */
    private static String ask(Socket socket, String request) {
        try (socket) {
            socket.setSoTimeout(PATIENCE_MILLIS);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return e.toString();
        }
    }

    private Path createKeys() throws Exception {
        Path keys = directory.resolve("keys.p12");
        List<String> command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/keytool"));
        command.addAll(List.of("-genkeypair", "-keyalg", "EC", "-dname", "CN=localhost"));
        command.addAll(List.of("-storepass", PASSWORD, "-keystore", keys.toString()));
        Process keytool = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, keytool.waitFor(), output);
        return keys;
    }

    private static SSLContext trusting(Path keys) throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        try (InputStream in = Files.newInputStream(keys)) {
            store.load(in, PASSWORD.toCharArray());
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }
}

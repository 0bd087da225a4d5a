package org.lockstep.compat.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.compat.servers.ServerProcess.HOST;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.GetSASLRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.clients.RestartableServer.Takeover;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.server.handover.Step;
import org.lockstep.state.acl.DigestAuth;
import org.lockstep.wire.door.FreePorts;

/** A new server process takes the clients over from a running one. */
@Tag("slow")
class KeepClientsTest {
    private static final int TIMEOUT_MILLIS = 40_000;
    /** Much longer than a raw client waits for a read. */
    private static final int LONG_TIMEOUT_MILLIS = 600_000;

    private static final int PING_XID = -2;

    @TempDir
    Path directory;

    @RegisterExtension
    final Cleanup cleanup = new Cleanup();

    private final AtomicInteger disconnects = new AtomicInteger();

    private RestartableServer standalone(String name, Consumer<ServerOptions> settings) throws Exception {
        RestartableServer server = cleanup.closeLater(new RestartableServer(directory.resolve(name), settings));
        server.start();
        return server;
    }

    private ZooKeeper connect(int port, boolean readOnly, ZKClientConfig config) throws Exception {
        CountDownLatch connected = new CountDownLatch(1);
        Watcher states = event -> {
            if (event.getState() == KeeperState.Disconnected || event.getState() == KeeperState.Expired) {
                disconnects.addAndGet(connected.getCount() == 0 ? 1 : 0);
            } else {
                connected.countDown();
            }
        };
        ZooKeeper client =
                cleanup.closeLater(new ZooKeeper(HOST + ":" + port, TIMEOUT_MILLIS, states, readOnly, config));
        Await.open("a connection", connected);
        return client;
    }

    private ZooKeeper connect(int port) throws Exception {
        return connect(port, false, new ZKClientConfig());
    }

    private RawClient rawSession(int port) throws Exception {
        RawClient client = cleanup.closeLater(new RawClient(HOST, port));
        client.handshake(TIMEOUT_MILLIS);
        return client;
    }

    private static void create(ZooKeeper client, String... paths) throws Exception {
        for (String path : paths) {
            client.create(path, null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
    }

    private static void assertPingIsAnswered(RawClient client) throws Exception {
        client.send(PING_XID, OpCode.ping, null);
        assertEquals(PING_XID, client.readReply().getXid());
    }

    /** Leaves requests unanswered and replies unsent, and returns what checks that they all arrive. */
    private Executable slowReader(int port, byte[] data) throws Exception {
        RawClient client = rawSession(port);
        for (int xid = 1; xid <= 40; xid++) {
            client.send(xid, OpCode.getData, new GetDataRequest("/large", false));
        }
        return () -> {
            for (int xid = 1; xid <= 40; xid++) {
                assertArrayEquals(data, client.readReply(new GetDataResponse()).getData());
            }
            assertPingIsAnswered(client);
        };
    }

    /** Sends half of a frame, and returns what sends the rest and checks the reply. */
    private Executable halfSent(RawClient client, byte[] frame) throws Exception {
        client.write(Arrays.copyOf(frame, frame.length / 2));
        return () -> {
            client.write(Arrays.copyOfRange(frame, frame.length / 2, frame.length));
            client.readReply();
            assertPingIsAnswered(client);
        };
    }

    @Test
    void aStandaloneServerKeepsItsConnectionsWhateverTheyAreDoing() throws Exception {
        RestartableServer server = standalone(
                "long".repeat(30),
                options -> options.set("ioThreads", "2").set("nio.sessionlessCnxnTimeout", "120000"));
        ZooKeeper client = connect(server.port);
        client.addAuthInfo("digest", "user:secret".getBytes(UTF_8));
        client.create("/own", null, Ids.CREATOR_ALL_ACL, CreateMode.EPHEMERAL);
        byte[] data = new byte[500_000];
        Arrays.fill(data, (byte) 7);
        client.create("/large", data, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        Events events = new Events();
        client.getData("/own", events, null);

        List<Executable> checks = new ArrayList<>();
        for (String thread : List.of("main", "io")) {
            checks.add(cleanup.closeLater(new CountingClient(server.port, "/" + thread))::finish);
            checks.add(slowReader(server.port, data));
            CreateRequest create = new CreateRequest("/half-" + thread, data, Ids.OPEN_ACL_UNSAFE, 0);
            checks.add(halfSent(rawSession(server.port), RawClient.request(1, OpCode.create, create)));
            byte[] handshake = RawClient.frame(new ConnectRequest(0, 0, TIMEOUT_MILLIS, 0, new byte[16], false));
            checks.add(halfSent(cleanup.closeLater(new RawClient(HOST, server.port)), handshake));
            for (int i = 0; i < 30; i++) { // later sockets go to the I/O threads
                rawSession(server.port);
            }
        }
        RawClient pinging = rawSession(server.port);

        ServerProcess old = server.current();
        Takeover takeover =
                server.takeOverUntil(Step.RELEASED, options -> options.jvmFlag("-Dlockstep.handover.skipWarmUp=false"));
        assertEquals(0, old.awaitExit(ServerProcess.PATIENCE));
        assertPingIsAnswered(pinging);
        pinging.send(1, OpCode.exists, new ExistsRequest("/", false));
        pinging.send(PING_XID, OpCode.ping, null);
        RawClient newcomer = cleanup.closeLater(new RawClient(HOST, server.port));
        server.continueFrom(Step.RELEASED);

        assertEquals("serving kept=68 reconnecting=0", server.finish(takeover));
        assertEquals(1, pinging.readReply().getXid());
        assertEquals(PING_XID, pinging.readReply().getXid());
        assertNotEquals(0, newcomer.handshake(TIMEOUT_MILLIS).getSessionId());
        assertAll(checks);
        assertArrayEquals(data, client.getData("/half-io", false, null));
        events.expectNone(client);
        client.setData("/own", data, 0);
        events.expect(EventType.NodeDataChanged, "/own");
        assertEquals(0, disconnects.get());
        assertEquals(List.of(), server.errors());
        assertFalse(server.current().log().contains("Cannot warm up"));
    }

    @Tag("release")
    @Test
    void portsMoveAndConnectionsThatCannotAreClosed() throws Exception {
        int securePort = FreePorts.next();
        int adminPort = FreePorts.next();
        int jmxPort = FreePorts.next();
        TlsKeys keys = new TlsKeys(directory.resolve("keys"));
        Path keyStore = keys.keyFile("server", keys.server(), "pem");
        Path trustStore = keys.trustFile("pem");
        Path jaas = Files.writeString(
                directory.resolve("jaas.conf"),
                "Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_bob=\"secret\"; };");
        RestartableServer server = standalone(
                "server",
                options -> options.set("secureClientPort", "" + securePort)
                        .set("secureClientPortAddress", HOST)
                        .set("ssl.keyStore.location", keyStore.toString())
                        .set("ssl.trustStore.location", trustStore.toString())
                        .set("ssl.clientAuth", "none")
                        .adminPort(adminPort)
                        .jvmFlag("-Djava.security.auth.login.config=" + jaas));
        ZKClientConfig tls = new ZKClientConfig();
        tls.setProperty("zookeeper.client.secure", "true");
        tls.setProperty("zookeeper.clientCnxnSocket", "org.apache.zookeeper.ClientCnxnSocketNetty");
        tls.setProperty("zookeeper.ssl.trustStore.location", trustStore.toString());
        ZooKeeper secure = connect(securePort, false, tls);
        secure.create("/secure", null, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        RawClient plain = rawSession(server.port);
        RawClient inSasl = rawSession(server.port);
        inSasl.send(1, OpCode.sasl, new GetSASLRequest(new byte[0]));
        assertEquals(0, inSasl.readReply().getErr());

        int newPort = FreePorts.next();
        String jmx = "-Dlockstep.deferred.com.sun.management.jmxremote.";
        Takeover takeover = server.takeOver(options -> options.port(newPort)
                .jvmFlag("--add-exports=jdk.management.agent/jdk.internal.agent=ALL-UNNAMED")
                .jvmFlag("-Djava.rmi.server.hostname=" + HOST)
                .jvmFlag(jmx + "port=" + jmxPort)
                .jvmFlag(jmx + "rmi.port=" + jmxPort)
                .jvmFlag(jmx + "host=" + HOST)
                .jvmFlag(jmx + "authenticate=false")
                .jvmFlag(jmx + "ssl=false"));

        assertEquals("serving kept=1 reconnecting=2", server.finish(takeover));
        assertPingIsAnswered(plain);
        assertTrue(inSasl.isClosedByServer());
        assertPingIsAnswered(rawSession(newPort));
        new ServerSocket(server.port, 1, InetAddress.getByName(HOST)).close();
        new Socket(HOST, adminPort).close();
        JMXServiceURL url = new JMXServiceURL("service:jmx:rmi:///jndi/rmi://" + HOST + ":" + jmxPort + "/jmxrmi");
        try (JMXConnector connector = JMXConnectorFactory.connect(url)) {
            assertTrue(connector.getMBeanServerConnection().getMBeanCount() > 0);
        }
        assertOwns(secure, "/secure");
        assertEquals(List.of(), server.errors());
    }

    private RawClient logIn(int port, String password) throws Exception {
        RawClient client = rawSession(port);
        client.call(OpCode.auth, new AuthPacket(0, "digest", password.getBytes(UTF_8)));
        return client;
    }

    private static void assertClosed(RawClient client) {
        assertThrows(IOException.class, () -> assertPingIsAnswered(client));
    }

    @Test
    void rightsThatTheNewProcessMayDenyAreNotKept() throws Exception {
        Path jaas = Files.writeString(
                directory.resolve("jaas.conf"),
                "Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_super=\"its\"; };");
        String superDigest = "DigestAuthenticationProvider.superDigest";
        RestartableServer server = standalone(
                "server",
                options -> options.set(superDigest, DigestAuth.idOf("super:leaked".getBytes(UTF_8), "SHA1"))
                        .jvmFlag("-Djava.security.auth.login.config=" + jaas));
        RawClient leaked = logIn(server.port, "super:leaked");
        RawClient bySasl = rawSession(server.port);
        AuthRulesTest.proveSuper(bySasl);
        RawClient ordinary = logIn(server.port, "user:password");

        Files.writeString(jaas, Files.readString(jaas).replace("its", "another"));
        server.finish(server.takeOver(options -> options.unset(superDigest)));

        assertAll(() -> assertClosed(leaked), () -> assertClosed(bySasl), () -> assertPingIsAnswered(ordinary));
        assertEquals(List.of(), server.errors());
    }

    @Tag("release")
    @Test
    void aLoginOrAnAddressThatIsTurnedOffKeepsNoClient() throws Exception {
        RestartableServer server = standalone("server", options -> {});
        RawClient byDigest = logIn(server.port, "user:password");
        RawClient anonymous = rawSession(server.port);

        server.finish(server.takeOver(options -> options.set("DigestAuthenticationProvider.enabled", "false")));
        assertClosed(byDigest);
        assertPingIsAnswered(anonymous);

        server.finish(server.takeOver(options -> options.host("127.0.0.2")));
        assertClosed(anonymous);
        assertEquals(List.of(), server.errors());
    }

    /** Waits until the client is connected, and checks that it still has the session that created the znode. */
    private static void assertOwns(ZooKeeper client, String path) throws Exception {
        Await.until("a reconnection", () -> {
            try {
                assertNotNull(client.exists(path, false), path);
                return true;
            } catch (KeeperException.ConnectionLossException notYet) {
                return false;
            }
        });
    }

    @Tag("release")
    @Test
    void theOldProcessKeepsServingIfTheNewOneCannotTakeOver() throws Exception {
        RestartableServer server = standalone("server", options -> {});
        Path dataDir = server.current().dataDir();
        CountingClient client = cleanup.closeLater(new CountingClient(server.port, "/counter"));
        assertEquals(
                "rwx------",
                PosixFilePermissions.toString(Files.getPosixFilePermissions(dataDir.resolve("lockstep.handover"))));
        ServerSocket taken = cleanup.closeLater(new ServerSocket(0, 1, InetAddress.getByName(HOST)));

        assertFails("tickTime", server.takeOver(options -> options.set("tickTime", "soon")));
        assertFails("cannot listen", server.takeOver(options -> options.port(taken.getLocalPort())));
        assertFails(
                "dataDir",
                server.takeOver(options -> options.set("dataDir", directory.resolve("other") + "")
                        .jvmFlag("-Dlockstep.handover.pid=" + server.current().pid())));
        Path newerFormat = Files.createFile(dataDir.resolve("lockstep-99"));
        assertFails("another version", server.takeOver());
        Files.delete(newerFormat);

        Takeover first = server.takeOverUntil(Step.CHECKED);
        assertFails("another restart", server.takeOver());
        first.process().kill();
        assertFalse(first.hasBegun());
        client.finish();

        server.continueFrom(Step.CHECKED);
        Takeover overtaken = server.takeOverUntil(Step.CHECKED);
        server.current().stop();
        server.continueFrom(Step.CHECKED);
        assertEquals("unsupported: the running server has ended meanwhile", overtaken.awaitStatus());
        assertFalse(Files.exists(dataDir.resolve("lockstep.handover")));
    }

    private static void assertFails(String reason, Takeover takeover) throws Exception {
        String line = takeover.awaitStatus();
        assertTrue(line.startsWith("failed: ") && line.contains(reason), line);
        assertNotEquals(0, takeover.process().awaitExit(ServerProcess.PATIENCE));
    }

    /** A session that writes once between two restarts, and checks that it and all its writes are still there. */
    private final class Survivor {
        private final int port;
        private final ConnectResponse session;
        private RawClient client;
        private int writes;

        Survivor(int port) throws Exception {
            this.port = port;
            client = cleanup.closeLater(new RawClient(HOST, port));
            session = client.handshake(TIMEOUT_MILLIS);
            checkAndWrite();
        }

        void reconnect() throws Exception {
            assertTrue(client.isClosedByServer());
            client = cleanup.closeLater(new RawClient(HOST, port));
            ConnectResponse resumed = client.handshake(0, TIMEOUT_MILLIS, session.getSessionId(), session.getPasswd());
            assertEquals(session.getSessionId(), resumed.getSessionId());
        }

        void checkAndWrite() throws Exception {
            for (int i = 0; i < writes; i++) {
                client.send(1, OpCode.exists, new ExistsRequest("/write" + i, false));
                assertEquals(0, client.readReply().getErr());
            }
            client.send(1, OpCode.create, new CreateRequest("/write" + writes++, null, Ids.OPEN_ACL_UNSAFE, 1));
            assertEquals(0, client.readReply().getErr());
        }
    }

    @Test
    void aKillOfEitherProcessLosesNoWriteAndNoSession() throws Exception {
        RestartableServer server = standalone("server", options -> {});
        Survivor survivor = new Survivor(server.port);

        for (Step step : List.of(Step.ACCEPTED, Step.LISTENERS_SENT, Step.CONNECTIONS_SENT)) {
            Takeover takeover = server.takeOverUntil(step);
            server.current().kill();
            server.continueFrom(step);
            server.finish(takeover);
            if (step != Step.CONNECTIONS_SENT) {
                survivor.reconnect();
            }
            survivor.checkAndWrite();
        }

        for (Step step : List.of(Step.ACCEPTED, Step.LISTENERS_SENT, Step.CONNECTIONS_SENT, Step.OPENED)) {
            Takeover takeover = server.takeOverUntil(step);
            takeover.process().kill();
            server.continueFrom(step);
            assertTrue(takeover.hasBegun());
            assertEquals(step == Step.OPENED ? 0 : 1, server.current().awaitExit(ServerProcess.PATIENCE), "at " + step);
            server.start();
            survivor.reconnect();
            survivor.checkAndWrite();
        }

        ServerProcess old = server.current();
        Takeover takeover = server.takeOverUntil(Step.LISTENERS_SENT);
        ProcessHandle.of(old.pid()).orElseThrow().destroy();
        server.continueFrom(Step.LISTENERS_SENT);
        assertEquals("serving kept=1 reconnecting=0", server.finish(takeover));
        survivor.checkAndWrite();
    }

    @Tag("release")
    @Test
    void aNewProcessThatRunsOutOfDescriptorsGivesWayToAnOrdinaryStart() throws Exception {
        RestartableServer server = standalone("server", options -> {});
        Survivor survivor = new Survivor(server.port);
        for (int i = 0; i < 20; i++) {
            rawSession(server.port);
        }

        Takeover takeover = server.takeOverUntil(Step.LISTENERS_SENT);
        long pid = takeover.process().pid();
        String limit = "--nofile=" + (new File("/proc/" + pid + "/fd").list().length + 5);
        Process prlimit = new ProcessBuilder("prlimit", "--pid=" + pid, limit).start();
        assertEquals(0, prlimit.waitFor());
        server.continueFrom(Step.LISTENERS_SENT);
        assertEquals(
                "aborted: the new process has reached its limit of open files; raise the limit (ulimit -n)",
                takeover.awaitStatus());
        assertEquals(1, takeover.process().awaitExit(ServerProcess.PATIENCE));

        server.current().awaitExit(ServerProcess.PATIENCE);
        server.start();
        survivor.reconnect();
        survivor.checkAndWrite();
    }

    @Tag("release")
    @Test
    void aClientIsDisconnectedIfItsPersistentWatchesMayHaveMissedEvents() throws Exception {
        RestartableServer server = standalone("server", options -> options.set("eventJournalBytes", "0"));
        RawClient persistent = rawSession(server.port);
        persistent.send(1, OpCode.addWatch, new AddWatchRequest("/", AddWatchMode.PERSISTENT_RECURSIVE.getMode()));
        assertEquals(0, persistent.readReply().getErr());
        ZooKeeper oneShot = connect(server.port);
        Events events = new Events();
        oneShot.exists("/new", events);

        ServerProcess old = server.current();
        Takeover takeover = server.takeOverUntil(Step.RELEASED);
        old.awaitExit(ServerProcess.PATIENCE);
        RestartableServer meanwhile = standalone(
                "meanwhile",
                options -> options.set("eventJournalBytes", "0")
                        .set("dataDir", old.dataDir().toString()));
        try (RawClient writer = rawSession(meanwhile.port)) {
            writer.send(1, OpCode.create, new CreateRequest("/new", null, Ids.OPEN_ACL_UNSAFE, 0));
            assertEquals(0, writer.readReply().getErr());
        }
        meanwhile.current().stop();
        server.continueFrom(Step.RELEASED);

        assertEquals("serving kept=1 reconnecting=1", server.finish(takeover));
        assertTrue(persistent.isClosedByServer());
        events.expect(EventType.NodeCreated, "/new");
        assertEquals(0, disconnects.get());
    }

    @Test
    void requestsOfAClientThatHangsUpDuringTheHandoverAreApplied() throws Exception {
        RestartableServer server = standalone("server", options -> {});
        ZooKeeper observer = connect(server.port);
        create(observer, "/ephemerals", "/last-words");
        List<RawClient> leaving = List.of(rawSession(server.port), rawSession(server.port));
        for (RawClient client : leaving) {
            client.send(1, OpCode.create, sequential("/ephemerals/", CreateMode.EPHEMERAL_SEQUENTIAL));
            assertEquals(0, client.readReply().getErr());
            client.send(2, OpCode.addWatch, new AddWatchRequest("/", AddWatchMode.PERSISTENT_RECURSIVE.getMode()));
            assertEquals(0, client.readReply().getErr());
        }

        Takeover takeover = server.takeOverUntil(Step.RELEASED);
        int creates = 500; // more than fit into one time slice
        ByteArrayOutputStream requests = new ByteArrayOutputStream();
        requests.writeBytes(RawClient.request(PING_XID, OpCode.ping, null));
        requests.writeBytes(RawClient.request(3, OpCode.exists, new ExistsRequest("/", false)));
        for (int i = 0; i < creates; i++) {
            CreateRequest create = sequential("/last-words/", CreateMode.PERSISTENT_SEQUENTIAL);
            requests.writeBytes(RawClient.request(4 + i, OpCode.create, create));
        }
        requests.writeBytes(RawClient.request(4 + creates, OpCode.closeSession, null));
        RawClient resetting = leaving.get(1);
        resetting.write(requests.toByteArray()); // first and in one piece: a reset discards what has not been sent
        assertEquals(PING_XID, resetting.readReply().getXid());
        leaving.get(0).write(requests.toByteArray());
        leaving.get(0).socket().shutdownOutput();
        assertTrue(leaving.get(0).isClosedByServer());
        resetting.socket().setSoLinger(true, 0);
        resetting.close();
        server.continueFrom(Step.RELEASED);
        server.finish(takeover);

        Await.until(
                "the end of both sessions",
                () -> observer.getChildren("/ephemerals", false).isEmpty());
        assertEquals(2 * creates, observer.getChildren("/last-words", false).size());
        assertEquals(List.of(), server.errors());
    }

    private static CreateRequest sequential(String prefix, CreateMode mode) {
        return new CreateRequest(prefix, null, Ids.OPEN_ACL_UNSAFE, mode.toFlag());
    }

    @Tag("release")
    @Test
    void clientsMoveToOtherServersIfTheNewProcessDoesNotServeSoon() throws Exception {
        List<RestartableServer> servers = ensemble();
        RestartableServer server = servers.get(0);
        RawClient client = cleanup.closeLater(new RawClient(HOST, server.port));
        ConnectResponse session = client.handshake(LONG_TIMEOUT_MILLIS);

        Takeover takeover = server.takeOverUntil(Step.RELEASED, options -> options.set("failureTimeout", "1000"));
        assertTrue(client.isClosedByServer());
        RawClient moved = cleanup.closeLater(new RawClient(HOST, servers.get(1).port));
        ConnectResponse resumed = moved.handshake(0, TIMEOUT_MILLIS, session.getSessionId(), session.getPasswd());
        assertEquals(session.getSessionId(), resumed.getSessionId());
        assertThrows(ConnectException.class, () -> new Socket(HOST, server.port).close());

        server.continueFrom(Step.RELEASED);
        Await.until("a session at the new process", () -> canWrite(server.port));
        assertTrue(takeover.awaitStatus().endsWith(" kept=0 reconnecting=1"), takeover.awaitStatus());
    }

    private List<RestartableServer> ensemble() throws Exception {
        List<String> lines = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            lines.add(HOST + ":" + FreePorts.next() + ":" + FreePorts.next());
        }
        List<RestartableServer> servers = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            int serverId = id;
            servers.add(cleanup.closeLater(new RestartableServer(directory.resolve("server" + id), options -> {
                options.patient().withoutDemotions().serverId(serverId).set("readonlymode.enabled", "true");
                options.set("initLimit", "10").set("syncLimit", "5").set("maxSessionTimeout", "" + LONG_TIMEOUT_MILLIS);
                lines.forEach(line -> options.set("server." + (lines.indexOf(line) + 1), line));
            })));
            servers.get(id - 1).launch();
        }
        for (RestartableServer server : servers) {
            Await.until("a session that can write", () -> canWrite(server.port));
            String active = "Feature level " + SharedSettings.LEVEL_MAX + " is active";
            Await.until("the event journal", () -> server.current().log().contains(active));
            server.awaitStarted();
        }
        return servers;
    }

    private static boolean canWrite(int port) {
        try (RawClient client = new RawClient(HOST, port)) {
            return client.handshake(TIMEOUT_MILLIS).getSessionId() != 0;
        } catch (IOException notYet) {
            return false;
        }
    }

    @Test
    void aMemberOfAnEnsembleKeepsItsClientsAndFiresWhatChangedMeanwhile() throws Exception {
        List<RestartableServer> servers = ensemble();
        RestartableServer server = servers.get(0);
        ZooKeeper elsewhere = connect(servers.get(1).port);
        create(elsewhere, "/data", "/gone", "/parent", "/same", "/persistent", "/tree");
        ZooKeeper client = connect(server.port);
        Events events = new Events();
        for (String path : List.of("/data", "/gone", "/new", "/same", "/missing", "/zookeeper/config")) {
            client.exists(path, events);
        }
        client.getChildren("/parent", events);
        client.getChildren("/same", events);
        client.addWatch("/persistent", events, AddWatchMode.PERSISTENT);
        client.addWatch("/tree", events, AddWatchMode.PERSISTENT_RECURSIVE);
        elsewhere.setData("/persistent", null, 0);
        events.expect(EventType.NodeDataChanged, "/persistent"); // it must not come again
        CountingClient counting = cleanup.closeLater(new CountingClient(server.port, "/counter"));
        RawClient moving = cleanup.closeLater(new RawClient(HOST, server.port));
        ConnectResponse session = moving.handshake(TIMEOUT_MILLIS);

        Takeover takeover = server.takeOverUntil(Step.RELEASED);
        elsewhere.setData("/data", null, 0);
        elsewhere.delete("/gone", 0);
        create(elsewhere, "/new", "/parent/child", "/tree/brief");
        elsewhere.delete("/tree/brief", 0);
        RawClient moved = cleanup.closeLater(new RawClient(HOST, servers.get(1).port));
        moved.handshake(0, TIMEOUT_MILLIS, session.getSessionId(), session.getPasswd());
        server.continueFrom(Step.RELEASED);

        assertEquals("serving kept=2 reconnecting=1", server.finish(takeover));
        assertTrue(moving.isClosedByServer());
        assertPingIsAnswered(moved);
        counting.finish();
        Events.fence(client);
        assertEquals(
                List.of(
                        "NodeChildrenChanged /parent",
                        "NodeCreated /new",
                        "NodeCreated /tree/brief",
                        "NodeDataChanged /data",
                        "NodeDeleted /gone",
                        "NodeDeleted /tree/brief"),
                events.drain().stream().sorted().toList());
        elsewhere.setData("/persistent", null, 1);
        create(elsewhere, "/tree/child", "/missing", "/same/child");
        Events.fence(client);
        assertEquals(
                Set.of(
                        "NodeDataChanged /persistent",
                        "NodeCreated /tree/child",
                        "NodeCreated /missing",
                        "NodeChildrenChanged /same"),
                Set.copyOf(events.drain()));
        assertEquals(0, disconnects.get());
        assertEquals(List.of(), server.errors());

        assertFails(
                "transport=rdma",
                server.takeOver(options -> options.set("transport", "rdma").set("rdma.device", "missing")));
        client.close();
        elsewhere.close();
        keepsReadOnlySessionsWithoutAMajority(servers);
    }

    private void keepsReadOnlySessionsWithoutAMajority(List<RestartableServer> servers) throws Exception {
        RestartableServer server = servers.get(0);
        servers.get(1).current().kill();
        servers.get(2).current().kill();
        Await.until("the loss of the majority", () -> server.current().log().contains("Lost contact with a majority"));
        ZooKeeper reader = connect(server.port, true, new ZKClientConfig());
        assertEquals("serving kept=1 reconnecting=0", server.finish(server.takeOver()));
        assertNotNull(reader.exists("/data", false));
        assertEquals(0, disconnects.get());
    }
}

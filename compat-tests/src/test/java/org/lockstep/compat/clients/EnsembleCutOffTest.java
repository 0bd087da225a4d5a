package org.lockstep.compat.clients;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.admin.AdminHttp;
import org.lockstep.compat.admin.ScriptRunner;
import org.lockstep.compat.servers.EnsembleProcesses.Kind;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.wire.door.FreePorts;

/** A server whose two peers are gone: it serves nobody, or those that are content with reading, until one comes back. */
@Tag("slow")
class EnsembleCutOffTest {
    private static final int READ_ONLY_SERVER = 0;
    private static final int PLAIN_SERVER = 2;
    private static final int TIMEOUT_MILLIS = 4_000;
    private static final int ADMIN_PORT = FreePorts.next();

    private static final String NOT_SERVING = "This ZooKeeper instance is not currently serving requests";
    private static final String NEXT_STEP = "If the missing voters are running, lockstep doctor tests";

    @RegisterExtension
    static final EnsembleExtension ENSEMBLE = new EnsembleExtension(0, options -> {
        options.set("syncLimit", "20");
        if (options.serverId() == READ_ONLY_SERVER + 1) {
            options.set("readonlymode.enabled", "true");
        } else if (options.serverId() == PLAIN_SERVER + 1 && EnsembleExtension.KIND == Kind.LOCKSTEP) {
            options.set("admin.enableServer", "true").set("admin.serverAddress", "127.0.0.1")
                    .set("admin.serverPort", Integer.toString(ADMIN_PORT));
        }
    }).withoutDemotions(); // the same servers are killed again and again

    @Tag("release")
    @Test
    void withoutAViewItRefusesClientsAndTheirSessionsWait() throws Exception {
        List<KeeperState> states = new CopyOnWriteArrayList<>();
        ZooKeeper zk = ENSEMBLE.closeLater(new ZooKeeper(ENSEMBLE.server(PLAIN_SERVER).connectString(), TIMEOUT_MILLIS,
                event -> states.add(event.getState())));
        Await.until("connection", () -> zk.getState().isConnected());
        zk.create("/waiting", null, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        long id = zk.getSessionId();
        ENSEMBLE.server(0).kill();
        ENSEMBLE.server(1).kill();
        Await.until("refusals", () -> ENSEMBLE.wordIfAny(PLAIN_SERVER, "srvr").startsWith(NOT_SERVING));
        assertEquals(NOT_SERVING, ENSEMBLE.word(PLAIN_SERVER, "mntr").strip());
        assertEquals("null", ENSEMBLE.word(PLAIN_SERVER, "isro").strip());
        assertEquals("imok", ENSEMBLE.word(PLAIN_SERVER, "ruok").strip());
        assertThrows(IOException.class, () -> ENSEMBLE.raw(PLAIN_SERVER).handshake(TIMEOUT_MILLIS));
        Await.until("disconnection", () -> states.contains(KeeperState.Disconnected));
        Thread.sleep(TIMEOUT_MILLIS); // who cannot be heard of is not held for silent

        ENSEMBLE.server(1).start();
        Await.until("connection", () -> zk.getState().isConnected());
        assertEquals(id, zk.getSessionId());
        assertNotNull(zk.exists("/waiting", false));
        assertTrue(!states.contains(KeeperState.Expired), states.toString());
    }

    /** The pause is longer than the failure timeout, and shorter than {@code syncLimit}. */
    @Test
    void itKeepsItsClientsAndTheirRequestsThroughABlip() throws Exception {
        assumeTrue(EnsembleExtension.KIND == Kind.LOCKSTEP, "Apache ZooKeeper reports nothing before syncLimit");
        List<KeeperState> states = new CopyOnWriteArrayList<>();
        ZooKeeper zk = ENSEMBLE.closeLater(new ZooKeeper(ENSEMBLE.server(PLAIN_SERVER).connectString(),
                EnsembleExtension.SESSION_TIMEOUT_MILLIS, event -> states.add(event.getState())));
        zk.create("/blip", null, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        CompletableFuture<EventType> watch = new CompletableFuture<>();
        zk.exists("/blip", event -> watch.complete(event.getType()));
        CompletableFuture<Integer> version = new CompletableFuture<>();
        ENSEMBLE.server(0).freeze();
        ENSEMBLE.server(1).freeze();
        try {
            zk.setData("/blip", null, -1, (code, path, context, stat) -> version.complete(stat == null ? code : stat.getVersion()), null);
            Await.until("refusals", () -> ENSEMBLE.wordIfAny(PLAIN_SERVER, "srvr").startsWith(NOT_SERVING));
        } finally {
            ENSEMBLE.server(0).thaw();
            ENSEMBLE.server(1).thaw();
        }
        assertEquals(1, version.get());
        assertEquals(EventType.NodeDataChanged, watch.get());
        assertEquals(List.of(KeeperState.SyncConnected), states);
    }

    /** A blank disk has no vote, so the two running servers are no majority either. */
    @Tag("release")
    @Test
    void allToolsExplainALostMajorityAndAWipedPeer(@TempDir Path directory) throws Exception {
        assumeTrue(EnsembleExtension.KIND == Kind.LOCKSTEP, "Apache ZooKeeper lets a blank disk vote");
        ScriptRunner lockstep = new ScriptRunner(directory, "lockstep");
        ENSEMBLE.server(0).kill();
        ENSEMBLE.server(1).kill();
        awaitAllTools(lockstep, "writes need 2 of the voters [1, 2, 3], but servers [1, 2] cannot be reached");
        long outageMillis = System.currentTimeMillis();
        Await.until("a chart that shows the outage", () -> !page("/page/status?after=" + outageMillis).get("samples").isEmpty());

        ENSEMBLE.server(1).wipe();
        ENSEMBLE.server(1).launch();
        String cause = "writes need 2 of the voters [1, 2, 3], but server 1 cannot be reached,"
                + " and server 2 came back with an empty disk, which has no vote";
        awaitAllTools(lockstep, cause);
        awaitWords(1, cause);
        ENSEMBLE.restartAll();
    }

    private static void awaitWords(int server, String cause) throws Exception {
        String srvr = NOT_SERVING + "\nRole: waiting\nCause: " + cause + "\nNext step: " + NEXT_STEP;
        Await.until(srvr, () -> ENSEMBLE.wordIfAny(server, "srvr").startsWith(srvr));
        assertEquals("null", ENSEMBLE.word(server, "isro").strip());
    }

    /** Each tool is asked until it agrees, because on a busy machine a running peer can look unreachable for a moment. */
    private static void awaitAllTools(ScriptRunner lockstep, String cause) throws Exception {
        awaitWords(PLAIN_SERVER, cause);
        ServerProcess server = ENSEMBLE.server(PLAIN_SERVER);
        AdminHttp.awaitListening(server, ADMIN_PORT);
        assertEquals(503, AdminHttp.get(ADMIN_PORT, "/health/ready").statusCode());
        Await.until("the probe's cause", () -> page("/health/ready").path("cause").asText().equals(cause));
        String summary = " is waiting: " + cause + ". " + NEXT_STEP;
        Await.until("the page's summary", () -> page("/page/status").at("/self/summary").asText().contains(summary));
        awaitTool(lockstep, summary, 2, "status", server.connectString());
        awaitTool(lockstep, summary, 0, "top", "-n", "1", "127.0.0.1:" + ADMIN_PORT);
        awaitTool(lockstep, summary, 1, "doctor", "--config", server.logFile().toAbsolutePath().getParent().toString());
    }

    private static void awaitTool(ScriptRunner lockstep, String summary, int exitCode, String tool, String... arguments) throws Exception {
        Await.until(tool + " to say:" + summary, () -> {
            ScriptRunner.Run run = lockstep.run(tool, arguments);
            assertEquals(exitCode, run.code(), run.toString());
            return run.out().contains(summary);
        });
    }

    private static JsonNode page(String path) throws Exception {
        return new ObjectMapper().readTree(AdminHttp.get(ADMIN_PORT, path).body());
    }

    @Test
    void inReadOnlyModeItServesThoseThatAreContentWithReading() throws Exception {
        assumeTrue(EnsembleExtension.KIND == Kind.LOCKSTEP, "Apache ZooKeeper's read-only mode needs local sessions");
        ZooKeeper before = ENSEMBLE.client(1);
        before.create("/read", new byte[] {7}, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        before.close();
        ENSEMBLE.server(1).kill();
        ENSEMBLE.server(2).kill();
        List<KeeperState> states = new CopyOnWriteArrayList<>();
        ZooKeeper zk = ENSEMBLE.readingClient(READ_ONLY_SERVER, event -> states.add(event.getState()));
        Await.until("a connection for reading", () -> states.contains(KeeperState.ConnectedReadOnly));
        assertEquals(7, zk.getData("/read", false, null)[0]);
        assertNull(zk.exists("/unread", false));
        assertThrows(KeeperException.NotReadOnlyException.class,
                () -> zk.create("/unread", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
        Await.until("the mode for reading", () -> ENSEMBLE.processes().mode(READ_ONLY_SERVER).equals("read-only"));
        assertEquals("View: none", ENSEMBLE.viewLine(READ_ONLY_SERVER));
        assertEquals("ro", ENSEMBLE.word(READ_ONLY_SERVER, "isro").strip());
        assertEquals("looking", ENSEMBLE.monitored(READ_ONLY_SERVER, "peer_state"));
        assertThrows(IOException.class, () -> ENSEMBLE.raw(READ_ONLY_SERVER).handshake(TIMEOUT_MILLIS));

        ENSEMBLE.restartAll();
        Await.until("a connection for more",
                () -> states.contains(KeeperState.SyncConnected) && zk.getState() == ZooKeeper.States.CONNECTED);
        zk.create("/unread", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        assertEquals("rw", ENSEMBLE.word(READ_ONLY_SERVER, "isro").strip());
    }
}

package org.lockstep.compat.clients;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.wire.BulkSession;

/** When the memory for watches runs out, the holder of a lock either keeps working or loses its session. */
@Tag("slow")
class RefusedLockHolderTest {
    @RegisterExtension
    static final EnsembleExtension ENSEMBLE = new EnsembleExtension(
            0,
            options -> (options.serverId() == 1 ? options : InProcessServer.embed(options))
                    .set("watchBytes", "256k")
                    .set("failureTimeout", "3000")
                    .set("maxSessionTimeout", Integer.toString(BulkSession.TIMEOUT_MILLIS)));

    private static final int SHORT_TIMEOUT_MILLIS = 6_000;
    private static final String LONG_PATH = "/" + "x".repeat(1_000);

    @Test
    void locksPassOnIfNoServerCanRestoreTheirHoldersWatches() throws Exception {
        CuratorFramework holder = curator(0, SHORT_TIMEOUT_MILLIS);
        CuratorFramework successor = curator(1, EnsembleExtension.SESSION_TIMEOUT_MILLIS);
        Await.until("the holder leads", latch(holder, "/latch")::hasLeadership);
        new InterProcessMutex(holder, "/mutex").acquire();
        LeaderLatch next = latch(successor, "/latch");
        watch(holder, 50);
        CuratorFramework modest = curator(0, EnsembleExtension.SESSION_TIMEOUT_MILLIS);
        Events events = watch(modest, 4);
        List<ConnectionState> states = statesOf(holder);
        fillBudget(1);
        fillBudget(2);

        ENSEMBLE.server(0).kill();

        Await.until("the successor leads", next::hasLeadership);
        assertTrue(new InterProcessMutex(successor, "/mutex").acquire(60, SECONDS));
        Await.until("the holder learns of its loss", () -> states.contains(ConnectionState.LOST));
        assertFires(events, successor); // those fit into the reserve
    }

    @Tag("release")
    @Test
    void smallerClientsThatLeakWatchesDoNotDisturbTheLeader() throws Exception {
        CuratorFramework controller = curator(0, EnsembleExtension.SESSION_TIMEOUT_MILLIS);
        LeaderLatch latch = latch(controller, "/controller");
        Await.until("the controller leads", latch::hasLeadership);
        Events events = watch(controller, 100);
        List<ConnectionState> states = statesOf(controller);

        for (int round = 0; round < 2; round++) {
            assertFires(events, controller);
            fillBudget(0); // takes the memory of the watch that has fired
            ZooKeeper leaking = ENSEMBLE.client(0);
            assertThrows(KeeperException.ConnectionLossException.class, () -> leaking.exists(LONG_PATH, true));
            controller.checkExists().usingWatcher(events).forPath(LONG_PATH + 0);
        }

        assertFires(events, controller);
        assertFalse(states.contains(ConnectionState.SUSPENDED));
        assertTrue(latch.hasLeadership());

        // A newcomer that only waits for a lock gets its watch from the reserve.
        new InterProcessMutex(controller, "/lock").acquire();
        CuratorFramework newcomer = curator(0, EnsembleExtension.SESSION_TIMEOUT_MILLIS);
        List<ConnectionState> newcomerStates = statesOf(newcomer);
        fillBudget(0);
        controller.checkExists().usingWatcher(events).forPath(LONG_PATH + 0);
        assertFalse(new InterProcessMutex(newcomer, "/lock").acquire(1, SECONDS));
        assertFalse(newcomerStates.contains(ConnectionState.SUSPENDED));
    }

    @Tag("release")
    @Test
    void kazooLosesItsLockIfItRetriesRefusedWatches(@TempDir Path directory) throws Exception {
        String output = OtherLanguagesTest.runKazoo(
                directory, "kazoo_refused.py", ENSEMBLE.processes().connectString());
        assertTrue(output.contains("the lock has passed on"), output);
    }

    @Tag("release")
    @Test
    void theLogNamesTheAddressOfAnExpiredClientWhoseServerHasDied() throws Exception {
        String servers = ENSEMBLE.server(0).connectString();
        ZooKeeper client =
                ENSEMBLE.closeLater(JavaClients.connect(servers, states -> new ZooKeeper(servers, 3_000, states)));
        String line = "0x%x: no contact for 3000 ms; its last address was 127.".formatted(client.getSessionId());

        ENSEMBLE.server(0).kill();

        Await.until(
                line,
                () -> Files.readString(ENSEMBLE.server(1).logFile()).contains(line)
                        || Files.readString(ENSEMBLE.server(2).logFile()).contains(line));
    }

    /** A client that tries the servers in order, from {@code first} on. */
    private static CuratorFramework curator(int first, int timeoutMillis) {
        List<InetSocketAddress> servers = ENSEMBLE.processes().addresses().subList(first, EnsembleExtension.VOTERS);
        CuratorFramework curator = ENSEMBLE.closeLater(CuratorFrameworkFactory.builder()
                .connectString(ENSEMBLE.processes().connectString())
                .zookeeperFactory((all, timeout, watcher, readOnly) ->
                        new ZooKeeper(all, timeout, watcher, readOnly, new ServersInOrder(servers)))
                .sessionTimeoutMs(timeoutMillis)
                .retryPolicy(new RetryNTimes(10, 100))
                .ensembleTracker(false)
                .build());
        curator.start();
        return curator;
    }

    private static List<ConnectionState> statesOf(CuratorFramework curator) {
        List<ConnectionState> states = new CopyOnWriteArrayList<>();
        curator.getConnectionStateListenable().addListener((client, state) -> states.add(state));
        return states;
    }

    private static LeaderLatch latch(CuratorFramework curator, String path) throws Exception {
        LeaderLatch latch = ENSEMBLE.closeLater(new LeaderLatch(curator, path));
        latch.start();
        return latch;
    }

    private static Events watch(CuratorFramework curator, int count) throws Exception {
        Events events = new Events();
        for (int i = 0; i < count; i++) {
            curator.checkExists().usingWatcher(events).forPath(LONG_PATH + i);
        }
        return events;
    }

    private static void assertFires(Events events, CuratorFramework writer) throws Exception {
        writer.create().forPath(LONG_PATH + 0);
        events.expect(EventType.NodeCreated, LONG_PATH + 0);
        writer.delete().forPath(LONG_PATH + 0);
    }

    /** Connects small clients until less than 200 bytes are left beside the reserve. */
    private static void fillBudget(int server) throws IOException {
        long free;
        while ((free = gauge(server, "limit_bytes") - gauge(server, "bytes")) >= 200) {
            BulkSession session = ENSEMBLE.closeLater(
                    new BulkSession(ENSEMBLE.processes().addresses().get(server)));
            assertTrue(session.watch(List.of(), BulkSession.paths(free * 200, (int) Math.min(200, free / 200))));
        }
    }

    private static long gauge(int server, String name) throws IOException {
        return Long.parseLong(ENSEMBLE.monitored(server, "memory_watches_" + name));
    }
}

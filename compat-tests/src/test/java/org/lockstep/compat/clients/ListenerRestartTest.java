package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.migration.Release;
import org.lockstep.compat.servers.ServerProcess;

/** A client that only listens hears each event once, however its standalone server is restarted. */
@Tag("slow")
class ListenerRestartTest {
    private static final String KEPT = "serving kept=1 reconnecting=0";
    private static final String WORKER = "/worker";

    @TempDir
    Path directory;

    private final Events events = new Events();
    private final AtomicInteger connections = new AtomicInteger();
    private RestartableServer server;
    private ZooKeeper listener;

    @AfterEach
    void stop() throws Exception {
        if (listener != null) {
            listener.close();
        }
        if (server != null) {
            server.close();
        }
    }

    private void startAndListen() throws Exception {
        server.start();
        listener = new ZooKeeper(ServerProcess.HOST + ":" + server.port, 40_000, event -> {
            if (event.getState() == KeeperState.SyncConnected) {
                connections.incrementAndGet();
            }
        });
        listener.addWatch(WORKER, events, AddWatchMode.PERSISTENT);
    }

    /** A repeated event would be heard ahead of the worker's. */
    private void workerComesAndGoes() throws Exception {
        ZooKeeper worker = new ZooKeeper(ServerProcess.HOST + ":" + server.port, 40_000, event -> {});
        try {
            worker.create(WORKER, null, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        } finally {
            worker.close();
        }
        events.expect(EventType.NodeCreated, WORKER);
        events.expect(EventType.NodeDeleted, WORKER);
    }

    private void restart() throws Exception {
        server.current().stop();
        startAndAwaitListener();
    }

    private void startAndAwaitListener() throws Exception {
        int before = connections.get();
        server.start();
        Await.until("the listener is back", () -> connections.get() > before);
    }

    private void assertNothingElseWasHeard() throws Exception {
        events.expectNone(listener);
        assertEquals(List.of(), server.errors());
    }

    @Tag("release")
    @Test
    void byDefaultACrashRepeatsNothing() throws Exception {
        server = new RestartableServer(directory, options -> {});
        startAndListen();
        workerComesAndGoes();
        server.current().kill();
        startAndAwaitListener();
        assertNothingElseWasHeard();
        workerComesAndGoes();
    }

    @Test
    void withReplayPlannedStopsAndHandoversRepeatNothing() throws Exception {
        server = new RestartableServer(directory, options -> options.set("eventReplay", "true"));
        startAndListen();
        workerComesAndGoes();
        restart();
        workerComesAndGoes();
        server.finish(server.takeOver());
        restart(); // the new process must account for the events that the old one sent
        workerComesAndGoes();
        assertNothingElseWasHeard();
        assertEquals(3, connections.get());
    }

    @Test
    void theLastReleaseHandsItsClientsOverAndTakesThemBack() throws Exception {
        handOverBothWays(Release.latest(), 8);
        assertKeptAndNothingRepeats();
    }

    @Tag("release")
    @Test
    void theLastReleaseTakesNoClientsBackOnceTheLevelHasRisen() throws Exception {
        Release old = Release.latest();
        handOverBothWays(old, 8);
        assertEquals(KEPT, server.finish(server.takeOver(options -> options.set("featureLevel", "9"))));
        Await.until("the new level", () -> server.current().log().contains("Feature level 9 is active"));
        assertKeptAndNothingRepeats();

        String refusal = server.takeOver(old::install).awaitStatus();
        assertTrue(refusal.contains("lockstep-11 was written by another version"), refusal);
        workerComesAndGoes();
        assertEquals(2, connections.get());
    }

    private void handOverBothWays(Release old, int oldLevel) throws Exception {
        takeOverFrom(old, oldLevel);
        assertEquals(KEPT, server.finish(server.takeOver(old::install)));
    }

    private void takeOverFrom(Release old, int featureLevel) throws Exception {
        AtomicInteger starts = new AtomicInteger();
        server = new RestartableServer(directory, options -> {
            options.set("eventReplay", "true");
            if (starts.getAndIncrement() == 0) {
                old.install(options);
            } else {
                options.set("featureLevel", Integer.toString(featureLevel));
            }
        });
        startAndListen();
        workerComesAndGoes();
        assertEquals(KEPT, server.finish(server.takeOver()));
    }

    private void assertKeptAndNothingRepeats() throws Exception {
        workerComesAndGoes();
        assertEquals(1, connections.get());
        restart();
        workerComesAndGoes();
        assertNothingElseWasHeard();
    }
}

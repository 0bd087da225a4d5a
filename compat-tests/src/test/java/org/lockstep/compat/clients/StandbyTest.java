package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.lockstep.cli.connect.Connector;
import org.lockstep.cli.status.Discovery;
import org.lockstep.server.tls.ServerStores;
import org.lockstep.server.tls.ToolTls;

/** A server is paused under load, goes to standby and returns. Its clients notice nothing but the pause. */
@Tag("slow")
class StandbyTest {
    private static final int HEALTHY = 0;
    private static final int PAUSED = 2;
    private static final int IN_FLIGHT = 20;

    /** If a busy machine gets the server demoted a second time, it stays on standby for 64 failure timeouts. */
    private static final Duration RELAPSE_LIMIT = Duration.ofMinutes(8);

    /** Long enough that a busy machine rarely looks like a sick server. */
    @RegisterExtension
    static final EnsembleExtension ENSEMBLE = new EnsembleExtension(
            0,
            options -> options.set("lagTimeout", "1000")
                    .set("failureTimeout", "5000")
                    .set("slowTimeout", "30000"));

    @Tag("release")
    @Test
    void aPausedServerKeepsItsClientsAndTheOrderOfTheirWrites() throws Exception {
        ENSEMBLE.awaitViewOfAll();
        Writer healthy = new Writer(HEALTHY, "/healthy");
        List<Writer> writers = List.of(healthy, new Writer(PAUSED, "/first"), new Writer(PAUSED, "/second"));
        awaitProgress(writers);

        ENSEMBLE.server(PAUSED).freeze();
        try {
            Await.until("a view without the paused server", () -> !isMember(ENSEMBLE.viewLine(HEALTHY)));
            awaitProgress(List.of(healthy));
        } finally {
            ENSEMBLE.server(PAUSED).thaw();
        }

        Await.until("the standby in lockstep status", () -> status().contains("Server 3 is on standby: "));
        Await.until("the standby in its own status", () -> {
            String srvr = ENSEMBLE.word(PAUSED, "srvr");
            return srvr.contains("Mode: follower\n") && srvr.contains("; standby 3 ");
        });
        awaitProgress(writers);

        Await.until("the return to the view", RELAPSE_LIMIT, () -> isMember(ENSEMBLE.viewLine(PAUSED)));
        awaitProgress(writers);
        for (Writer writer : writers) {
            writer.finish();
        }
        for (Writer writer : writers) {
            assertEquals(writer.answered.get(), healthy.client.getAllChildrenNumber(writer.parent), writer.parent);
        }
    }

    private static String status() throws Exception {
        List<String> addresses = List.of(ENSEMBLE.processes().connectString().split(","));
        Connector connector = new Connector(ToolTls.of(Map.of(), ServerStores.NONE), warning -> {});
        return String.join(
                "\n",
                Discovery.fromAddresses(connector, addresses, warning -> {}).table());
    }

    private static boolean isMember(String viewLine) {
        return viewLine.matches(".*\\(members [0-9,]*3.*");
    }

    /** Waits until each writer has had answers to requests that it sent after this call. */
    private static void awaitProgress(List<Writer> writers) throws Exception {
        for (Writer writer : writers) {
            int target = writer.answered.get() + 2 * IN_FLIGHT;
            Await.until("writes below " + writer.parent, () -> {
                assertEquals(List.of(), writer.problems, writer.parent);
                return writer.answered.get() >= target;
            });
        }
    }

    /**
     * Pipelines sequential creates below a parent of its own, each followed by a read. Request n must get sequence
     * number n, so one that is lost, repeated or reordered shows.
     */
    private static final class Writer {
        final String parent;
        final ZooKeeper client;
        final AtomicInteger answered = new AtomicInteger();
        final List<String> problems = new CopyOnWriteArrayList<>();
        private final Semaphore window = new Semaphore(IN_FLIGHT);
        private final FutureTask<Void> sending = new FutureTask<>(this::send);
        private volatile boolean finishing;

        Writer(int server, String parent) throws Exception {
            this.parent = parent;
            client = ENSEMBLE.client(server, event -> {
                if (event.getState() != KeeperState.SyncConnected) {
                    problems.add("connection state " + event.getState());
                }
            });
            client.create(parent, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            ENSEMBLE.closeLater(() -> sending.cancel(true));
            new Thread(sending, "writer" + parent).start();
        }

        private Void send() throws InterruptedException {
            for (int number = 0; !finishing; number++) {
                window.acquire();
                createAndRead(number);
                Thread.sleep(10); // leaves CPU time for the servers
            }
            return null;
        }

        private void createAndRead(int number) {
            String expected = String.format(Locale.ROOT, "%s/n%010d", parent, number);
            client.create(
                    parent + "/n",
                    expected.getBytes(StandardCharsets.UTF_8),
                    ZooDefs.Ids.OPEN_ACL_UNSAFE,
                    CreateMode.PERSISTENT_SEQUENTIAL,
                    (code, path, context, name) -> check("create", expected, code, name),
                    null);
            client.getData(
                    expected,
                    false,
                    (code, path, context, data, stat) -> {
                        check("read", expected, code, data == null ? null : new String(data, StandardCharsets.UTF_8));
                        answered.incrementAndGet();
                        window.release();
                    },
                    null);
        }

        private void check(String what, String expected, int code, String actual) {
            if (!expected.equals(actual) && problems.size() < IN_FLIGHT) {
                problems.add(what + " of " + expected + ": " + Code.get(code) + ", " + actual);
            }
        }

        void finish() throws Exception {
            finishing = true;
            Await.value(sending);
            assertTrue(window.tryAcquire(IN_FLIGHT, Await.LIMIT.toSeconds(), TimeUnit.SECONDS), "the last answers");
            assertEquals(List.of(), problems, parent);
        }
    }
}

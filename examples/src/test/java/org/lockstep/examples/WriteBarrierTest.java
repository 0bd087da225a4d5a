package org.lockstep.examples;

import static org.apache.zookeeper.client.FourLetterWordMain.send4LetterWord;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.lockstep.testing.LockstepServer;

/**
 * Under {@code fsyncPolicy=write-barrier}, a write is acknowledged before it is on disk, so a power loss of all servers
 * can undo it. Call {@code sync} <em>after the write, and before anything outside the ensemble relies on it</em>. The
 * default policy, {@code durable}, needs no such call.
 */
@Timeout(120)
class WriteBarrierTest {
    /** The application. It can afford to lose one kind of write, but not the other. */
    record Billing(ZooKeeper client) {
        /** Needs no sync. If this write is lost, a dashboard shows an old value until the next one. */
        void reportProgress(int percent) throws KeeperException, InterruptedException {
            client.setData("/progress", (percent + "%").getBytes(StandardCharsets.UTF_8), -1);
        }

        /** Needs a sync. If this write were lost, a second customer would get the same number. */
        int nextInvoiceNumber() throws KeeperException, InterruptedException {
            int number = client.setData("/invoice-counter", null, -1).getVersion();
            sync();
            return number;
        }

        /**
         * Returns once all earlier writes are on disk, whatever their paths. If it throws, start again with the write:
         * that may be lost, and a sync in a new session would succeed without it.
         */
        private void sync() throws KeeperException {
            // The call is asynchronous, and guarantees nothing until its reply has arrived.
            CompletableFuture<Code> reply = new CompletableFuture<>();
            client.sync("/", (code, path, context) -> reply.complete(Code.get(code)), null);
            Code result = reply.join();
            if (result != Code.OK) {
                throw KeeperException.create(result);
            }
        }
    }

    private LockstepServer server;
    private ZooKeeper client;

    @BeforeEach
    void start() throws Exception {
        Properties settings = new Properties();
        settings.setProperty("fsyncPolicy", "write-barrier");
        // Fsyncs in the background would hide a missing sync, so make them rare.
        settings.setProperty("maxUnsyncedMillis", "60000");
        settings.setProperty("checkpointMillis", "60000");
        server = LockstepServer.start(settings);

        client = new ZooKeeper(server.connectString(), 40_000, event -> {});
        client.create("/progress", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        client.create("/invoice-counter", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }

    @AfterEach
    void stop() throws InterruptedException {
        client.close();
        server.close();
    }

    @Test
    void anInvoiceNumberIsOnDiskBeforeItIsUsed() throws Exception {
        Billing billing = new Billing(client);
        for (int expected = 1; expected <= 5; expected++) {
            assertEquals(expected, billing.nextInvoiceNumber());
            assertEquals(0, unsyncedWrites());
        }
    }

    @Test
    void progressIsAtRiskUntilTheNextSync() throws Exception {
        Billing billing = new Billing(client);
        boolean wasAtRisk = false;
        for (int percent = 10; percent <= 100; percent += 10) {
            billing.reportProgress(percent);
            wasAtRisk |= unsyncedWrites() > 0;
        }
        assertTrue(wasAtRisk, "progress reports should not wait for the disk");

        billing.nextInvoiceNumber();
        assertEquals(0, unsyncedWrites(), "one sync should cover all earlier writes");
    }

    /** Counts the writes that a power loss could undo now. Killing the server would lose none of them. */
    private int unsyncedWrites() throws Exception {
        Properties metrics = new Properties();
        metrics.load(new StringReader(send4LetterWord("127.0.0.1", server.port(), "mntr", false, 60_000)));
        return Integer.parseInt(metrics.getProperty("zk_lockstep_unsynced_writes"));
    }
}

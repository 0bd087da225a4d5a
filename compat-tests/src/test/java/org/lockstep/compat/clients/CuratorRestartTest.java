package org.lockstep.compat.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.compat.clients.Texts.bytes;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.nodes.PersistentNode;
import org.apache.curator.framework.recipes.queue.SimpleDistributedQueue;
import org.apache.zookeeper.CreateMode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.lockstep.compat.servers.ServerProcess;

/** Curator's recipes while the server is killed and started again under them. */
@Tag("slow")
class CuratorRestartTest {
    /** A client gives its session up by itself when a start takes much longer than this. */
    private static final int SESSION_MILLIS = (int) ServerProcess.PATIENCE.toMillis();

    @RegisterExtension
    static final ServerExtension SERVER = new ServerExtension(options -> options
            .set("maxSessionTimeout", Integer.toString(SESSION_MILLIS)));

    private String root;
    private List<CuratorFramework> clients;

    @BeforeEach
    void connect() throws Exception {
        root = SERVER.newRoot("restart");
        clients = List.of(Curators.one(SERVER, SESSION_MILLIS), Curators.one(SERVER, SESSION_MILLIS));
    }

    /** One kill for all of them: what each recipe holds before it, it must hold after it. */
    @Test
    void recipesHoldWhatTheyHeld() throws Exception {
        CuratorFramework one = clients.get(0);
        CuratorFramework two = clients.get(1);
        InterProcessMutex held = new InterProcessMutex(one, root + "/lock");
        held.acquire();
        CuratorCache cache = SERVER.closeLater(CuratorCache.build(two, root + "/cached"));
        cache.start();
        one.create().forPath(root + "/cached", bytes("root"));
        one.create().forPath(root + "/cached/before", bytes("1"));
        Await.until("the first entry", () -> cache.get(root + "/cached/before").isPresent());
        PersistentNode node = new PersistentNode(one, CreateMode.EPHEMERAL, false, root + "/node", bytes("node"));
        node.start();
        SERVER.closeLater(node);
        assertTrue(node.waitForInitialCreate(Await.LIMIT.toSeconds(), TimeUnit.SECONDS));
        SimpleDistributedQueue queue = new SimpleDistributedQueue(one, root + "/queue");
        queue.offer(bytes("first"));
        queue.offer(bytes("second"));
        long owner = one.checkExists().forPath(root + "/node").getEphemeralOwner();

        List<LeaderLatch> latches = clients.stream().map(client -> new LeaderLatch(client, root + "/leader")).toList();
        for (LeaderLatch latch : latches) {
            SERVER.closeLater(latch).start();
        }
        Callable<Long> leaders = () -> latches.stream().filter(LeaderLatch::hasLeadership).count();
        Await.until("a leader", () -> leaders.call() == 1);
        SERVER.server().kill();
        Await.until("nobody leads without a server", () -> leaders.call() == 0);
        SERVER.server().start();
        Await.until("a leader again", () -> leaders.call() == 1);

        InterProcessMutex wanted = new InterProcessMutex(two, root + "/lock");
        assertFalse(wanted.acquire(200, TimeUnit.MILLISECONDS), "the lock outlives the server");
        assertTrue(held.isOwnedByCurrentThread());
        held.release();
        assertTrue(wanted.acquire(Await.LIMIT.toSeconds(), TimeUnit.SECONDS));
        one.create().forPath(root + "/cached/after", bytes("2"));
        Await.until("the entry made after", () -> cache.get(root + "/cached/after").isPresent());
        assertEquals(owner, two.checkExists().forPath(root + "/node").getEphemeralOwner());
        assertEquals("first", new String(new SimpleDistributedQueue(two, root + "/queue").take(), UTF_8));
        assertEquals("second", new String(new SimpleDistributedQueue(two, root + "/queue").take(), UTF_8));
    }
}

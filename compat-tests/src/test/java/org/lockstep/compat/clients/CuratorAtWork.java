package org.lockstep.compat.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.KeeperException;

/**
 * Curator's clients with recipes at work on several servers, whatever happens to those meanwhile. What each recipe promises is
 * looked at all the time, and once more when it is calm again.
 */
public final class CuratorAtWork implements AutoCloseable {
    private static final int RETRY_PAUSE_MILLIS = 100;
    private static final int HOLD_MILLIS = 50;

    private final List<CuratorFramework> curators = new ArrayList<>();
    private final Map<String, Future<Void>> recipes = new HashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private volatile boolean storm = true;

    /** @param servers {@code host:port} of each; every client begins with another one */
    public CuratorAtWork(List<String> servers, int clients, int sessionTimeoutMillis) throws Exception {
        for (int number = 0; number < clients; number++) {
            List<String> turned = new ArrayList<>(); // Curator shuffles none of it
            for (int i = 0; i < servers.size(); i++) {
                turned.add(servers.get((number + i) % servers.size()));
            }
            CuratorFramework client = Curators.builder(String.join(",", turned), sessionTimeoutMillis)
                    .retryPolicy(new RetryForever(RETRY_PAUSE_MILLIS)).build(); // a recipe is told of no failure in the background
            curators.add(client);
            client.start();
            assertTrue(client.blockUntilConnected((int) Await.LIMIT.toSeconds(), TimeUnit.SECONDS), "no connection");
        }
    }

    List<CuratorFramework> curators() {
        return curators;
    }

    public List<Long> sessionIds() throws Exception {
        List<Long> ids = new ArrayList<>();
        for (CuratorFramework client : curators) {
            ids.add(client.getZookeeperClient().getZooKeeper().getSessionId());
        }
        return ids;
    }

    ExecutorService threads() {
        return threads;
    }

    /** Whether recipes are to go on. */
    boolean isStorm() {
        return storm;
    }

    void begin(String name, Callable<Void> recipe) {
        recipes.put(name, threads.submit(recipe));
    }

    /** A lock, a leader latch and a cache at each client. */
    public void beginUsual() {
        begin("locks", this::locks);
        begin("leader", this::leader);
        begin("cache", this::cache);
    }

    /** From here on nothing happens to the servers any more: each recipe comes to its end. */
    public void calm() {
        storm = false;
    }

    /** Fails when the recipe did not do what it promises. */
    void assertWorked(String name) throws Exception {
        Await.value(recipes.get(name));
    }

    /** Fails when one of the recipes did not do what it promises. */
    public void assertAllWorked() throws Exception {
        for (String name : recipes.keySet()) {
            assertWorked(name);
        }
    }

    @Override
    public void close() {
        storm = false;
        curators.forEach(CuratorFramework::close);
        threads.shutdownNow();
    }

    /** Under the lock each adds one to a number in a node, with a get and a set that would lose one if two did so at once. */
    private Void locks() throws Exception {
        curators.get(0).create().forPath("/locked", "0".getBytes(UTF_8));
        AtomicInteger inside = new AtomicInteger();
        AtomicInteger added = new AtomicInteger();
        List<Callable<Void>> contenders = new ArrayList<>();
        for (CuratorFramework client : curators) {
            contenders.add(Concurrently.task(() -> {
                InterProcessMutex mutex = new InterProcessMutex(client, "/lock");
                while (storm) {
                    assertTrue(mutex.acquire(Await.LIMIT.toSeconds(), TimeUnit.SECONDS), "no lock within " + Await.LIMIT);
                    try {
                        assertEquals(1, inside.incrementAndGet(), "holders at once");
                        int number = Integer.parseInt(new String(client.getData().forPath("/locked"), UTF_8));
                        Thread.sleep(HOLD_MILLIS);
                        client.setData().forPath("/locked", Integer.toString(number + 1).getBytes(UTF_8));
                        added.incrementAndGet();
                        inside.decrementAndGet();
                    } finally {
                        mutex.release();
                    }
                }
            }));
        }
        Concurrently.run(contenders, this::isStorm);
        assertTrue(added.get() > curators.size(), "the lock was hardly ever had: " + added);
        CuratorFramework any = curators.get(1);
        any.sync().forPath("/locked");
        assertEquals(added.get(), Integer.parseInt(new String(any.getData().forPath("/locked"), UTF_8)));
        return null;
    }

    private Void leader() throws Exception {
        List<LeaderLatch> latches = new ArrayList<>();
        Set<Integer> leaders = new HashSet<>();
        try {
            for (CuratorFramework client : curators) {
                LeaderLatch latch = new LeaderLatch(client, "/leader", "member-" + latches.size());
                latch.start();
                latches.add(latch);
            }
            while (storm) {
                List<LeaderLatch> leading = latches.stream().filter(LeaderLatch::hasLeadership).toList();
                // Asked one after the other; only who still leads when the second was asked led together with it.
                assertTrue(leading.size() < 2 || !leading.get(0).hasLeadership() || !leading.get(1).hasLeadership(),
                        "two leaders");
                leading.forEach(latch -> leaders.add(latches.indexOf(latch)));
                Thread.sleep(5);
            }
            Await.until("one leader", () -> latches.stream().filter(LeaderLatch::hasLeadership).count() == 1);
            assertTrue(!leaders.isEmpty(), "nobody ever led");
        } finally {
            for (LeaderLatch latch : latches) {
                latch.close();
            }
        }
        return null;
    }

    private Void cache() throws Exception {
        CuratorFramework writer = curators.get(0);
        writer.create().forPath("/cached");
        List<CuratorCache> caches = new ArrayList<>();
        Map<String, String> expected = new HashMap<>();
        try {
            for (CuratorFramework client : curators) {
                CuratorCache cache = CuratorCache.build(client, "/cached");
                cache.start();
                caches.add(cache);
            }
            Random random = new Random(1);
            for (int write = 0; storm; write++) {
                String path = "/cached/n" + random.nextInt(20);
                if (random.nextInt(4) == 0) {
                    ignoring(KeeperException.NoNodeException.class, () -> writer.delete().forPath(path));
                    expected.remove(path);
                } else {
                    String value = "v" + write;
                    writer.create().orSetData().forPath(path, value.getBytes(UTF_8));
                    expected.put(path, value);
                }
                Thread.sleep(25);
            }
            for (CuratorCache cache : caches) {
                Await.until("a cache that shows " + expected, () -> shown(cache).equals(expected));
            }
        } finally {
            caches.forEach(CuratorCache::close);
        }
        return null;
    }

    private static Map<String, String> shown(CuratorCache cache) {
        Map<String, String> shown = new HashMap<>();
        cache.stream().filter(node -> !node.getPath().equals("/cached"))
                .forEach(node -> shown.put(node.getPath(), new String(node.getData(), UTF_8)));
        return shown;
    }

    private static void ignoring(Class<? extends Exception> expected, Concurrently.Action action) throws Exception {
        try {
            action.run();
        } catch (Exception e) {
            if (!expected.isInstance(e)) {
                throw e;
            }
        }
    }
}

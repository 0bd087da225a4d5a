package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.cache.PathChildrenCache;
import org.apache.curator.framework.recipes.cache.TreeCache;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.compat.servers.FourLetterWord;
import org.lockstep.compat.wire.BulkSession;

/**
 * When another client has filled {@code watchBytes}, Curator's caches report that, and complete once there is memory.
 */
@Tag("slow")
@SuppressWarnings("deprecation") // applications still use TreeCache and PathChildrenCache
class RefusedWatchTest {
    private static final int ZNODES = 150;

    @RegisterExtension
    static final ServerExtension SERVER = ServerExtension.embedded(options -> options.set("watchBytes", "256k"));

    @ParameterizedTest
    @ValueSource(strings = {"TreeCache", "PathChildrenCache", "CuratorCache"})
    void aCacheIsNeverSilentlyIncomplete(String kind) throws Exception {
        // The name is long, so that not even the one watch of a CuratorCache fits into the reserve.
        String root = SERVER.newRoot("r".repeat(100));
        ZooKeeper bystander = SERVER.client();
        bystander.multi(IntStream.range(0, ZNODES)
                .mapToObj(i -> Op.create(root + "/" + i, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT))
                .toList());
        List<BulkSession> others = fillBudget();

        CuratorFramework curator = SERVER.closeLater(CuratorFrameworkFactory.builder()
                .connectString(SERVER.connectString())
                .retryPolicy(new RetryOneTime(10))
                .ensembleTracker(false)
                .build());
        Set<ConnectionState> states = ConcurrentHashMap.newKeySet();
        curator.getConnectionStateListenable().addListener((client, state) -> states.add(state));
        curator.start();
        IntSupplier cachedChildren = startCache(kind, curator, root);
        Await.until("the application learns of the refusal", () -> states.contains(ConnectionState.SUSPENDED));
        assertEquals(null, bystander.exists("/modest", true));

        others.get(0).close();
        Await.until("the cache is complete", () -> cachedChildren.getAsInt() == ZNODES);
        bystander.delete(root + "/0", -1);
        Await.until("the cache follows changes", () -> cachedChildren.getAsInt() == ZNODES - 1);
        assertFalse(states.contains(ConnectionState.LOST));
    }

    /** Leaves less than 200 bytes beside the reserve. A refusal would close a connection, and free its watches. */
    private static List<BulkSession> fillBudget() throws Exception {
        Await.until("earlier watches are gone", () -> gauge("zk_memory_watches_bytes") == 0);
        List<BulkSession> sessions = new ArrayList<>();
        long free;
        while ((free = gauge("zk_memory_watches_limit_bytes") - gauge("zk_memory_watches_bytes")) >= 200) {
            BulkSession session = SERVER.closeLater(new BulkSession(new InetSocketAddress(
                    SERVER.server().host(), SERVER.server().port())));
            assertTrue(session.watch(
                    List.of(), BulkSession.paths(sessions.size() * 1000L, (int) Math.min(1000, free / 200))));
            sessions.add(session);
        }
        return sessions;
    }

    private static long gauge(String name) throws IOException {
        return Long.parseLong(
                FourLetterWord.monitor(SERVER.server().host(), SERVER.server().port(), 60_000)
                        .get(name));
    }

    private static IntSupplier startCache(String kind, CuratorFramework curator, String root) throws Exception {
        if (kind.equals("TreeCache")) {
            TreeCache cache = SERVER.closeLater(new TreeCache(curator, root)).start();
            return () -> Objects.requireNonNullElse(cache.getCurrentChildren(root), Map.of())
                    .size();
        }
        if (kind.equals("PathChildrenCache")) {
            PathChildrenCache cache = SERVER.closeLater(new PathChildrenCache(curator, root, true));
            cache.start();
            return () -> cache.getCurrentData().size();
        }
        CuratorCache cache = SERVER.closeLater(CuratorCache.build(curator, root));
        cache.start();
        return () -> cache.size() - 1;
    }
}

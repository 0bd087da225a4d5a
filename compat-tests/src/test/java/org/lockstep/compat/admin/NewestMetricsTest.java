package org.lockstep.compat.admin;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.clients.InProcessServer;
import org.lockstep.compat.migration.ApacheVersions;
import org.lockstep.compat.servers.ServerOptions;

/** The metrics and {@code envi} lines that ZooKeeper 3.10 has added. */
@NullMarked
@Tag("slow")
class NewestMetricsTest extends BothServersFixture {
    private static final int NEW_METRICS = 26;
    private static final long TTL_MILLIS = 3_600_000;

    @Override
    void configure(ServerOptions options, int freePort) {
        try {
            InProcessServer.embed(options)
                    .set("extendedTypesEnabled", "true")
                    .apacheJars(ApacheVersions.jars(ApacheVersions.NEWEST));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void enviHasItsKeys() throws IOException {
        assertEquals(
                FourLetterShapeTest.keys(servers.get(0).word("envi")),
                FourLetterShapeTest.keys(servers.get(1).word("envi").replaceAll("os\\.memory.*\n", "")));
    }

    @Test
    void theSameRequestsGiveTheSameCounts() throws Exception {
        assertEquals(countsAfterRequests(0), countsAfterRequests(1));
    }

    private Map<String, Long> countsAfterRequests(int server) throws Exception {
        ZooKeeper client = clients.get(server);
        write(client);
        read(client);
        client.getTestable().closeSocket();
        client.addAuthInfo("ip", new byte[0]); // counts nowhere, and makes the client notice before its next ping
        Await.until("the watches are restored", () -> counts(server).getOrDefault("zk_op_count_set_watches", 0L) > 0);
        client.close();

        Map<String, Long> counts = counts(server);
        assertEquals(NEW_METRICS, counts.size());
        long pings = counts.remove("zk_op_count_ping"); // they depend on the time
        counts.merge("zk_op_count_total", -pings, Long::sum);
        return counts;
    }

    private Map<String, Long> counts(int server) throws IOException {
        Map<String, Long> counts = new TreeMap<>();
        servers.get(server).mntr().forEach((name, value) -> {
            if (name.matches("zk_(op_count|ttl_node)_.*")) {
                counts.put(name, Long.parseLong(value));
            }
        });
        return counts;
    }

    private static Op createWithTtl(String path) {
        return Op.create(path, null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_WITH_TTL, TTL_MILLIS);
    }

    private static void write(ZooKeeper client) throws Exception {
        client.create("/ttl", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_WITH_TTL, new Stat(), TTL_MILLIS);
        client.create("/container", null, OPEN_ACL_UNSAFE, CreateMode.CONTAINER);
        client.multi(List.of(createWithTtl("/a"), createWithTtl("/b"), Op.delete("/a", -1)));
        assertThrows(
                KeeperException.NoNodeException.class,
                () -> client.multi(List.of(createWithTtl("/c"), Op.delete("/b", -1), Op.check("/absent", -1))));
        assertThrows(KeeperException.NoNodeException.class, () -> client.delete("/absent", -1));
        client.setData("/ttl", new byte[1], -1);
        client.setACL("/ttl", OPEN_ACL_UNSAFE, -1);
        client.delete("/ttl", -1);
        client.sync("/");
    }

    private static void read(ZooKeeper client) throws Exception {
        Watcher watcher = event -> {};
        assertThrows(KeeperException.NoNodeException.class, () -> client.getData("/absent", false, null));
        client.getChildren("/", false, new Stat());
        client.getACL("/", null);
        client.getAllChildrenNumber("/");
        client.getEphemerals();
        client.whoAmI();
        client.multi(List.of(Op.getData("/p"), Op.getChildren("/p")));
        client.addWatch("/b", watcher, AddWatchMode.PERSISTENT);
        client.removeWatches("/b", watcher, Watcher.WatcherType.Any, false);
        client.addWatch("/b", watcher, AddWatchMode.PERSISTENT);
        client.removeAllWatches("/b", Watcher.WatcherType.Any, false);
    }
}

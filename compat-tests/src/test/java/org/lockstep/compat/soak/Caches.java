package org.lockstep.compat.soak;

import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.zookeeper.data.Stat;
import org.lockstep.compat.clients.Await;

/** Changes a small subtree, of which every Curator client has a {@link CuratorCache}. */
final class Caches implements Workload {
    static final String ROOT = "/cached";

    private static final int KEYS = 200;

    private final List<CuratorFramework> clients;
    private final List<CuratorCache> caches;
    private final Random random;

    Caches(List<CuratorFramework> clients, long seed) {
        this.clients = clients;
        random = new Random(seed);
        caches =
                clients.stream().map(client -> CuratorCache.build(client, ROOT)).toList();
        caches.forEach(CuratorCache::start);
    }

    @Override
    public boolean step() throws Exception {
        CuratorFramework client = clients.get(random.nextInt(clients.size()));
        String path = ROOT + "/" + random.nextInt(KEYS);
        if (random.nextInt(3) == 0) {
            client.delete().quietly().forPath(path);
        } else {
            byte[] value = new byte[random.nextInt(200)];
            random.nextBytes(value);
            client.create().orSetData().forPath(path, value);
        }
        return true;
    }

    @Override
    public void check() throws Exception {
        Set<ChildData> tree = new HashSet<>();
        for (String name : clients.get(0).getChildren().forPath(ROOT)) {
            String path = ROOT + "/" + name;
            Stat stat = new Stat();
            byte[] value = clients.get(0).getData().storingStatIn(stat).forPath(path);
            tree.add(new ChildData(path, stat, value));
        }
        for (CuratorCache cache : caches) {
            Await.untilEmpty("differences between a cache and the tree", () -> differences(cache, tree));
        }
    }

    private static Set<String> differences(CuratorCache cache, Set<ChildData> tree) {
        Set<ChildData> cached =
                cache.stream().filter(node -> !node.getPath().equals(ROOT)).collect(Collectors.toSet());
        return Stream.concat(cached.stream(), tree.stream())
                .filter(node -> cached.contains(node) != tree.contains(node))
                .map(node -> (cached.contains(node) ? "cached " : "stored ") + node.getPath() + " " + node.getStat())
                .collect(Collectors.toSet());
    }

    @Override
    public void close() {
        caches.forEach(CuratorCache::close);
    }
}

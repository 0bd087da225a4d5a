package org.lockstep.compat.clients;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.watch.PersistentWatcher;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.lockstep.compat.clients.ReconnectProgram.Watch;
import org.lockstep.compat.clients.ReconnectProgram.WatchKind;

/**
 * The clients of a {@link ReconnectProgram}, and what each of their watches has heard. They send nothing but watches.
 */
final class WatchingClients {
    private final List<CuratorFramework> curators = new ArrayList<>();
    private final List<ZooKeeper> plain = new ArrayList<>();
    private final List<Set<String>> fences = new ArrayList<>();
    private final Map<Watch, Events> events = new ConcurrentHashMap<>();

    /** Connects the clients, and lets each watch the children of {@code fenceRoot}. */
    void connect(String connectString, String fenceRoot) throws Exception {
        for (int client = 0; client < ReconnectProgram.CLIENTS; client += 2) {
            plain.add(new ZooKeeper(connectString, EnsembleExtension.SESSION_TIMEOUT_MILLIS, event -> {}));
            CuratorFramework curator = Curators.builder(connectString, EnsembleExtension.SESSION_TIMEOUT_MILLIS)
                    .ensembleTracker(false)
                    .build();
            curators.add(curator);
            curator.start();
        }
        for (int client = 0; client < ReconnectProgram.CLIENTS; client++) {
            Set<String> heard = ConcurrentHashMap.newKeySet();
            fences.add(heard);
            add(new Watch(-1, client, WatchKind.RECURSIVE, fenceRoot), event -> heard.add("" + event.getPath()));
        }
    }

    boolean haveAllHeard(String fence) {
        return fences.stream().allMatch(heard -> heard.contains(fence));
    }

    void add(Watch watch) throws Exception {
        Events watcher = new Events();
        events.put(watch, watcher);
        add(watch, watcher);
    }

    private void add(Watch watch, Watcher watcher) throws Exception {
        try {
            if (watch.client() % 2 == 0) {
                add(plain.get(watch.client() / 2), watch, watcher);
            } else {
                add(curators.get(watch.client() / 2), watch, watcher);
            }
        } catch (KeeperException.NoNodeException noChildren) {
            // No watch is set, so it stays silent on every server.
        }
    }

    private static void add(ZooKeeper client, Watch watch, Watcher watcher) throws Exception {
        switch (watch.kind()) {
            case DATA -> client.exists(watch.path(), watcher);
            case CHILDREN -> client.getChildren(watch.path(), watcher);
            case PERSISTENT -> client.addWatch(watch.path(), watcher, AddWatchMode.PERSISTENT);
            case RECURSIVE -> client.addWatch(watch.path(), watcher, AddWatchMode.PERSISTENT_RECURSIVE);
        }
    }

    private static void add(CuratorFramework client, Watch watch, Watcher watcher) throws Exception {
        if (watch.kind() == WatchKind.DATA) {
            client.checkExists().usingWatcher(watcher).forPath(watch.path());
        } else if (watch.kind() == WatchKind.CHILDREN) {
            client.getChildren().usingWatcher(watcher).forPath(watch.path());
        } else {
            PersistentWatcher recipe = new PersistentWatcher(client, watch.path(), watch.kind() == WatchKind.RECURSIVE);
            CountDownLatch isSet = new CountDownLatch(1);
            recipe.getListenable().addListener(watcher);
            recipe.getResetListenable().addListener(isSet::countDown);
            recipe.start();
            Await.open("a persistent watch", isSet);
        }
    }

    /** What the watch has heard since the last call; nothing if it is not set yet. */
    List<String> take(Watch watch) {
        return events.getOrDefault(watch, new Events()).drain();
    }

    void close() throws InterruptedException {
        curators.forEach(CuratorFramework::close);
        for (ZooKeeper client : plain) {
            client.close();
        }
    }
}

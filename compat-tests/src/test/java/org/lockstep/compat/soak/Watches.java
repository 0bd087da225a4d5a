package org.lockstep.compat.soak;

import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.consistency.LibraryNodeClient;

/**
 * A Java client that watches what another writes. Its persistent watch must report every acknowledged write, and its
 * one-shot watches must keep it up to date. It starts again when its session expires.
 */
final class Watches implements Workload {
    static final String ROOT = "/watched";

    private static final int KEYS = 20;

    private final CuratorFramework writer;
    private final LibraryNodeClient persistent;
    private final LibraryNodeClient oneShot;
    private final String root;
    private final Random random;
    /** The zxids of writes since the last check. */
    private final Set<Long> acknowledged = new HashSet<>();

    private final Set<Long> reported = ConcurrentHashMap.newKeySet();
    /** The mzxid of each znode. */
    private final Map<String, Long> written = new HashMap<>();

    private final Map<String, Long> mirrored = new ConcurrentHashMap<>();
    private ZooKeeper listening;
    private ZooKeeper mirroring;

    /** @param server where the watching clients connect first */
    Watches(CuratorFramework writer, List<InetSocketAddress> servers, int server, long seed) throws Exception {
        this.writer = writer;
        // Separate sessions, because a replayed event would also fire the one-shot watches.
        persistent = new LibraryNodeClient(servers, server, Ensemble.SESSION_TIMEOUT_MILLIS);
        oneShot = new LibraryNodeClient(servers, server, Ensemble.SESSION_TIMEOUT_MILLIS);
        root = ROOT + "/" + server;
        random = new Random(seed + server);
        for (int key = 0; key < KEYS; key++) {
            writer.create().orSetData().creatingParentsIfNeeded().forPath(root + "/" + key);
        }
    }

    @Override
    public boolean step() throws Exception {
        if (hasEnded(listening)) {
            acknowledged.clear();
            ZooKeeper session = persistent.connected();
            session.addWatch(root, event -> reported.add(event.getZxid()), AddWatchMode.PERSISTENT_RECURSIVE);
            listening = session;
        }
        if (hasEnded(mirroring)) {
            mirroring = oneShot.connected();
            for (int key = 0; key < KEYS; key++) {
                new Mirror(mirroring, root + "/" + key).read();
            }
        }
        String path = root + "/" + random.nextInt(KEYS);
        long zxid = writer.setData().forPath(path).getMzxid();
        acknowledged.add(zxid);
        written.put(path, zxid);
        return true;
    }

    @Override
    public void check() throws Exception {
        Await.untilEmpty(
                "writes that a persistent watch has missed",
                () -> acknowledged.stream()
                        .filter(zxid -> !reported.contains(zxid) && !hasEnded(listening))
                        .map(Long::toHexString)
                        .toList());
        Await.untilEmpty(
                "writes that one-shot watches have missed",
                () -> written.entrySet().stream()
                        .filter(write -> !write.getValue().equals(mirrored.get(write.getKey())) && !hasEnded(mirroring))
                        .toList());
        acknowledged.clear();
        reported.clear();
    }

    private static boolean hasEnded(ZooKeeper session) {
        return session == null || !session.getState().isAlive();
    }

    /** Reads a znode whenever its watch fires, and not merely because the client has reconnected. */
    private final class Mirror implements Watcher {
        private final ZooKeeper session;
        private final String path;

        Mirror(ZooKeeper session, String path) {
            this.session = session;
            this.path = path;
        }

        void read() {
            session.getData(path, this, (code, at, context, data, stat) -> onRead(code, stat), null);
        }

        private void onRead(int code, Stat stat) {
            if (code == KeeperException.Code.OK.intValue()) {
                mirrored.merge(path, stat.getMzxid(), Math::max);
            } else if (!hasEnded(session)) {
                read();
            }
        }

        @Override
        public void process(WatchedEvent event) {
            if (event.getType() != Event.EventType.None) {
                read();
            }
        }
    }

    @Override
    public void close() {
        persistent.close();
        oneShot.close();
    }
}

package org.lockstep.compat.soak;

import static org.junit.jupiter.api.Assertions.assertNotSame;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.lockstep.compat.clients.Await;

/** Gives each long session an ephemeral znode, which must last exactly as long as the session. */
final class Ephemerals implements Workload {
    static final String ROOT = "/members";

    private final List<CuratorFramework> clients;
    private final Map<CuratorFramework, ZooKeeper> registered = new HashMap<>();

    Ephemerals(List<CuratorFramework> clients) {
        this.clients = clients;
    }

    @Override
    public boolean step() throws Exception {
        for (CuratorFramework client : clients) {
            ZooKeeper session = client.getZookeeperClient().getZooKeeper();
            if (!session.getState().isConnected()) {
                return false;
            }
            String path = ROOT + "/" + name(session);
            try {
                session.setData(path, null, -1);
            } catch (KeeperException.NoNodeException e) {
                assertNotSame(registered.get(client), session, path + " is gone, but its session lives");
                session.create(path, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            }
            registered.put(client, session);
        }
        return true;
    }

    @Override
    public void check() throws Exception {
        Await.untilEmpty("ephemerals of sessions that have ended", () -> {
            Set<String> names = new HashSet<>(clients.get(0).getChildren().forPath(ROOT));
            for (CuratorFramework client : clients) {
                names.remove(name(client.getZookeeperClient().getZooKeeper()));
            }
            return names;
        });
    }

    private static String name(ZooKeeper session) {
        return Long.toHexString(session.getSessionId());
    }
}

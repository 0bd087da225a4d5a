package org.lockstep.testing;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;

/** ZooKeeper's own client, connected. */
final class Client implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 60_000;
    final ZooKeeper zk;

    Client(String connectString) throws Exception {
        CountDownLatch connected = new CountDownLatch(1);
        zk = new ZooKeeper(connectString, TIMEOUT_MILLIS, event -> {
            if (event.getState() == KeeperState.SyncConnected) {
                connected.countDown();
            }
        });
        if (!connected.await(1, TimeUnit.MINUTES)) {
            throw new AssertionError("no session at " + connectString);
        }
    }

    /** Creates the node, however often the connection is lost meanwhile. */
    void create(String path) throws Exception {
        while (true) {
            try {
                zk.create(path, new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                return;
            } catch (KeeperException.NodeExistsException e) {
                return;
            } catch (KeeperException.ConnectionLossException e) {
                Thread.sleep(20);
            }
        }
    }

    boolean has(String path) throws Exception {
        while (true) {
            try {
                return zk.exists(path, false) != null;
            } catch (KeeperException.ConnectionLossException e) {
                Thread.sleep(20);
            }
        }
    }

    @Override
    public void close() {
        try {
            zk.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

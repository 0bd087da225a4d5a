package org.lockstep.compat.soak;

import static org.junit.jupiter.api.Assertions.fail;

import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooKeeper;

/**
 * One contender for Curator's mutex. Under the lock it reads a znode's version, and writes if both that version and its
 * lock node are still there. A lost session explains a missing lock node, but only a second holder explains a new
 * version.
 */
final class CuratorLock implements Workload {
    static final String ROOT = "/mutex";

    private static final int HOLD_MILLIS = 100;

    private final CuratorFramework client;
    private final Mutex mutex;

    private static final class Mutex extends InterProcessMutex {
        Mutex(CuratorFramework client) {
            super(client, ROOT);
        }

        String node() {
            return getLockPath();
        }
    }

    CuratorLock(CuratorFramework client) {
        this.client = client;
        mutex = new Mutex(client);
    }

    @Override
    public boolean step() throws Exception {
        try {
            mutex.acquire();
            try {
                write();
            } finally {
                mutex.release();
            }
            return true;
        } catch (KeeperException.NoNodeException sessionLost) {
            return false;
        }
    }

    /** Bypasses Curator, whose retry of a successful write would find a new version. */
    private void write() throws Exception {
        ZooKeeper plain = client.getZookeeperClient().getZooKeeper();
        int version = plain.exists(ROOT, false).getVersion();
        Thread.sleep(HOLD_MILLIS);
        try {
            plain.multi(List.of(Op.check(mutex.node(), -1), Op.setData(ROOT, null, version)));
        } catch (KeeperException.BadVersionException e) {
            fail("another client wrote while " + mutex.node() + " held the lock");
        }
    }
}

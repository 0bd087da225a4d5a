package org.lockstep.compat.clients;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;

/** A client of all servers that makes one node after the other, on a thread of its own, and remembers those it was told of. */
final class AcknowledgedWrites implements AutoCloseable {
    private static final int SESSION_TIMEOUT_MILLIS = 30_000;
    private static final int RETRY_MILLIS = 20;
    /** At full speed the writer would take the processor from the servers that are starting. */
    private static final int PACE_MILLIS = 60;
    private static final String PARENT = "/acknowledged";

    private final ZooKeeper client;
    private final Thread thread;
    private final List<String> names = new ArrayList<>();
    private volatile boolean over;

    AcknowledgedWrites(String servers) throws Exception {
        client = new ZooKeeper(servers, SESSION_TIMEOUT_MILLIS, event -> {});
        Await.until("connection to " + servers, () -> client.getState().isConnected());
        client.create(PARENT, null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        thread = new Thread(this::write, "acknowledged-writes");
        thread.start();
    }

    private void write() {
        for (int i = 0; !over; i++) {
            try {
                client.create(PARENT + "/" + i, null, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
                add(Integer.toString(i));
                Thread.sleep(PACE_MILLIS);
            } catch (KeeperException.ConnectionLossException e) {
                pause(); // whether it is there, nobody knows
            } catch (KeeperException | InterruptedException e) {
                return;
            }
        }
    }

    private static void pause() {
        try {
            Thread.sleep(RETRY_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void add(String name) {
        names.add(name);
    }

    private synchronized int count() {
        return names.size();
    }

    /** Returns when another write was acknowledged. */
    void awaitMore() throws Exception {
        int before = count();
        Await.until("another write, after " + before, () -> count() > before);
    }

    /** Ends the writing; returns how many were acknowledged. */
    int stop() throws InterruptedException {
        over = true;
        thread.join();
        return count();
    }

    ZooKeeper client() {
        return client;
    }

    /** What was acknowledged and is not there. All are ephemerals: a lost session would show, too. */
    synchronized List<String> missing(ZooKeeper reader) throws Exception {
        Set<String> missing = new TreeSet<>(names);
        reader.getChildren(PARENT, false).forEach(missing::remove);
        return List.copyOf(missing);
    }

    @Override
    public void close() {
        try {
            stop();
            client.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

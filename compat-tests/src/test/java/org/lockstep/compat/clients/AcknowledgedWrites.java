package org.lockstep.compat.clients;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.lockstep.compat.servers.EnsembleProcesses;

/** A client that makes one node after the other, on a thread of its own, and remembers those it was told of. */
final class AcknowledgedWrites implements AutoCloseable {
    private static final int SESSION_TIMEOUT_MILLIS = 30_000;
    private static final int RETRY_MILLIS = 20;
    /** At full speed the writer would take the processor from the servers that are starting. */
    private static final int PACE_MILLIS = 60;

    private final String parent;
    private final int paceMillis;
    private final ZooKeeper client;
    private final Thread thread;
    private final List<String> names = new ArrayList<>();
    private final long beganNanos;
    /** The tenths of a second in which a write succeeded. */
    private final BitSet served = new BitSet();
    private volatile boolean over;

    AcknowledgedWrites(String servers) throws Exception {
        this(servers, "/acknowledged", SESSION_TIMEOUT_MILLIS, PACE_MILLIS);
    }

    AcknowledgedWrites(String servers, String parent, int sessionTimeoutMillis, int paceMillis) throws Exception {
        this.parent = parent;
        this.paceMillis = paceMillis;
        client = JavaClients.connect(servers, sessionTimeoutMillis);
        client.create(parent, null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        beganNanos = System.nanoTime();
        thread = new Thread(this::write, "acknowledged-writes");
        thread.start();
    }

    private void write() {
        for (int i = 0; !over; i++) {
            try {
                client.create(parent + "/" + i, null, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
                add(Integer.toString(i));
                Thread.sleep(paceMillis);
            } catch (KeeperException.ConnectionLossException e) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS)); // whether it is there, nobody knows
            } catch (KeeperException | InterruptedException e) {
                return;
            }
        }
    }

    private synchronized void add(String name) {
        names.add(name);
        served.set(tenth());
    }

    private int tenth() {
        return (int) (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos) / 100);
    }

    /** The share of all tenths of a second so far in which a write succeeded. */
    synchronized double share() {
        int tenths = Math.max(1, tenth());
        return (double) served.get(0, tenths).cardinality() / tenths;
    }

    synchronized int count() {
        return names.size();
    }

    /** Returns when another write was acknowledged. */
    void awaitMore() throws Exception {
        int before = count();
        Await.until("another write, after " + before, () -> count() > before);
    }

    /** Restarts these servers of three in turn with new settings. Each must rejoin, and writes must go on. */
    void acrossRestarts(EnsembleProcesses ensemble, Map<String, String> settings, int... servers) throws Exception {
        for (int server : servers) {
            ensemble.server(server).stop();
            settings.forEach(ensemble.options().get(server)::set);
            Await.member(ensemble.server(server).start());
            awaitMore();
        }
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
        reader.getChildren(parent, false).forEach(missing::remove);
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

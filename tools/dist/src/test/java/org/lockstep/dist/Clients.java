package org.lockstep.dist;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.HostProvider;
import org.apache.zookeeper.client.ZKClientConfig;

/**
 * ZooKeeper clients that connect through a cluster's Service and keep updating an ephemeral znode each. A lost session
 * or a lost write fails the next wait.
 */
final class Clients {
    private static final int COUNT = 6;
    private static final int SESSION_MILLIS = 40_000;
    private static final int PAUSE_MILLIS = 100;

    private final Cluster cluster;
    private final List<Writer> writers = new ArrayList<>();
    private final Gaps anyClient = new Gaps();
    private volatile Throwable failure;
    private volatile boolean closed;

    Clients(Cluster cluster, String portName, ZKClientConfig config) throws Exception {
        this.cluster = cluster;
        for (int i = 0; i < COUNT; i++) {
            HostProvider service = new Service(portName);
            writers.add(new Writer(
                    new ZooKeeper("localhost", SESSION_MILLIS, event -> {}, false, service, config), "/client" + i));
        }
        writers.forEach(Thread::start);
        awaitProgress();
        takeGaps();
    }

    /** Waits until every client has completed a write that began after this call. */
    void awaitProgress() throws Exception {
        for (Writer writer : writers) {
            int target = writer.acknowledged + 2;
            cluster.await(writer.path + " is written", () -> {
                if (failure != null) {
                    throw new AssertionError("A client failed", failure);
                }
                return writer.acknowledged >= target;
            });
        }
    }

    /** The number of servers in /zookeeper/config; 0 without a connection. */
    long members() throws Exception {
        try {
            byte[] config = writers.get(0).zooKeeper.getConfig(false, null);
            return new String(config, StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith("server."))
                    .count();
        } catch (KeeperException.ConnectionLossException e) {
            return 0;
        }
    }

    /** Describes the longest pauses since the last call. ZooKeeper's client sleeps up to 1 s before it reconnects. */
    String takeGaps() {
        long single = writers.stream().mapToLong(each -> each.gaps.take()).max().orElseThrow();
        return "longest time without a write: " + anyClient.take() + " ms; for one client: " + single + " ms";
    }

    void close() throws InterruptedException {
        closed = true;
        for (Writer writer : writers) {
            writer.join();
            writer.zooKeeper.close();
        }
    }

    private static final class Gaps {
        private long lastNanos = System.nanoTime();
        private long longestNanos;

        synchronized void mark() {
            long now = System.nanoTime();
            longestNanos = Math.max(longestNanos, now - lastNanos);
            lastNanos = now;
        }

        synchronized long take() {
            long millis = TimeUnit.NANOSECONDS.toMillis(longestNanos);
            longestNanos = 0;
            return millis;
        }
    }

    private final class Writer extends Thread {
        private final ZooKeeper zooKeeper;
        private final String path;
        private final Gaps gaps = new Gaps();
        private volatile int acknowledged;
        private int version;

        Writer(ZooKeeper zooKeeper, String path) {
            this.zooKeeper = zooKeeper;
            this.path = path;
        }

        @Override
        public void run() {
            try {
                while (!closed) {
                    write();
                    Thread.sleep(PAUSE_MILLIS);
                }
            } catch (KeeperException | InterruptedException | AssertionError e) {
                failure = e;
            }
        }

        private void write() throws KeeperException, InterruptedException {
            try {
                if (version == 0 && zooKeeper.exists(path, false) == null) {
                    zooKeeper.create(path, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
                }
                int next = zooKeeper.setData(path, new byte[100], -1).getVersion();
                assertTrue(next > version, path + " went from version " + version + " to " + next);
                version = next;
                acknowledged++;
                gaps.mark();
                anyClient.mark();
            } catch (KeeperException.ConnectionLossException | KeeperException.NodeExistsException e) {
                // The client reconnects. A create whose reply was lost may have been applied.
            }
        }
    }

    /** Like kube-proxy, picks any ready pod for each connection. */
    private final class Service implements HostProvider {
        private final String portName;

        Service(String portName) {
            this.portName = portName;
        }

        /** The client divides its session timeout by this to get its connect timeout. */
        @Override
        public int size() {
            return 3;
        }

        @Override
        public InetSocketAddress next(long spinDelay) {
            List<Pod> ready = cluster.readyPods();
            while (ready.isEmpty()) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS));
                ready = cluster.readyPods();
            }
            Pod pod = ready.get(ThreadLocalRandom.current().nextInt(ready.size()));
            try {
                // TLS verifies the name.
                byte[] ip = InetAddress.getByName(pod.ip).getAddress();
                return new InetSocketAddress(InetAddress.getByAddress(cluster.serviceName(), ip), pod.port(portName));
            } catch (UnknownHostException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void onConnected() {}

        @Override
        public boolean updateServerList(Collection<InetSocketAddress> servers, InetSocketAddress current) {
            return false;
        }
    }
}

package org.lockstep.bench.client;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.support.Background;
import org.lockstep.bench.support.Sleep;
import org.lockstep.compat.servers.ServerProcess;

/**
 * ZooKeeper's Java clients with sessions of 10 s, which record how somebody else's trouble affects them. Each server
 * has a reader and a writer. Together they send 100 reads and 100 writes a second by the clock, and retry nothing.
 * A reader gets its own ephemeral. A writer alternates between a set and a create.
 */
@NullMarked
public final class Bystanders implements Closeable {
    /** All writes are at or below this path. */
    public static final String ROOT = "/zkbench-bystanders/services/production/a-service/instances";

    private static final int SESSION_MILLIS = 10_000;
    private static final int REQUESTS_PER_SECOND = 200;
    private static final int POLL_MILLIS = 10;
    private static final byte[] VALUE = new byte[100];
    /** Needs several packets. */
    private static final byte[] LARGE_VALUE = new byte[4000];
    /** A prime, so that all writers get their share. */
    private static final int LARGE_EVERY = 101;

    private final List<InetSocketAddress> servers;
    private final List<Session> readers = new ArrayList<>();
    private final List<Session> writers = new ArrayList<>();

    /** Opens no session yet. A client that loses its connection tries the next of these servers. */
    public Bystanders(List<InetSocketAddress> servers) {
        this.servers = servers;
    }

    /** Opens the sessions. */
    public Bystanders connect() throws IOException {
        try (BenchClient client = new BenchClient(servers.get(0), (int) ServerProcess.PATIENCE.toMillis())) {
            client.createPath(ROOT);
        }
        for (int server = 0; server < servers.size(); server++) {
            readers.add(new Session(server));
            writers.add(new Session(server));
        }
        await(() -> sessions().allMatch(session -> !session.readPath.equals(ROOT)), "a client could not connect");
        return this;
    }

    /** Sends requests for this long, and waits for their replies. */
    public Experience run(double seconds) throws IOException {
        return during(() -> Sleep.millis((int) (seconds * 1000)));
    }

    /** Sends requests while the task runs, and waits for their replies. */
    public Experience during(Background.Task task) throws IOException {
        Experience experience = new Experience();
        Background<?> running = Background.run("trouble", task);
        long startNanos = System.nanoTime();
        long sent = 0;
        while (!running.isDone()) {
            long dueNanos = startNanos + TimeUnit.SECONDS.toNanos(sent) / REQUESTS_PER_SECOND;
            if (dueNanos - System.nanoTime() > 0) {
                LockSupport.parkNanos(dueNanos - System.nanoTime());
            } else {
                send(sent++, dueNanos, experience);
            }
        }
        running.join();
        long total = sent;
        await(() -> experience.requests() == total, "a request was never answered");
        // A client learns of an expiry only when it reconnects.
        Sleep.until(
                Duration.ofMillis(SESSION_MILLIS), POLL_MILLIS, () -> sessions().noneMatch(Session::isConnecting));
        for (Session session : sessions().toList()) {
            session.replaceIfExpired(experience);
        }
        return experience;
    }

    private void send(long number, long dueNanos, Experience experience) throws IOException {
        boolean isRead = number % 2 == 0;
        long pair = number / 2;
        Session session = (isRead ? readers : writers).get((int) (pair % servers.size()));
        session.replaceIfExpired(experience);
        byte[] value = pair % LARGE_EVERY == 0 ? LARGE_VALUE : VALUE;
        if (isRead) {
            session.client.getData(
                    session.readPath,
                    false,
                    (code, path, context, data, stat) -> experience.addRead(code, dueNanos),
                    null);
        } else if (pair / servers.size() % 2 == 0) {
            session.client.setData(
                    ROOT, value, -1, (code, path, context, stat) -> experience.addWrite(code, dueNanos, stat), null);
        } else {
            session.client.create(
                    ROOT + "/n",
                    value,
                    Ids.OPEN_ACL_UNSAFE,
                    CreateMode.PERSISTENT_SEQUENTIAL,
                    (code, path, context, name, stat) -> experience.addWrite(code, dueNanos, stat),
                    null);
        }
    }

    private Stream<Session> sessions() {
        return Stream.concat(readers.stream(), writers.stream());
    }

    private static void await(Sleep.Condition condition, String failure) throws IOException {
        if (!Sleep.until(ServerProcess.PATIENCE, POLL_MILLIS, condition)) {
            throw new IOException(failure);
        }
    }

    /** In parallel, because each client sleeps while it closes. */
    @Override
    public void close() throws IOException {
        for (Background<?> closing : sessions()
                .map(session -> Background.run("close", session.client::close))
                .toList()) {
            closing.join();
        }
    }

    private final class Session {
        private final int server;
        private ZooKeeper client;
        /** The session's ephemeral, once it exists. */
        private volatile String readPath = ROOT;

        Session(int server) throws IOException {
            this.server = server;
            client = open();
        }

        boolean isConnecting() {
            return client.getState().isAlive() && !client.getState().isConnected();
        }

        void replaceIfExpired(Experience experience) throws IOException {
            if (!client.getState().isAlive()) {
                experience.addLostSession();
                readPath = ROOT;
                client = open();
            }
        }

        private ZooKeeper open() throws IOException {
            String address = servers.get(server).getHostString() + ":"
                    + servers.get(server).getPort();
            ZooKeeper opened =
                    new ZooKeeper(address, SESSION_MILLIS, event -> {}, false, new OrderedHosts(servers, server));
            register(opened);
            return opened;
        }

        private void register(ZooKeeper owner) {
            owner.create(
                    ROOT + "/e",
                    VALUE,
                    Ids.OPEN_ACL_UNSAFE,
                    CreateMode.EPHEMERAL_SEQUENTIAL,
                    (code, path, context, name) -> {
                        if (code == Code.OK.intValue()) {
                            readPath = name;
                        } else if (code == Code.CONNECTIONLOSS.intValue()
                                && owner.getState().isAlive()) {
                            register(owner);
                        }
                    },
                    null);
        }
    }
}

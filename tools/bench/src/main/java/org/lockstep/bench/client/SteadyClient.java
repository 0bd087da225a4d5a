package org.lockstep.bench.client;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.support.Background;
import org.lockstep.bench.support.Sleep;

/**
 * ZooKeeper's Java client with a session of 18 s, which sends one request at a time. Like an application, it retries a
 * request until it succeeds, and replaces an expired session. A request's time includes its retries.
 */
@NullMarked
public final class SteadyClient {
    static final int SESSION_MILLIS = 18_000;
    static final String WRITTEN = "/zkbench-written";

    private static final int PAUSE_MILLIS = 50;
    private static final byte[] VALUE = new byte[100];

    public enum Role {
        WRITER,
        /** Reads a znode that nobody writes. */
        READER,
        /** Only pings. */
        IDLE
    }

    private final List<InetSocketAddress> servers;
    private final int home;
    private final Role role;
    private final Background<?> thread;
    private volatile ZooKeeper session;
    private volatile boolean isClosed;

    private boolean isWaiting;
    private long sentNanos;
    private long longestNanos;
    private long replies;
    private boolean isConnected;
    private int disconnections;
    private int expiries;

    /** @param home the index of the server that it tries first */
    SteadyClient(List<InetSocketAddress> servers, int home, Role role) throws IOException {
        this.servers = servers;
        this.home = home;
        this.role = role;
        session = open();
        thread = Background.run("steady-client", this::run);
    }

    private ZooKeeper open() throws IOException {
        String address =
                servers.get(home).getHostString() + ":" + servers.get(home).getPort();
        return new ZooKeeper(address, SESSION_MILLIS, this::onEvent, false, new OrderedHosts(servers, home));
    }

    private synchronized void onEvent(WatchedEvent event) {
        boolean wasConnected = isConnected;
        isConnected = event.getState() == KeeperState.SyncConnected;
        if (wasConnected && !isConnected) {
            disconnections++;
        }
        if (event.getState() == KeeperState.Expired) {
            expiries++;
        }
    }

    private void run() throws IOException, InterruptedException {
        while (!isClosed) {
            if (!session.getState().isAlive()) {
                session = open();
            }
            if (role != Role.IDLE) {
                request();
            }
            Sleep.millis(PAUSE_MILLIS);
        }
        session.close();
    }

    private void request() throws IOException, InterruptedException {
        onSend();
        try {
            if (role == Role.WRITER) {
                session.setData(WRITTEN, VALUE, -1);
            } else {
                session.getData(Clients.UNWRITTEN, false, null);
            }
            onReply();
        } catch (KeeperException.ConnectionLossException | KeeperException.SessionExpiredException retried) {
            // The session's events count these failures.
        } catch (KeeperException e) {
            throw new IOException("a request failed: " + e.getMessage(), e);
        }
    }

    private synchronized void onSend() {
        if (!isWaiting) {
            isWaiting = true;
            sentNanos = System.nanoTime();
        }
    }

    private synchronized void onReply() {
        longestNanos = longestNanos();
        isWaiting = false;
        replies++;
    }

    int home() {
        return home;
    }

    Role role() {
        return role;
    }

    /** Forgets the requests and failures so far. */
    synchronized void reset() {
        longestNanos = 0;
        disconnections = 0;
        expiries = 0;
    }

    /** A request without a reply counts with its wait so far. */
    synchronized long longestNanos() {
        return Math.max(longestNanos, isWaiting ? System.nanoTime() - sentNanos : 0);
    }

    synchronized long replies() {
        return replies;
    }

    synchronized boolean isConnected() {
        return isConnected;
    }

    synchronized int disconnections() {
        return disconnections;
    }

    synchronized int expiries() {
        return expiries;
    }

    /** Ends the session after the current request. The result passes on a failure of the client. */
    Background<?> stop() {
        isClosed = true;
        return thread;
    }
}

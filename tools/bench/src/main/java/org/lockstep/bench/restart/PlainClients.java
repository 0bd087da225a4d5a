package org.lockstep.bench.restart;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.bench.client.Template;
import org.lockstep.bench.support.Background;
import org.lockstep.bench.support.Periodic;
import org.lockstep.bench.support.Sleep;
import org.lockstep.compat.servers.ServerProcess;

/**
 * ZooKeeper's Java clients, which take turns sending up to 1,000 requests a second. Each has a znode that it reads
 * with a watch, and writes with every fifth request. Nothing is retried.
 */
@NullMarked
public final class PlainClients implements Closeable {
    private static final int SESSION_MILLIS = 30_000;
    private static final int PAUSE_MILLIS = 10;
    private static final int REQUESTS_PER_PAUSE = 10;
    private static final int WRITE_EVERY = 5;
    private static final byte[] VALUE = new byte[100];

    private final String stem;
    private final List<ZooKeeper> clients = new ArrayList<>();
    private final AtomicInteger lostConnections = new AtomicInteger();
    private final AtomicInteger failedRequests = new AtomicInteger();
    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong finished = new AtomicLong();
    private final AtomicLong longestWaitNanos = new AtomicLong();
    private @Nullable Periodic sender;

    /** @param stem with a client's number, as in {@link Template#path}, it names an existing znode */
    public PlainClients(String stem) {
        this.stem = stem;
    }

    /** Returns when all clients are connected and have begun to send. */
    public void start(String connectString, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            clients.add(new ZooKeeper(connectString, SESSION_MILLIS, this::onEvent));
        }
        await(
                () -> clients.stream().allMatch(client -> client.getState().isConnected()),
                "not all clients could connect");
        sender = new Periodic("plain-clients", PAUSE_MILLIS, this::sendSome);
    }

    private static void await(Sleep.Condition condition, String failure) throws IOException {
        if (!Sleep.until(ServerProcess.PATIENCE, PAUSE_MILLIS, condition)) {
            throw new IOException(failure);
        }
    }

    private void onEvent(WatchedEvent event) {
        if (event.getState() == KeeperState.Disconnected) {
            lostConnections.incrementAndGet();
        }
    }

    private void sendSome() {
        for (int i = 0; i < Math.min(REQUESTS_PER_PAUSE, clients.size() / REQUESTS_PER_PAUSE + 1); i++) {
            long number = sent.getAndIncrement();
            int index = (int) (number % clients.size());
            String path = Template.path(stem, index);
            long startNanos = System.nanoTime();
            ZooKeeper client = clients.get(index);
            if ((number / clients.size() + index) % WRITE_EVERY == 0) {
                client.setData(path, VALUE, -1, (code, at, context, stat) -> finish(code, startNanos), null);
            } else {
                client.getData(path, true, (code, at, context, data, stat) -> finish(code, startNanos), null);
            }
        }
    }

    private void finish(int code, long startNanos) {
        longestWaitNanos.accumulateAndGet(System.nanoTime() - startNanos, Math::max);
        if (code != KeeperException.Code.OK.intValue()) {
            failedRequests.incrementAndGet();
        }
        finished.incrementAndGet();
    }

    /** Forgets the waits of the warm-up. */
    void resetLongestWait() {
        longestWaitNanos.set(0);
    }

    /** Stops sending, and waits until every request is answered or has failed. */
    public void finish() throws IOException {
        stopSending();
        await(() -> finished.get() >= sent.get(), "a request was never answered");
    }

    private void stopSending() throws IOException {
        if (sender != null) {
            sender.close();
        }
    }

    public int lostConnections() {
        return lostConnections.get();
    }

    public int failedRequests() {
        return failedRequests.get();
    }

    public long requests() {
        return finished.get();
    }

    long longestWaitNanos() {
        return longestWaitNanos.get();
    }

    /** In parallel, because each client sleeps while it closes. */
    @Override
    public void close() throws IOException {
        stopSending();
        List<Background<Boolean>> closing = clients.stream()
                .map(client -> new Background<>("close", () -> client.close(SESSION_MILLIS)))
                .toList();
        for (Background<Boolean> each : closing) {
            each.join();
        }
    }
}

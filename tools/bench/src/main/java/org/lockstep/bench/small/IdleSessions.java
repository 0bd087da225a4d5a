package org.lockstep.bench.small;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.client.BenchClient;
import org.lockstep.bench.support.Periodic;

/** Sessions that only ping. The pings are evenly spread, and a lost session fails {@link #close}. */
@NullMarked
final class IdleSessions implements Closeable {
    /** A third of the session timeout, as in ZooKeeper's Java client. */
    private static final long PING_INTERVAL_NANOS = 10_000_000_000L;

    private static final int TIMEOUT_MILLIS = 30_000;
    private static final int PAUSE_MILLIS = 2;

    private final int count;
    private final List<BenchClient> clients = new CopyOnWriteArrayList<>();
    private final long startNanos = System.nanoTime();
    private final Periodic pinger;
    private long pings;

    IdleSessions(int count) {
        this.count = count;
        pinger = new Periodic("pinger", PAUSE_MILLIS, this::sendDuePings);
    }

    /** Spreads the sessions over the servers. */
    void open(List<InetSocketAddress> servers) throws IOException {
        for (int i = 0; i < count; i++) {
            clients.add(new BenchClient(servers.get(i % servers.size()), TIMEOUT_MILLIS));
        }
    }

    private void sendDuePings() throws IOException {
        for (long due = (System.nanoTime() - startNanos) * count / PING_INTERVAL_NANOS; pings < due; pings++) {
            int index = (int) (pings % count);
            if (index < clients.size()) {
                clients.get(index).ping();
            }
        }
    }

    /** Drops the connections, and leaves the sessions to expire. */
    @Override
    public void close() throws IOException {
        try {
            pinger.close();
        } finally {
            for (BenchClient client : clients) {
                client.drop();
            }
        }
    }
}

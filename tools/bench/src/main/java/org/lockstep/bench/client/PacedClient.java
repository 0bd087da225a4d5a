package org.lockstep.bench.client;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicInteger;
import org.HdrHistogram.Histogram;
import org.lockstep.bench.support.Background;
import org.lockstep.bench.support.Sleep;

/** A client that goes on asking, one request at a time, while something happens to the server. Has a thread of its own. */
public class PacedClient implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final int SIGNIFICANT_DIGITS = 3;
    private static final int PAUSE_MILLIS = 1;
    static final int VALUE_BYTES = 100;
    private static final int NO_RETRY = -1;

    final GapMeter gaps = new GapMeter(System.nanoTime());
    private final Histogram latencies = new Histogram(SIGNIFICANT_DIGITS);
    private final AtomicInteger connectionsLost = new AtomicInteger();
    private final int pauseMillis;
    private final int retryMillis;
    private boolean waits;
    private long askedNanos;
    private volatile BenchClient client;
    private volatile boolean closed;

    interface Request {
        void ask(BenchClient client) throws IOException;
    }

    /**
     * @param pauseMillis after each reply
     * @param retryMillis before it connects again after a failure
     */
    PacedClient(int pauseMillis, int retryMillis) {
        this.pauseMillis = pauseMillis;
        this.retryMillis = retryMillis;
    }

    public static PacedClient reader(InetSocketAddress server) throws IOException {
        return reader(server, "/zookeeper");
    }

    public static PacedClient reader(InetSocketAddress server, String path) throws IOException {
        return onOneConnection(server, client -> client.getData(path));
    }

    public static PacedClient writer(InetSocketAddress server, String path) throws IOException {
        byte[] value = new byte[VALUE_BYTES];
        return onOneConnection(server, client -> client.setData(path, value));
    }

    private static PacedClient onOneConnection(InetSocketAddress server, Request request) throws IOException {
        BenchClient connected = new BenchClient(server, TIMEOUT_MILLIS);
        PacedClient paced = new PacedClient(PAUSE_MILLIS, NO_RETRY);
        paced.start(() -> connected, request);
        return paced;
    }

    final Background<?> start(Sleep.Attempt<BenchClient> connector, Request request) {
        return Background.run("paced-client", () -> {
            repeat(connector, request);
            while (!closed && retryMillis != NO_RETRY) {
                Sleep.millis(retryMillis);
                repeat(connector, request);
            }
        });
    }

    /** Returns when the connection or a request fails. The time until the next reply counts as a gap. */
    private void repeat(Sleep.Attempt<BenchClient> connector, Request request) throws IOException {
        try {
            client = connector.run();
        } catch (IOException notServing) {
            return;
        }
        try {
            while (!closed) {
                asked();
                request.ask(client);
                answered();
                // A thought between two requests: this client is there to feel the load, not to be it.
                Sleep.millis(pauseMillis);
            }
        } catch (IOException e) {
            connectionsLost.addAndGet(closed ? 0 : 1);
        } finally {
            client.drop();
        }
    }

    private synchronized void asked() {
        waits = true;
        askedNanos = System.nanoTime();
    }

    private synchronized void answered() {
        waits = false;
        gaps.acknowledged(System.nanoTime());
        latencies.recordValue(System.nanoTime() - askedNanos);
    }

    /** How long its requests took since the last call, in ns. One that has no answer counts with its wait so far. */
    public synchronized Histogram take() {
        if (waits) {
            latencies.recordValue(System.nanoTime() - askedNanos);
        }
        Histogram taken = latencies.copy();
        latencies.reset();
        return taken;
    }

    /** Whether its connection or a request has failed. */
    public boolean isLost() {
        return connectionsLost() > 0;
    }

    /** Connections that broke while they were in use. */
    public int connectionsLost() {
        return connectionsLost.get();
    }

    /** How many requests were answered. */
    public int acknowledged() {
        return (int) gaps.count();
    }

    /** Does not wait for the server, which may hang. */
    @Override
    public void close() throws IOException {
        closed = true;
        if (client != null) {
            client.drop();
        }
    }
}

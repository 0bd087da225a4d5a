package org.lockstep.bench.client;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.ToIntFunction;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.support.Sleep;

/** A group of clients that each keep sending requests to one server. They reconnect, so an outage shows as a gap. */
@NullMarked
public record Clients(List<? extends PacedClient> all) implements Closeable {
    public static final String UNWRITTEN = "/zkbench-unwritten";
    /** A longer gap is normally not waited for. */
    public static final Duration MAX_GAP = Duration.ofSeconds(20);

    private static final int CONNECT_MILLIS = 10_000;
    private static final int POLL_MILLIS = 10;
    /** Rejecting a client costs a starting server CPU time. */
    private static final int RETRY_MILLIS = 50;

    private static final int PACE_MILLIS = 5;

    /** One client per server that writes 100 bytes, 5 ms after each reply. */
    public static Clients writers(List<InetSocketAddress> servers) {
        return start(servers, 1, PacedClient.VALUE_BYTES, PACE_MILLIS);
    }

    /** One client per server that reads a znode that nobody writes, 5 ms after each reply. */
    public static Clients readers(List<InetSocketAddress> servers) {
        return start(servers, 1, 0, PACE_MILLIS);
    }

    /** Eight writers per server that never pause. */
    public static Clients saturating(List<InetSocketAddress> servers, int valueBytes) {
        return start(servers, 8, valueBytes, 0);
    }

    /** @param valueBytes 0 for readers */
    private static Clients start(List<InetSocketAddress> servers, int perServer, int valueBytes, int pauseMillis) {
        byte[] value = new byte[valueBytes];
        new Random(0).nextBytes(value);
        List<PacedClient> clients = new ArrayList<>();
        for (int i = 0; i < perServer * servers.size(); i++) {
            InetSocketAddress server = servers.get(i % servers.size());
            String path = valueBytes == 0 ? UNWRITTEN : "/zkbench-writer-" + server.getPort() + "-" + i;
            PacedClient paced = new PacedClient(pauseMillis, RETRY_MILLIS);
            paced.start(
                    () -> connect(server, path),
                    valueBytes == 0 ? client -> client.getData(path) : client -> client.setData(path, value));
            clients.add(paced);
        }
        return new Clients(clients);
    }

    private static BenchClient connect(InetSocketAddress server, String path) throws IOException {
        BenchClient client = new BenchClient(server, CONNECT_MILLIS);
        try {
            client.createPath(path);
            return client;
        } catch (IOException e) {
            client.drop();
            throw e;
        }
    }

    /** The clients with these indexes. */
    public Clients at(List<Integer> indexes) {
        return new Clients(indexes.stream().map(all::get).toList());
    }

    public int sum(ToIntFunction<PacedClient> count) {
        return all.stream().mapToInt(count).sum();
    }

    /** The longest time that any client waited from one reply to the next, since the last call. */
    public double takeLongestGapMillis() {
        return all.stream()
                .mapToDouble(client -> client.gaps.takeLongest(System.nanoTime()) / 1e6)
                .max()
                .orElseThrow();
    }

    /** The latencies of all clients since the last call, in nanoseconds. */
    public Histogram takeLatencies() {
        Histogram latencies = new Histogram(3);
        all.forEach(client -> latencies.add(client.take()));
        return latencies;
    }

    /** Waits until each client has that many more replies. Returns false once a gap exceeds the limit. */
    public boolean awaitReplies(int count, Duration maxGap) throws IOException {
        for (PacedClient client : all) {
            long wanted = client.gaps.count() + count;
            while (client.gaps.count() < wanted) {
                if (client.gaps.sinceLast(System.nanoTime()) > maxGap.toNanos()) {
                    return false;
                }
                Sleep.millis(POLL_MILLIS);
            }
        }
        return true;
    }

    /** Waits until the load has begun. */
    public void awaitFirstReply() throws IOException {
        if (!awaitReplies(1, MAX_GAP)) {
            throw new IOException("no request was answered before the fault");
        }
    }

    @Override
    public void close() throws IOException {
        for (PacedClient client : all) {
            client.close();
        }
    }
}

package org.lockstep.bench.client;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.client.SteadyClient.Role;
import org.lockstep.bench.support.Background;
import org.lockstep.bench.support.Sleep;
import org.lockstep.compat.servers.ServerProcess;

/** A {@link SteadyClient} of each role at every server. A client belongs to the server at which it started. */
@NullMarked
public final class SteadyClients implements Closeable {
    private static final int POLL_MILLIS = 5;

    private final List<SteadyClient> all = new ArrayList<>();

    public void connect(List<InetSocketAddress> servers) throws IOException {
        try (BenchClient client = new BenchClient(servers.get(0), SteadyClient.SESSION_MILLIS)) {
            client.createPath(SteadyClient.WRITTEN);
            client.createPath(Clients.UNWRITTEN);
        }
        for (int server = 0; server < servers.size(); server++) {
            for (Role role : Role.values()) {
                all.add(new SteadyClient(servers, server, role));
            }
        }
        awaitConnected();
    }

    /** Starts a measurement. */
    public void reset() {
        all.forEach(SteadyClient::reset);
    }

    /** The longest request of the clients that have this role at these servers. */
    public double longestMillis(Role role, List<Integer> servers) {
        return at(servers)
                .filter(client -> client.role() == role)
                .mapToDouble(client -> client.longestNanos() / 1e6)
                .max()
                .orElseThrow();
    }

    public int disconnections(List<Integer> servers) {
        return at(servers).mapToInt(SteadyClient::disconnections).sum();
    }

    /** Counts the expired sessions of all servers. It waits, because a client may learn of one only by reconnecting. */
    public int awaitExpiries() throws IOException {
        awaitConnected();
        return all.stream().mapToInt(SteadyClient::expiries).sum();
    }

    /** Waits until every writer has had another reply. */
    public double millisUntilAllHaveWritten() throws IOException {
        long startNanos = System.nanoTime();
        List<SteadyClient> writers =
                all.stream().filter(client -> client.role() == Role.WRITER).toList();
        long[] before = writers.stream().mapToLong(SteadyClient::replies).toArray();
        await(
                () -> IntStream.range(0, before.length)
                        .allMatch(i -> writers.get(i).replies() > before[i]),
                "writes did not resume");
        return (System.nanoTime() - startNanos) / 1e6;
    }

    private Stream<SteadyClient> at(List<Integer> servers) {
        return all.stream().filter(client -> servers.contains(client.home()));
    }

    private void awaitConnected() throws IOException {
        await(() -> all.stream().allMatch(SteadyClient::isConnected), "a client could not connect");
    }

    private static void await(Sleep.Condition condition, String failure) throws IOException {
        if (!Sleep.until(ServerProcess.PATIENCE, POLL_MILLIS, condition)) {
            throw new IOException(failure);
        }
    }

    /** In parallel, because each client sleeps while it closes. */
    @Override
    public void close() throws IOException {
        for (Background<?> stopping : all.stream().map(SteadyClient::stop).toList()) {
            stopping.join();
        }
    }
}

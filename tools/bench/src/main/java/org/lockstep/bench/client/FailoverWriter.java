package org.lockstep.bench.client;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.lockstep.bench.support.Background;
import org.lockstep.bench.support.Sleep;
import org.lockstep.compat.servers.EnsembleProcesses;

/**
 * A client that stays with one server and creates one node after the other there, on a thread of its own. When its connection is
 * lost it comes back to the same server with its session. Figures may be read by any thread, and are final after {@link #stop}.
 */
public final class FailoverWriter extends PacedClient {
    private static final int SESSION_TIMEOUT_MILLIS = 10_000;
    private static final int CONNECT_TIMEOUT_MILLIS = 1000;
    /** Longer than any session lives: a server that stands still is to be waited for, not left. */
    private static final int READ_TIMEOUT_MILLIS = 60_000;
    private static final int PACE_MILLIS = 2;
    private static final int RETRY_MILLIS = 10;
    private static final int WRITERS_PER_SERVER = 4;

    private final int server;
    private final InetSocketAddress address;
    private final String parent;
    private final Set<String> acknowledged = new HashSet<>();
    private Background<?> thread;
    private int sent;

    /** @param parent an existing node for this writer alone */
    public FailoverWriter(int server, InetSocketAddress address, String parent) {
        super(PACE_MILLIS, RETRY_MILLIS);
        this.server = server;
        this.address = address;
        this.parent = parent;
    }

    /** A few writers at each server, not yet started, with parents of their own for this {@code round}. */
    public static List<FailoverWriter> atEachServer(EnsembleProcesses ensemble, int round) throws IOException {
        List<FailoverWriter> writers = new ArrayList<>();
        try (BenchClient client = new BenchClient(ensemble.addresses().get(0), SESSION_TIMEOUT_MILLIS)) {
            for (int server = 0; server < ensemble.size(); server++) {
                for (int i = 0; i < WRITERS_PER_SERVER; i++) {
                    String parent = "/failover/round" + round + "-server" + server + "-writer" + i;
                    client.createPath(parent);
                    writers.add(new FailoverWriter(server, ensemble.addresses().get(server), parent));
                }
            }
        }
        return writers;
    }

    public int server() {
        return server;
    }

    /** Begins to write. Once. */
    public void start() {
        BenchClient.Session session = new BenchClient.Session(SESSION_TIMEOUT_MILLIS, READ_TIMEOUT_MILLIS);
        thread = start(() -> new BenchClient(address, false, CONNECT_TIMEOUT_MILLIS, session), client -> {
            String name = "n" + sent++;
            client.create(parent + "/" + name);
            acknowledged.add(name);
        });
    }

    /** Ends it, in the middle of a request if need be. */
    public void stop() {
        try {
            close();
            thread.join();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * How many of the acknowledged nodes a server does not show, after a sync. To be called after {@link #stop}. A server that has
     * just lost its leader refuses connections or drops them for a while: it is asked again.
     */
    public int missing(InetSocketAddress at) throws IOException {
        Set<String> left = new HashSet<>(acknowledged);
        list(at).forEach(left::remove);
        return left.size();
    }

    /** How many of its nodes a server shows that were never acknowledged. To be called after {@link #stop}. */
    public int appliedUnanswered(InetSocketAddress at) throws IOException {
        return (int) list(at).stream().filter(name -> !acknowledged.contains(name)).count();
    }

    private List<String> list(InetSocketAddress at) throws IOException {
        String failure = "server " + server + " at " + at + " did not list its znodes within " + READ_TIMEOUT_MILLIS + " ms";
        return Sleep.retry(Duration.ofMillis(READ_TIMEOUT_MILLIS), RETRY_MILLIS, failure, () -> {
            try (BenchClient reader = new BenchClient(at, READ_TIMEOUT_MILLIS)) {
                reader.sync();
                return reader.children(parent);
            }
        });
    }
}

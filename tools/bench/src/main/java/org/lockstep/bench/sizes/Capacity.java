package org.lockstep.bench.sizes;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.machine.JvmHeap;
import org.lockstep.bench.results.Target;
import org.lockstep.bench.runner.Contender;
import org.lockstep.bench.runner.Runner;
import org.lockstep.bench.runner.Service;
import org.lockstep.compat.servers.FourLetterWord;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.compat.wire.BulkSession;

/** Measures how many watches, ephemerals and connections a heap holds, and how fast watches move to other servers. */
@NullMarked
public final class Capacity {
    private static final String SHARED = "shared-watches";
    private static final String DISTINCT = "distinct-watches";
    private static final String EPHEMERALS = "ephemerals";
    private static final String CONNECTIONS = "connections";
    private static final String FAILOVER = "watch-failover";
    public static final List<String> NAMES = List.of(SHARED, DISTINCT, EPHEMERALS, CONNECTIONS, FAILOVER);

    private static final int CLIENTS = 500;
    private static final int BATCH = 1000;
    private static final int FIRST_STEP = 50_000;
    private static final int MEASURED_CONNECTIONS = 3000;
    private static final int FAILOVER_PATHS = 2000;
    private static final int FAILOVER_THREADS = 50;
    private static final int TIMEOUT_MILLIS = 30_000;
    /** G1 wants a tenth of the heap free. */
    private static final double FULL = 0.9;
    /** A fuller heap would mostly collect garbage, so the rest is extrapolated. */
    private static final double NEARLY_FULL = 0.7;

    private final Service service;
    private final Contender contender;
    private final List<BulkSession> sessions = new ArrayList<>();

    private interface Load {
        /** Adds the batch with this number, and returns false if the server refuses it. */
        boolean add(BulkSession session, long batch) throws IOException;
    }

    private Capacity(Service service) {
        this.service = service;
        this.contender = service.contender();
    }

    /** Runs those of the {@link #NAMES} that are selected. */
    public static void run(Runner runner) throws IOException {
        for (String name : NAMES.stream().filter(runner::isSelected).toList()) {
            if (name.equals(FAILOVER)) {
                runner.rounds(round -> runner.inTurn(contender -> run(name, contender.withServers(3))));
            } else {
                runner.inTurn(contender -> run(name, contender));
            }
        }
    }

    private static void run(String name, Contender contender) throws IOException {
        String timeout = Integer.toString(BulkSession.TIMEOUT_MILLIS);
        try (Service service = contender.start(server -> server.set("maxSessionTimeout", timeout))) {
            new Capacity(service).measure(name);
        }
    }

    private void measure(String name) throws IOException {
        try {
            switch (name) {
                case SHARED ->
                    report(
                            "watches on shared paths",
                            2,
                            fill((session, batch) -> session.watch(List.of(), paths(batch / CLIENTS))));
                case DISTINCT ->
                    report(
                            "watches on distinct paths",
                            1,
                            fill((session, batch) -> session.watch(List.of(), paths(batch))));
                case EPHEMERALS -> report(name, 1, fill((session, batch) -> session.createEphemerals(paths(batch))));
                case CONNECTIONS -> report(name, 1, connections());
                default -> failOver();
            }
        } finally {
            for (BulkSession session : sessions) {
                session.close();
            }
        }
    }

    private static List<String> paths(long batch) {
        return BulkSession.paths(batch * BATCH, BATCH);
    }

    private void report(String label, double ratio, double count) {
        contender.add(contender.board().row(label, "per heap", Target.ratioAtLeast(ratio)), count);
    }

    /** The number at the first refusal, or at which the heap would be full. */
    private double fill(Load load) throws IOException {
        connect(0, CLIENTS);
        double empty = heapInUse();
        long count = 0;
        double target = FIRST_STEP;
        while (true) {
            for (; count < target; count += BATCH) {
                if (!load.add(sessions.get((int) (count / BATCH % CLIENTS)), count / BATCH)) {
                    service.log("refused at %d, with %.0f%% of the heap in use", count, 100 * heapInUse());
                    return count;
                }
            }
            double used = heapInUse();
            double whenFull = count * (FULL - empty) / (used - empty);
            service.log("holds %d, with %.0f%% of the heap in use", count, 100 * used);
            if (used >= NEARLY_FULL) {
                return whenFull;
            }
            target = Math.max(count + BATCH, whenFull * (NEARLY_FULL + FULL) / 2 / FULL);
        }
    }

    /** Extrapolated, because open files and ports run out long before the heap does. */
    private double connections() throws IOException {
        connect(0, CLIENTS);
        double before = heapInUse();
        connect(0, MEASURED_CONNECTIONS);
        return CLIENTS + MEASURED_CONNECTIONS * (FULL - before) / (heapInUse() - before);
    }

    private void failOver() throws IOException {
        service.awaitHealthy();
        ServerProcess first = service.servers().get(0);
        int follower = FourLetterWord.ask(first.host(), first.port(), "srvr", TIMEOUT_MILLIS)
                        .contains("Mode: leader")
                ? 1
                : 0;
        connect(follower, CLIENTS);
        List<String> paths = BulkSession.paths(0, FAILOVER_PATHS);
        boolean accepted = sessions.get(0).createEphemerals(paths);
        List<Callable<Boolean>> moves = new ArrayList<>();
        for (BulkSession session : sessions) {
            accepted &= session.watch(paths, List.of());
            InetSocketAddress next = service.address(follower + 1 + moves.size() % 2);
            moves.add(() -> {
                session.moveTo(next);
                return session.watch(paths, List.of());
            });
        }
        if (!accepted) {
            throw new IOException("the server has refused the watches before its failure; raise --server-heap");
        }
        long startNanos = System.nanoTime();
        service.servers().get(follower).kill();
        int refused = countFailures(moves);
        double millis = (System.nanoTime() - startNanos) / 1e6;
        contender.add(contender.board().row("moving a million watches", "ms", Target.ratioAtMost(1)), millis);
        contender.add(contender.board().never("refused while moving", "clients"), refused);
    }

    private static int countFailures(List<Callable<Boolean>> moves) throws IOException {
        ExecutorService threads = Executors.newFixedThreadPool(FAILOVER_THREADS);
        try {
            int failures = 0;
            for (Future<Boolean> move : threads.invokeAll(moves)) {
                failures += move.get() ? 0 : 1;
            }
            return failures;
        } catch (ExecutionException e) {
            throw new IOException("a client could not move: " + e.getCause(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            threads.shutdownNow();
        }
    }

    private void connect(int server, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            sessions.add(new BulkSession(service.address(server)));
        }
    }

    /** The live objects, as a fraction of the heap. */
    private double heapInUse() throws IOException {
        return (double) JvmHeap.liveBytes(service.servers().get(0).pid())
                / ((long) contender.options().heapMegabytes() << 20);
    }
}

package org.lockstep.bench.restart;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.client.BenchClient;
import org.lockstep.bench.results.Target;
import org.lockstep.bench.runner.Contender;
import org.lockstep.bench.runner.Runner;
import org.lockstep.bench.runner.ScriptedEnsemble;
import org.lockstep.bench.runner.Service;
import org.lockstep.bench.servers.ComparisonOptions;
import org.lockstep.bench.servers.Side;
import org.lockstep.bench.support.Sleep;
import org.lockstep.compat.servers.ServerProcess;

/**
 * Restarts three servers under load. Lockstep's all get {@code restart --when-safe --keep-clients} at the same moment.
 * Any other side gets a plain rolling restart. The results are totals over all rounds, since a median would hide a
 * single failure.
 */
@NullMarked
public final class RestartComparison {
    private static final int CLIENTS = 1_000;
    private static final int ZNODES = 100_000;
    private static final String PARENT = "/restart";
    private static final String STEM = PARENT + "/n";
    private static final String COUNT = "times";
    private static final int TIMEOUT_MILLIS = 30_000;

    /** Long enough for every client to reconnect. */
    private static final int PAUSE_MILLIS = 2_000;

    private RestartComparison() {}

    public static String conditions(ComparisonOptions options) {
        return String.format(
                Locale.ROOT,
                "Znodes: %,d. Clients: %,d. Restarts of each server: %d.",
                options.scenarios().scaled(ZNODES),
                options.scenarios().scaled(CLIENTS),
                options.rounds());
    }

    public static void measure(Contender contender) throws IOException {
        if (contender.side() == Side.LOCKSTEP) {
            ScriptedEnsemble servers = new ScriptedEnsemble(
                    contender, contender.jvm(), contender.options().servers(), "keep-clients", server -> List.of());
            try (servers) {
                servers.start();
                measure(contender, servers.addresses(), round -> servers.restartKeepingClients());
            }
        } else {
            try (Service service = contender.start(server -> server.set("maxClientCnxns", "0"))) {
                measure(contender, service.addresses(), round -> rollingRestart(service));
            }
        }
    }

    /** @param restartAll restarts every server once, and returns when the last one serves again */
    private static void measure(Contender contender, List<InetSocketAddress> servers, Runner.Step<Integer> restartAll)
            throws IOException {
        String connectString = servers.stream()
                .map(server -> server.getHostString() + ":" + server.getPort())
                .collect(Collectors.joining(","));
        ComparisonOptions options = contender.options();
        try (BenchClient client = new BenchClient(servers.get(0), TIMEOUT_MILLIS)) {
            client.createPath(PARENT);
            client.putAll(STEM, options.scenarios().scaled(ZNODES), new byte[100]);
        }
        Optional<Path> program = ClickHouse.find();
        try (PlainClients plain = new PlainClients(STEM);
                CuratorClients curator = new CuratorClients();
                ClickHouse clickHouse = new ClickHouse()) {
            if (program.isPresent()) {
                clickHouse.start(program.get(), contender.directory().resolve("clickhouse"), servers);
            }
            curator.start(connectString);
            plain.start(connectString, options.scenarios().scaled(CLIENTS));
            Sleep.millis((int) (options.warmupSeconds() * 1000));
            plain.resetLongestWait();
            long restartNanos = 0;
            for (int round = 0; round < options.rounds(); round++) {
                long startNanos = System.nanoTime();
                restartAll.run(round);
                restartNanos += System.nanoTime() - startNanos;
                Sleep.millis(PAUSE_MILLIS);
            }
            plain.finish();
            curator.finish();
            clickHouse.finish();
            contender.log("%d requests, %d locks, %d inserts", plain.requests(), curator.locks(), clickHouse.inserts());
            contender.add("connections lost", COUNT, plain.lostConnections() + curator.lostConnections());
            contender.add("failed requests", COUNT, plain.failedRequests());
            contender.add("Curator: failed lock operations", COUNT, curator.failedLocks());
            contender.add("Curator: leader changes", COUNT, curator.leaderChanges());
            if (program.isPresent()) {
                contender.add("ClickHouse: failed inserts", COUNT, clickHouse.failedInserts());
                contender.add("ClickHouse: table turned read-only", COUNT, clickHouse.readOnlyPeriods());
            } else {
                contender
                        .board()
                        .row("ClickHouse: `" + ClickHouse.PROGRAM + "` is not installed", COUNT, Target.none());
            }
            contender.add("longest wait of a request", "ms", plain.longestWaitNanos() / 1e6);
            contender.add("time to restart all three", "s", restartNanos / 1e9 / options.rounds());
        }
    }

    private static void rollingRestart(Service service) throws IOException {
        for (ServerProcess server : service.servers()) {
            server.stop();
            server.start();
            Sleep.millis(PAUSE_MILLIS);
        }
    }
}

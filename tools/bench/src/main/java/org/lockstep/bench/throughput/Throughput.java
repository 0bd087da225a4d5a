package org.lockstep.bench.throughput;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.load.Bench;
import org.lockstep.bench.load.BenchOptions;
import org.lockstep.bench.load.BenchResult;
import org.lockstep.bench.load.KeySpace;
import org.lockstep.bench.load.Op;
import org.lockstep.bench.machine.Processors;
import org.lockstep.bench.results.Score;
import org.lockstep.bench.runner.Contender;
import org.lockstep.bench.runner.Runner;
import org.lockstep.bench.runner.Service;
import org.lockstep.bench.servers.ComparisonOptions;

/** Measures the throughput and latency of {@link Contest}s, with only one side under load at a time. */
@NullMarked
public final class Throughput {
    private static final double IDLE_WAIT_SHARE = 0.05;
    private static final int WARMUP_READ_PERCENT = 50;

    private Throughput() {}

    /** Runs one workload on servers of its own. A workload that grows the tree gets new servers in every round. */
    public static void runIsolated(Runner runner, Contest contest) throws IOException {
        List<Score> rows = addRows(runner, contest);
        double warmup = runner.options().warmupSeconds();
        if (contest.needsFreshServers()) {
            runner.rounds(round -> runner.inTurn(contender -> {
                try (Service service = start(contender, contest)) {
                    measure(contest, rows, service, round, warmup);
                }
            }));
            return;
        }
        runner.together(contender -> start(contender, contest), services -> {
            boolean singleClient = contest.depth() == 1;
            if (singleClient) {
                // One request at a time would take minutes to trigger the JIT compiler.
                warmUp(services, contest, contest.op(), warmup);
            }
            runner.alternate(services, (service, round) -> {
                boolean isCold = round == 0 || singleClient;
                measure(contest, rows, service, round, isCold ? warmup : Runner.SETTLE_SECONDS);
            });
        });
    }

    /**
     * Runs several workloads on one pair of servers, so that a long warm-up is paid for only once.
     *
     * @param contests workloads with the same fsync policy and TLS setting; one that grows the tree must come last
     */
    public static void runShared(Runner runner, Contest... contests) throws IOException {
        ComparisonOptions options = runner.options();
        runner.together(contender -> start(contender, contests[0]), services -> {
            int factor = options.servers() == 1 ? 1 : Runner.ENSEMBLE_WARMUP_FACTOR;
            warmUp(services, contests[0], Op.MIX, options.warmupSeconds() * factor);
            for (Contest contest : contests) {
                List<Score> rows = addRows(runner, contest);
                runner.alternate(services, (service, round) -> {
                    // The other side may still be writing a snapshot or compiling.
                    Processors.awaitIdle(options.warmupSeconds() * IDLE_WAIT_SHARE);
                    measure(contest, rows, service, round, sharedWarmup(options, contest, round));
                });
            }
        });
    }

    /** Runs the workloads of the performance page's table for one server. */
    public static void runDurable(Runner runner) throws IOException {
        runShared(runner, Contest.GET, Contest.SET_DURABLE, Contest.SET_DURABLE_ALONE, Contest.CREATE_DURABLE);
    }

    /** Runs those, and sets without fsync. */
    public static void runOneServer(Runner runner) throws IOException {
        runDurable(runner);
        runShared(runner, Contest.SET_NO_SYNC);
    }

    private static double sharedWarmup(ComparisonOptions options, Contest contest, int round) {
        // A single client moves to another server in each round, where its code path has not run yet.
        boolean isNewPath = round == 0 || (contest.connections() == 1 && round < options.servers());
        return isNewPath ? options.warmupSeconds() * Runner.WORKLOAD_WARMUP_SHARE : Runner.SETTLE_SECONDS;
    }

    private static List<Score> addRows(Runner runner, Contest contest) {
        List<Score> rows = contest.figures().stream()
                .map(figure -> new Score(figure.label(), figure.unit(), figure.target()).titled(figure.title()))
                .toList();
        rows.forEach(runner.board()::add);
        return rows;
    }

    private static Service start(Contender contender, Contest contest) throws IOException {
        Contender withPolicy = contender.withPolicy(contest.policy());
        return contest.isOverTls() ? withPolicy.startWithTls() : withPolicy.start();
    }

    /** The connections begin at another server in each round. */
    private static BenchOptions load(Service service, Contest contest, Op op, int round) {
        List<InetSocketAddress> addresses =
                new ArrayList<>(contest.isOverTls() ? service.tlsAddresses() : service.addresses());
        Collections.rotate(addresses, -round);
        return BenchOptions.of(addresses, op).withTls(contest.isOverTls());
    }

    private static void warmUp(List<Service> services, Contest contest, Op op, double seconds) throws IOException {
        if (seconds > 0) {
            for (Service service : services) {
                Bench.run(load(service, contest, op, 0)
                        .withReadPercent(WARMUP_READ_PERCENT)
                        .withTimes(seconds, 0));
            }
        }
    }

    private static void measure(Contest contest, List<Score> rows, Service service, int round, double warmup)
            throws IOException {
        BenchResult result = Bench.run(load(service, contest, contest.op(), round)
                .withShape(contest.connections(), contest.depth())
                .withReadPercent(KeySpace.READ_PERCENT)
                .withTimes(service.contender().options().seconds(), warmup));
        service.log(
                "%s, round %d: %.0f ops/s, p50 %.0f us, p99 %.0f us, generator %.2f us/request",
                contest.word(),
                round + 1,
                result.operationsPerSecond(),
                result.percentileMicros(50),
                result.percentileMicros(99),
                result.generatorMicrosPerRequest());
        result.requireNoErrors(service.contender().name());
        for (int i = 0; i < rows.size(); i++) {
            rows.get(i)
                    .add(service.isBaseline(), contest.figures().get(i).value().applyAsDouble(result));
        }
    }
}

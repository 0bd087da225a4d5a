package org.lockstep.bench.throughput;

import java.io.IOException;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.client.BenchClient;
import org.lockstep.bench.load.BenchOptions;
import org.lockstep.bench.load.BenchResult;
import org.lockstep.bench.load.KeySpace;
import org.lockstep.bench.runner.Contender;
import org.lockstep.bench.runner.Runner;
import org.lockstep.bench.runner.Service;
import org.lockstep.bench.servers.Column;
import org.lockstep.bench.servers.ComparisonOptions;
import org.lockstep.bench.servers.Side;

/**
 * Measures Lockstep's three fsync policies. Only one ensemble runs at a time, because the heartbeats of idle servers
 * would slow the measured ones.
 */
@NullMarked
public final class FsyncPolicies {
    private static final String SINGLE_CLIENT_PATH = "/zkbench-single";
    private static final int TIMEOUT_MILLIS = 10_000;
    /** A single client moves to another server in each round, where its code path has not run yet. */
    private static final double SINGLE_CLIENT_WARMUP_SHARE = 0.07;

    private FsyncPolicies() {}

    /** Leaves the results in {@link Runner#columns}. */
    public static void run(Runner runner) throws IOException {
        for (Column column : Column.POLICIES) {
            Side side = hasBarrierPath(column) ? Side.BARRIERS : column.side();
            runner.alone(runner.column(column.title(), side, column.policy()), contender -> {
                try (Service service = contender.start()) {
                    warmUp(service, runner.options());
                    runner.rounds(round -> measure(service, round));
                }
            });
        }
    }

    private static boolean hasBarrierPath(Column column) {
        return column == Column.NO_SYNC || column == Column.WRITE_BARRIER;
    }

    /** Also creates the znodes. It writes to the barrier path too, so that the JIT compiler sees that code. */
    private static void warmUp(Service service, ComparisonOptions options) throws IOException {
        double seconds = options.warmupSeconds() * Runner.ENSEMBLE_WARMUP_FACTOR;
        BarrierCost.runLoad(BarrierCost.sets(service).withTimes(seconds, 0));
    }

    private static void measure(Service service, int round) throws IOException {
        Contender contender = service.contender();
        ComparisonOptions options = contender.options();
        double settle = Math.min(Runner.SETTLE_SECONDS, options.warmupSeconds());
        BenchOptions sets = BarrierCost.sets(service).withTimes(options.seconds(), settle);
        BenchResult saturated = KeySpace.run(sets);
        contender.add("set", "ops/s", saturated.operationsPerSecond());
        contender.add("set, p99", "us", saturated.percentileMicros(99));

        try (BenchClient client = new BenchClient(service.address(round), TIMEOUT_MILLIS)) {
            client.createPath(SINGLE_CLIENT_PATH);
            contender.add("set, single client, p50", "us", medianMicros(options, client, false));
            contender.add("set and `sync`, single client, p50", "us", medianMicros(options, client, true));
        }

        if (contender.side() == Side.BARRIERS) {
            BarrierCost.Result result = BarrierCost.runLoad(sets);
            contender.add(
                    "set outside a barrier path", "ops/s", result.outside().operationsPerSecond());
            contender.add("set inside it, p50", "us", result.inside().percentileMicros(50));
        }
    }

    private static double medianMicros(ComparisonOptions options, BenchClient client, boolean sync) throws IOException {
        timeWrites(client, sync, options.warmupSeconds() * SINGLE_CLIENT_WARMUP_SHARE);
        return timeWrites(client, sync, options.seconds()).getValueAtPercentile(50) / 1e3;
    }

    /** Returns the latencies in nanoseconds, of at least one write. */
    private static Histogram timeWrites(BenchClient client, boolean sync, double seconds) throws IOException {
        Histogram latencies = new Histogram(3);
        byte[] data = new byte[BenchOptions.VALUE_BYTES];
        long endNanos = System.nanoTime() + (long) (seconds * 1e9);
        do {
            long startNanos = System.nanoTime();
            client.setData(SINGLE_CLIENT_PATH, data);
            if (sync) {
                client.sync();
            }
            latencies.recordValue(System.nanoTime() - startNanos);
        } while (System.nanoTime() - endNanos < 0);
        return latencies;
    }
}

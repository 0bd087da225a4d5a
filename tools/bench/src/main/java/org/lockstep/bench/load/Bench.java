package org.lockstep.bench.load;

import java.io.IOException;
import java.io.PrintStream;

/** One run of the generator, from laying out the nodes to the result. */
public final class Bench {
    private static final double CREATE_SECONDS_LIMIT = 3600;

    private Bench() {}

    /**
     * Runs what {@code options} say on the calling thread; progress lines go to {@code progress} unless the run is quiet.
     *
     * @throws IOException when a server cannot be reached, refuses, falls silent or breaks the protocol; the message says which
     */
    public static BenchResult run(BenchOptions options, PrintStream progress) throws IOException {
        return run(options, newRunId(), options.quiet() ? new Meter(options) : new Meter(options, progress));
    }

    /** Runs without progress lines. */
    public static BenchResult run(BenchOptions options) throws IOException {
        return run(options, newRunId(), new Meter(options));
    }

    /** Creates exactly {@code count} znodes with a load of {@link Op#CREATE}. The names of their parents contain {@code runId}. */
    public static BenchResult create(BenchOptions load, String runId, int count) throws IOException {
        BenchOptions counted = load.withTimes(CREATE_SECONDS_LIMIT, 0).withCount(count);
        BenchResult result = run(counted, runId, new Meter(counted));
        if (result.errors() > 0 || result.requests() != count) {
            throw new IOException("created " + result.requests() + " of " + count + " znodes, with errors " + result.errorsByCode());
        }
        return result;
    }

    /** Runs a load on znodes that already exist. An error reply fails the run. */
    public static BenchResult runPrepared(BenchOptions load, Meter meter) throws IOException {
        return runPrepared(load, Workload.of(load, ""), meter);
    }

    public static BenchResult runPrepared(BenchOptions load, Workload workload, Meter meter) throws IOException {
        return new LoadLoop(load, workload, meter, null).run().requireNoErrors("the servers");
    }

    public static String newRunId() {
        return Long.toString(System.currentTimeMillis(), Character.MAX_RADIX);
    }

    private static BenchResult run(BenchOptions options, String runId, Meter meter) throws IOException {
        if (options.op() == Op.CONNECT) {
            return new ConnectLoop(options, meter).run();
        }
        return new LoadLoop(options, Workload.prepare(options, runId), meter, null).run();
    }
}

package org.lockstep.bench.sizes;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.load.Bench;
import org.lockstep.bench.load.BenchOptions;
import org.lockstep.bench.load.BenchResult;
import org.lockstep.bench.load.KeySpace;
import org.lockstep.bench.load.Meter;
import org.lockstep.bench.machine.CpuUsage;
import org.lockstep.bench.results.Score;
import org.lockstep.bench.results.Target;
import org.lockstep.bench.runner.Contender;
import org.lockstep.bench.runner.Runner;
import org.lockstep.bench.runner.Service;
import org.lockstep.bench.servers.ComparisonOptions;

/** Measures what an unpipelined get costs Lockstep's main thread, without and with I/O threads. */
@NullMarked
public final class IoThreadCost {
    public static final String NAME = "io-threads";
    public static final String MAIN_THREAD = "lockstep-main";

    private static final String LABEL = "CPU time of the main thread per get, ioThreads=";
    private static final int MIN_SAVING_FACTOR = 3;

    private IoThreadCost() {}

    public static void run(Runner runner) throws IOException {
        Score without = measure(runner, 1);
        measure(runner, 2).setTarget(Target.valueAtMost(without.candidateMedian() / MIN_SAVING_FACTOR));
    }

    private static Score measure(Runner runner, int threads) throws IOException {
        ComparisonOptions options = runner.options();
        Score row = runner.board().row(LABEL + threads, "us", Target.none());
        Contender contender = runner.candidate();
        try (Service service = contender.start(server -> server.set("ioThreads", Integer.toString(threads)))) {
            SizeLoad gets = SizeLoad.GET_2000_CLIENTS;
            BenchOptions load = new KeySpace(service.address(0), gets.valueBytes)
                    .load(gets.op, gets.keys)
                    .withShape(options.scenarios().scaled(gets.connections), gets.depth);
            KeySpace.run(load.withTimes(options.warmupSeconds(), 0));
            long pid = service.servers().get(0).pid();
            runner.rounds(round -> contender.add(row, microsPerGet(pid, load.withTimes(options.seconds(), 0))));
        }
        return row;
    }

    /** Leaves out the opening and closing of the sessions. */
    private static double microsPerGet(long pid, BenchOptions load) throws IOException {
        CpuMeter meter = new CpuMeter(load, pid);
        BenchResult result = Bench.runPrepared(load, meter);
        return meter.nanos / 1e3 / result.requests();
    }

    private static final class CpuMeter extends Meter {
        private final CpuUsage usage;
        private long nanos;

        CpuMeter(BenchOptions load, long pid) throws IOException {
            super(load);
            usage = new CpuUsage(List.of(pid));
        }

        @Override
        public void start(long nowNanos) throws IOException {
            nanos = -usage.nanos(MAIN_THREAD);
            super.start(nowNanos);
        }

        @Override
        public BenchResult result(long nowNanos, int operationsPerRequest) throws IOException {
            nanos += usage.nanos(MAIN_THREAD);
            return super.result(nowNanos, operationsPerRequest);
        }
    }
}

package org.lockstep.bench.scenarios;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.load.Bench;
import org.lockstep.bench.load.BenchOptions;
import org.lockstep.bench.load.BenchResult;
import org.lockstep.bench.load.Op;
import org.lockstep.bench.machine.BusyLoops;
import org.lockstep.bench.results.Score;
import org.lockstep.bench.results.Target;
import org.lockstep.bench.runner.Contender;
import org.lockstep.bench.runner.Service;
import org.lockstep.bench.servers.ComparisonOptions;

/** Measures one synchronous writer, alternately on a quiet machine and beside two busy loops. */
@NullMarked
public final class SingleWriter {
    public static final String COLD = "after the start";
    public static final String WARM = "warm";

    private static final int BUSY_LOOPS = 2;
    private static final double WINDOW_SECONDS = 2;
    private static final int KEYS = 10;

    private SingleWriter() {}

    /** For servers that have just started. Each row shows the median and range of its windows. */
    public static void cold(Service service) throws IOException {
        double seconds = service.contender().options().scenarios().coldSeconds();
        int pairs = (int) Math.ceil(seconds / (2 * WINDOW_SECONDS));
        measure(service.contender(), service.addresses(), COLD, pairs, seconds / (2 * pairs));
    }

    public static void warm(Service service) throws IOException {
        ComparisonOptions options = service.contender().options();
        double windowSeconds = Math.min(WINDOW_SECONDS, options.seconds());
        measure(service.contender(), service.addresses(), WARM, options.rounds(), windowSeconds);
    }

    /** The writer moves to the next server for each pair of windows. */
    public static void measure(
            Contender contender, List<InetSocketAddress> servers, String phase, int pairs, double windowSeconds)
            throws IOException {
        for (int pair = 0; pair < pairs; pair++) {
            BenchOptions load = BenchOptions.of(List.of(servers.get(pair % servers.size())), Op.SET)
                    .withPrefix("/zkbench-single")
                    .withShape(1, 1)
                    .withKeys(KEYS, BenchOptions.VALUE_BYTES)
                    .withTimes(windowSeconds, 0);
            double quiet = medianMillis(contender, load, 0);
            double busy = medianMillis(contender, load, BUSY_LOOPS);
            contender.add(row(contender, phase + ", quiet"), quiet);
            contender.add(row(contender, phase + ", beside two busy loops"), busy);
        }
    }

    private static double medianMillis(Contender contender, BenchOptions load, int busyLoops) throws IOException {
        BusyLoops others = new BusyLoops(busyLoops);
        try {
            BenchResult result = Bench.run(load).requireNoErrors(contender.name());
            Histogram latencies = result.latencies();
            // A write that outlasts the window took at least that long.
            return latencies.getTotalCount() == 0 ? result.seconds() * 1000 : result.percentileMicros(50) / 1000;
        } finally {
            others.stop();
        }
    }

    private static Score row(Contender contender, String condition) {
        return contender.board().row("single writer " + condition + ": p50", "ms", Target.ratioAtMost(1));
    }
}

package org.lockstep.bench.throughput;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.load.BenchOptions;
import org.lockstep.bench.load.BenchResult;
import org.lockstep.bench.load.LoadLoop;
import org.lockstep.bench.load.Meter;
import org.lockstep.bench.load.MinorityLoad;
import org.lockstep.bench.load.Op;
import org.lockstep.bench.load.Workload;
import org.lockstep.bench.results.Score;
import org.lockstep.bench.results.Target;
import org.lockstep.bench.runner.Contender;
import org.lockstep.bench.runner.Runner;
import org.lockstep.bench.runner.Service;
import org.lockstep.bench.servers.Side;

/**
 * Measures what {@code barrierPaths} costs the writes outside these paths. Both sides run under no-sync and get the
 * same load, of which separate clients send 1 % to {@link #Side.BARRIER_PATH}. Only the candidate lists that path in
 * its configuration.
 */
@NullMarked
public final class BarrierCost {
    public static final String NAME = "barrier-paths";

    private static final String POLICY = "no-sync";
    private static final int INSIDE_PERCENT = 1;
    private static final int INSIDE_CONNECTIONS = 9;
    private static final int DEPTH = 16;

    /** The results of the writes outside and inside {@link #Side.BARRIER_PATH}. */
    record Result(BenchResult outside, BenchResult inside) {}

    private BarrierCost() {}

    public static void run(Runner runner) throws IOException {
        runner.together(
                contender -> contender.withPolicy(POLICY).start(),
                services -> runner.alternate(services, BarrierCost::measure));
    }

    /** The saturating set load, without times. */
    static BenchOptions sets(Service service) {
        return BenchOptions.of(service.addresses(), Op.SET)
                .withShape(service.addresses().size() == 1 ? 16 : 15, DEPTH);
    }

    /** Runs this load together with the clients that write to {@link #Side.BARRIER_PATH}. */
    static Result runLoad(BenchOptions load) throws IOException {
        MinorityLoad inside = new MinorityLoad(
                Workload.prepare(load.withPrefix(Side.BARRIER_PATH), ""),
                new Meter(load),
                INSIDE_CONNECTIONS,
                INSIDE_PERCENT);
        BenchResult others = new LoadLoop(load, Workload.prepare(load, ""), new Meter(load), inside).run();
        BenchResult barriers = inside.meter().result(System.nanoTime(), 1);
        return new Result(others.requireNoErrors("the servers"), barriers.requireNoErrors("the servers"));
    }

    private static void measure(Service service, int round) throws IOException {
        Contender contender = service.contender();
        double warmup = round == 0 ? contender.options().warmupSeconds() : Runner.SETTLE_SECONDS;
        Result result = runLoad(sets(service).withTimes(contender.options().seconds(), warmup));
        BenchResult others = result.outside();
        BenchResult barriers = result.inside();
        Score outside = contender.board().row("set outside barrierPaths", "ops/s", Target.ratioAtLeast(0.8));
        contender.add(outside, others.operationsPerSecond());
        long requests = Math.max(1, barriers.requests() + others.requests());
        contender.add("share of writes inside", "%", 100.0 * barriers.requests() / requests);
        contender.add("set inside barrierPaths, p50", "us", barriers.percentileMicros(50));
    }
}

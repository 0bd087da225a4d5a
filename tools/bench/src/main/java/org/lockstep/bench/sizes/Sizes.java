package org.lockstep.bench.sizes;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.load.BenchOptions;
import org.lockstep.bench.load.BenchResult;
import org.lockstep.bench.load.KeySpace;
import org.lockstep.bench.load.Op;
import org.lockstep.bench.machine.Processors;
import org.lockstep.bench.models.SlowFsync;
import org.lockstep.bench.results.Score;
import org.lockstep.bench.results.Target;
import org.lockstep.bench.runner.Runner;
import org.lockstep.bench.runner.Service;
import org.lockstep.bench.servers.ComparisonOptions;
import org.lockstep.bench.sizes.SizeLoad.Group;
import org.lockstep.bench.support.Background;

/** Runs the selected {@link SizeLoad}s on both sides alternately, with only one side under load at a time. */
@NullMarked
public final class Sizes {
    private static final double IDLE_WAIT_SHARE = 0.2;
    private static final int SMALL_SETS_PER_SECOND = 500;
    private static final int SMALL_SETS_DEPTH = 1024;
    private static final int MAX_TIMES_CALM = 3;

    private final Runner runner;
    private final ComparisonOptions options;
    /** The znodes that each server has so far, by their size. */
    private final Map<Service, Map<Integer, KeySpace>> spaces = new HashMap<>();

    private Sizes(Runner runner) {
        this.runner = runner;
        options = runner.options();
    }

    public static void run(Runner runner) throws IOException {
        for (Group group : Group.values()) {
            List<SizeLoad> loads = Stream.of(SizeLoad.values())
                    .filter(load -> load.group == group && runner.isSelected(load.word()))
                    .toList();
            if (!loads.isEmpty()) {
                Map<String, String> environment =
                        group == Group.SLOW_DISK ? SlowFsync.environment(runner.directory()) : Map.of();
                runner.together(
                        contender -> contender.start(server -> server.environment(environment)),
                        services -> new Sizes(runner).runLoads(loads, services));
            }
        }
    }

    private void runLoads(List<SizeLoad> loads, List<Service> services) throws IOException {
        for (Service service : services) {
            BenchOptions mix = space(service, BenchOptions.VALUE_BYTES).load(Op.MIX, scaled(BenchOptions.KEYS));
            KeySpace.run(mix.withReadPercent(50).withTimes(options.warmupSeconds(), 0));
        }
        for (SizeLoad load : loads) {
            runner.alternate(services, (service, round) -> {
                double warmup =
                        round == 0 ? options.warmupSeconds() * Runner.WORKLOAD_WARMUP_SHARE : Runner.SETTLE_SECONDS;
                BenchOptions requests = requests(load, service).withTimes(options.seconds(), warmup);
                // The other side may still be writing a snapshot or compiling.
                Processors.awaitIdle(options.warmupSeconds() * IDLE_WAIT_SHARE);
                measure(load, service, requests);
            });
        }
    }

    private KeySpace space(Service service, int valueBytes) {
        return spaces.computeIfAbsent(service, key -> new HashMap<>())
                .computeIfAbsent(valueBytes, bytes -> new KeySpace(service.address(0), bytes));
    }

    private BenchOptions requests(SizeLoad load, Service service) throws IOException {
        int connections = load.group == Group.CLIENTS ? scaled(load.connections) : load.connections;
        return space(service, load.valueBytes).load(load.op, scaled(load.keys)).withShape(connections, load.depth);
    }

    private int scaled(int count) {
        return options.scenarios().scaled(count);
    }

    private void measure(SizeLoad load, Service service, BenchOptions requests) throws IOException {
        switch (load) {
            case FAN_OUT -> {
                String path = space(service, load.valueBytes).firstPath();
                double millis =
                        FanOut.medianMillis(service.address(0), path, requests.connections(), options.seconds());
                service.contender().add(runner.board().millis(load.title), millis);
            }
            case SMALL_BESIDE_LARGE -> smallBesideLarge(load, service, requests);
            default -> {
                BenchResult result = KeySpace.run(requests);
                service.contender()
                        .add(
                                runner.board().row(load.title, "ops/s", load.target()),
                                result.requests() / result.seconds());
            }
        }
    }

    private void smallBesideLarge(SizeLoad load, Service service, BenchOptions requests) throws IOException {
        BenchOptions small =
                requests.withShape(load.connections, SMALL_SETS_DEPTH).withRate(SMALL_SETS_PER_SECOND);
        BenchOptions large = requests(SizeLoad.SET_500KB, service)
                .withShape(1, 1)
                .withTimes(small.seconds() + small.warmupSeconds(), 0);
        Score calm = runner.board().millis(load.title + ", calm");
        Score beside = runner.board().millis(load.title + " beside a stream of 500 kB sets");
        service.contender().add(calm, KeySpace.run(small).percentileMicros(99) / 1000);
        Background<BenchResult> stream = new Background<>("large-sets", () -> KeySpace.run(large));
        service.contender().add(beside, KeySpace.run(small).percentileMicros(99) / 1000);
        stream.join();
        if (!service.isBaseline()) {
            beside.setTarget(Target.valueAtMost(MAX_TIMES_CALM * calm.candidateMedian()));
        }
    }
}

package org.lockstep.bench.scenarios;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.load.Bench;
import org.lockstep.bench.load.BenchOptions;
import org.lockstep.bench.load.Op;
import org.lockstep.bench.models.DelayedNetwork;
import org.lockstep.bench.results.Score;
import org.lockstep.bench.results.Scoreboard;
import org.lockstep.bench.results.Target;
import org.lockstep.bench.runner.Contender;
import org.lockstep.bench.runner.Runner;
import org.lockstep.bench.runner.Service;
import org.lockstep.bench.servers.ComparisonOptions;

/**
 * Runs the selected {@link Scenario}s, first for one side and then for the other. A side needs two ensembles: the
 * scenarios with delays run through proxies, which would distort the others.
 */
@NullMarked
public final class Scenarios {
    public static final String GAP = "longest gap between writes";

    private static final Duration HOT_READ_DISTANCE = Duration.ofMillis(5);
    private static final int HOT_READ_RATE = 5000;
    private static final int MAX_FAILURE_GAP_MILLIS = 150;
    private static final int MAX_STOP_GAP_MILLIS = 50;
    private static final int OUTAGE_MARGIN_MILLIS = 1000;
    /** The rest of the warm-up is at the scenarios' own low rate, which takes other paths through the code. */
    private static final double SATURATED_WARMUP_SHARE = 0.7;

    /** Before each outage, because the last one has restarted a server. */
    private static final double OUTAGE_WARMUP_SHARE = 0.5;

    private final ComparisonOptions options;
    private final Scoreboard board;
    private int outages;

    private Scenarios(Runner runner) {
        options = runner.options();
        board = runner.board();
    }

    public static void run(Runner runner) throws IOException {
        try {
            runner.inTurn(new Scenarios(runner)::run);
        } finally {
            runner.board().removeUnmeasured();
        }
    }

    private void run(Contender contender) throws IOException {
        if (Stream.of(Scenario.values()).anyMatch(scenario -> isSelected(scenario) && !needsDelays(scenario))) {
            try (Service service = contender.start().withLogName("direct")) {
                runDirect(service);
            }
        }
        if (Stream.of(Scenario.values()).anyMatch(scenario -> isSelected(scenario) && needsDelays(scenario))) {
            try (DelayedNetwork network = new DelayedNetwork(Scenario.SERVERS, contender.directory());
                    Service service = contender.start(network::attach).withLogName("delayed")) {
                runDelayed(service, network);
            }
        }
    }

    /** The outages come last, because a restarted server has to warm up again. */
    private void runDirect(Service service) throws IOException {
        SingleWriter writer = new SingleWriter(options);
        if (isSelected(Scenario.SINGLE_WRITER)) {
            writer.cold(service);
        }
        warmUp(service);
        if (isSelected(Scenario.SINGLE_WRITER)) {
            service.awaitHealthy();
            writer.warm(service);
        }
        if (isSelected(Scenario.PAUSE)) {
            new SickServer(options, board).pauses(service);
        }
        if (isSelected(Scenario.OVERLOAD)) {
            service.awaitHealthy();
            Overload.measure(service, options.scenarios().overloadSeconds(), board);
        }
        if (isSelected(Scenario.FREEZE)) {
            outages(service, "SIGSTOP", Outage.Kind.FREEZE, MAX_FAILURE_GAP_MILLIS);
        }
        if (isSelected(Scenario.KILL)) {
            outages(service, "kill -9", Outage.Kind.KILL, MAX_FAILURE_GAP_MILLIS);
        }
        if (isSelected(Scenario.STOP)) {
            outages(service, "planned stop", Outage.Kind.STOP, MAX_STOP_GAP_MILLIS);
        }
    }

    private void runDelayed(Service service, DelayedNetwork network) throws IOException {
        warmUp(service);
        if (isSelected(Scenario.DISTANT)) {
            new SickServer(options, board).distant(service, network);
        }
        if (isSelected(Scenario.HOT_READ)) {
            service.awaitHealthy();
            network.setDelay(HOT_READ_DISTANCE);
            hotRead(service);
        }
    }

    private void warmUp(Service service) throws IOException {
        HotZnode.prepare(service.address(0));
        if (options.warmupSeconds() == 0) {
            return;
        }
        double saturated = options.warmupSeconds() * SATURATED_WARMUP_SHARE;
        BenchOptions load = BenchOptions.of(service.addresses(), Op.MIX)
                .withShape(15, 4)
                .withReadPercent(50)
                .withTimes(saturated, 0);
        Bench.run(load);
        double each = (options.warmupSeconds() - saturated) / Scenario.SERVERS;
        for (int server = 0; server < Scenario.SERVERS; server++) {
            HotZnode.measure(service.address(server), service.address(server + 1), HotZnode.WRITE_RATE, each, 0);
        }
    }

    /** Both clients are at followers. */
    private void hotRead(Service service) throws IOException {
        List<Turn> followers = Turn.of(service.ensemble(), List.of(1, 2));
        HotZnode result = HotZnode.measure(
                service.address(followers.get(0).server()),
                service.address(followers.get(1).server()),
                HOT_READ_RATE,
                options.seconds(),
                Math.min(options.seconds(), 2));
        service.log("hot znode: %s", result.describe());
        double writes = result.writes().percentileMicros(99) / 1000;
        board.millis("hot znode, 5 ms apart: p99 of writes").add(service.isBaseline(), writes);
        Score reads = board.millis("hot znode, 5 ms apart: p99 of reads");
        reads.add(service.isBaseline(), result.reads().percentileMicros(99) / 1000);
        reads.setTarget(Target.valueAtMost(2 * writes));
    }

    private void outages(Service service, String name, Outage.Kind kind, int maxGapMillis) throws IOException {
        service.awaitHealthy();
        int warmupMillis = (int) (options.warmupSeconds() * OUTAGE_WARMUP_SHARE * 1000);
        board.millis(name + ": " + GAP + ", calm");
        Score follower = board.row(name + ": " + GAP + ", follower", "ms", Target.valueAtMost(maxGapMillis));
        Score leader = board.row(name + ": " + GAP + ", leader", "ms", Target.valueAtMost(maxGapMillis));
        for (Turn turn : Turn.of(service.ensemble(), options.scenarios().turns())) {
            Outage outage = Outage.measure(
                    service.ensemble(), turn.server(), kind, outages++, warmupMillis, OUTAGE_MARGIN_MILLIS);
            board.millis(name + ": " + GAP + ", calm").add(service.isBaseline(), outage.calmGapMillis());
            service.log("%s, %s: %s", name, turn.describe(), outage.describe());
            (turn.isLeader() ? leader : follower).addWorst(service.isBaseline(), outage.gapMillis());
            board.never(name + ": connections lost at the other servers", "connections")
                    .count(service.isBaseline(), outage.connectionsLost());
            board.never(name + ": acknowledged writes lost", "writes").count(service.isBaseline(), outage.missing());
            if (kind == Outage.Kind.STOP) {
                board.never(name + ": applied writes left unanswered", "writes")
                        .count(service.isBaseline(), outage.unanswered());
            }
            service.awaitHealthy();
        }
    }

    private boolean isSelected(Scenario scenario) {
        return options.only().contains(scenario.word());
    }

    private static boolean needsDelays(Scenario scenario) {
        return scenario == Scenario.DISTANT || scenario == Scenario.HOT_READ;
    }
}

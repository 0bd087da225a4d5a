package org.lockstep.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.lockstep.bench.availability.Availability;
import org.lockstep.bench.clickhouse.KeeperComparison;
import org.lockstep.bench.greedy.Greedy;
import org.lockstep.bench.load.BenchOptions;
import org.lockstep.bench.machine.Machine;
import org.lockstep.bench.report.ColumnTopic;
import org.lockstep.bench.report.Report;
import org.lockstep.bench.report.ReportTopic;
import org.lockstep.bench.results.Score;
import org.lockstep.bench.results.Tables;
import org.lockstep.bench.results.Target;
import org.lockstep.bench.runner.Runner;
import org.lockstep.bench.scenarios.Rejoin;
import org.lockstep.bench.servers.ComparisonOptions;
import org.lockstep.bench.servers.Side;
import org.lockstep.bench.sizes.AtRest;
import org.lockstep.bench.sizes.Capacity;
import org.lockstep.bench.sizes.Growth;
import org.lockstep.bench.sizes.IoThreadCost;
import org.lockstep.bench.sizes.Sizes;
import org.lockstep.bench.sizes.SmallVolume;
import org.lockstep.bench.throughput.BarrierCost;
import org.lockstep.bench.throughput.Contest;
import org.lockstep.bench.throughput.Storm;
import org.lockstep.bench.throughput.Throughput;

/**
 * Runs two servers, or two ensembles, through the same contests on the same machine and disk, in turn: A B A B ..., one loaded at
 * a time. The connections to an ensemble are spread over its servers.
 *
 * <p>Every contest has servers of its own with empty data directories, each warmed up with the requests of the contest. The other
 * server stays up, idle, except where the tree grows (create): there each measurement has its own server and no other is up.
 */
final class Comparison {
    /** For throughput against another build. Smaller differences are noise. */
    private static final Target NO_REGRESSION = Target.ratioAtLeast(0.9);
    /** The same for times and sizes. */
    private static final Target NO_HIGHER_COST = Target.ratioAtMost(1 / 0.9);

    private final ComparisonOptions options;
    private final Machine machine;
    private final PrintStream out;
    private final PrintStream progress;
    /** The rows that are judged against another build even if they are no throughput. */
    private final List<Score> mustNotRegress = new ArrayList<>();

    Comparison(ComparisonOptions options, Machine machine, PrintStream out, PrintStream progress) {
        this.options = options;
        this.machine = machine;
        this.out = out;
        this.progress = progress;
    }

    /**
     * Runs what the options ask for and prints the tables. Returns false if a side failed in a {@link ColumnTopic}.
     *
     * @throws IOException when a server does not start, fails, or answers a request with an error
     */
    boolean run() throws IOException {
        try (Runner runner = Runner.open(options, progress)) {
            if (runner.isSelected(KeeperComparison.NAME)) {
                new KeeperComparison(runner).run(machine, out);
            } else if (!Report.WITH_COLUMNS.containsAll(options.only())) {
                try {
                    runAll(runner);
                } finally {
                    print(runner.board().rows());
                }
            }
        }
        return new Report(options, machine, null, out, progress).runColumnTopics().isEmpty();
    }

    private void runAll(Runner runner) throws IOException {
        if (runner.isSelected(ReportTopic.ONE_SERVER.word())) {
            Throughput.runOneServer(runner);
            mustNotRegress.addAll(runner.board().rows());
        }
        for (Contest contest : Contest.of(options.servers())) {
            if (runner.isSelected(contest.word()) && options.policies().contains(contest.policy())) {
                Throughput.runIsolated(runner, contest);
            }
        }
        if (runner.isSelected(SmallVolume.NAME)) {
            runner.inTurn(SmallVolume::measure);
        }
        if (runner.isSelected(BarrierCost.NAME)) {
            BarrierCost.run(runner);
        }
        boolean durable = options.policies().contains("durable");
        if (durable) {
            Availability.run(runner);
            runSizes(runner);
            Capacity.run(runner);
        }
        if (runner.isSelected(Contest.SATURATED)) {
            Throughput.runShared(runner, Contest.ENSEMBLE_MIX, Contest.ENSEMBLE_SET_DURABLE, Contest.ENSEMBLE_CREATE_DURABLE);
        }
        if (durable) {
            boolean heap = runner.isSelected(Contest.HEAP);
            boolean restart = runner.isSelected(Contest.RESTART);
            if (heap || restart) {
                new AtRest(runner, heap, restart).run();
            }
            if (runner.isSelected(Contest.STORM)) {
                new Storm(runner, Storm.CLIENTS).run();
            }
            new Greedy(runner).run();
            if (runner.isSelected(Contest.REJOIN)) {
                new Rejoin(runner).run();
            }
        }
    }

    private void runSizes(Runner runner) throws IOException {
        int earlierRows = runner.board().rows().size();
        Sizes.run(runner);
        if (runner.isSelected(Growth.NAME)) {
            new Growth(runner).run();
        }
        runner.board().rows().stream().skip(earlierRows).forEach(mustNotRegress::add);
        if (runner.isSelected(IoThreadCost.NAME)) {
            IoThreadCost.run(runner);
        }
    }

    private void print(List<Score> rows) {
        if (options.baseline() != Side.APACHE && !options.only().contains(BarrierCost.NAME)) {
            rows.forEach(Score::forgetRatio);
        }
        if (options.baseline() == Side.BEFORE && !options.scenarios().candidateOnly()) {
            mustNotRegress.forEach(row -> row.setTarget(NO_HIGHER_COST));
            rows.stream().filter(row -> row.unit().equals("ops/s")).forEach(row -> row.setTarget(NO_REGRESSION));
        }
        if (options.json()) {
            out.println("{\"baseline\":\"" + options.baseline().title() + "\",\"candidate\":\"" + options.candidate().title()
                    + "\",\"rows\":[" + String.join(",", rows.stream().map(Score::json).toList()) + "]}");
            return;
        }
        out.printf(Locale.ROOT, "Servers per side: %d, each with %d MB of heap on JDK %s. Machine: %s.%n", options.servers(),
                options.heapMegabytes(), Runtime.version(), machine.describe());
        out.printf(Locale.ROOT, "Values of %d bytes on %d znodes. Median (range) of %d rounds of %.1f s after %.1f s of warm-up.%n",
                BenchOptions.VALUE_BYTES, BenchOptions.KEYS, options.rounds(), options.seconds(), options.warmupSeconds());
        machine.warnings().forEach(out::println);
        out.println();
        String baseline = options.scenarios().candidateOnly() ? "-" : options.baseline().title();
        out.println(Tables.withTargets(baseline, options.candidate().title(), rows));
        long missed = rows.stream().filter(row -> !row.isMet()).count();
        out.printf("%n%s%n", missed == 0 ? "All targets met." : missed + " target(s) missed.");
    }
}

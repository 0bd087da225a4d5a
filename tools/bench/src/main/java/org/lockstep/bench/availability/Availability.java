package org.lockstep.bench.availability;

import static org.lockstep.bench.results.TableStyle.PAGE;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.load.Churn;
import org.lockstep.bench.load.ChurnTree;
import org.lockstep.bench.machine.Cgroups;
import org.lockstep.bench.models.CloudVolumes;
import org.lockstep.bench.results.Score;
import org.lockstep.bench.results.Table;
import org.lockstep.bench.results.Tables;
import org.lockstep.bench.results.Target;
import org.lockstep.bench.runner.Contender;
import org.lockstep.bench.runner.Runner;
import org.lockstep.bench.runner.Service;
import org.lockstep.bench.servers.Column;
import org.lockstep.bench.servers.Side;
import org.lockstep.bench.servers.SnapshotPurge;
import org.lockstep.bench.support.Choice;
import org.lockstep.compat.servers.ServerOptions;

/** Runs the selected {@link Trial}s on both sides, and scores them. */
@NullMarked
public final class Availability {
    private static final int MAX_RETURN_SECONDS = 30;
    private static final double MIN_RATE_PERCENT = 100.0 / 3;
    private static final int MAX_VIEW_CHANGES = 2;
    /** The volumes live in memory. */
    private static final int VOLUME_GIBIBYTES = 4;

    private static final double LIMIT_CORES = 0.25;

    private final Trial trial;
    private final Contender contender;

    private Availability(Trial trial, Contender contender) {
        this.trial = trial;
        this.contender = contender;
    }

    /** If a trial fails, those on other ensembles still run before this method throws. */
    public static void run(Runner runner) throws IOException {
        List<String> failed = new ArrayList<>();
        List<Trial> left = Stream.of(Trial.values())
                .filter(trial -> runner.isSelected(trial.word()))
                .sorted(Comparator.comparing(trial -> trial.setup() != Setup.DIRECT))
                .collect(Collectors.toList());
        while (!left.isEmpty()) {
            Trial first = left.get(0);
            List<Trial> trials = left.stream()
                    .filter(trial -> trial == first || trial.sharesEnsembleWith(first))
                    .toList();
            left.removeAll(trials);
            runner.inTurn(contender -> {
                long startNanos = System.nanoTime();
                String words = trials.stream().map(Trial::word).collect(Collectors.joining(", "));
                String name = words + " of " + contender.name();
                if (!runner.attempt(name, unused -> new Availability(first, contender).measure(trials))) {
                    countRun(contender, first, "failed", true);
                    failed.add(name);
                }
                contender.log("%s: ended after %.0f s", words, (System.nanoTime() - startNanos) / 1e9);
            });
        }
        runner.board().removeUnmeasured();
        if (!failed.isEmpty()) {
            throw new IOException("failed trials: " + String.join(", ", failed));
        }
    }

    /** Measures the latencies in three regions, for Lockstep also with the farthest server pinned to standby. */
    public static void runFarStandby(Runner runner) throws IOException {
        for (Column column : runner.options().scenarios().columns().columnsOrBothSystems()) {
            regionLatencies(runner.column(column.shortTitle(), column.side(), column.policy()), Setup.REGIONS);
            if (column.side() != Side.APACHE) {
                String title = column.shortTitle() + ", `standby=true` in region 3";
                regionLatencies(runner.column(title, column.side(), column.policy()), Setup.REGIONS_STANDBY);
            }
        }
    }

    private static void regionLatencies(Contender contender, Setup setup) throws IOException {
        try (Testbed testbed = new Testbed(contender, Trial.REGIONS_LATENCY, setup);
                GapTrial trial = new GapTrial(contender, testbed)) {
            trial.run(Trial.REGIONS_LATENCY);
        }
        contender.runner().clearDirectory();
    }

    /** The tables for the performance page: the gaps with a row per fault, and then the other results. */
    public static String tables(List<Score> rows) {
        Table gaps = new Table(
                PAGE,
                "Longest gap",
                List.of("ZooKeeper, writes", "Lockstep, writes", "ZooKeeper, reads", "Lockstep, reads"));
        List<Score> others = new ArrayList<>();
        for (Score row : rows) {
            String[] parts = row.label().split(": ", 2);
            if (parts[1].equals(GapTrial.GAP) || parts[1].equals(GapTrial.READ_GAP)) {
                String requests = parts[1].equals(GapTrial.GAP) ? "writes" : "reads";
                gaps.put(gapTitle(parts[0]), "ZooKeeper, " + requests, PAGE.cell(row, true));
                gaps.put(gapTitle(parts[0]), "Lockstep, " + requests, PAGE.cell(row, false));
            } else {
                others.add(row);
            }
        }
        return gaps.markdown() + (others.isEmpty() ? "" : "\n\n" + Tables.withRatios(others));
    }

    private static String gapTitle(String name) {
        String word = name.replace(GapTrial.RETURN, "");
        Trial trial = Choice.find(Trial.values(), word).orElseThrow();
        return "`" + word + "`: " + (name.equals(word) ? trial.description() : "the server returns") + " (ms)";
    }

    /** @param trials this trial, and those that share its ensemble */
    private void measure(List<Trial> trials) throws IOException {
        if (Trial.SCENARIOS.contains(trial)) {
            try (Testbed testbed = new Testbed(contender, trial)) {
                new TurnTrial(contender, testbed).run(trials);
            }
        } else if (!trial.saturates()) {
            try (Testbed testbed = new Testbed(contender, trial);
                    GapTrial gaps = new GapTrial(contender, testbed)) {
                for (Trial next : trials) {
                    gaps.run(next);
                }
            }
        } else if (trial == Trial.BUSY_RETURN) {
            busyReturn();
        } else if (!CloudVolumes.isRoot()) {
            contender.log("skipped %s: its volumes or cgroups need root", trial.word());
        } else if (trial == Trial.CLOUD_VOLUMES) {
            try (CloudVolumes volumes = new CloudVolumes(contender.directory(), Trial.SERVERS, VOLUME_GIBIBYTES)) {
                churn(volumes::attach);
            }
        } else {
            try (Cgroups limits = Cgroups.withCpuLimit(Trial.SERVERS, LIMIT_CORES)) {
                churn(server -> server.commandPrefix(limits.commandPrefix(server.serverId() - 1)));
            }
        }
    }

    private void busyReturn() throws IOException {
        try (Testbed testbed = new Testbed(contender, trial)) {
            BusyReturn result = BusyReturn.measure(testbed);
            contender.log(
                    "%s: %.0f writes a second, %.0f before", trial.word(), result.rateMeanwhile(), result.rateBefore());
            add("time until it is back", "s", Target.valueAtMost(MAX_RETURN_SECONDS), result.seconds());
            double percent = 100 * result.rateMeanwhile() / result.rateBefore();
            add("write rate meanwhile", "% of before", Target.valueAtLeast(MIN_RATE_PERCENT), percent);
            add("largest data directory", "MiB", Target.none(), result.largestMebibytes());
            countRun(contender, trial, "the server did not return", !result.isBack());
        }
    }

    private void churn(Consumer<ServerOptions> settings) throws IOException {
        try (Service service = contender.start(settings).withLogName(trial.word())) {
            churn(service);
        }
    }

    private void churn(Service service) throws IOException {
        ChurnTree tree = new ChurnTree(service.addresses());
        tree.growTo(contender.plan().znodes());
        service.awaitHealthy();
        contender.log("%s: the tree is loaded", trial.word());
        long view = service.view();
        Churn churn = new Churn(tree, Churn.Mix.CHURN, Churn.SATURATED);
        SnapshotPurge purge = new SnapshotPurge(contender.side(), service.dataDirectories());
        try (purge) {
            churn.run(0, contender.options().scenarios().cloudSeconds());
            add("throughput", "ops/s", Target.none(), churn.requestsPerSecond());
        } finally {
            add("longest write", "ms", Target.none(), churn.writeMillis(100));
            add("view changes or elections", "changes", Target.valueAtMost(MAX_VIEW_CHANGES), service.view() - view);
        }
    }

    private void add(String label, String unit, Target target, double value) {
        contender.add(contender.board().row(trial.word() + ": " + label, unit, target), value);
    }

    static void countRun(Contender contender, Trial trial, String incident, boolean hasHappened) {
        contender
                .board()
                .never(trial.word() + ": " + incident, "runs")
                .count(contender.isBaseline(), hasHappened ? 1 : 0);
    }
}

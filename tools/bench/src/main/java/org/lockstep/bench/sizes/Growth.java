package org.lockstep.bench.sizes;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.load.BenchOptions;
import org.lockstep.bench.load.BenchResult;
import org.lockstep.bench.load.KeySpace;
import org.lockstep.bench.load.Op;
import org.lockstep.bench.machine.ProcessFigures;
import org.lockstep.bench.results.Score;
import org.lockstep.bench.results.Table;
import org.lockstep.bench.results.TableStyle;
import org.lockstep.bench.results.Target;
import org.lockstep.bench.runner.Contender;
import org.lockstep.bench.runner.Runner;
import org.lockstep.bench.runner.Service;
import org.lockstep.bench.servers.ComparisonOptions;
import org.lockstep.bench.servers.Jvm;
import org.lockstep.bench.servers.Side;
import org.lockstep.compat.servers.ServerProcess;

/** Grows the tree of one server with a small heap, and measures at three sizes what that costs. */
@NullMarked
public final class Growth {
    public static final String NAME = "growth";
    public static final int HEAP_MEGABYTES = 512;
    /** Sets run this many times longer than gets, so that they span several merges. */
    public static final int SET_SECONDS_FACTOR = 10;

    private static final List<Integer> SIZES = List.of(100_000, 1_000_000, 10_000_000);
    private static final int KILL_AFTER_SECONDS = 3;
    private static final double MIN_THROUGHPUT_SHARE = 0.6;
    private static final int MAX_RESTART_FACTOR = 2;
    private static final int MAX_SET_MILLIS = 250;
    private static final int MAX_BYTES_PER_BYTE = 20;
    private static final int MAX_DIRECTORY_MEGABYTES = 400;

    private final ComparisonOptions options;
    private final Runner runner;

    private enum Figure {
        GETS("get", "ops/s"),
        SETS("set", "ops/s"),
        LONGEST_SET("longest set", "ms"),
        WRITTEN("bytes to disk per byte set", "bytes"),
        DIRECTORY("data directory", "MB"),
        RESTART("restart after kill -9", "s");

        private final String title;
        private final String unit;

        Figure(String title, String unit) {
            this.title = title;
            this.unit = unit;
        }
    }

    public Growth(Runner runner) {
        this.runner = runner;
        options = runner.options();
    }

    public void run() throws IOException {
        runner.inTurn(contender -> {
            // Apache ZooKeeper cannot hold these trees in such a heap.
            if (!contender.isBaseline() || contender.side() != Side.APACHE) {
                grow(contender);
            }
        });
        setTargets();
    }

    private void grow(Contender contender) throws IOException {
        Jvm jvm = contender.jvm().withHeap(HEAP_MEGABYTES);
        try (Service service = contender.start(jvm)) {
            KeySpace space = new KeySpace(service.address(0), BenchOptions.VALUE_BYTES);
            for (int size : SIZES) {
                measure(contender, service, space, options.scenarios().scaled(size));
            }
        }
    }

    private void measure(Contender contender, Service service, KeySpace space, int size) throws IOException {
        ServerProcess server = service.servers().get(0);
        BenchOptions gets = space.load(Op.GET, size);
        BenchOptions sets = space.load(Op.SET, size);
        KeySpace.run(space.load(Op.MIX, size).withReadPercent(50).withTimes(options.warmupSeconds(), 0));
        for (int round = 0; round < options.rounds(); round++) {
            BenchOptions timed = gets.withTimes(options.seconds(), options.seconds() / 2);
            contender.add(row(Figure.GETS, size), KeySpace.run(timed).operationsPerSecond());
        }
        long writtenBefore = ProcessFigures.writtenBytes(server.pid(), runner.directory());
        BenchResult result = KeySpace.run(sets.withTimes(options.seconds() * SET_SECONDS_FACTOR, 0));
        double written = ProcessFigures.writtenBytes(server.pid(), runner.directory()) - writtenBefore;
        contender.add(row(Figure.SETS, size), result.operationsPerSecond());
        contender.add(row(Figure.LONGEST_SET, size), result.percentileMicros(100) / 1000);
        contender.add(row(Figure.WRITTEN, size), written / result.requests() / BenchOptions.VALUE_BYTES);
        contender.add(row(Figure.DIRECTORY, size), ProcessFigures.fileBytes(server.dataDir(), ".*") / 1e6);
        BenchOptions endless = sets.withTimes(ServerProcess.PATIENCE.toSeconds(), 0);
        service.killDuring(Math.min(KILL_AFTER_SECONDS, 2 * options.seconds()), () -> KeySpace.run(endless));
        runner.progress().println("growth: killed the server under load");
        contender.add(
                row(Figure.RESTART, size), AtRest.secondsToServe(server, space.firstPath(), BenchOptions.VALUE_BYTES));
    }

    private void setTargets() {
        int small = options.scenarios().scaled(SIZES.get(0));
        int medium = options.scenarios().scaled(SIZES.get(1));
        int large = options.scenarios().scaled(SIZES.get(2));
        for (Figure figure : List.of(Figure.GETS, Figure.SETS)) {
            row(figure, large)
                    .setTarget(Target.valueAtLeast(
                            Math.rint(MIN_THROUGHPUT_SHARE * row(figure, medium).candidateMedian())));
        }
        row(Figure.RESTART, large)
                .setTarget(Target.valueAtMost(
                        MAX_RESTART_FACTOR * row(Figure.RESTART, small).candidateMedian()));
        row(Figure.LONGEST_SET, large).setTarget(Target.valueAtMost(MAX_SET_MILLIS));
        row(Figure.WRITTEN, medium).setTarget(Target.valueAtMost(MAX_BYTES_PER_BYTE));
        row(Figure.DIRECTORY, medium).setTarget(Target.valueAtMost(MAX_DIRECTORY_MEGABYTES));
    }

    /** The results as a Markdown table with a column for each size. */
    public String table() {
        List<Integer> sizes = SIZES.stream().map(options.scenarios()::scaled).toList();
        List<String> columns = sizes.stream()
                .map(size -> String.format(Locale.ROOT, "%,d", size))
                .toList();
        Table table = new Table(TableStyle.PAGE, "Znodes", columns);
        for (Figure figure : Figure.values()) {
            String title = figure == Figure.WRITTEN ? figure.title : figure.title + " (" + figure.unit + ")";
            List<String> cells = sizes.stream()
                    .map(size -> TableStyle.PAGE.number(row(figure, size).candidateMedian()))
                    .toList();
            table.add(title, cells);
        }
        return table.markdown();
    }

    private Score row(Figure figure, int size) {
        return runner.board()
                .row(String.format(Locale.ROOT, "%s, %,d znodes", figure.title, size), figure.unit, Target.none());
    }
}

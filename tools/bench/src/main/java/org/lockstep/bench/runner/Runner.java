package org.lockstep.bench.runner;

import java.io.Closeable;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.results.Scoreboard;
import org.lockstep.bench.servers.ComparisonOptions;
import org.lockstep.bench.servers.Side;
import org.lockstep.directory.DirectoryReplacement;

/**
 * Takes {@link Contender}s through benchmarks, either {@linkplain #inTurn one after the other} or
 * {@linkplain #together side by side}. It owns their data directories and their results, so whatever was measured
 * before a failure can still be printed.
 *
 * @param board the results of the baseline and the candidate
 * @param columns the results of the contenders from {@link #column}, by title
 */
@NullMarked
public record Runner(
        ComparisonOptions options,
        Path directory,
        Scoreboard board,
        Map<String, Scoreboard> columns,
        PrintStream progress)
        implements Closeable {
    /** Unmeasured load before a round on servers that are already warm. */
    public static final double SETTLE_SECONDS = 0.5;
    /** On shared servers, each workload gets this share of the warm-up time for its own requests. */
    public static final double WORKLOAD_WARMUP_SHARE = 0.2;
    /** The JVMs of an ensemble compete for the cores, so their JIT compilers need longer. */
    public static final int ENSEMBLE_WARMUP_FACTOR = 2;

    private static final String DEFAULT_POLICY = "durable";

    public interface Step<T> {
        void run(T subject) throws IOException;
    }

    public interface Launcher {
        Service start(Contender contender) throws IOException;
    }

    public interface Round {
        /** @param round counts from 0 */
        void measure(Service service, int round) throws IOException;
    }

    /** Creates a temporary directory below {@code --dir}, which {@link #close} deletes. */
    public static Runner open(ComparisonOptions options, PrintStream progress) throws IOException {
        Path directory = Files.createTempDirectory(options.directory(), "zkBench");
        return new Runner(options, directory, new Scoreboard(), new LinkedHashMap<>(), progress);
    }

    /** A runner with other options that adds to the same results. */
    public Runner with(ComparisonOptions newOptions) {
        return new Runner(newOptions, directory, board, columns, progress);
    }

    /** A runner in a new subdirectory, whose name appears in the names of the logs that {@code --logs} keeps. */
    public Runner in(String name) throws IOException {
        return new Runner(options, Files.createDirectory(directory.resolve(name)), board, columns, progress);
    }

    public boolean isSelected(String benchmark) {
        return options.only().contains(benchmark);
    }

    public Contender candidate() {
        return new Contender(this, options.candidate().title(), options.candidate(), DEFAULT_POLICY, false, board);
    }

    /** A contender with a scoreboard of its own, for a table that has other columns than baseline and candidate. */
    public Contender column(String title, Side side, String policy) {
        return new Contender(this, title, side, policy, false, columns.computeIfAbsent(title, key -> new Scoreboard()));
    }

    /** Gives the baseline and then the candidate the machine for itself. The turn starts and stops its servers. */
    public void inTurn(Step<Contender> turn) throws IOException {
        for (Contender contender : pair()) {
            alone(contender, turn);
        }
    }

    /** Runs one contender's turn, and deletes its data. */
    public void alone(Contender contender, Step<Contender> turn) throws IOException {
        turn.run(contender);
        clearDirectory();
    }

    /** Keeps the servers of the baseline and the candidate up during the benchmark. */
    public void together(Launcher launcher, Step<List<Service>> benchmark) throws IOException {
        together(pair(), launcher, benchmark);
    }

    /** Starts the servers of all these contenders, runs the benchmark, stops the servers and deletes their data. */
    public void together(List<Contender> contenders, Launcher launcher, Step<List<Service>> benchmark)
            throws IOException {
        startRest(contenders, launcher, new ArrayList<>(), benchmark);
        clearDirectory();
    }

    /** Repeats the step {@code --rounds} times, with the round's number from 0. */
    public void rounds(Step<Integer> step) throws IOException {
        for (int round = 0; round < options.rounds(); round++) {
            step.run(round);
        }
    }

    /** Measures each service once per round, A B A B, so that a drift of the machine affects all alike. */
    public void alternate(List<Service> services, Round measurement) throws IOException {
        rounds(round -> {
            for (Service service : services) {
                measurement.measure(service, round);
            }
        });
    }

    /** Runs a part whose failure must not stop the later ones. Logs a failure, and returns whether there was none. */
    public boolean attempt(String name, Step<Runner> part) {
        try {
            part.run(this);
            return true;
        } catch (IOException | RuntimeException e) {
            progress.println("zkBench: " + name + " failed: " + e);
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        DirectoryReplacement.deleteTree(directory);
    }

    /** Deletes the data of servers that have stopped. */
    public void clearDirectory() throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.toList()) {
                DirectoryReplacement.deleteTree(entry);
            }
        }
    }

    private List<Contender> pair() {
        Side side = options.baseline();
        Contender baseline = new Contender(this, side.title(), side, DEFAULT_POLICY, true, board);
        return options.scenarios().candidateOnly() ? List.of(candidate()) : List.of(baseline, candidate());
    }

    /** Recurses, so that every service is closed even if another fails to start or to close. */
    private static void startRest(
            List<Contender> contenders, Launcher launcher, List<Service> started, Step<List<Service>> benchmark)
            throws IOException {
        if (started.size() == contenders.size()) {
            benchmark.run(started);
            return;
        }
        try (Service service = launcher.start(contenders.get(started.size()))) {
            started.add(service);
            startRest(contenders, launcher, started, benchmark);
        }
    }
}

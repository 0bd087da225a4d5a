package org.lockstep.bench;

import static java.util.Objects.requireNonNullElse;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.bench.availability.Trial;
import org.lockstep.bench.clickhouse.KeeperComparison;
import org.lockstep.bench.greedy.Greed;
import org.lockstep.bench.machine.Machine;
import org.lockstep.bench.report.ColumnTopic;
import org.lockstep.bench.report.Report;
import org.lockstep.bench.report.ReportFiles;
import org.lockstep.bench.report.ReportTopic;
import org.lockstep.bench.servers.Column;
import org.lockstep.bench.servers.ComparisonOptions;
import org.lockstep.bench.servers.Jvm;
import org.lockstep.bench.servers.ScenarioOptions;
import org.lockstep.bench.servers.Side;
import org.lockstep.bench.sizes.Capacity;
import org.lockstep.bench.sizes.Growth;
import org.lockstep.bench.sizes.IoThreadCost;
import org.lockstep.bench.sizes.SizeLoad;
import org.lockstep.bench.sizes.SmallVolume;
import org.lockstep.bench.support.Choice;
import org.lockstep.bench.support.UsageException;
import org.lockstep.bench.throughput.BarrierCost;
import org.lockstep.bench.throughput.Contest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code zkBench.sh --compare}: starts two kinds of server and measures them side by side. */
@NullMarked
@Command(
        name = "zkBench.sh",
        customSynopsis = "zkBench.sh --compare [OPTIONS]",
        description = "Starts Apache ZooKeeper and Lockstep with equal heaps and empty data directories, measures them"
                + " alternately, and prints the medians, their ratio and the target as a Markdown table.%n",
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class CompareCommand implements BenchCommand {
    private static final List<String> POLICIES = List.of("durable", "no-sync");
    private static final List<String> TURNS = List.of("1", "2", "3");

    private static final int MAX_SERVERS = 9;
    private static final double MAX_SECONDS = 3600;

    private static final Defaults STANDALONE = new Defaults(3, 5, 10, 690_000);
    private static final Defaults ENSEMBLE = new Defaults(3, 5, 10, 500_000);
    private static final Defaults REPORT = new Defaults(3, 5, 15, 500_000);
    private static final Defaults QUICK = new Defaults(1, 2, 3, 50_000);

    private record Defaults(int rounds, double seconds, double warmup, int znodes) {}

    @Option(names = "--compare", hidden = true)
    private boolean compare;

    @Option(
            names = "--report",
            paramLabel = "DIR",
            description = "Measure the tables of performance.md and more-benchmarks.md in DIR/reference, rewrite them,"
                    + " and copy the headline results to DIR/../README.md. Takes about 3.5 hours.")
    private @Nullable Path report;

    @Option(names = "--servers", paramLabel = "N", description = "Servers per side: 1, or 3 to 9 (default: 1).")
    private @Nullable Integer servers;

    @Option(
            names = "--only",
            paramLabel = "NAME[,...]",
            description = "Run only these benchmarks, or with --report these topics.")
    private @Nullable String only;

    @Option(names = "--skip", paramLabel = "NAME[,...]", description = "Leave out these benchmarks or topics.")
    private @Nullable String skip;

    @Option(
            names = "--policies",
            paramLabel = "POLICY[,...]",
            description = "Run only the benchmarks with these fsync policies: durable, no-sync.")
    private @Nullable String policies;

    @Option(names = "--rounds", paramLabel = "N", description = "Measurements per side and benchmark (default: 3).")
    private @Nullable Integer rounds;

    @Option(names = "--seconds", paramLabel = "S", description = "Length of a measurement (default: 5).")
    private @Nullable Double seconds;

    @Option(
            names = "--warmup",
            paramLabel = "S",
            description = "Seconds of load on a new server before it is measured (default: 10, with --report 15).")
    private @Nullable Double warmup;

    @Option(
            names = "--turns",
            paramLabel = "N[,...]",
            description = "Which servers take a turn as the sick one: 1 and 2 are the followers, 3 is the leader"
                    + " (default: ${DEFAULT-VALUE}).")
    private String turns = String.join(",", TURNS);

    @Option(
            names = "--cold-seconds",
            paramLabel = "S",
            description = "How long single-writer measures newly started servers (default: ${DEFAULT-VALUE}).")
    private double coldSeconds = 60;

    @Option(
            names = "--overload-seconds",
            paramLabel = "S",
            description = "Length of the overload benchmark (default: 600, with --report 60).")
    private @Nullable Double overloadSeconds;

    @Option(
            names = {"--saturated-seconds", "--cloud-seconds"},
            paramLabel = "S",
            description = "How long cloud-volumes and cpu-limited measure each side (default: ${DEFAULT-VALUE}).")
    private double cloudSeconds = 600;

    @Option(names = "--logs", paramLabel = "DIR", description = "Copy the servers' logs to this directory.")
    private @Nullable Path logs;

    @Option(
            names = "--znodes",
            paramLabel = "N",
            description = "Tree size for heap, restart and rejoin (default: 690000, for ensembles or --report 500000).")
    private @Nullable Integer znodes;

    @Option(
            names = "--scale",
            paramLabel = "F",
            description = "Multiply the numbers of znodes and clients of sizes, growth, io-threads, queue, small and"
                    + " the churning tree, and the clients of fleets (default: 1).")
    private double scale = 1;

    @Option(
            names = "--server-heap",
            paramLabel = "MB",
            description = "Maximum heap of each server (default: 2048, with --servers 3 or more 1024).")
    private @Nullable Integer heap;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "Parent of the data directories. Use a real disk (default: ${DEFAULT-VALUE}).")
    private Path directory = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(names = "--quick", description = "A rough check: 1 round of 2 s after 3 s of warm-up, 50000 znodes.")
    private boolean quick;

    @Option(names = "--apache-jvm", paramLabel = "FLAGS", description = "Extra JVM flags for Apache ZooKeeper, quoted.")
    private String apacheJvm = "";

    @Option(names = "--lockstep-jvm", paramLabel = "FLAGS", description = "Extra JVM flags for Lockstep, quoted.")
    private String lockstepJvm = "";

    @Option(
            names = "--lockstep-set",
            paramLabel = "KEY=VALUE",
            description = "An extra line of zoo.cfg for Lockstep, but not for the build in --before. Can be repeated.")
    private List<String> lockstepSettings = new ArrayList<>();

    @Option(
            names = "--sides",
            paramLabel = "A,B",
            description = "What to compare: two of apache, lockstep, before and local (Lockstep with reads=local)."
                    + " apache,apache shows the measurement noise. Scenarios, trials and sizes also run with one side.")
    private @Nullable String sides;

    @Option(
            names = "--before",
            paramLabel = "DIR",
            description = "Compare with another build of Lockstep: an installation or a built source tree.")
    private @Nullable Path before;

    @Option(names = "--json", description = "Print a JSON object instead of a table.")
    private boolean json;

    @Mixin
    private ColumnArguments columnArguments = new ColumnArguments();

    @Override
    public List<String> helpFooter() {
        List<String> lines = new ArrayList<>(List.of(
                "",
                "Benchmarks for one server: " + String.join(" ", standardNames(1)),
                "Benchmarks for ensembles: " + String.join(" ", standardNames(3)),
                "Topics of --report: " + String.join(" ", Report.PUBLISHED),
                "Topics that --report only prints, when they are named: " + String.join(" ", unpublishedTopics()),
                "--report DIR --only " + Report.HEADLINES + " measures nothing, and only copies the headline results.",
                "--only " + ReportTopic.ONE_SERVER.word() + " measures the report's rows for one server, and no-sync.",
                "--only " + BarrierCost.NAME + " compares no-sync with and without barrierPaths.",
                "--only " + KeeperComparison.NAME
                        + " measures keeperExtensions, and needs .ci/stage --install integration.",
                "",
                "These scenarios need --servers 3, the last three 3 or more; --only " + Trial.ALL_SCENARIOS
                        + " runs them all:"));
        lines.addAll(Choice.help(Trial.SCENARIOS, Trial::description));
        lines.addAll(List.of(
                "--only " + Contest.SATURATED
                        + " compares an ensemble's throughput with that of the build in --before.",
                "",
                "These trials need --servers 3 and gcc; --only " + Trial.ALL + " runs all but the last two:"));
        lines.addAll(Choice.help(Trial.OTHERS, Trial::description));
        lines.addAll(List.of(
                "--only faults runs the first ten, regions the next three, and standbys the six after them.",
                "A fault is repeated --rounds times, and watched for --seconds or until writes resume.",
                "The last two need root, and cloud-volumes also fuse3, libfuse3-dev and up to 12 GB of memory.",
                "",
                "These loads need one server and run only when named; --only " + SizeLoad.ALL + " runs them all:"));
        lines.addAll(Choice.help(List.of(SizeLoad.values()), load -> load.title));
        lines.addAll(List.of(
                "--only " + String.join(",", Capacity.NAMES) + " fill a server with each.",
                "--only " + Growth.NAME + " grows Lockstep's tree to 10 million znodes, and needs 5 GB of disk.",
                "--only " + SmallVolume.NAME + " counts what fits on a volume of 100 MiB, and needs root.",
                "--only " + IoThreadCost.NAME + " measures how much work ioThreads take off the main thread.",
                "",
                "These benchmarks run only when named; --only " + Greed.ALL + " runs them all. Each of ten clients:"));
        lines.addAll(Choice.help(List.of(Greed.values()), Greed::description));
        lines.addAll(List.of("greedy-handshakes needs a limit of more than 10,000 open files (ulimit -Hn).", ""));
        lines.addAll(ColumnArguments.help());
        lines.addAll(List.of(
                "",
                "Exit codes: 0 success, even if a target was missed, 1 a server failed or sent error replies,",
                "2 invalid command line."));
        return lines;
    }

    @Override
    public int run(PrintStream out, PrintStream err) throws UsageException, IOException {
        ComparisonOptions options = options();
        ReportFiles files = report == null ? null : ReportFiles.open(report);
        Machine machine = Machine.inspect(options.directory());
        boolean complete = files == null
                ? new Comparison(options, machine, out, err).run()
                : new Report(options, machine, files, out, err).run();
        return complete ? ZkBench.EXIT_OK : ZkBench.EXIT_FAILED;
    }

    /** The parsed options, validated. */
    ComparisonOptions options() throws UsageException {
        if (report != null && (servers != null || policies != null || before != null || json)) {
            throw new UsageException("--report cannot be combined with --servers, --policies, --before or --json");
        }
        int size = Arguments.integer("--servers", requireNonNullElse(servers, 1), 1, MAX_SERVERS);
        if (size == 2) {
            throw new UsageException("--servers 2: two servers tolerate no failure. Use 1, or 3 or more.");
        }
        if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
            throw new UsageException("--dir " + directory + ": not a writable directory");
        }
        Set<String> selection = selection(size);
        columnArguments.checkRows(selection, report != null);
        List<Side> pair = selection.contains(BarrierCost.NAME) ? barrierPair(selection) : pair(selection);
        Defaults defaults = defaults(size);
        return new ComparisonOptions(
                size,
                selection,
                policies == null ? Set.copyOf(POLICIES) : choose("--policies", policies, POLICIES),
                pair.get(0),
                pair.get(pair.size() - 1),
                Arguments.integer("--rounds", requireNonNullElse(rounds, defaults.rounds()), 1, 1000),
                Arguments.number("--seconds", requireNonNullElse(seconds, defaults.seconds()), 0.1, MAX_SECONDS),
                Arguments.number("--warmup", requireNonNullElse(warmup, defaults.warmup()), 0, MAX_SECONDS),
                Arguments.integer("--znodes", requireNonNullElse(znodes, defaults.znodes()), 1000, 100_000_000),
                Arguments.integer("--server-heap", requireNonNullElse(heap, size == 1 ? 2048 : 1024), 64, 1 << 20),
                directory.toAbsolutePath(),
                flags(apacheJvm),
                flags(lockstepJvm),
                before == null ? null : Jvm.jarsIn(before),
                json,
                scenarioOptions(pair.size() == 1, columns(selection)));
    }

    private ScenarioOptions scenarioOptions(boolean candidateOnly, List<Column> columns) throws UsageException {
        if (logs != null && !(Files.isDirectory(logs) && Files.isWritable(logs))) {
            throw new UsageException("--logs " + logs + ": not a writable directory");
        }
        double overload = requireNonNullElse(overloadSeconds, report == null ? 600.0 : 60.0);
        return new ScenarioOptions(
                choose("--turns", turns, TURNS).stream().map(Integer::valueOf).toList(),
                Arguments.number("--cold-seconds", coldSeconds, 0.2, MAX_SECONDS),
                Arguments.number("--overload-seconds", overload, 0.1, MAX_SECONDS),
                Arguments.number("--saturated-seconds", cloudSeconds, 1, MAX_SECONDS),
                candidateOnly,
                logs,
                Arguments.number("--scale", scale, 0.001, 10),
                settings(),
                columnArguments.options(columns, scale));
    }

    private Map<String, String> settings() throws UsageException {
        Map<String, String> settings = new LinkedHashMap<>();
        for (String line : lockstepSettings) {
            int equals = line.indexOf('=');
            if (equals < 1) {
                throw new UsageException("--lockstep-set " + line + ": must be KEY=VALUE");
            }
            settings.put(line.substring(0, equals), line.substring(equals + 1));
        }
        return settings;
    }

    /** The sides of the {@link ColumnTopic}s. Empty if each topic has its default ones. */
    private List<Column> columns(Set<String> selection) throws UsageException {
        if (Collections.disjoint(selection, Report.WITH_COLUMNS)) {
            return List.of();
        }
        if (json) {
            throw new UsageException("--json: not available for " + String.join(", ", Report.WITH_COLUMNS));
        }
        if (sides == null) {
            return before == null ? List.of() : List.of(Column.BEFORE, Column.LOCKSTEP);
        }
        List<Column> columns = ColumnArguments.columns(sides);
        if (columns.contains(Column.BEFORE) && before == null) {
            throw new UsageException("--sides " + sides + ": also needs --before DIR");
        }
        return columns;
    }

    private Defaults defaults(int size) {
        if (quick) {
            return QUICK;
        }
        if (report != null) {
            return REPORT;
        }
        return size == 1 ? STANDALONE : ENSEMBLE;
    }

    /** The names of the benchmarks to run, or of the report's topics. */
    private Set<String> selection(int size) throws UsageException {
        List<String> standard = report == null ? standardNames(size) : Report.PUBLISHED;
        Set<String> selected = only == null ? new LinkedHashSet<>(standard) : named("--only", only, standard);
        if (skip != null) {
            selected.removeAll(named("--skip", skip, standard));
        }
        if (Arrays.stream(Trial.values()).anyMatch(trial -> selected.contains(trial.word()) && !trial.runsOn(size))) {
            throw new UsageException("--only " + only + ": needs --servers " + Trial.SERVERS);
        }
        boolean needsStandalone =
                selected.contains(ReportTopic.ONE_SERVER.word()) || !Collections.disjoint(selected, sizeWords());
        if (report == null && size != 1 && needsStandalone) {
            throw new UsageException("--only " + only + ": needs --servers 1");
        }
        if (selected.contains(KeeperComparison.NAME)
                && (selected.size() > 1 || sides != null || before != null || policies != null || json)) {
            throw new UsageException("--only " + KeeperComparison.NAME + ": has its own three sides, so it cannot be"
                    + " combined with other benchmarks, --sides, --before, --policies or --json");
        }
        if (selected.contains(Contest.SATURATED) && (size == 1 || before == null)) {
            throw new UsageException("--only " + Contest.SATURATED + ": needs --before DIR and --servers 3 or more");
        }
        return selected;
    }

    private Set<String> named(String option, String value, List<String> standard) throws UsageException {
        Set<String> known = new LinkedHashSet<>(standard);
        if (report != null) {
            known.addAll(ReportTopic.words());
            known.add(Report.HEADLINES);
            return choose(option, value, known);
        }
        known.add(ReportTopic.ONE_SERVER.word());
        known.addAll(Report.WITH_COLUMNS);
        known.add(BarrierCost.NAME);
        known.add(KeeperComparison.NAME);
        known.add(Contest.SATURATED);
        Map<String, List<String>> groups = new TreeMap<>(Trial.GROUPS);
        groups.putAll(Map.of(SizeLoad.ALL, SizeLoad.words(), Greed.ALL, Greed.words()));
        known.addAll(groups.keySet());
        known.addAll(Choice.words(Trial.values()));
        known.addAll(sizeWords());
        known.add(SmallVolume.NAME);
        known.addAll(Greed.words());
        Set<String> chosen = choose(option, value, known);
        groups.forEach((group, names) -> {
            if (chosen.remove(group)) {
                chosen.addAll(names);
            }
        });
        return chosen;
    }

    /** The benchmarks that run without {@code --only}. */
    private static List<String> standardNames(int size) {
        List<String> names =
                new ArrayList<>(Contest.of(size).stream().map(Contest::word).toList());
        names.add(Contest.STORM);
        names.addAll(
                size > 1
                        ? List.of(Trial.SICK_KILL.word(), Trial.SICK_FREEZE.word(), Contest.REJOIN)
                        : List.of(Contest.HEAP, Contest.RESTART));
        return names;
    }

    private static List<String> unpublishedTopics() {
        return ReportTopic.words().stream()
                .filter(topic -> !Report.PUBLISHED.contains(topic))
                .toList();
    }

    private static List<String> sizeWords() {
        List<String> words = new ArrayList<>(SizeLoad.words());
        words.addAll(Capacity.NAMES);
        words.addAll(List.of(Growth.NAME, IoThreadCost.NAME));
        return words;
    }

    private static Set<String> choose(String option, String value, Collection<String> known) throws UsageException {
        Set<String> chosen = new LinkedHashSet<>();
        for (String word : value.split(",", -1)) {
            if (!known.contains(word)) {
                throw new UsageException(option + " " + word + ": must be one of " + String.join(", ", known));
            }
            chosen.add(word);
        }
        return chosen;
    }

    private List<Side> barrierPair(Set<String> selection) throws UsageException {
        if (selection.size() > 1 || sides != null || before != null || policies != null) {
            throw new UsageException(
                    "--only " + BarrierCost.NAME + ": compares Lockstep with itself under no-sync, so it"
                            + " cannot be combined with other benchmarks, --sides, --before or --policies");
        }
        return List.of(Side.LOCKSTEP, Side.BARRIERS);
    }

    private List<Side> pair(Set<String> all) throws UsageException {
        Set<String> selection = new LinkedHashSet<>(all);
        if (selection.removeAll(Report.WITH_COLUMNS) && selection.isEmpty()) {
            return List.of(Side.APACHE, Side.LOCKSTEP);
        }
        if (report != null && sides != null) {
            throw new UsageException("--report takes --sides only for " + String.join(", ", Report.WITH_COLUMNS));
        }
        String value = requireNonNullElse(sides, before == null ? "apache,lockstep" : "before,lockstep");
        String[] words = value.split(",", -1);
        List<Side> pair = Arrays.stream(words)
                .flatMap(word ->
                        Arrays.stream(Side.values()).filter(side -> side.name().equalsIgnoreCase(word)))
                .toList();
        boolean isAlone = words.length == 1
                && (Choice.words(Trial.SCENARIOS).containsAll(selection)
                        || Choice.words(Trial.OTHERS).containsAll(selection)
                        || sizeWords().containsAll(selection));
        if (pair.size() != words.length || (words.length != 2 && !isAlone)) {
            throw new UsageException("--sides " + value + ": must be two of apache, lockstep, local and before");
        }
        if (pair.contains(Side.BEFORE) && before == null) {
            throw new UsageException("--sides " + value + ": also needs --before DIR");
        }
        return pair;
    }

    private static List<String> flags(String text) {
        return Arrays.stream(text.split("\\s+")).filter(flag -> !flag.isEmpty()).toList();
    }
}

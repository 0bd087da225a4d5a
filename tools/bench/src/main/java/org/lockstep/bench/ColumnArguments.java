package org.lockstep.bench;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.bench.fleet.FleetFault;
import org.lockstep.bench.illness.Illness;
import org.lockstep.bench.incident.Incident;
import org.lockstep.bench.report.ColumnTopic;
import org.lockstep.bench.report.ReportTopic;
import org.lockstep.bench.servers.Column;
import org.lockstep.bench.servers.ColumnOptions;
import org.lockstep.bench.servers.Phase;
import org.lockstep.bench.small.Pod;
import org.lockstep.bench.support.Choice;
import org.lockstep.bench.support.UsageException;
import picocli.CommandLine.Option;

/** The part of {@code --compare}'s command line that concerns the {@link ColumnTopic}s. */
@NullMarked
final class ColumnArguments {
    private static final int MIN_ZNODES = 1000;
    private static final int MAX_ZNODES = 100_000_000;
    private static final int MAX_BACKLOG = 2_000_000;

    @Option(
            names = "--phases",
            paramLabel = "NAME=S[,...]",
            description = "Seconds of the phases listed below. 0 leaves a phase out, and all=S sets every phase.")
    private @Nullable String phases;

    @Option(
            names = "--rows",
            paramLabel = "NAME[,...]",
            description = "Measure only these rows of illnesses, incidents, fleets or pods.")
    private @Nullable String rows;

    @Option(
            names = "--tree-znodes",
            paramLabel = "N",
            description = "Size of the churning tree, and of the tree beside the queue (default: ${DEFAULT-VALUE}).")
    private int znodes = 1_000_000;

    @Option(
            names = "--large-znodes",
            paramLabel = "N",
            description = "Size of the tree of cloud-large (default: ${DEFAULT-VALUE}).")
    private int largeZnodes = 10_000_000;

    @Option(
            names = "--large-tree-dir",
            paramLabel = "DIR",
            description = "Keep that tree in this directory, and reuse it in later runs with the same size and side.")
    private @Nullable Path largeTreeDirectory;

    @Option(
            names = "--queue-items",
            paramLabel = "N",
            description = "Items that pass through the queue (default: ${DEFAULT-VALUE}).")
    private int queueItems = 1_000_000;

    @Option(
            names = "--queue-backlog",
            paramLabel = "N",
            description = "How many of them it holds at a time (default: ${DEFAULT-VALUE}).")
    private int queueBacklog = 100_000;

    @Option(
            names = "--volume-gib",
            paramLabel = "N",
            description = "Size of a cloud topic's volume, which lives in memory (default: ${DEFAULT-VALUE}).")
    private int volumeGibibytes = 8;

    static List<String> help() {
        List<String> lines = new ArrayList<>(List.of(
                "These topics run when named, and some with --report. Their sides run one after the other, and --sides",
                "takes any of " + String.join(", ", Choice.words(Column.values())) + "."));
        lines.addAll(Choice.help(List.of(ColumnTopic.values()), ColumnTopic::description));
        lines.add("The cloud topics need root, gcc, fuse3 and libfuse3-dev. They and local-churn have these phases:");
        for (Phase phase : Phase.values()) {
            if (phase == Phase.WRITER) {
                lines.add("The small topics time --rounds starts through zkServer.sh, and then have these phases:");
            }
            if (phase == Phase.EARLY) {
                lines.add("The quiet topics have the phase quiet and these, on new servers for each of --rounds:");
            }
            if (phase == Phase.POD_RUN_IN) {
                lines.add("The topic pods has these phases:");
            }
            if (phase == Phase.CALM) {
                lines.add("The topics illnesses, incidents and fleets have these phases:");
            }
            String setting = phase.word() + "=" + Math.round(phase.defaultSeconds());
            lines.add(String.format(Locale.ROOT, "  %-19s %s", setting, phase.description()));
        }
        lines.add("--only illnesses needs root, gcc and iptables. --turns selects ZooKeeper's columns. Its rows:");
        lines.addAll(Choice.help(List.of(Illness.values()), Illness::description));
        lines.add("--only incidents needs the same. Its rows:");
        lines.addAll(Choice.help(List.of(Incident.values()), Incident::description));
        lines.add("The rows of --only fleets:");
        lines.addAll(Choice.help(List.of(FleetFault.values()), FleetFault::description));
        lines.add("The rows of --only pods:");
        lines.addAll(Choice.help(List.of(Pod.values()), Pod::description));
        lines.add("--only far-standby measures three regions with and without standby=true in the farthest.");
        return lines;
    }

    /** Parses the value of {@code --sides}. */
    static List<Column> columns(String sides) throws UsageException {
        List<Column> columns = new ArrayList<>();
        for (String word : sides.split(",", -1)) {
            columns.add(Choice.parse("--sides", Column.values(), word));
        }
        return columns;
    }

    /** Rejects a row that none of the selected topics has, and a report that would lose its other rows. */
    void checkRows(Set<String> topics, boolean isReport) throws UsageException {
        List<Choice> known = new ArrayList<>();
        if (topics.contains(ReportTopic.ILLNESSES.word())) {
            known.addAll(List.of(Illness.values()));
        }
        if (topics.contains(ReportTopic.INCIDENTS.word())) {
            known.addAll(List.of(Incident.values()));
        }
        if (topics.contains(ColumnTopic.FLEETS.word())) {
            known.addAll(List.of(FleetFault.values()));
        }
        if (topics.contains(ColumnTopic.PODS.word())) {
            known.addAll(List.of(Pod.values()));
        }
        if (rows != null && (isReport || known.isEmpty())) {
            throw new UsageException(
                    "--rows needs --only illnesses, incidents, fleets or pods, and cannot be combined with --report");
        }
        for (String row : rowNames()) {
            Choice.parse("--rows", known.toArray(Choice[]::new), row);
        }
    }

    private List<String> rowNames() {
        return rows == null ? List.of() : List.of(rows.split(",", -1));
    }

    ColumnOptions options(List<Column> columns, double scale) throws UsageException {
        int small = Arguments.integer("--tree-znodes", znodes, MIN_ZNODES, MAX_ZNODES);
        int large = Arguments.integer("--large-znodes", largeZnodes, MIN_ZNODES, MAX_ZNODES);
        int items = Arguments.integer("--queue-items", queueItems, MIN_ZNODES, MAX_ZNODES);
        return new ColumnOptions(
                columns,
                rowNames(),
                phaseSeconds(),
                scaled(small, scale),
                scaled(large, scale),
                largeTreeDirectory,
                scaled(items, scale),
                Arguments.integer("--queue-backlog", queueBacklog, 1, MAX_BACKLOG),
                Arguments.integer("--volume-gib", volumeGibibytes, 1, 1024));
    }

    private Map<Phase, Double> phaseSeconds() throws UsageException {
        Map<Phase, Double> seconds = new EnumMap<>(Phase.class);
        for (String setting : phases == null ? new String[0] : phases.split(",", -1)) {
            String[] parts = setting.split("=", -1);
            List<Phase> named = Stream.of(Phase.values())
                    .filter(phase -> parts[0].equals("all") || parts[0].equals(phase.word()))
                    .toList();
            if (named.isEmpty() || parts.length != 2 || !parts[1].matches("\\d{1,4}(\\.\\d+)?")) {
                throw new UsageException("--phases " + setting + ": must be NAME=SECONDS, where NAME is all or one of "
                        + String.join(", ", Choice.words(Phase.values())));
            }
            named.forEach(phase -> seconds.put(phase, Double.valueOf(parts[1])));
        }
        return seconds;
    }

    private static int scaled(int count, double scale) {
        return (int) Math.max(MIN_ZNODES, Math.round(count * scale));
    }
}

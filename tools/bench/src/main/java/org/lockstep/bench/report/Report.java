package org.lockstep.bench.report;

import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.bench.machine.Machine;
import org.lockstep.bench.models.CloudVolumes;
import org.lockstep.bench.results.Scoreboard;
import org.lockstep.bench.results.TableStyle;
import org.lockstep.bench.results.Tables;
import org.lockstep.bench.runner.Contender;
import org.lockstep.bench.runner.Runner;
import org.lockstep.bench.servers.Column;
import org.lockstep.bench.servers.ComparisonOptions;
import org.lockstep.bench.servers.Side;
import org.lockstep.bench.support.Choice;

/**
 * Measures the topics of the benchmark pages and prints their tables. A page is saved after each topic, and one
 * that fails does not stop the later ones.
 *
 * @param files null if the tables are only printed
 */
@NullMarked
public record Report(
        ComparisonOptions options,
        Machine machine,
        @Nullable ReportFiles files,
        PrintStream out,
        PrintStream progress) {
    /** For {@code --only}: selects no topic, so that the run only copies the headline results. */
    public static final String HEADLINES = "headlines";

    /** The tables of performance.md, which each release measures in one run. */
    static final List<String> MAIN = Stream.<Choice>of(
                    ReportTopic.THREE_SERVERS,
                    ReportTopic.ONE_SERVER,
                    ColumnTopic.SMALL,
                    ReportTopic.FAULTS,
                    ReportTopic.ILLNESSES,
                    ReportTopic.INCIDENTS)
            .map(Choice::word)
            .toList();

    /** The tables of both pages. The most important are measured first, in case a run is cut short. */
    public static final List<String> PUBLISHED = Stream.concat(
                    MAIN.stream(),
                    Stream.<Choice>of(
                                    ColumnTopic.CLOUD_LARGE,
                                    ColumnTopic.CLOUD_THREE,
                                    ColumnTopic.QUIET_DAY,
                                    ColumnTopic.QUIET_DISK,
                                    ColumnTopic.SMALL_LIMITED,
                                    ColumnTopic.CLOUD,
                                    ReportTopic.REGIONS,
                                    ReportTopic.FSYNC_POLICIES,
                                    ReportTopic.SIZES,
                                    ReportTopic.FAR_STANDBY,
                                    ColumnTopic.FLEETS,
                                    ColumnTopic.PODS)
                            .map(Choice::word))
            .toList();

    /** The topics whose columns {@code --sides} chooses. They print the same table without {@code --report}. */
    public static final List<String> WITH_COLUMNS = Stream.<Choice>concat(
                    Stream.of(ColumnTopic.values()),
                    Stream.of(ReportTopic.ILLNESSES, ReportTopic.INCIDENTS, ReportTopic.FAR_STANDBY))
            .map(Choice::word)
            .toList();

    private static final String INCOMPLETE = "**This table is incomplete, because the measurement failed.**";

    private record Result(String table, String durations, boolean isComplete) {}

    /** Returns whether every selected topic was measured completely. */
    public boolean run() throws IOException {
        Conditions.warnings(machine).forEach(progress::println);
        if (files != null) {
            files.clear(options.only(), Conditions.describe(options, machine));
            files.writeHeadlines();
        }
        List<String> failed = measure(Stream.concat(PUBLISHED.stream(), ReportTopic.words().stream()));
        if (!failed.isEmpty()) {
            progress.println("zkBench: the report is incomplete. Failed topics: " + String.join(", ", failed));
        }
        return failed.isEmpty();
    }

    /** Measures the selected topics {@link #WITH_COLUMNS}, and returns the names of those in which a side failed. */
    public List<String> runColumnTopics() {
        return measure(WITH_COLUMNS.stream());
    }

    private List<String> measure(Stream<String> topics) {
        long startNanos = System.nanoTime();
        List<String> failed = new ArrayList<>();
        for (String topic : topics.distinct().filter(options.only()::contains).toList()) {
            long topicNanos = System.nanoTime();
            try {
                if (!measure(topic)) {
                    failed.add(topic);
                }
            } catch (IOException | RuntimeException e) {
                progress.println("zkBench: topic " + topic + " failed: " + e);
                failed.add(topic);
            }
            progress.printf(
                    "zkBench: %s took %d s; %d s in all%n", topic, secondsSince(topicNanos), secondsSince(startNanos));
        }
        return failed;
    }

    /** Returns false if the topic failed. One that is skipped has not. */
    private boolean measure(String name) throws IOException {
        int index = ColumnTopic.words().indexOf(name);
        boolean needsRoot = index >= 0
                ? ColumnTopic.values()[index].needsRoot()
                : ReportTopic.values()[ReportTopic.words().indexOf(name)].needsRoot();
        if (needsRoot && !CloudVolumes.isRoot()) {
            progress.println("zkBench: skipped " + name + ": its volumes, namespaces or cgroups need root");
            return true;
        }
        Result result = index >= 0
                ? measure(ColumnTopic.values()[index])
                : measure(ReportTopic.values()[ReportTopic.words().indexOf(name)]);
        String section = result.table() + "\n\n" + (result.isComplete() ? "" : INCOMPLETE + " ") + result.durations();
        String run = Conditions.describe(options, machine);
        if (files == null || !files.runOf(name).equals(run)) {
            section += "\n" + run;
        }
        out.printf("%s%n%n%s%n%n", name, section);
        if (files != null) {
            files.writeTables(Map.of(name, section));
            files.writeHeadlines();
        }
        return result.isComplete();
    }

    private Result measure(ReportTopic topic) throws IOException {
        try (Runner runner = Runner.open(options, progress)) {
            boolean isComplete = runner.attempt("topic " + topic.word(), topic::measure);
            return new Result(topic.table(runner), topic.durations(options), isComplete);
        }
    }

    private Result measure(ColumnTopic topic) throws IOException {
        List<Column> chosen = options.scenarios().columns().columns();
        Set<Column> columns = EnumSet.copyOf(chosen.isEmpty() ? topic.defaultColumns() : chosen);
        boolean isOnePolicy =
                columns.stream().allMatch(column -> column.policy().equals(Column.LOCKSTEP.policy()));
        Map<String, Scoreboard> boards = new LinkedHashMap<>();
        boolean isComplete = true;
        for (Column column : columns) {
            long startNanos = System.nanoTime();
            try (Runner runner = Runner.open(options.withServers(topic.servers(options)), progress)) {
                Contender contender = runner.in(topic.word() + "-" + column.word())
                        .column(topic.word() + ", " + column.word(), column.side(), column.policy());
                boolean isPlain = column == Column.LOCKSTEP && isOnePolicy;
                boards.put(isPlain ? Side.LOCKSTEP.title() : column.title(), contender.board());
                isComplete &= runner.attempt(contender.name(), unused -> topic.measure(contender));
                contender.log("ended after %d s", secondsSince(startNanos));
            }
        }
        return new Result(Tables.columns(TableStyle.PAGE, boards), topic.durations(options), isComplete);
    }

    private static long secondsSince(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos).toSeconds();
    }
}

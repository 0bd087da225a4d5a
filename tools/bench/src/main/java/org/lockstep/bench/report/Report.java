package org.lockstep.bench.report;

import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.bench.machine.Machine;
import org.lockstep.bench.models.CloudVolumes;
import org.lockstep.bench.runner.Contender;
import org.lockstep.bench.runner.Runner;
import org.lockstep.bench.servers.Column;
import org.lockstep.bench.servers.ComparisonOptions;

/**
 * Measures the topics of the performance page and prints their tables. The page is saved after each topic or column,
 * and one that fails does not stop the later ones.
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

    /** Returns whether every selected topic was measured completely. */
    public boolean run() throws IOException {
        if (files != null) {
            files.writeHeadlines();
        }
        machine.warnings().forEach(progress::println);
        long startNanos = System.nanoTime();
        List<String> failed = new ArrayList<>();
        for (ReportTopic topic : ReportTopic.values()) {
            if (options.only().contains(topic.word())) {
                if (!measure(topic)) {
                    failed.add(topic.word());
                }
                long seconds = Duration.ofNanos(System.nanoTime() - startNanos).toSeconds();
                progress.println("zkBench: saved " + topic.word() + " after " + seconds + " s");
            }
        }
        failed.addAll(runColumnTopics());
        if (!failed.isEmpty()) {
            progress.println("zkBench: the report is incomplete. Failed topics: " + String.join(", ", failed));
        }
        return failed.isEmpty();
    }

    /** Measures the selected {@link ColumnTopic}s, and returns the names of those in which a side failed. */
    public List<String> runColumnTopics() throws IOException {
        List<String> failed = new ArrayList<>();
        for (ColumnTopic topic : ColumnTopic.values()) {
            if (!options.only().contains(topic.word())) {
                continue;
            }
            if (topic.needsRoot() && !CloudVolumes.isRoot()) {
                progress.println("zkBench: skipped " + topic.word() + ": its volumes or cgroups need root");
            } else if (!measure(topic)) {
                failed.add(topic.word());
            }
        }
        return failed;
    }

    private boolean measure(ReportTopic topic) throws IOException {
        try (Runner runner = Runner.open(options, progress)) {
            boolean complete = runner.attempt("topic " + topic.word(), topic::measure);
            String table = topic.table(runner);
            String section = complete ? table : table + "\n\nThis table is incomplete because the measurement failed.";
            print(topic.word(), section);
            save(topic.word(), section + "\n\n" + topic.conditions(options, machine));
            return complete;
        }
    }

    private boolean measure(ColumnTopic topic) throws IOException {
        ColumnTable table = new ColumnTable(topic, files == null ? "" : files.read(topic.word()));
        List<Column> chosen = options.scenarios().columns().columns();
        boolean complete = true;
        for (Column column : chosen.isEmpty() ? topic.defaultColumns() : chosen) {
            complete &= measure(topic, column, table);
            save(topic.word(), table.markdown());
        }
        print(topic.word(), table.markdown());
        return complete;
    }

    private boolean measure(ColumnTopic topic, Column column, ColumnTable table) throws IOException {
        long startNanos = System.nanoTime();
        try (Runner runner = Runner.open(options.withServers(topic.servers(options)), progress)) {
            Contender contender = runner.in(topic.word() + "-" + column.word())
                    .column(topic.word() + ", " + column.word(), column.side(), column.policy());
            boolean complete = runner.attempt(contender.name(), unused -> topic.measure(contender));
            String warning = complete ? "" : " The measurement failed before its end.";
            table.put(column, contender.board(), topic.conditions(options, machine) + warning);
            contender.log("ended after %.0f s", (System.nanoTime() - startNanos) / 1e9);
            return complete;
        }
    }

    private void print(String topic, String section) {
        out.printf("%s%n%n%s%n%n", topic, section);
    }

    private void save(String topic, String section) throws IOException {
        if (files != null) {
            files.writePage(Map.of(topic, section));
            files.writeHeadlines();
        }
    }
}

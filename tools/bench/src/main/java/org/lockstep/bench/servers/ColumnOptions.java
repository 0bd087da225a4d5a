package org.lockstep.bench.servers;

import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.bench.support.Choice;

/**
 * The options of the topics that have a {@link Column} for each side.
 *
 * @param columns empty for each topic's own
 * @param rows the names of the illnesses, incidents and fleet faults to measure; empty for all
 * @param phaseSeconds the lengths that differ from the default
 * @param znodes the size of the churning tree, and of the tree beside the queue
 * @param largeZnodes the size of the tree in the topic for large trees
 * @param largeTreeDirectory keeps that tree for later runs
 * @param queueItems how many items pass through the queue before it is measured again
 * @param queueBacklog how many of those the queue holds at a time
 */
@NullMarked
public record ColumnOptions(
        List<Column> columns,
        List<String> rows,
        Map<Phase, Double> phaseSeconds,
        int znodes,
        int largeZnodes,
        @Nullable Path largeTreeDirectory,
        int queueItems,
        int queueBacklog,
        int volumeGibibytes) {

    public List<Column> columnsOrBothSystems() {
        return columns.isEmpty() ? List.of(Column.APACHE, Column.LOCKSTEP) : List.copyOf(EnumSet.copyOf(columns));
    }

    /** Those of a table's rows that are to be measured. */
    public <C extends Choice> List<C> selected(C[] all) {
        return Stream.of(all)
                .filter(row -> rows.isEmpty() || rows.contains(row.word()))
                .toList();
    }

    /** Zero for a phase that is left out. */
    public double seconds(Phase phase) {
        return phaseSeconds.getOrDefault(phase, phase.defaultSeconds());
    }
}

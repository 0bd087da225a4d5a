package org.lockstep.bench.servers;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The options of the topics that have a {@link Column} for each side.
 *
 * @param columns empty for each topic's own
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
        Map<Phase, Double> phaseSeconds,
        int znodes,
        int largeZnodes,
        @Nullable Path largeTreeDirectory,
        int queueItems,
        int queueBacklog,
        int volumeGibibytes) {

    /** Zero for a phase that is left out. */
    public double seconds(Phase phase) {
        return phaseSeconds.getOrDefault(phase, phase.defaultSeconds());
    }
}

package org.lockstep.bench.results;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Result rows, in the order in which they were added. */
@NullMarked
public final class Scoreboard {
    private final List<Score> rows = new ArrayList<>();

    /** Appends a row, even if there is one with that label: two benchmarks of one run may measure the same thing. */
    public Score add(Score row) {
        rows.add(row);
        return row;
    }

    /** The row with this label and unit, which is added if there is none yet. */
    public Score row(String label, String unit, Target target) {
        return rows.stream()
                .filter(row -> row.label().equals(label) && row.unit().equals(unit))
                .findFirst()
                .orElseGet(() -> add(new Score(label, unit, target)));
    }

    /** A time in milliseconds, with no target so far. */
    public Score millis(String label) {
        return row(label, "ms", Target.none());
    }

    /** A count of something that must never happen. */
    public Score never(String label, String unit) {
        return row(label, unit, Target.valueAtMost(0));
    }

    /** Removes the rows in which neither side has a value. */
    public void removeUnmeasured() {
        rows.removeIf(row -> row.values(true).isEmpty() && row.values(false).isEmpty());
    }

    public List<Score> rows() {
        return List.copyOf(rows);
    }
}

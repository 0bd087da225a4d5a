package org.lockstep.bench;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Result rows by label, in the order in which they were first used. */
@NullMarked
final class Scoreboard {
    private final Map<String, Score> rows = new LinkedHashMap<>();

    Score row(String label, String unit, Target target) {
        return rows.computeIfAbsent(label, key -> new Score(label, unit, target));
    }

    /** A time in milliseconds, with no target so far. */
    Score millis(String label) {
        return row(label, "ms", Target.none());
    }

    /** A count of something that must never happen. */
    Score never(String label, String unit) {
        return row(label, unit, Target.valueAtMost(0));
    }

    List<Score> rows() {
        return List.copyOf(rows.values());
    }
}

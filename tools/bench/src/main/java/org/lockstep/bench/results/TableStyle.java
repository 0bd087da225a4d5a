package org.lockstep.bench.results;

import java.util.Collections;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** How a {@link Table} spells results. Scripts parse these spellings, so they must not change. */
@NullMarked
public enum TableStyle {
    /** The performance page and the README. */
    PAGE,
    /** The output of {@code --compare}. */
    CONSOLE,
    /** The output of {@code --only clickhouse}. */
    CLICKHOUSE;

    /** The cell of a result that was not measured. */
    public String none() {
        return this == PAGE ? "–" : "-";
    }

    /** The row's title with its unit. */
    public String title(Score row) {
        if (this != PAGE) {
            return row.title() + ", " + row.unit();
        }
        return row.isCount() ? row.title() : row.title() + " (" + row.unit().replace("us", "µs") + ")";
    }

    /** One side's median and range. */
    public String cell(Score row, boolean isBaseline) {
        List<Double> values = row.values(isBaseline);
        if (values.isEmpty()) {
            return none();
        }
        String median = value(row, isBaseline ? row.baselineMedian() : row.candidateMedian());
        String min = value(row, Collections.min(values));
        String max = value(row, Collections.max(values));
        boolean hasRange = this == CONSOLE ? values.size() > 1 : !min.equals(max);
        return hasRange ? median + " (" + min + (this == PAGE ? "–" : " .. ") + max + ")" : median;
    }

    public String number(double value) {
        if (this == PAGE && !Double.isFinite(value)) {
            return none();
        }
        return String.format(Locale.ROOT, numberFormat(Math.abs(value)), value);
    }

    private String numberFormat(double magnitude) {
        if (this == CLICKHOUSE) {
            return magnitude >= 20 ? "%,.0f" : "%.1f";
        }
        if (magnitude >= 100) {
            return this == PAGE ? "%,.0f" : "%.0f";
        }
        return magnitude >= 10 ? "%.1f" : "%.2f";
    }

    private String value(Score row, double value) {
        return this == PAGE && row.isCount() ? Long.toString(Math.round(value)) : number(value);
    }
}

package org.lockstep.ensemble.core.context;

import java.util.Arrays;
import java.util.function.LongBinaryOperator;
import org.jspecify.annotations.NullMarked;

/** One value for each of the last few periods, such as the longest delay of each second. */
@NullMarked
final class RecentValues {
    private final long[] values;
    private final long[] sorted;
    private final long periodNanos;
    private final long empty;
    private final LongBinaryOperator merge;
    private long current;
    private long periodEnd;

    /**
     * @param initial the value of the periods before the start
     * @param empty the value of a period to which nothing was added
     */
    RecentValues(int periods, long periodNanos, long initial, long empty, LongBinaryOperator merge) {
        this.values = new long[periods];
        Arrays.fill(values, initial);
        this.sorted = values.clone();
        this.periodNanos = periodNanos;
        this.empty = empty;
        this.merge = merge;
        this.current = empty;
        this.periodEnd = periodNanos;
    }

    void add(long value) {
        current = merge.applyAsLong(current, value);
    }

    void clear() {
        Arrays.fill(values, empty);
        Arrays.fill(sorted, empty);
        current = empty;
    }

    /** {@code nanos} counts from 0, in steps shorter than a period. */
    void advance(long nanos) {
        if (nanos < periodEnd) {
            return;
        }
        System.arraycopy(values, 1, values, 0, values.length - 1);
        values[values.length - 1] = current;
        System.arraycopy(values, 0, sorted, 0, values.length);
        Arrays.sort(sorted);
        current = empty;
        periodEnd = nanos + periodNanos;
    }

    /** The largest value of a finished period, ignoring the {@code outliers} largest. */
    long largest(int outliers) {
        return sorted[sorted.length - 1 - outliers];
    }

    long smallest() {
        return sorted[0];
    }
}

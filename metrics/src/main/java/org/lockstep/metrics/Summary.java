package org.lockstep.metrics;

import java.util.Arrays;

/**
 * Totals of all values since the start, how many there were of each size, and the last {@value #WINDOW} values for percentiles. A
 * ring costs one store a value, where a decaying sample costs a tree insertion. Not thread-safe.
 */
public final class Summary {
    private static final int WINDOW = 1024;

    private final long[] recent = new long[WINDOW];
    private final long[] bySize = new long[Long.SIZE + 1];
    private long count;
    private long sum;
    private long min = Long.MAX_VALUE;
    private long max = Long.MIN_VALUE;

    /** Takes one more value, of any unit. */
    public void update(long value) {
        recent[(int) (count++ & WINDOW - 1)] = value;
        bySize[Long.SIZE - Long.numberOfLeadingZeros(value)]++;
        sum += value;
        min = Math.min(min, value);
        max = Math.max(max, value);
    }

    int recentCount() {
        return (int) Math.min(count, WINDOW);
    }

    /** What has been taken so far; a copy, which is cheap to make: who looks at its percentiles sorts them. */
    public SummarySnapshot snapshot() {
        long last = count == 0 ? 0 : recent[(int) (count - 1 & WINDOW - 1)];
        return new SummarySnapshot(Arrays.copyOf(recent, recentCount()), bySize.clone(), new SummarySnapshot.Totals(count, sum,
                count == 0 ? 0 : min, count == 0 ? 0 : max, last));
    }
}

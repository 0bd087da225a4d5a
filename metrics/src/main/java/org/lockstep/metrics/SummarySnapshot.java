package org.lockstep.metrics;

import com.codahale.metrics.Snapshot;
import com.codahale.metrics.UniformSnapshot;
import java.io.OutputStream;

/**
 * The recent past as any snapshot shows it, and besides the totals since the start. Does not change. The values are sorted when
 * somebody first asks for one by its place, on the thread that asks: whoever took the snapshot has better things to do.
 */
public final class SummarySnapshot extends Snapshot {
    private final long[] recent;
    private final long[] bySize;
    private final Totals totals;
    private UniformSnapshot sorted;

    /** All values since the start: their number, sum, extremes, and the last one. */
    record Totals(long count, long sum, long lowest, long highest, long last) {}

    SummarySnapshot(long[] recent, long[] bySize, Totals totals) {
        this.recent = recent;
        this.bySize = bySize;
        this.totals = totals;
    }

    /** How many values there were. */
    public long count() {
        return totals.count;
    }

    /** All values together, in their unit. */
    public long sum() {
        return totals.sum;
    }

    /** The average of all values; 0 when there were none. */
    public double average() {
        return totals.count == 0 ? 0 : (double) totals.sum / totals.count;
    }

    /** The smallest value; 0 when there were none. */
    public long lowest() {
        return totals.lowest;
    }

    /** The largest value; 0 when there were none. */
    public long highest() {
        return totals.highest;
    }

    /** The latest value; 0 when there were none. */
    public long last() {
        return totals.last;
    }

    /** How many of all values were below 2 to the power of {@code bits}; {@code bits} from 0 to 63. */
    public long countBelowPowerOfTwo(int bits) {
        long below = 0;
        for (int i = 0; i <= bits; i++) {
            below += bySize[i];
        }
        return below;
    }

    /** The newest {@code count} values, or as many of them as are still known. */
    public Snapshot newest(long count) {
        long[] newest = new long[(int) Math.min(count, recent.length)];
        for (int i = 0; i < newest.length; i++) {
            newest[i] = recent[(int) ((totals.count - 1 - i) % recent.length)];
        }
        return new UniformSnapshot(newest);
    }

    private synchronized UniformSnapshot sorted() {
        if (sorted == null) {
            sorted = new UniformSnapshot(recent);
        }
        return sorted;
    }

    @Override
    public double getValue(double quantile) {
        return sorted().getValue(quantile);
    }

    @Override
    public long[] getValues() {
        return sorted().getValues();
    }

    @Override
    public int size() {
        return recent.length;
    }

    @Override
    public long getMax() {
        return sorted().getMax();
    }

    @Override
    public double getMean() {
        return sorted().getMean();
    }

    @Override
    public long getMin() {
        return sorted().getMin();
    }

    @Override
    public double getStdDev() {
        return sorted().getStdDev();
    }

    @Override
    public void dump(OutputStream output) {
        sorted().dump(output);
    }
}

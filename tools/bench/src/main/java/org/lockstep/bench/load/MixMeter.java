package org.lockstep.bench.load;

import java.util.ArrayList;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.client.ConnectionLoop;

/** Separates the latencies of gets and sets in an {@link Op#MIX} without a warm-up. */
@NullMarked
public final class MixMeter extends Meter {
    private static final int SET_REPLY_BYTES = ConnectionLoop.REPLY_HEADER_BYTES + 68; // a Stat
    private static final int SIGNIFICANT_DIGITS = 3;
    private static final long SLOW_NANOS = 25_000_000;
    private static final int SLOW_SETS_MAX = 100;

    public record SlowSet(long answeredEpochMillis, double millis) {}

    private final List<SlowSet> slowSets = new ArrayList<>();
    private final Histogram gets = new Histogram(SIGNIFICANT_DIGITS);
    private final Histogram sets = new Histogram(SIGNIFICANT_DIGITS);

    public MixMeter(BenchOptions options) {
        super(options);
    }

    @Override
    void reply(long latencyNanos, int error, int replyBytes) {
        super.reply(latencyNanos, error, replyBytes);
        (replyBytes > SET_REPLY_BYTES ? gets : sets).recordValue(latencyNanos);
        if (replyBytes <= SET_REPLY_BYTES && latencyNanos > SLOW_NANOS && slowSets.size() < SLOW_SETS_MAX) {
            slowSets.add(new SlowSet(System.currentTimeMillis(), latencyNanos / 1e6));
        }
    }

    /** The first sets that took over 25 ms, so that they can be looked up in the servers' logs. */
    public List<SlowSet> slowSets() {
        return slowSets;
    }

    public long sets() {
        return sets.getTotalCount();
    }

    public double medianGetMillis() {
        return gets.getValueAtPercentile(50) / 1e6;
    }

    public double setMillis(double percentile) {
        return sets.getValueAtPercentile(percentile) / 1e6;
    }
}

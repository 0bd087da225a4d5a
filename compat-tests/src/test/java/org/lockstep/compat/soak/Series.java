package org.lockstep.compat.soak;

import java.util.ArrayList;
import java.util.List;

/** Measurements of one resource, at even intervals. The first quarter is warm-up, and medians ignore spikes. */
final class Series {
    private static final int MIN_SAMPLES = 12;

    private final List<Long> samples = new ArrayList<>();

    void add(long sample) {
        samples.add(sample);
    }

    /** Whether the last quarter is at most {@code allowance} above the second. Too few samples prove nothing. */
    boolean levelsOff(long allowance) {
        return samples.size() >= MIN_SAMPLES && median(3) - median(1) <= allowance;
    }

    /** The median of a quarter, from 0 to 3. */
    long median(int quarter) {
        int from = samples.size() * quarter / 4;
        int to = Math.max(from + 1, samples.size() * (quarter + 1) / 4);
        return samples.subList(from, to).stream().sorted().toList().get((to - from) / 2);
    }

    @Override
    public String toString() {
        return samples.toString();
    }
}

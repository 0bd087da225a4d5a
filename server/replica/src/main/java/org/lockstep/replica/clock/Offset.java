package org.lockstep.replica.clock;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Bounds on how far some clock is ahead of this process's monotonic clock, in microseconds.
 *
 * <p>A reading that was delayed, by the network or by a pause, has wide bounds. It then says little, but nothing wrong.
 */
@NullMarked
record Offset(long low, long high) {
    static final Offset UNKNOWN = new Offset(Long.MIN_VALUE, Long.MAX_VALUE);

    /** Leaves room for a round trip between continents. */
    private static final long PRECISE_MICROS = 1_000_000;

    /** The clock showed {@code micros} at some moment between two readings of the monotonic clock. */
    static Offset ofMicros(long micros, long beforeMicros, long afterMicros) {
        return new Offset(micros - afterMicros, micros - beforeMicros);
    }

    /** The same for a clock that is read in whole milliseconds. */
    static Offset ofMillis(long millis, long beforeMicros, long afterMicros) {
        return new Offset(millis * 1000 - afterMicros, (millis + 1) * 1000 - beforeMicros);
    }

    /** Bounds on the clock that has this index when all are sorted from slowest to fastest. */
    static Offset ranked(List<Offset> clocks, int index) {
        long[] lows = new long[clocks.size()];
        long[] highs = new long[clocks.size()];
        for (int i = 0; i < lows.length; i++) {
            lows[i] = clocks.get(i).low;
            highs[i] = clocks.get(i).high;
        }
        Arrays.sort(lows);
        Arrays.sort(highs);
        return new Offset(lows[index], highs[index]);
    }

    /** Bounds on the median. For an even number of clocks they span the two in the middle. */
    static Offset median(List<Offset> clocks) {
        return new Offset(ranked(clocks, (clocks.size() - 1) / 2).low, ranked(clocks, clocks.size() / 2).high);
    }

    boolean isPrecise() {
        return low != UNKNOWN.low && high != UNKNOWN.high && high - low <= PRECISE_MICROS;
    }

    /** The value within these bounds that is nearest to {@code micros}. */
    long clamp(long micros) {
        return Math.max(low, Math.min(high, micros));
    }

    /** Returns {@code micros} if it is within these bounds, and otherwise the one value that is certainly not ahead. */
    long keepOrLow(long micros) {
        return clamp(micros) == micros ? micros : low;
    }
}

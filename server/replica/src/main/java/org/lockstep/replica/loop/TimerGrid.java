package org.lockstep.replica.loop;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Aligns periodic tasks, so that an idle event loop wakes once for all that are due. */
@NullMarked
public final class TimerGrid {
    private static final long SECOND_MILLIS = 1000;

    private TimerGrid() {}

    /**
     * The delay until a task's next run: its period, shortened to end on a grid. The grid's step is the longest time
     * that divides both the period and a second.
     *
     * @param nowNanos by the event loop's ticker, which all tasks share
     */
    public static long delayNanos(long nowNanos, long periodMillis) {
        long gridNanos = TimeUnit.MILLISECONDS.toNanos(greatestCommonDivisor(periodMillis, SECOND_MILLIS));
        return TimeUnit.MILLISECONDS.toNanos(periodMillis) - Math.floorMod(nowNanos, gridNanos);
    }

    private static long greatestCommonDivisor(long a, long b) {
        return b == 0 ? a : greatestCommonDivisor(b, a % b);
    }
}

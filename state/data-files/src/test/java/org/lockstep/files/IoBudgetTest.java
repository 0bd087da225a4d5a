package org.lockstep.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The budget on a clock that sleeping advances. */
class IoBudgetTest {
    private static final long MILLI = 1_000_000;
    private static final int PIECE = 128 << 10;

    private long now;
    private final IoBudget budget = new IoBudget(() -> now, nanos -> now += nanos);

    private void quietFsyncs(long durationNanos) {
        for (int i = 0; i < 100; i++) {
            now += durationNanos + MILLI;
            budget.logFsynced(durationNanos);
        }
    }

    /** Writes for that long on a disk whose fsyncs take ten times as long above {@code limit}; returns the rate. */
    private long write(int seconds, long limit) {
        long bytes = 0;
        for (long end = now + seconds * 1000 * MILLI; now < end; bytes += PIECE) {
            budget.pay(PIECE);
            budget.logFsynced(budget.bytesPerSecond() > limit ? 10 * MILLI : MILLI);
        }
        return bytes / seconds;
    }

    @ParameterizedTest
    @ValueSource(longs = {20 << 20, 120 << 20})
    void settlesJustBelowWhatTheDiskTakes(long limit) {
        quietFsyncs(MILLI);
        write(20, limit);
        long rate = write(60, limit);
        assertTrue(rate > limit / 2 && rate < limit, rate + " bytes a second");
    }

    @Test
    void neverStopsBackgroundWork() {
        quietFsyncs(MILLI);
        assertTrue(write(10, 0) >= IoBudget.MIN_RATE);
    }

    @Test
    void anIdleLogImposesNoLimit() {
        budget.pay(1 << 30);
        assertEquals(0, now);
    }

    @Test
    void urgentWorkDoesNotWaitButHalvesTheRateOfTheRest() {
        quietFsyncs(MILLI);
        long start = now;
        budget.charge(1 << 30);
        assertEquals(start, now);
        budget.pay(IoBudget.INITIAL_RATE / 64);
        assertEquals(start + 1000 * MILLI / 32, now);
    }

    @Test
    void stepsGrowIfEveryFsyncIsSlow() {
        quietFsyncs(MILLI);
        assertEquals(1 << 20, budget.stepBytes());
        quietFsyncs(600 * MILLI);
        assertEquals(32 << 20, budget.stepBytes());
    }
}

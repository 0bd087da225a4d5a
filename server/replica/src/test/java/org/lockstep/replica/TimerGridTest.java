package org.lockstep.replica;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.lockstep.replica.loop.TimerGrid;

class TimerGridTest {
    private static long nextMillis(long nowMillis, long periodMillis) {
        return nowMillis + TimerGrid.delayNanos(MILLISECONDS.toNanos(nowMillis), periodMillis) / 1_000_000;
    }

    @Test
    void tasksThatBeginAtDifferentTimesMeet() {
        assertEquals(2000, nextMillis(1800, 250));
        assertEquals(2000, nextMillis(1003, 1000));
        assertEquals(2250, nextMillis(2000, 250));
    }

    @Test
    void aLongPeriodIsShortenedByLessThanASecond() {
        assertEquals(119_000, nextMillis(59_999, 60_000));
        assertEquals(3000, nextMillis(1501, 1500));
    }
}

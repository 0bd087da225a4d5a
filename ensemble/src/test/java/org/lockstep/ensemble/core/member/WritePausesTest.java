package org.lockstep.ensemble.core.member;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class WritePausesTest {
    private static final long LIMIT_NANOS = MILLISECONDS.toNanos(1_000);
    private static final long TICK_MILLIS = 251;

    private final WritePauses pauses = new WritePauses();
    private long nowNanos;

    /** Each tick sees the longest silence of a member, as a number of ticks. */
    private void ticks(boolean isSlotWaiting, int... silences) {
        long tickNanos = MILLISECONDS.toNanos(TICK_MILLIS);
        for (int silence : silences) {
            nowNanos += tickNanos;
            pauses.noDelivery(nowNanos, silence * tickNanos, isSlotWaiting, LIMIT_NANOS);
        }
    }

    @Test
    void heartbeatsThatJustMissTheTicksOfAnIdleViewAreNoPause() {
        ticks(false, 1, 2, 2, 2, 2, 1, 2, 3, 1);
        assertEquals(0, pauses.takeLongPauseMillis());
    }

    @Test
    void aSilenceAboveTheLimitIsAPauseFromItsStart() {
        ticks(false, 1, 2, 3, 4, 5, 0);
        assertEquals(6 * TICK_MILLIS, pauses.takeLongPauseMillis());
    }

    @Test
    void aSlotThatWaitsIsAPause() {
        ticks(true, 0, 0, 0, 0, 0);
        ticks(false, 0);
        assertEquals(5 * TICK_MILLIS, pauses.takeLongPauseMillis());
    }

    @Test
    void aViewChangeCountsOnlyTheSilenceThatLedToIt() {
        ticks(false, 2, 2, 2, 2, 3);
        pauses.viewChanged(7, nowNanos);
        assertEquals(3 * TICK_MILLIS, pauses.millisBefore(7));
    }
}

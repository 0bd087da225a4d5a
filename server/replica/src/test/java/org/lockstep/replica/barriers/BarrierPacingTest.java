package org.lockstep.replica.barriers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class BarrierPacingTest {
    private final BarrierPacing pacing = new BarrierPacing(0);

    private long delayAt(long millis, long otherWrites) {
        return pacing.delayMillis(millis * 1_000_000, otherWrites);
    }

    @Test
    void barriersAreSpacedOnlyWhileManyOtherWritesRun() {
        assertEquals(0, delayAt(100, 400));
        assertEquals(0, delayAt(101, 410));

        assertEquals(0, delayAt(200, 10_000), "the last fsync is long ago");
        assertEquals(24, delayAt(201, 10_100));
        assertEquals(20, delayAt(230, 13_000));

        assertEquals(0, delayAt(2000, 13_001));
        assertEquals(0, delayAt(2001, 13_002));
    }
}

package org.lockstep.ensemble.core.time;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class StallTimerTest {
    private final RunningClock clock = new RunningClock(-100);
    private final StallTimer stall = new StallTimer(clock::now).restart();

    @Test
    void aStallCountsFromTheLastProgressWithoutPauses() {
        clock.advance(0, 100);
        assertEquals(100, stall.watch(0, true));
        assertEquals(0, stall.watch(1, true));
        assertEquals(59_900, clock.advance(60_000, 100));
        clock.advance(50_000, 100);
        assertEquals(100, stall.nanos());
        stall.setWaiting(false);
        assertEquals(0, stall.nanos());
    }
}

package org.lockstep.log.order;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.lockstep.log.order.Pace.GivingWay;

class PaceTest {
    private static final int CHANCES = 100;

    private static long offers(long eachTakesNanos) {
        long[] offers = new long[1];
        Pace pace = new GivingWay(() -> offers[0] * eachTakesNanos, () -> offers[0]++);
        for (int i = 0; i < CHANCES * GivingWay.STEPS; i++) {
            pace.step();
        }
        return offers[0];
    }

    @Test
    void givesWayUntilThatHasTakenTooLong() {
        assertEquals(CHANCES, offers(0));
        assertEquals(4, offers(GivingWay.NANOS_MAX / 4));
    }
}

package org.lockstep.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.lockstep.metrics.LogLimiter.INTERVAL_NANOS;
import static org.lockstep.metrics.LogLimiter.SUPPRESSED;

import org.junit.jupiter.api.Test;

class LogLimiterTest {
    @Test
    void aFloodIsCountedAndDoesNotSuppressOtherKinds() {
        LogLimiter limiter = new LogLimiter(10, 2);
        long now = Long.MAX_VALUE - 5; // the clock may wrap
        for (int i = 0; i < 10; i++) {
            assertEquals(0, limiter.admit("refusing", now + i));
        }
        for (int i = 0; i < 10_000; i++) {
            assertEquals(SUPPRESSED, limiter.admit("refusing", now + INTERVAL_NANOS - 1));
        }
        assertEquals(0, limiter.admit("closing", now));
        assertEquals(10_000, limiter.admit("refusing", now + INTERVAL_NANOS));
        assertEquals(0, limiter.admit("refusing", now + INTERVAL_NANOS));
    }

    @Test
    void theKindWithTheOldestIntervalIsForgotten() {
        LogLimiter limiter = new LogLimiter(1, 2);
        limiter.admit("renewed", 0);
        limiter.admit("oldest", 1);
        limiter.admit("renewed", INTERVAL_NANOS);
        limiter.admit("third", INTERVAL_NANOS);

        assertEquals(SUPPRESSED, limiter.admit("renewed", INTERVAL_NANOS));
        assertEquals(0, limiter.admit("oldest", INTERVAL_NANOS));
    }
}

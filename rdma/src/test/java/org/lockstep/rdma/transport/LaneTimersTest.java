package org.lockstep.rdma.transport;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** {@link LaneBackoff}. */
class LaneTimersTest {
    private static final long SECOND = 1_000_000_000;

    private final LaneBackoff backoff = new LaneBackoff(0);

    @Test
    void theWaitDoublesUpTo64Seconds() {
        assertTrue(backoff.mayRetry(0));
        for (int seconds : new int[] {1, 2, 4, 8, 16, 32, 64, 64}) {
            assertWaitAfterFailure(0, seconds);
        }
    }

    @Test
    void onlyALaneThatWorkedForAMinuteClearsTheCount() {
        backoff.waitLongest();
        backoff.onInUse(0);
        assertWaitAfterFailure(59 * SECOND, 64);

        backoff.onInUse(200 * SECOND);
        backoff.onInUse(260 * SECOND);
        assertWaitAfterFailure(261 * SECOND, 1);
    }

    private void assertWaitAfterFailure(long nowNanos, int seconds) {
        backoff.onFailure(nowNanos);
        assertFalse(backoff.mayRetry(nowNanos + seconds * SECOND - 1));
        assertTrue(backoff.mayRetry(nowNanos + seconds * SECOND));
    }
}

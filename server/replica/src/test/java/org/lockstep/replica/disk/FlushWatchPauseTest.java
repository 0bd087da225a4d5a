package org.lockstep.replica.disk;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import org.junit.jupiter.api.Test;

class FlushWatchPauseTest {
    private static final long SECOND = 1_000_000_000;

    private long now;
    private final FlushWatch watch = new FlushWatch(1000, () -> now, new MetricRegistry());

    @Test
    void aPauseIsSeenWhicheverThreadWakesFirst() {
        watch.sleepBegins();
        now += 10 * SECOND;
        assertTrue(watch.wasPausedWithin(10 * SECOND));
        watch.look();
        assertTrue(watch.wasPausedWithin(10 * SECOND));
    }

    @Test
    void aWatcherThatWaitsForTheDiskIsNoPause() {
        watch.sleepBegins();
        now += SECOND;
        watch.look();
        now += 9 * SECOND;
        assertFalse(watch.wasPausedWithin(10 * SECOND));
    }
}

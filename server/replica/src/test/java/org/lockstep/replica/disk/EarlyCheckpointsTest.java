package org.lockstep.replica.disk;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class EarlyCheckpointsTest {
    private static final long MANY = EarlyCheckpoints.MANY_BYTES + 1;

    private long nowMillis = 7000;
    private final EarlyCheckpoints early = new EarlyCheckpoints(() -> TimeUnit.MILLISECONDS.toNanos(nowMillis), 1000);

    private void write(long millis) {
        early.began();
        nowMillis += millis;
        early.ended();
    }

    private void requireDueIn(long millis) {
        nowMillis += millis - 1;
        assertFalse(early.isDue(MANY));
        nowMillis++;
        assertTrue(early.isDue(MANY));
    }

    @Test
    void fewChangesWaitTheirTime() {
        nowMillis += 999;
        assertFalse(early.isDue(EarlyCheckpoints.MANY_BYTES));
    }

    @Test
    void manyChangesWaitAQuarterOfIt() {
        requireDueIn(250);
        write(50);
        requireDueIn(200);
    }

    @Test
    void theThreadRestsAsLongAsItHasWorked() {
        write(400);
        requireDueIn(400);
        write(50);
        requireDueIn(200);
    }
}

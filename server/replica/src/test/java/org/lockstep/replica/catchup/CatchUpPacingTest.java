package org.lockstep.replica.catchup;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.lockstep.replica.loop.MainLoop;

/** A voter that never catches up slows the writers only for a limited time. */
class CatchUpPacingTest {
    private long now;

    /** Only a clock, because the test retries by itself. */
    private final MainLoop loop = (MainLoop) Proxy.newProxyInstance(
            MainLoop.class.getClassLoader(),
            new Class<?>[] {MainLoop.class},
            (proxy, method, arguments) -> method.getName().equals("nanoTime") ? now : null);

    private final CatchUpPacing pacing = new CatchUpPacing(loop, () -> {});

    /** After that time, the voter reports a rate far below the writers'. */
    private boolean slowsWritesAfter(int minutes, int serverId) {
        now += Duration.ofMinutes(minutes).toNanos();
        pacing.tick();
        pacing.onReport(serverId, 2 << 20);
        pacing.applied(100 << 20);
        return !pacing.tryPass();
    }

    @Test
    void aVoterGetsFiveMinutesInAnHourEvenIfItRestarts() {
        assertTrue(slowsWritesAfter(0, 3));
        assertTrue(slowsWritesAfter(4, 3));
        assertFalse(slowsWritesAfter(2, 3));
        assertFalse(slowsWritesAfter(50, 3));
        assertTrue(slowsWritesAfter(5, 3));
    }

    @Test
    void eachVoterHasItsOwnAllowanceWhichJoiningRenews() {
        assertTrue(slowsWritesAfter(0, 3));
        assertTrue(slowsWritesAfter(6, 2));
        assertFalse(slowsWritesAfter(1, 3));

        pacing.onAdmitted(3);

        assertTrue(slowsWritesAfter(1, 3));
    }
}

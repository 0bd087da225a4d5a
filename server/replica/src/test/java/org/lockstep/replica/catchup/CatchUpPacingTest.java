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

    private void pass(Duration time) {
        now += time.toNanos();
        pacing.tick();
    }

    /** The voter reports a rate far below the writers' for that long. Returns whether they must wait at the end. */
    private boolean staysBehind(int serverId, int minutes) {
        for (int second = 0; second < 60 * minutes; second++) {
            pass(Duration.ofSeconds(1));
            pacing.onReport(serverId, 2 << 20);
            pacing.applied(100 << 20);
            pacing.tryPass();
        }
        return !pacing.tryPass();
    }

    @Test
    void aVoterGetsFiveMinutesInAnHourEvenIfItRestarts() {
        assertTrue(staysBehind(3, 2));
        pass(Duration.ofMinutes(20));
        assertTrue(staysBehind(3, 2));
        assertFalse(staysBehind(3, 2));
        assertFalse(staysBehind(3, 33));
        assertTrue(staysBehind(3, 2));
    }

    @Test
    void eachVoterHasItsOwnAllowanceWhichJoiningRenews() {
        assertFalse(staysBehind(3, 6));
        assertTrue(staysBehind(2, 1));
        assertFalse(staysBehind(3, 1));

        pacing.onAdmitted(3);

        assertTrue(staysBehind(3, 1));
    }
}

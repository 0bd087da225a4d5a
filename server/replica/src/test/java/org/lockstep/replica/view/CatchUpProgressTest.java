package org.lockstep.replica.view;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.Role;
import org.lockstep.replica.catchup.CatchUpReports;

class CatchUpProgressTest {
    private static final Role COPYING = new Role.CatchingUp(true);

    private final CatchUpProgress progress = new CatchUpProgress();

    private void pass(int seconds, Role role, long copyBytes) {
        for (long millis = 0; millis < seconds * 1000L; millis += CatchUpReports.INTERVAL_MILLIS) {
            progress.tick(role, copyBytes);
        }
    }

    private String cause() {
        return progress.report(COPYING, "it is copying").cause();
    }

    @Test
    void aCopyThatAlwaysBreaksOffIsNoProgress() {
        pass(1, COPYING, 5000);
        for (int attempt = 0; attempt < 10; attempt++) {
            pass(1, Role.STARTING, 0);
            pass(1, COPYING, 1000);
            pass(1, COPYING, 4000);
        }
        assertEquals("it has made no progress for 20 s; it is copying", cause());
        pass(1, COPYING, 5001);
        assertEquals("it is copying", cause());
    }

    @Test
    void waitingIsNotCountedAndASlotIsProgress() {
        pass(100, Role.STARTING, 0);
        pass(14, COPYING, 0);
        assertEquals("it is copying", cause());
        pass(1, COPYING, 0);
        assertEquals("it has made no progress for 15 s; it is copying", cause());
        progress.onApplied();
        assertEquals(COPYING.nextStep(), progress.report(COPYING, "").nextStep());
    }
}

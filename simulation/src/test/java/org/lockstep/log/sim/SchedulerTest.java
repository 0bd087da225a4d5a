package org.lockstep.log.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.lockstep.log.sim.Scheduler.Step;

class SchedulerTest {
    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void threadsTakeTurnsAtAMonitorThatIsHeldAcrossACrashPoint() {
        Scheduler scheduler = new Scheduler(new Random(1));
        Object monitor = new Object();
        Set<String> finished = new HashSet<>();
        scheduler.reset(2000, false);
        scheduler.shareMonitor(monitor);
        for (String name : new String[] {"log", "state"}) {
            Runnable work = () -> {
                scheduler.awaitMonitor();
                synchronized (monitor) {
                    scheduler.crashPoint();
                    finished.add(name);
                }
            };
            scheduler.addThread(() -> new Step(work, false));
        }

        scheduler.runUntilCrash();

        assertNull(scheduler.failure());
        assertEquals(Set.of("log", "state"), finished);
    }
}

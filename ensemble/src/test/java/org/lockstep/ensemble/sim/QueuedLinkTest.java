package org.lockstep.ensemble.sim;

import static org.lockstep.ensemble.sim.SimConfig.MILLI;
import static org.lockstep.ensemble.sim.SimConfig.SECOND;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.member.PlantedBug;
import org.lockstep.fsync.FsyncPolicy;

/** Messages that queue on a narrow link arrive in bursts, so that the round trip is often unknown. */
class QueuedLinkTest {
    private static final long BURST_NANOS = 600 * MILLI;

    @Test
    void theStandbyStaysOutUntilTheQueueIsGone() {
        run();
    }

    @Tag("slow")
    @Tag("planted")
    @Test
    void itReturnsEarlyIfMissingAnswersDoNotCount() {
        SourceEdit bug = PlantedBug.edit("health/HealthRules", "outsider.unansweredNanos >", "0 >");
        new PlantedCore(List.of(bug)).assertFinds("has returned", QueuedLinkTest::run);
    }

    private static void run() {
        Outage outage = new Outage(
                Outage.config(1, 3, FsyncPolicy.DURABLE, PlantedBug.NONE),
                settings -> settings.setFailureTimeout(SECOND));
        outage.standBy(3);
        outage.moveAway(3, 0);
        for (long nanos = 0; nanos < 10 * SECOND; nanos += 10 * MILLI) {
            outage.simulation.network().slowDown(2, 3, BURST_NANOS - nanos % BURST_NANOS);
            outage.runFor(10 * MILLI);
            if (outage.members().contains(3)) {
                throw new SimulationFailure("server 3 has returned behind the queue");
            }
        }
        outage.moveAway(3, 0);
        outage.runUntil(outage.simulation::hasOneView);
    }
}

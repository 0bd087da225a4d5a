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

    @Test
    void theMembersKeepOutAStandbyWhoseReportsAreStillInTheQueue() {
        runWithLateReports();
    }

    @Tag("slow")
    @Tag("planted")
    @Test
    void itsAdmissionStopsWritesIfTheMembersTakeItsWord() {
        SourceEdit bug = PlantedBug.edit("context/Peers", "context.lagReports.keepsOut(peer.serverId)", "false");
        new PlantedCore(List.of(bug)).assertFinds("no write was acknowledged", QueuedLinkTest::runWithLateReports);
    }

    /** The standby never stops hearing the members while the queue grows, and its penalty ends meanwhile. */
    private static void runWithLateReports() {
        Outage control = withRecoveredStandby();
        long recoveredAt = control.simulation.now();
        control.runUntil(control.simulation::hasOneView);
        long returnNanos = control.simulation.now() - recoveredAt;

        Outage outage = withRecoveredStandby();
        outage.runFor(returnNanos - 1500 * MILLI); // the members need a second to notice
        for (long queueNanos = 0; queueNanos < 2 * SECOND; queueNanos += 100 * MILLI) {
            outage.simulation.network().slowDown(1, 3, queueNanos);
            outage.simulation.network().slowDown(2, 3, queueNanos);
            outage.runFor(10 * MILLI);
        }
        outage.requireWrites(300 * MILLI, 3 * SECOND);
        outage.moveAway(3, 0);
        outage.runUntil(outage.simulation::hasOneView);
    }

    private static Outage withRecoveredStandby() {
        Outage outage = new Outage(
                Outage.config(1, 3, FsyncPolicy.DURABLE, PlantedBug.NONE),
                settings -> settings.setFailureTimeout(SECOND));
        outage.standBy(3);
        outage.moveAway(3, 0);
        return outage;
    }

    private static void run() {
        Outage outage = withRecoveredStandby();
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

package org.lockstep.ensemble.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.ensemble.sim.SimConfig.MILLI;
import static org.lockstep.ensemble.sim.SimConfig.SECOND;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.member.PlantedBug;
import org.lockstep.fsync.FsyncPolicy;

/** The pause in writes that a server reports to operators. */
@Tag("slow")
class ReportedPauseTest {
    private static final long OUTAGE_MILLIS = 5000;

    @Test
    void itIncludesAViewThatAMemberNeverBegan() {
        Outage outage = new Outage(1, 3, FsyncPolicy.DURABLE, PlantedBug.NONE);
        SimNode survivor = outage.node(1);
        outage.simulation.clients().spread(List.of(2)); // so that no write is waiting
        outage.node(2).kill(false);
        outage.node(3).setFsyncNanos(50 * MILLI);
        outage.runUntil(
                () -> survivor.view() != null && survivor.view().members().size() == 2);
        long viewId = survivor.view().viewId();
        outage.node(3).kill(false);
        outage.runFor(OUTAGE_MILLIS * MILLI + SECOND);

        outage.node(2).start();
        outage.runUntil(() -> survivor.view() != null && survivor.view().viewId() > viewId);
        long reported = survivor.pauseMillisBefore(viewId + 1);
        assertTrue(reported >= OUTAGE_MILLIS, reported + " ms");
    }
}

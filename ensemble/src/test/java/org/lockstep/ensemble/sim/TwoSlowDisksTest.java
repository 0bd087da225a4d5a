package org.lockstep.ensemble.sim;

import static org.lockstep.ensemble.sim.SimConfig.MILLI;
import static org.lockstep.ensemble.sim.SimConfig.SECOND;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.ensemble.core.member.PlantedBug;
import org.lockstep.fsync.FsyncPolicy;

/** A member and the standby both have slow disks, so replacing one with the other gains nothing. */
@Tag("slow")
class TwoSlowDisksTest {
    private static final int VIEW_CHANGES_MAX = 4;

    @ParameterizedTest
    @EnumSource
    void theViewSettles(FsyncPolicy policy) {
        run(policy, 160 * MILLI);
        run(policy, 300 * MILLI); // the member promises first, and stays
    }

    @Tag("planted")
    @Test
    void itNeverDoesIfTheSlowStandbyCountsAsHealthy() {
        SourceEdit bug =
                PlantedBug.edit("StandbyReason", "reason == DISTANT", "reason == DISTANT || reason == SLOW_DISK");
        PlantedCore core = new PlantedCore(List.of(bug));
        core.assertFinds("the view changes", () -> run(FsyncPolicy.DURABLE, 160 * MILLI));
        core.assertFinds("the view changes", () -> run(FsyncPolicy.DURABLE, 300 * MILLI));
    }

    private static void run(FsyncPolicy policy, long standbyFsyncNanos) {
        Outage outage = new Outage(
                Outage.config(1, 3, policy, PlantedBug.NONE), settings -> settings.setFailureTimeout(SECOND));
        outage.standBy(3);
        outage.node(3).setFsyncNanos(standbyFsyncNanos);
        outage.runFor(5 * SECOND);
        outage.node(2).setFsyncNanos(200 * MILLI);
        long before = outage.simulation.checker().lastDecided().viewId();
        outage.requireWrites(4 * SECOND, 40 * SECOND);
        long changes = outage.simulation.checker().lastDecided().viewId() - before;
        if (changes > VIEW_CHANGES_MAX) {
            throw new SimulationFailure("the view changes " + changes + " times");
        }
    }
}

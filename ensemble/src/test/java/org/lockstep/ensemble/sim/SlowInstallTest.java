package org.lockstep.ensemble.sim;

import static org.lockstep.ensemble.sim.SimConfig.FAILURE_TIMEOUT_NANOS;
import static org.lockstep.ensemble.sim.SimConfig.MILLI;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.member.PlantedBug;
import org.lockstep.fsync.FsyncPolicy;

/** Server 3 is demoted, and the members need longer than the failure timeout to install the view without it. */
@Tag("slow")
class SlowInstallTest {
    private static final long SEEDS = 3;

    @Test
    void theStandbyKeepsItsClients() {
        LongStream.rangeClosed(1, SEEDS).forEach(SlowInstallTest::run);
    }

    @Tag("planted")
    @Test
    void theSimulatorFindsAStandbyThatDoesNotWait() {
        PlantedCore planted =
                new PlantedCore(List.of(PlantedBug.edit("following/Outside", "serves() && awaitsMembers", "false")));
        planted.assertFinds("clients were dropped", () -> run(1));
    }

    private static void run(long seed) {
        Outage outage = new Outage(seed, 3, FsyncPolicy.DURABLE, PlantedBug.NONE);
        long drops = outage.simulation.clients().drops();
        List<SimNode> members = List.of(outage.node(1), outage.node(2));
        members.forEach(member -> member.setFsyncNanos(3 * FAILURE_TIMEOUT_NANOS));
        outage.node(3).freeze();
        outage.runUntil(() -> !outage.members().contains(3));
        outage.node(3).thaw();
        outage.runFor(6 * FAILURE_TIMEOUT_NANOS);
        members.forEach(member -> member.setFsyncNanos(MILLI));
        outage.runUntil(outage.simulation::hasOneView);
        if (outage.simulation.clients().drops() != drops) {
            throw new SimulationFailure("clients were dropped with seed " + seed);
        }
    }
}

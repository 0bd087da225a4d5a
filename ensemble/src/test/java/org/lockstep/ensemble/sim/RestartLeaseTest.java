package org.lockstep.ensemble.sim;

import static org.lockstep.ensemble.sim.SimConfig.MILLI;
import static org.lockstep.ensemble.sim.SimConfig.SECOND;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.member.EnsembleMember;
import org.lockstep.ensemble.core.member.PlantedBug;
import org.lockstep.fsync.FsyncPolicy;

/**
 * Two servers restart without the third, whose lease they have forgotten. The failure timeout is 20 s, and there is no
 * grace period.
 */
@Tag("slow")
class RestartLeaseTest {
    private static final long TIMEOUT_NANOS = 20 * SECOND;

    @Test
    void afterAnOrderlyStopTheyWaitOnlyForTheLongestLease() {
        for (FsyncPolicy policy : FsyncPolicy.values()) {
            Outage outage = start(policy);
            for (int id = 3; id >= 1; id--) {
                outage.node(id).input(outage.node(id).process(), EnsembleMember::leave);
                outage.runFor(SECOND);
                outage.node(id).stop();
            }
            outage.node(1).start();
            outage.node(3).start();
            outage.requireWrites(2 * SECOND, SECOND);
        }
    }

    @Test
    void theyWaitForTheLongestLease() {
        requireWait(800 * MILLI);
    }

    @Tag("planted")
    @Test
    void theSimulatorFindsAVoterThatDoesNotWait() {
        PlantedCore planted =
                new PlantedCore(List.of(PlantedBug.edit("context/Leases", "withMargin(LeaseLength.NANOS_MAX)", "0")));
        planted.assertFinds("may hold a lease", () -> new RestartLeaseTest().theyWaitForTheLongestLease());
    }

    private static Outage start(FsyncPolicy policy) {
        return new Outage(Outage.config(1, 3, policy, PlantedBug.NONE), settings -> {
            settings.setFailureTimeout(TIMEOUT_NANOS);
            settings.setRestartGrace(0);
        });
    }

    private static void requireWait(long leaseNanos) {
        Outage outage = start(FsyncPolicy.DURABLE);
        long leaseEnd = outage.simulation.now() + leaseNanos;
        outage.node(3).freeze();
        List<SimNode> others = List.of(outage.node(1), outage.node(2));
        others.forEach(SimNode::stop);
        others.forEach(SimNode::start);
        outage.runUntil(() -> !outage.members().contains(3));
        if (outage.simulation.now() < leaseEnd) {
            throw new SimulationFailure("server 3 is left out while it may hold a lease");
        }
    }
}

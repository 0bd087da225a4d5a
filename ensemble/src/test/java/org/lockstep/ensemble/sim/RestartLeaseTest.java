package org.lockstep.ensemble.sim;

import static org.lockstep.ensemble.sim.SimConfig.MILLI;
import static org.lockstep.ensemble.sim.SimConfig.SECOND;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.SharedSettings;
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
            Outage outage = start(policy, LevelPlan.NEWEST);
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
        requireWait(SharedSettings.LEVEL_MAX, 800 * MILLI);
    }

    /** The only release without level 2 reads for 0.8 failure timeouts. */
    @Test
    void atLevel1TheyWaitForTheLeaseOfTheOldestRelease() {
        requireWait(SharedSettings.LEVEL_MIN, TIMEOUT_NANOS * 8 / 10);
    }

    @Tag("planted")
    @Test
    void theSimulatorFindsAVoterThatDoesNotWait() {
        PlantedCore planted =
                new PlantedCore(List.of(PlantedBug.edit("context/Leases", ": LeaseLength.NANOS_MAX;", ": 0;")));
        planted.assertFinds("may hold a lease", () -> new RestartLeaseTest().theyWaitForTheLongestLease());
    }

    @Tag("planted")
    @Test
    void theSimulatorFindsAVoterThatOverlooksTheOldestRelease() {
        PlantedCore planted =
                new PlantedCore(List.of(PlantedBug.edit("context/Leases", "return mayHaveOldRelease", "return false")));
        planted.assertFinds(
                "may hold a lease", () -> new RestartLeaseTest().atLevel1TheyWaitForTheLeaseOfTheOldestRelease());
    }

    private static Outage start(FsyncPolicy policy, LevelPlan levels) {
        return new Outage(Outage.config(1, 3, policy, PlantedBug.NONE), settings -> {
            settings.follow(levels);
            settings.setFailureTimeout(TIMEOUT_NANOS);
            settings.setRestartGrace(0);
        });
    }

    private static void requireWait(int level, long leaseNanos) {
        Outage outage = start(FsyncPolicy.DURABLE, LevelPlan.at(level));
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

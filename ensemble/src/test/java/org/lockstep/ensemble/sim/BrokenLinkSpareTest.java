package org.lockstep.ensemble.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.lockstep.ensemble.sim.SimConfig.FAILURE_TIMEOUT_NANOS;
import static org.lockstep.ensemble.sim.SimConfig.MILLI;
import static org.lockstep.ensemble.sim.SimConfig.SECOND;

import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.StandbyReason;
import org.lockstep.ensemble.core.member.PlantedBug;
import org.lockstep.fsync.FsyncPolicy;

/** Servers 2 and 3 cannot reach each other, so server 1 must not think that they could do without it. */
@Tag("slow")
class BrokenLinkSpareTest {
    private static final long SEEDS = Long.getLong("sim.spareSeeds", 3);

    @Test
    void aStandbyWithAFlappingLinkIsNoSpare() {
        LongStream.rangeClosed(1, SEEDS)
                .forEach(seed -> assertDoesNotThrow(() -> flap(seed, PlantedBug.NONE), "seed " + seed));
    }

    @Test
    void aStandbyThatReturnsWithABrokenLinkIsNoSpare() {
        LongStream.rangeClosed(1, SEEDS)
                .forEach(seed -> assertDoesNotThrow(() -> restart(seed, PlantedBug.NONE), "seed " + seed));
    }

    @Test
    void aBrokenLinkDoesNotHideThatAStandbyIsStopping() {
        Outage outage = new Outage(1, 3, FsyncPolicy.DURABLE, PlantedBug.NONE);
        cut(outage);
        outage.runUntil(() -> outage.node(1).standbys().containsValue(StandbyReason.UNREACHABLE));
        int standbyId = outage.node(1).standbys().keySet().iterator().next();
        SimNode standby = outage.node(standbyId);
        standby.input(standby.process(), core -> core.leave());
        outage.runFor(20 * MILLI);
        assertEquals(Map.of(standbyId, StandbyReason.STOPPING), outage.node(1).standbys());
        assertFalse(outage.node(1).hasSpare());
    }

    @Tag("planted")
    @Test
    void theSimulatorFindsAFlappingLinkThatIsTrusted() {
        assertFound(PlantedBug.FLAPPING_LINK_TRUSTED, seed -> flap(seed, PlantedBug.FLAPPING_LINK_TRUSTED));
    }

    @Tag("planted")
    @Test
    void theSimulatorFindsAnUntriedLinkThatIsTrusted() {
        assertFound(PlantedBug.UNTRIED_LINK_TRUSTED, seed -> restart(seed, PlantedBug.UNTRIED_LINK_TRUSTED));
    }

    private static void assertFound(PlantedBug bug, PlantedCore.SeededScenario scenario) {
        PlantedCore.with(bug).assertFinds("counts on a standby", SEEDS, scenario);
    }

    private static void flap(long seed, PlantedBug bug) {
        Outage outage = new Outage(seed, 3, FsyncPolicy.DURABLE, bug);
        cut(outage);
        outage.runFor(4 * FAILURE_TIMEOUT_NANOS);
        for (int round = 0; round < 3; round++) {
            outage.simulation.network().mend(2, 3);
            requireNoSpare(outage, FAILURE_TIMEOUT_NANOS);
            cut(outage);
            requireNoSpare(outage, 2 * FAILURE_TIMEOUT_NANOS);
        }
        outage.simulation.network().mend(2, 3);
        outage.runUntil(() -> outage.members().size() == 3);
    }

    private static void restart(long seed, PlantedBug bug) {
        Outage outage = new Outage(seed, 3, FsyncPolicy.DURABLE, bug);
        outage.simulation.settings().pin(3);
        outage.node(3).kill(false);
        cut(outage);
        outage.runFor(2 * FAILURE_TIMEOUT_NANOS);
        outage.node(3).start();
        requireNoSpare(outage, 3 * SECOND);
        outage.simulation.network().mend(2, 3);
        outage.runUntil(() -> outage.node(1).standbys().equals(Map.of(3, StandbyReason.PINNED))
                && outage.node(1).hasSpare());
    }

    private static void cut(Outage outage) {
        outage.simulation.network().cut(2, 3);
        outage.simulation.network().cut(3, 2);
    }

    private static void requireNoSpare(Outage outage, long nanos) {
        SimNode first = outage.node(1);
        for (long end = outage.simulation.now() + nanos; outage.simulation.now() < end; ) {
            outage.runFor(5 * MILLI);
            if (!first.standbys().isEmpty()
                    && (first.hasSpare() || !first.standbys().containsValue(StandbyReason.UNREACHABLE))) {
                throw new SimulationFailure("server 1 counts on a standby with a broken link: " + first.standbys());
            }
        }
    }
}

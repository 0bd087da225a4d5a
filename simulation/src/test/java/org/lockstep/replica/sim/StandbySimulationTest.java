package org.lockstep.replica.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs with a lag timeout, short pauses and planned stops, so that servers move to standby and back while their clients
 * have requests in the pipeline. {@code -Dreplica.standbySeeds=N} sets the number of runs.
 */
@Tag("slow")
class StandbySimulationTest {
    private static final long SEEDS = Long.getLong("replica.standbySeeds", 58);

    @Test
    void clientsKeepTheirGuaranteesAcrossBothTransitions() {
        long demotions = LongStream.rangeClosed(SimConfig.FIRST_STANDBY_SEED + 1, SimConfig.FIRST_STANDBY_SEED + SEEDS)
                .parallel()
                .map(StandbySimulationTest::demotionsOf)
                .sum();

        assertTrue(demotions > SEEDS, "only " + demotions + " servers moved to standby");
    }

    private static long demotionsOf(long seed) {
        Simulation simulation = new Simulation(SimConfig.of(seed, 30 * World.SECOND), null);
        assertDoesNotThrow(simulation::run, "seed " + seed);
        return simulation.demotions();
    }
}

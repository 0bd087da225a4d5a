package org.lockstep.replica.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.ensemble.sim.SourceEdit;
import org.lockstep.replica.sim.FaultSearch.Mode;

/**
 * Reads and slots wait for the disk, under all kinds of faults. {@code -Dreplica.coldSeeds=N} sets the number of runs
 * of each kind.
 */
@Tag("slow")
class ColdCacheSimulationTest {
    private static final long SEEDS = Long.getLong("replica.coldSeeds", 5);
    private static final String WAITS = "the main loop of server . waits for the disk";

    /** The text of a source file, what replaces it, and the violation that must follow. */
    enum Fault {
        SLOT_IS_APPLIED_AT_ONCE(Mode.COLD_RESTART, "replica", "Incarnation", " && !awaitsFetches()", "", WAITS),
        REPLAY_DOES_NOT_WAIT(Mode.COLD_RESTART, "replica", "replay/Replay", "!fetches.isIdle()", "false", WAITS),
        READ_DOES_NOT_WAIT(Mode.COLD_RESTART, "frontend", "Pipeline", "forReads.add(fetches);", "", WAITS),
        READS_IGNORE_A_WAITING_SLOT(
                Mode.COLD_SOLE_VOTER,
                "replica",
                "Incarnation",
                "resting || awaitsFetches()",
                "resting",
                "is still there|is read as of|is not there");

        private final FaultSearch search;
        private final String violation;

        Fault(Mode mode, String module, String source, String original, String faulty, String violation) {
            this.search = new FaultSearch(mode, SourceEdit.sourcesOf(module), source, original, faulty);
            this.violation = violation;
        }
    }

    @ParameterizedTest
    @ValueSource(
            longs = {0, SimConfig.FIRST_STANDBY_SEED, SimConfig.FIRST_MEMBERSHIP_SEED, SimConfig.FIRST_KEEPER_SEED})
    void everySeedKeepsThePromises(long firstSeed) {
        LongStream.rangeClosed(firstSeed + 1, firstSeed + SEEDS).parallel().forEach(ColdCacheSimulationTest::run);
    }

    @Test
    void aSeedRunsTheSameTwice() {
        assertEquals(run(1), run(1));
    }

    private static Simulation.Result run(long seed) {
        Simulation simulation = new Simulation(SimConfig.of(seed, 30 * World.SECOND), null).withColdCaches();
        return assertDoesNotThrow(simulation::run, "seed " + seed);
    }

    @Tag("planted")
    @ParameterizedTest
    @EnumSource
    void theSimulatorFinds(Fault fault) throws Exception {
        fault.search.assertDetected(fault.violation);
    }
}

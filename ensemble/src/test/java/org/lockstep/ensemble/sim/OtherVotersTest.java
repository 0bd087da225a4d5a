package org.lockstep.ensemble.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.member.PlantedBug;

/** Servers come, go and take each other's place while they fail and links break: {@code -Dvoters.seeds=N} seeds. */
class OtherVotersTest {
    private static final long SEEDS = Long.getLong("voters.seeds", 300);
    private static final long QUICK_SEEDS = 10;
    private static final int SERVERS = 5;
    private static final long RUN_NANOS = 30 * SimConfig.SECOND;

    @Test
    void everySeedKeepsThePromisesAndEndsWithTheVotersAskedForLast() {
        runSeeds(1, QUICK_SEEDS);
    }

    @Test
    @Tag("slow")
    void soDoTheRemainingSeeds() {
        runSeeds(QUICK_SEEDS + 1, SEEDS);
    }

    private static void runSeeds(long first, long last) {
        long views = LongStream.rangeClosed(first, last).parallel().map(OtherVotersTest::run).sum();
        assertTrue(views > 5 * (last - first + 1), "views " + views);
    }

    private static long run(long seed) {
        SimConfig config = switch ((int) (seed % 8)) {
            case 2 -> SimConfig.growing(seed, Fault.ABSENT_VOTER, PlantedBug.NONE, RUN_NANOS);
            case 7 -> SimConfig.growing(seed, Fault.CLONED_VOTER, PlantedBug.NONE, RUN_NANOS);
            default -> SimConfig.changing(seed, SERVERS, PlantedBug.NONE, RUN_NANOS);
        };
        try {
            Simulation.Result result = new Simulation(config, null).run();
            if (seed <= QUICK_SEEDS || seed % 10 == 0) {
                assertEquals(result, new Simulation(config, null).run(), "it does not run the same twice");
            }
            return result.views();
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
        }
    }
}

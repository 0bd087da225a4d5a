package org.lockstep.ensemble.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.member.PlantedBug;

/** Servers come, go and take each other's place while they fail and links break: {@code -Dvoters.seeds=N} seeds. */
@Tag("slow")
class OtherVotersTest {
    private static final long SEEDS = Long.getLong("voters.seeds", 232);
    private static final int SERVERS = 5;
    private static final long RUN_NANOS = 30 * SimConfig.SECOND;

    @Test
    void everySeedKeepsThePromisesAndEndsWithTheVotersAskedForLast() {
        long views = LongStream.rangeClosed(1, SEEDS).parallel().map(OtherVotersTest::run).sum();
        assertTrue(views > 5 * SEEDS, "views " + views);
    }

    private static long run(long seed) {
        SimConfig config = switch ((int) (seed % 8)) {
            case 2 -> SimConfig.growing(seed, Fault.ABSENT_VOTER, PlantedBug.NONE, RUN_NANOS);
            case 7 -> SimConfig.growing(seed, Fault.CLONED_VOTER, PlantedBug.NONE, RUN_NANOS);
            default -> SimConfig.changing(seed, SERVERS, PlantedBug.NONE, RUN_NANOS);
        };
        try {
            Simulation.Result result = new Simulation(config, null).run();
            if (seed <= 10 || seed % 10 == 0) {
                assertEquals(result, new Simulation(config, null).run(), "it does not run the same twice");
            }
            return result.views();
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
        }
    }
}

package org.lockstep.replica.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The normal budget: {@code -Dreplica.seeds=N} seeds of 30 simulated seconds and more. The quick seeds and every tenth one run twice. */
class SimulationTest {
    static final long SEEDS = Long.getLong("replica.seeds", 290);
    private static final long QUICK_SEEDS = 2;
    private static final long RUN_NANOS = 30 * World.SECOND;

    @Test
    void everySeedKeepsThePromisesAndRunsTheSameTwice() {
        check(1, QUICK_SEEDS);
    }

    @Tag("slow")
    @Test
    void theRemainingSeedsPass() {
        check(QUICK_SEEDS + 1, SEEDS);
    }

    @Tag("slow")
    @Test
    void combinedFeaturesPass() {
        LongStream.rangeClosed(1, 5).forEach(number -> assertDoesNotThrow(() -> ServerFamily.COMBINED.run(number, null), "combined:" + number));
    }

    private static void check(long first, long last) {
        List<Simulation.Result> results = LongStream.rangeClosed(first, last).parallel()
                .mapToObj(seed -> seed <= QUICK_SEEDS || seed % 10 == 0 ? runTwice(seed) : run(seed)).toList();
        long answered = results.stream().mapToLong(Simulation.Result::answered).sum();
        assertTrue(answered > 100 * results.size(), "a simulator in which nothing happens finds nothing: " + answered);
        assertTrue(results.stream().anyMatch(result -> result.expiries() > 0), "no expiry was checked");
        assertTrue(results.stream().anyMatch(result -> result.barriers() > 0), "no barrier was checked");
    }

    private static Simulation.Result runTwice(long seed) {
        Simulation.Result result = run(seed);
        assertEquals(result, run(seed), "seed " + seed + " does not run the same twice");
        return result;
    }

    private static Simulation.Result run(long seed) {
        try {
            return new Simulation(SimConfig.of(seed, RUN_NANOS), null).run();
        } catch (RuntimeException | StackOverflowError e) {
            throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
        }
    }
}

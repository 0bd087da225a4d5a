package org.lockstep.replica.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** The normal budget: {@code -Dreplica.seeds=N} seeds of 30 simulated seconds and more. The quick seeds and every tenth one run twice. */
class SimulationTest {
    private static final String SEEDS_PROPERTY = "replica.seeds";
    private static final long QUICK_SEEDS = 4;
    static final List<Seeds> REMAINING = Seeds.remaining(SEEDS_PROPERTY, QUICK_SEEDS, 500);
    private static final long RUN_NANOS = 30 * World.SECOND;

    @Test
    void everySeedKeepsThePromisesAndRunsTheSameTwice() {
        check(Seeds.quick(SEEDS_PROPERTY, QUICK_SEEDS));
    }

    @Tag("slow")
    @ParameterizedTest(allowZeroInvocations = true)
    @FieldSource("REMAINING")
    void theRemainingSeedsPass(Seeds seeds) {
        check(seeds);
    }

    private static void check(Seeds seeds) {
        List<Simulation.Result> results = seeds.stream().parallel()
                .mapToObj(seed -> seed <= QUICK_SEEDS || seed % 10 == 0 ? runTwice(seed) : run(seed)).toList();
        long answered = results.stream().mapToLong(Simulation.Result::answered).sum();
        assertTrue(answered > 100 * seeds.count(), "a simulator in which nothing happens finds nothing: " + answered);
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

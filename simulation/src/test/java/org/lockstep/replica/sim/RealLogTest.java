package org.lockstep.replica.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The slower mode: beside its model the real log runs, on files that fail now and then, and lose at a power loss what was not flushed,
 * sector by sector; both must say the same. {@code -Dreplica.log.seeds=N} for more, each run twice.
 */
@Tag("slow")
class RealLogTest {
    private static final long SEEDS = Long.getLong("replica.log.seeds", 14);
    private static final long RUN_NANOS = 30 * World.SECOND;

    @Test
    void theRealLogIsAsItsModel() {
        long answered = LongStream.rangeClosed(1, SEEDS).parallel().map(RealLogTest::runTwice).sum();
        assertTrue(answered > 100 * SEEDS, "a simulator in which nothing happens finds nothing: " + answered);
    }

    private static long runTwice(long seed) {
        try {
            Simulation.Result result = run(seed);
            assertEquals(result, run(seed), "seed " + seed + " does not run the same twice");
            return result.answered();
        } catch (RuntimeException | StackOverflowError e) {
            throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
        }
    }

    private static Simulation.Result run(long seed) {
        return new Simulation(SimConfig.of(seed, RUN_NANOS), null, true).run();
    }
}

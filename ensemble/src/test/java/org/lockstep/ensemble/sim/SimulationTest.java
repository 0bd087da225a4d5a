package org.lockstep.ensemble.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.member.PlantedBug;

/** The normal budget: {@code -Dsim.seeds=N} seeds of 30 simulated seconds. The quick seeds and every tenth one run twice. */
class SimulationTest {
    private static final long SEEDS = Long.getLong("sim.seeds", 725);
    private static final long QUICK_SEEDS = 4;
    private static final long RUN_NANOS = 30 * SimConfig.SECOND;

    @Test
    void everySeedKeepsThePromisesAndRunsTheSameTwice() {
        runSeeds(1, QUICK_SEEDS);
    }

    @Test
    @Tag("slow")
    void soDoTheRemainingSeeds() {
        runSeeds(QUICK_SEEDS + 1, SEEDS);
    }

    private static void runSeeds(long first, long last) {
        long seeds = last - first + 1;
        Total total = LongStream.rangeClosed(first, last).parallel().mapToObj(SimulationTest::run)
                .reduce(Total.NONE, Total::plus);
        // A simulator in which nothing happens finds nothing.
        assertTrue(total.acknowledged() > 200 * seeds, "acknowledged " + total.acknowledged());
        assertTrue(total.views() > 3 * seeds, "views " + total.views());
        assertTrue(total.restarts() > seeds / 3, "restarts " + total.restarts());
        assertTrue(total.cuts() > seeds / 10, "restarts that forget a tail " + total.cuts());
    }

    /** The others wait for its flushes only at barriers, and must not do so for long. */
    @Tag("slow")
    @Test
    void barriersGoOnWithoutADiskWhoseFlushesHang() {
        LongStream.rangeClosed(1, 50).parallel().forEach(seed -> {
            SimConfig config = SimConfig.of(seed, PlantedBug.NONE, RUN_NANOS).withLasting(SimConfig.Lasting.HUNG_FLUSHES);
            assertDoesNotThrow(() -> new Simulation(config, null).run(), "seed " + seed);
        });
    }

    @Tag("slow")
    @Test
    void troublesThatAllServersShareBreakNoPromise() {
        LongStream.rangeClosed(1, 60).parallel()
                .forEach(seed -> assertDoesNotThrow(() -> Family.SHARED_TROUBLES.run(seed), "seed " + seed));
    }

    private record Total(long acknowledged, long views, long restarts, long cuts) {
        static final Total NONE = new Total(0, 0, 0, 0);

        Total plus(Total other) {
            return new Total(acknowledged + other.acknowledged, views + other.views, restarts + other.restarts,
                    cuts + other.cuts);
        }
    }

    private static Total run(long seed) {
        SimConfig config = SimConfig.of(seed, PlantedBug.NONE, RUN_NANOS);
        Simulation.Result result;
        try {
            result = new Simulation(config, null).run();
        } catch (RuntimeException e) {
            throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
        }
        if (seed <= QUICK_SEEDS || seed % 10 == 0) {
            assertEquals(result, new Simulation(config, null).run(), "seed " + seed + " does not run the same twice");
        }
        return new Total(result.acknowledged(), result.views(), result.restarts(), result.cuts());
    }
}

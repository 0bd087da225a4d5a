package org.lockstep.ensemble.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.ensemble.core.member.PlantedBug;

/** The normal budget: {@code -Dsim.seeds=N} seeds of 30 simulated seconds. The quick seeds and every tenth one run twice. */
class SimulationTest {
    private static final long SEEDS = Long.getLong("sim.seeds", 500);
    private static final long QUICK_SEEDS = 100;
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

    /**
     * Each failed once: a learner with a stuck disk; queues that were only long; a log that was not kept for who copies a state;
     * impatient rivals in a restart of all; a joiner that took long to begin its view; a lease that was granted to
     * the process before; a disk that lacked what no log held any more; older copies of disks that vouched for a view they knew
     * nothing of.
     */
    @ParameterizedTest
    @ValueSource(longs = {307_113, 311_987, 329_145, 312_073, 329_898, 344_152, 1_021_391, 1_067_456, 1_089_357, 1_328, 7_303_754,
        7_331_334, 7_338_844, 7_377_404, 7_303_414, 7_321_854, 7_307_434})
    void seedsThatFailedOnce(long seed) {
        assertTrue(new Simulation(SimConfig.of(seed, PlantedBug.NONE, RUN_NANOS), null).run().acknowledged() > 0);
    }

    /** An older copy of a disk, too; in a run of another length. */
    @Test
    void aShortSeedThatFailedOnce() {
        assertTrue(new Simulation(SimConfig.of(7_321_434, PlantedBug.NONE, RUN_NANOS * 2 / 3), null).run().acknowledged() > 0);
    }

    /** The others wait for its flushes only at barriers, and must not do so for long. */
    @Test
    void barriersGoOnWithoutADiskWhoseFlushesHang() {
        LongStream.rangeClosed(1, 50).parallel().forEach(seed -> {
            SimConfig config = SimConfig.of(seed, PlantedBug.NONE, RUN_NANOS).withLasting(SimConfig.Lasting.HUNG_FLUSHES);
            assertDoesNotThrow(() -> new Simulation(config, null).run(), "seed " + seed);
        });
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

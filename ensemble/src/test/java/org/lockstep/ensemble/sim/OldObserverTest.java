package org.lockstep.ensemble.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.lockstep.ensemble.sim.SimConfig.MILLI;
import static org.lockstep.ensemble.sim.SimConfig.SECOND;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.fsync.FsyncPolicy;

/**
 * The feature level rises while an observer of an older release forwards writes. It cannot read the new view, is often
 * too busy for its feed, and loses connections. The checker fails the run if a write is applied twice.
 */
class OldObserverTest {
    private static final int LAST_VOTER = 3;
    private static final int OBSERVER = 4;
    private static final long SEEDS = 16;

    @Tag("slow")
    @Test
    void noWriteIsAppliedTwice() {
        LongStream.rangeClosed(1, SEEDS).forEach(seed -> assertDoesNotThrow(() -> run(seed), "seed " + seed));
    }

    @Tag("slow")
    @Tag("planted")
    @Test
    void theSimulatorFindsAFenceAfterADroppedFeed() {
        Path source = SourceEdit.sourcesOf("ensemble").resolve("codec/MessageFilter.java");
        PlantedCore planted = new PlantedCore(List.of(new SourceEdit(source, "droppedFeed &&", "false &&")));

        planted.assertFinds("is applied after", SEEDS, OldObserverTest::run);
    }

    static void run(long seed) {
        SimConfig config = SimConfig.sound(seed, 3, 1, FsyncPolicy.DURABLE).withStandby();
        Simulation simulation = new Simulation(config);
        simulation.settings().follow(LevelPlan.upgradeFrom(1 + (int) (seed % 2)));
        Rollout rollout = simulation.settings().rollout();
        IntStream.range(1, LAST_VOTER).forEach(rollout::switchRelease);
        simulation.begin();
        simulation.runUntil(SECOND);
        simulation.clients().stay();
        simulation.clients().spread(List.of(1, OBSERVER));
        simulation.node(OBSERVER).skipFeedsFor(SECOND);
        simulation.runUntil(simulation.now() + 50 * MILLI);

        // The level does not rise while the voters hear an older observer.
        for (int voter = 1; voter <= LAST_VOTER; voter++) {
            simulation.network().cut(OBSERVER, voter);
            simulation.network().breakLink(OBSERVER, voter);
        }
        simulation.node(LAST_VOTER).kill(false);
        rollout.switchRelease(LAST_VOTER);
        simulation.after(100 * MILLI, simulation.node(LAST_VOTER)::start);
        simulation.runUntil(2 * SECOND);
        assertEquals(
                SharedSettings.LEVEL_MAX, simulation.checker().lastDecided().featureLevel());

        simulation.network().heal();
        while (simulation.now() < 3 * SECOND) {
            simulation.node(OBSERVER).skipFeedsFor(simulation.random().nextLong(50 * MILLI));
            if (simulation.random().nextInt(4) == 0) {
                simulation.network().breakLink(OBSERVER, 1 + simulation.random().nextInt(LAST_VOTER));
            }
            simulation.runUntil(simulation.now() + 50 * MILLI);
        }
    }
}

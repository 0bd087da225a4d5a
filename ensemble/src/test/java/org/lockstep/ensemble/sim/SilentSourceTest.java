package org.lockstep.ensemble.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.lockstep.ensemble.sim.SimConfig.MILLI;
import static org.lockstep.ensemble.sim.SimConfig.SECOND;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.member.PlantedBug;
import org.lockstep.fsync.FsyncPolicy;

/** The source of a restart has been given a stricter policy. It promises, and is paused when the view is proposed. */
@Tag("slow")
class SilentSourceTest {
    private static final long SEEDS = 10;

    @Test
    void theViewHasItsPolicy() {
        LongStream.rangeClosed(1, SEEDS).forEach(seed -> assertDoesNotThrow(() -> run(seed), "seed " + seed));
    }

    @Tag("planted")
    @Test
    void theSimulatorFindsSettingsThatAreForgotten() {
        SourceEdit bug = PlantedBug.edit("context/SettingsExchange", "settings.stricter(wanted)", "settings");
        new PlantedCore(List.of(bug)).assertFinds("is configured for", SEEDS, SilentSourceTest::run);
    }

    private static void run(long seed) {
        SimConfig config = Outage.config(seed, 5, FsyncPolicy.WRITE_BARRIER, PlantedBug.NONE);
        Outage outage = new Outage(config, settings -> settings.follow(LevelPlan.NEWEST));
        outage.node(1).kill(false);
        outage.node(4).kill(false);
        outage.requireWrites(2 * SECOND, SECOND);
        outage.node(2).kill(false);
        outage.node(3).kill(false);
        outage.node(5).kill(false);
        outage.simulation.settings().setPolicy(2, FsyncPolicy.DURABLE);
        // The grace period for server 5 runs only while a majority is present without the source.
        List.of(1, 2, 3, 4).forEach(id -> outage.node(id).start());
        outage.runFor((350 + 50 * seed) * MILLI);
        outage.node(2).pause(900 * MILLI);
        outage.requireWrites(10 * SECOND, SECOND);
    }
}

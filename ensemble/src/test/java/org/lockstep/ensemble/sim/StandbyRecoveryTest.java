package org.lockstep.ensemble.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.ensemble.sim.SimConfig.MILLI;
import static org.lockstep.ensemble.sim.SimConfig.SECOND;

import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.member.PlantedBug;
import org.lockstep.fsync.FsyncPolicy;

/** A restart that has to cut the log keeps everything that a running standby has applied. */
@Tag("slow")
class StandbyRecoveryTest {
    private static final long SEEDS = 40;

    @Test
    void theCutKeepsWhatAStandbyHasApplied() {
        LongStream.rangeClosed(1, SEEDS)
                .parallel()
                .forEach(seed -> assertDoesNotThrow(() -> run(seed, PlantedBug.NONE), "seed " + seed));
    }

    @Test
    void theSimulatorFindsACutThatIgnoresTheStandby() {
        SimulationFailure failure = assertThrows(
                SimulationFailure.class,
                () -> LongStream.rangeClosed(1, SEEDS).forEach(seed -> run(seed, PlantedBug.CUT_IGNORES_STANDBY)));

        assertTrue(failure.getMessage().contains("the standby had applied"), failure::getMessage);
    }

    /** One member loses power. The other freezes for good, or loses power too. */
    private static void run(long seed, PlantedBug bug) {
        SplittableRandom random = new SplittableRandom(seed);
        FsyncPolicy policy = random.nextBoolean() ? FsyncPolicy.NO_SYNC : FsyncPolicy.WRITE_BARRIER;
        Outage outage = new Outage(seed, 3, policy, bug);
        outage.standBy(3);
        SimNode first = outage.node(1 + random.nextInt(2));
        SimNode second = outage.node(3 - first.serverId());
        first.setFsyncNanos(100 * MILLI);
        second.setFsyncNanos(100 * MILLI);
        outage.runFor(random.nextLong(2 * SECOND));

        History applied = outage.node(3).applied();
        first.kill(true);
        if (random.nextBoolean()) {
            second.pause(3600 * SECOND);
        } else {
            second.kill(true);
            outage.simulation.after(random.nextLong(SECOND), second::start);
        }
        outage.simulation.after(random.nextLong(SECOND), first::start);

        outage.requireWrites(20 * SECOND, SECOND);
        if (!applied.isPrefixOf(outage.simulation.checker().order())) {
            throw new SimulationFailure("the restart lost what the standby had applied");
        }
    }
}

package org.lockstep.ensemble.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.ensemble.sim.SimConfig.MILLI;
import static org.lockstep.ensemble.sim.SimConfig.SECOND;

import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.ensemble.core.member.PlantedBug;
import org.lockstep.fsync.FsyncPolicy;

/** A restart that has to cut the log keeps everything that a reachable server has, and leaves a state to begin with. */
@Tag("slow")
class StandbyRecoveryTest {
    private static final long SEEDS = 40;

    @Test
    void theCutKeepsWhatAStandbyHasApplied() {
        LongStream.rangeClosed(1, SEEDS)
                .parallel()
                .forEach(seed -> assertDoesNotThrow(() -> run(seed, PlantedBug.NONE), "seed " + seed));
    }

    @Tag("planted")
    @Test
    void theSimulatorFindsACutThatIgnoresTheStandby() {
        PlantedCore.with(PlantedBug.CUT_IGNORES_STANDBY)
                .assertFinds("the standby had applied", SEEDS, seed -> run(seed, PlantedBug.CUT_IGNORES_STANDBY));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMemberThatReturnsWhileTheCutIsStagedKeepsItsWrites(boolean restarts) {
        returnWhileStaging(PlantedBug.NONE, restarts);
    }

    @Tag("planted")
    @Test
    void theSimulatorFindsACutThatIgnoresTheReturnedMember() {
        PlantedCore.with(PlantedBug.CUT_IGNORES_RETURN)
                .assertFinds(
                        "the absent member had applied", () -> returnWhileStaging(PlantedBug.CUT_IGNORES_RETURN, true));
    }

    private static void returnWhileStaging(PlantedBug bug, boolean restarts) {
        Outage outage = losePowerWhileThirdIsFrozen(bug);
        SimNode absent = outage.node(3);
        History applied = absent.applied();
        outage.runUntil(() -> outage.node(1).isStaging() || outage.node(2).isStaging());

        if (restarts) {
            absent.kill(false);
            absent.start();
        } else {
            absent.thaw();
        }

        outage.requireWrites(20 * SECOND, SECOND);
        if (!applied.isPrefixOf(outage.simulation.checker().order())) {
            throw new SimulationFailure("the restart lost what the absent member had applied");
        }
    }

    @Test
    void theSourceOfACutDoesNotFollowAMemberThatReturnsTooLate() {
        returnWhileAccepting(PlantedBug.NONE);
    }

    @Tag("planted")
    @Test
    void theSimulatorFindsASourceThatPassesItsCut() {
        PlantedCore.with(PlantedBug.SOURCE_PASSES_CUT)
                .assertFinds("has passed its cut", () -> returnWhileAccepting(PlantedBug.SOURCE_PASSES_CUT));
    }

    /** The member can feed the others long before it can promise. */
    private static void returnWhileAccepting(PlantedBug bug) {
        Outage outage = losePowerWhileThirdIsFrozen(bug);
        outage.runUntil(
                () -> IntStream.of(1, 2).anyMatch(id -> outage.node(id).disk().stagedCut().count > 0));

        outage.node(3).setFsyncNanos(2 * SECOND);
        outage.node(3).thaw();

        outage.requireWrites(20 * SECOND, SECOND);
    }

    /** Two members lose a write that the third has applied, and restart on slow disks. */
    private static Outage losePowerWhileThirdIsFrozen(PlantedBug bug) {
        Outage outage = new Outage(1, 3, FsyncPolicy.NO_SYNC, bug);
        History before = outage.node(3).applied();
        outage.runUntil(() -> outage.node(3).applied().count > before.count);
        outage.node(3).freeze();
        for (int serverId = 1; serverId <= 2; serverId++) {
            outage.node(serverId).kill(true);
            outage.node(serverId).setFsyncNanos(600 * MILLI);
            outage.node(serverId).start();
        }
        return outage;
    }

    @Test
    void aStagedCutOutlivesTheProcessThatStagedIt() {
        Outage outage = new Outage(1, 3, FsyncPolicy.NO_SYNC, PlantedBug.NONE);
        outage.standBy(3);
        History before = outage.node(3).applied();
        outage.runUntil(() -> outage.node(3).applied().count > before.count);
        outage.node(2).die();
        outage.node(1).kill(true);
        outage.node(1).setFsyncNanos(200 * MILLI);
        outage.node(1).start();
        outage.runUntil(() -> outage.node(3).disk().stagedCut().count > 0);
        History staged = outage.node(3).disk().stagedCut();

        outage.node(3).kill(true);
        outage.node(3).disk().replaceState(staged.at(outage.node(1).disk().state().count)); // an older checkpoint
        outage.node(1).kill(true);
        outage.node(1).start();
        outage.node(3).start();

        outage.requireWrites(30 * SECOND, SECOND);
        assertTrue(staged.isPrefixOf(outage.simulation.checker().order()));
    }

    /** One member loses power. The other freezes for good, or loses power too. */
    static void run(long seed, PlantedBug bug) {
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

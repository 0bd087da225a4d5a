package org.lockstep.replica.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.ensemble.sim.SourceEdit;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.replica.sim.SlowFeeders.Scenario;

/** See {@link SlowFeeders}. */
@Tag("slow")
class SlowFeederTest {
    private static final long SEEDS = 3;
    private static final Path FOLLOWER =
            Path.of("../ensemble/src/main/java/org/lockstep/ensemble/core/following/Follower.java");
    private static final Path FEEDER =
            Path.of("../ensemble/src/main/java/org/lockstep/ensemble/core/steady/Feeder.java");

    /** An observer gets no commit limit from the members, so it depends on the two rules that are removed below. */
    private static final SourceEdit WITHOUT_COMMIT_LIMIT =
            new SourceEdit(FOLLOWER, "context.peers.commitLimitNanos() / 2", "0");

    @ParameterizedTest
    @EnumSource
    void theStandbyCatchesUp(Scenario scenario) {
        LongStream.rangeClosed(1, SEEDS * FsyncPolicy.values().length)
                .forEach(seed -> assertDoesNotThrow(() -> SlowFeeders.run(scenario, seed), "seed " + seed));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void theStandbyTurnsToTheMemberWhoseDiskRecovers(int recoveredId) {
        LongStream.rangeClosed(1, SEEDS)
                .forEach(seed ->
                        assertDoesNotThrow(() -> SlowFeeders.runWithOneRecovery(recoveredId, seed), "seed " + seed));
    }

    @Tag("planted")
    @Test
    void theSimulatorFindsAFeederThatAnswersBeforeItHasRead() throws Exception {
        SourceEdit bug = new SourceEdit(
                FEEDER, "!follow.reading && !follow.broken && hasNewMark", "!follow.broken && hasNewMark");
        new ScriptedFault(
                        SlowFeeders.class,
                        Scenario.A_HUNG_DISK,
                        "no write completes",
                        List.of(bug, WITHOUT_COMMIT_LIMIT))
                .assertDetected();
    }

    @Tag("planted")
    @Test
    void theSimulatorFindsAFollowerThatNeverWaitsLonger() throws Exception {
        SourceEdit bug = new SourceEdit(FOLLOWER, "patience = patience.doubled();", "");
        new ScriptedFault(
                        SlowFeeders.class,
                        Scenario.A_HUNG_DISK,
                        "no write completes",
                        List.of(bug, WITHOUT_COMMIT_LIMIT))
                .assertDetected();
    }
}

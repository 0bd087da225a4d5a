package org.lockstep.replica.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.lockstep.replica.sim.ScriptedFault.edit;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.ensemble.sim.SourceEdit;
import org.lockstep.replica.sim.PostponedCheckpoints.Scenario;

/** See {@link PostponedCheckpoints}. */
@Tag("slow")
class PostponedCheckpointsTest {
    private static final String SCHEDULE = "replica/checkpoint/CheckpointSchedule";

    enum Fault {
        THE_LOG_FOLLOWS_OWN_CHECKPOINTS(
                Scenario.CRASH,
                "costs a state transfer",
                edit(SCHEDULE, "!isRecent(nextNeeded, KEPT_POSTPONEMENTS)", "true")),
        A_POSTPONED_CHECKPOINT_TRIMS_THE_LOG(
                Scenario.POWER_LOSS,
                "no view of all",
                edit("replica/checkpoint/Checkpoints", "checkpointer.skip();", "log.deleteBelow(applier.applied());")),
        DELETES_FREE_NOTHING(Scenario.LARGE_DELETES, "follows large deletes", edit(SCHEDULE, "Math.abs(", "("));

        private final ScriptedFault planted;

        Fault(Scenario scenario, String violation, List<SourceEdit> edits) {
            planted = new ScriptedFault(PostponedCheckpoints.class, scenario, violation, edits);
        }
    }

    @ParameterizedTest
    @EnumSource
    void checkpointsFollowTheWork(Scenario scenario) {
        LongStream.rangeClosed(1, 2)
                .forEach(seed -> assertDoesNotThrow(() -> PostponedCheckpoints.run(scenario, seed), "seed " + seed));
    }

    @Tag("planted")
    @ParameterizedTest
    @EnumSource
    void theSimulatorFinds(Fault fault) throws Exception {
        fault.planted.assertDetected();
    }
}

package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.ScriptedFault.edit;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.ensemble.sim.SourceEdit;
import org.lockstep.replica.sim.SkippedSlots.Scenario;

/** A restore waits if a server may have skipped a slot of the newest log, but never for an interruption alone. */
@Tag("slow")
class SkippedSlotsTest {
    private static final int RUNS = 4;
    private static final String DIVERGED = "has another state";
    private static final Path FEEDER =
            Path.of("../ensemble/src/main/java/org/lockstep/ensemble/core/steady/Feeder.java");

    private enum Bug {
        COPY_IS_NEVER_DOUBTED(
                Scenario.SKIPPED_IN_COPY,
                DIVERGED,
                edit("replica/catchup/StableSlots", "knowsLaterView(log) && !isRecorded(log)));", "false));")),
        FEED_OVERTAKES_ITS_VIEW(
                Scenario.SKIPPED_BEFORE_THE_ANNOUNCEMENT,
                DIVERGED,
                List.of(new SourceEdit(FEEDER, "announceView(from);", ""))),
        COPY_IS_DOUBTED_AFTER_A_RESTART(
                Scenario.RESTARTED_WHILE_WAITING,
                "waits although nothing was skipped",
                edit("node/DiskRepair", "StableSlots.recordCopyWithoutSkips(log, applied);", "")),
        REPLAYED_STATE_IS_DOUBTED(
                Scenario.KILLED_WHILE_REPLAYING,
                "discards a state",
                edit("node/DiskRepair", "state.withMayHaveSkipped(false)", "state"));

        final ScriptedFault fault;

        Bug(Scenario scenario, String violation, List<SourceEdit> edits) {
            fault = new ScriptedFault(SkippedSlots.class, scenario, violation, edits);
        }
    }

    @ParameterizedTest
    @EnumSource
    void theRestoreWaitsOnlyIfItMust(Scenario scenario) {
        for (long number = 1; number <= RUNS; number++) {
            SkippedSlots.run(scenario, number);
        }
    }

    @Tag("planted")
    @ParameterizedTest
    @EnumSource
    void theSimulatorFinds(Bug bug) throws Exception {
        bug.fault.assertDetected();
    }
}

package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.ScriptedFault.edit;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.ensemble.sim.SourceEdit;
import org.lockstep.replica.sim.HoledLogs.Scenario;

/** A log that lacks a slot before its last one neither splits the servers nor loses a write unnoticed. */
@Tag("slow")
class HoledLogsTest {
    private static final int RUNS = 10;
    private static final String DIVERGED = "has another state";

    private enum Bug {
        CHECKPOINT_HAS_ONLY_LAST_SLOT(
                Scenario.STANDBY_LATE,
                DIVERGED,
                edit("replica/apply/Applier", "Positions.toMark(appliedSlots())", "Positions.toMark(applied)")),
        COPY_HAS_ONLY_LAST_SLOT(
                Scenario.STANDBY_RESTARTED_BEFORE_CHECKPOINT,
                "is lost",
                edit("replica/catchup/StableSlots", "part.slots().forEach(slot -> slots.add(slot.position()));", ""));

        final ScriptedFault fault;

        Bug(Scenario scenario, String violation, List<SourceEdit> edits) {
            fault = new ScriptedFault(HoledLogs.class, scenario, violation, edits);
        }
    }

    @ParameterizedTest
    @EnumSource
    void allServersEndWithOneTree(Scenario scenario) {
        for (long number = 1; number <= RUNS; number++) {
            HoledLogs.run(scenario, number);
        }
    }

    @Tag("planted")
    @ParameterizedTest
    @EnumSource
    void theSimulatorFinds(Bug bug) throws Exception {
        bug.fault.assertDetected();
    }
}

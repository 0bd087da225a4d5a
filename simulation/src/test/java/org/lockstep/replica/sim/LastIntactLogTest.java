package org.lockstep.replica.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.lockstep.replica.sim.ScriptedFault.edit;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.replica.sim.LastIntactLog.Scenario;

/** See {@link LastIntactLog}. */
@Tag("slow")
class LastIntactLogTest {
    enum Fault {
        EVERY_SENDER_MUST_REACH_THE_STATE(new ScriptedFault(
                LastIntactLog.class,
                Scenario.POWER_LOSS,
                "no view forms",
                edit("replica/catchup/LogFit", "!recordsSlots && ", "")));

        private final ScriptedFault planted;

        Fault(ScriptedFault planted) {
            this.planted = planted;
        }
    }

    @ParameterizedTest
    @EnumSource
    void theEnsembleReturnsByItself(Scenario scenario) {
        LongStream.rangeClosed(1, 5)
                .forEach(seed -> assertDoesNotThrow(() -> LastIntactLog.run(scenario, seed), "seed " + seed));
    }

    @Tag("planted")
    @ParameterizedTest
    @EnumSource
    void theSimulatorFinds(Fault fault) throws Exception {
        fault.planted.assertDetected();
    }
}

package org.lockstep.replica.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.lockstep.replica.sim.ScriptedFault.edit;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.replica.sim.LostStateOfJoiner.Scenario;

/** See {@link LostStateOfJoiner}. */
@Tag("slow")
class LostStateOfJoinerTest {
    enum Fault {
        A_STAGED_BASE_FITS_ANY_STATE(new ScriptedFault(
                LostStateOfJoiner.class,
                Scenario.DURABLE,
                "was not staged",
                edit("replica/catchup/LogFit", "copyFits ? found : found.withoutStaged()", "found")));

        private final ScriptedFault planted;

        Fault(ScriptedFault planted) {
            this.planted = planted;
        }
    }

    @ParameterizedTest
    @EnumSource
    void theJoinerReturnsWithoutFailing(Scenario scenario) {
        LongStream.rangeClosed(1, 5)
                .forEach(seed -> assertDoesNotThrow(() -> LostStateOfJoiner.run(scenario, seed), "seed " + seed));
    }

    @Tag("planted")
    @ParameterizedTest
    @EnumSource
    void theSimulatorFinds(Fault fault) throws Exception {
        fault.planted.assertDetected();
    }
}

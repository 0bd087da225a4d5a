package org.lockstep.replica.sim;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The simulator finds each fault within its normal number of seeds, and the seed that finds it passes without the fault. */
@Tag("slow")
class PlantedFaultTest {
    @Tag("planted")
    @ParameterizedTest
    @EnumSource
    void theSimulatorFinds(PlantedFault fault) throws Exception {
        fault.assertDetected();
    }
}

package org.lockstep.replica.sim;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The simulator finds each fault with the seeds or scripts that CI also runs without it. */
@Tag("slow")
class PlantedFaultTest {
    @Tag("planted")
    @ParameterizedTest
    @EnumSource
    void theSimulatorFinds(PlantedFault fault) throws Exception {
        fault.assertDetected();
    }
}

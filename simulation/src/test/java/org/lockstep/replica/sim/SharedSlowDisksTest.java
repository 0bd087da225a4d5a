package org.lockstep.replica.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.lockstep.ensemble.core.member.PlantedBug.edit;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.ensemble.sim.SourceEdit;
import org.lockstep.replica.sim.SharedSlowDisks.Scenario;

/** See {@link SharedSlowDisks}. */
@Tag("slow")
class SharedSlowDisksTest {
    private static final long SEEDS = 6;
    private static final String VIOLATION = "although";

    enum Fault {
        FSYNC_IN_FLIGHT_NOT_COUNTED(
                Scenario.PAUSE_DURING_THE_FIRST_FSYNC,
                edit("context/DiskPace", "inFlightNanos = waitedNanos", "inFlightNanos = 0")),
        DEMOTES_AT_ANY_PRICE(
                Scenario.FIXED_LAG_TIMEOUT,
                edit(
                        "health/HealthRules",
                        "Math.max(others.lagTimeoutNanos(), others.viewChangeNanos())",
                        "others.lagTimeoutNanos()"));

        private final ScriptedFault planted;

        Fault(Scenario scenario, SourceEdit edit) {
            planted = new ScriptedFault(SharedSlowDisks.class, scenario, VIOLATION, List.of(edit));
        }
    }

    @ParameterizedTest
    @EnumSource
    void theViewStays(Scenario scenario) {
        LongStream.rangeClosed(1, SEEDS)
                .forEach(seed -> assertDoesNotThrow(() -> SharedSlowDisks.run(scenario, seed), "seed " + seed));
    }

    @Tag("planted")
    @ParameterizedTest
    @EnumSource
    void theSimulatorFinds(Fault fault) throws Exception {
        fault.planted.assertDetected();
    }
}

package org.lockstep.ensemble.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.ensemble.core.member.PlantedBug;

/** The unmodified code passes every run in which a planted bug may be found. */
@Tag("slow")
class ScenarioTest {
    @ParameterizedTest
    @EnumSource(Burst.class)
    @EnumSource(Script.class)
    void everySeedPasses(Scenario scenario) {
        LongStream.rangeClosed(1, scenario.seeds())
                .forEach(seed -> assertDoesNotThrow(() -> scenario.run(seed, PlantedBug.NONE), "seed " + seed));
    }
}

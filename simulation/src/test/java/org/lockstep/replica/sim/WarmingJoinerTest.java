package org.lockstep.replica.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.lockstep.replica.sim.ScriptedFault.edit;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.replica.sim.WarmingJoiner.Scenario;

/** See {@link WarmingJoiner}. */
@Tag("slow")
class WarmingJoinerTest {
    @ParameterizedTest
    @EnumSource
    void aWarmUpDelaysOnlyAJoinThatCanWait(Scenario scenario) {
        LongStream.rangeClosed(1, 3)
                .forEach(seed -> assertDoesNotThrow(() -> WarmingJoiner.run(scenario, seed), "seed " + seed));
    }

    @Tag("planted")
    @Test
    void theSimulatorFindsAWaitWithoutALimit() throws Exception {
        new ScriptedFault(
                        WarmingJoiner.class,
                        Scenario.IT_HANGS,
                        "keeps a voter out",
                        edit("replica/view/JoinWarmUp", "> WAIT_NANOS_MAX", "< 0"))
                .assertDetected();
    }
}

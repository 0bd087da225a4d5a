package org.lockstep.replica.sim;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("slow")
class RestoredDisksSimulationTest {
    static LongStream numbers() {
        return LongStream.rangeClosed(Long.getLong("sim.firstRestoreSeed", 1), Long.getLong("sim.restoreSeeds", 40));
    }

    @ParameterizedTest
    @MethodSource("numbers")
    void anyCopiesGiveOneServingEnsemble(long number) {
        RestoredDisks.run(number, null);
    }
}

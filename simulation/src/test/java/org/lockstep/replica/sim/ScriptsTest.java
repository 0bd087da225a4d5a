package org.lockstep.replica.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.lockstep.replica.sim.FaultSearch.Mode;

/** The scripts that expose planted bugs pass on the unmodified code. */
@Tag("slow")
class ScriptsTest {
    static Stream<Mode> scripts() {
        return Stream.of(Mode.values()).filter(mode -> !mode.hasOwnTest);
    }

    @ParameterizedTest
    @MethodSource("scripts")
    void theScriptPasses(Mode script) {
        LongStream.rangeClosed(1, script.runs)
                .forEach(number -> assertDoesNotThrow(() -> script.scenario.accept(number), "run " + number));
    }
}

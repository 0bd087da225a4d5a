package org.lockstep.replica.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.ensemble.sim.SourceEdit;
import org.lockstep.replica.sim.StuckDisks.Scenario;

/** Rule D5 of docs/internals/protocol.md. See {@link StuckDisks}. */
@Tag("slow")
class StuckDisksTest {
    private static final long SEEDS = 3;
    private static final Path IN_VIEW =
            Path.of("../ensemble/src/main/java/org/lockstep/ensemble/core/member/InView.java");

    enum Fault {
        THE_LAST_MEMBER_STAYS(Scenario.THE_LAST_MEMBER, "no write completes"),
        AN_INSTALLING_MEMBER_STAYS(Scenario.ONE_WHILE_INSTALLING, "keeps its clients");

        private final ScriptedFault planted;

        Fault(Scenario scenario, String violation) {
            planted = new ScriptedFault(
                    StuckDisks.class,
                    scenario,
                    violation,
                    List.of(new SourceEdit(IN_VIEW, "if (diskIsStuck)", "if (false)")));
        }
    }

    @ParameterizedTest
    @EnumSource
    void aMemberWithAHungDiskLeaves(Scenario scenario) {
        LongStream.rangeClosed(1, SEEDS)
                .forEach(seed -> assertDoesNotThrow(() -> StuckDisks.run(scenario, seed), "seed " + seed));
    }

    @Tag("planted")
    @ParameterizedTest
    @EnumSource
    void theSimulatorFinds(Fault fault) throws Exception {
        fault.planted.assertDetected();
    }
}

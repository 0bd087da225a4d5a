package org.lockstep.replica.sim;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.ensemble.sim.SourceEdit;
import org.lockstep.replica.sim.FaultSearch.Mode;

/** See {@link RestoredStats}. */
@Tag("slow")
class RestoredStatsTest {
    private static final Path STATE = SourceEdit.sourcesOf("state");

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void restoredZxidsAndCountersSurviveCrashes(long number) {
        RestoredStats.run(number);
    }

    @Tag("planted")
    @Test
    void theSimulatorFindsACheckpointWithoutTheSkippedEpochs() throws Exception {
        new FaultSearch(Mode.RESTORED_STATS, STATE, "tables/Meta", " && migration.viewOffset() == 0", "")
                .assertDetected("has another state");
    }
}

package org.lockstep.replica.sim;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.ensemble.sim.SourceEdit;
import org.lockstep.replica.sim.FaultSearch.Mode;

/** See {@link SmallDiskReturn}. The numbers cover each fsync policy. */
@Tag("slow")
class SmallDiskReturnTest {
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void itRejoinsWhileAMajorityHasTheData(long number) {
        SmallDiskReturn.besideAMajority(number);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void itKeepsItsStateWhileOnlyOneOtherServerRuns(long number) {
        SmallDiskReturn.besideOneServer(number);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void itKeepsItsStateIfAServerDiesAfterTheOffer(long number) {
        SmallDiskReturn.whileAServerDies(number);
    }

    @Tag("planted")
    @Test
    void theSimulatorFindsAStateThatIsDeletedWithoutAMajority() throws Exception {
        Path directory = SourceEdit.sourcesOf("replica");
        new FaultSearch(Mode.SMALL_DISK, directory, "catchup/SupersededState", "heard.containsAll(members)", "true")
                .assertDetected("it deletes its state");
    }
}

package org.lockstep.replica.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.ensemble.sim.SourceEdit;
import org.lockstep.replica.sim.FaultSearch.Mode;

/** A cache that is fed only by events equals the tree. {@code -Dreplay.seeds=N} runs more seeds. */
@Tag("slow")
class EventReplaySimulationTest {
    static final int SEEDS = 12;

    enum Fault {
        REPLY_ADVANCES_THE_ZXID(
                Mode.EVENT_CACHES,
                "frontend",
                "ReplayStage",
                "Math.min(relativeZxid(request), state.lastZxid())",
                "state.lastZxid()"),
        CHECKPOINT_OMITS_THE_OPEN_CHUNK(
                Mode.ABSENT_CACHE, "state", "journal/JournalChanges", "i < written.size()", "i < written.size() - 1");

        private final Mode mode;
        private final String module;
        private final String source;
        private final String original;
        private final String faulty;

        Fault(Mode mode, String module, String source, String original, String faulty) {
            this.mode = mode;
            this.module = module;
            this.source = source;
            this.original = original;
            this.faulty = faulty;
        }
    }

    @Test
    void cachesEqualTheTreeAcrossCutsRestartsAndStateTransfers() {
        int seeds = Integer.getInteger("replay.seeds", SEEDS);
        long resumptions = 0;
        long transfers = 0;
        for (long seed = 1; seed <= seeds; seed++) {
            try {
                EventCaches.Result result = EventCaches.run(seed);
                resumptions += result.resumptions();
                transfers += result.stateTransfers();
            } catch (SimulationFailure failure) {
                throw new AssertionError("seed " + seed + ": " + failure.getMessage(), failure);
            }
        }
        System.out.println(resumptions + " resumed sessions and " + transfers + " state transfers");
        assertTrue(resumptions > 20 * seeds && transfers > seeds / 4);
    }

    @Tag("planted")
    @ParameterizedTest
    @EnumSource
    void theSimulatorFinds(Fault fault) throws Exception {
        Path directory = SourceEdit.sourcesOf(fault.module);
        new FaultSearch(fault.mode, directory, fault.source, fault.original, fault.faulty)
                .assertDetected("a cache differs from the tree");
    }
}

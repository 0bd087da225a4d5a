package org.lockstep.replica.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.lang.reflect.Method;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.ensemble.sim.SourceEdit;

/** A cache that is fed only by events equals the tree. {@code -Dreplay.seeds=N} runs more seeds. */
@Tag("slow")
class EventReplaySimulationTest {
    private static final int SEEDS = 12;
    private static final int SEARCH_SEEDS = 150;

    /** An outdated value only costs time. */
    private static final int FIRST_SEARCH_SEED = 22;

    enum Fault {
        REPLY_ADVANCES_THE_ZXID(
                "frontend", "ReplayStage", "Math.min(relativeZxid(first), state.lastZxid())", "state.lastZxid()"),
        CHECKPOINT_OMITS_THE_OPEN_CHUNK(
                "state", "journal/JournalChanges", "i < written.size()", "i < written.size() - 1");

        private final String module;
        private final String source;
        private final String original;
        private final String faulty;

        Fault(String module, String source, String original, String faulty) {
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
        Method run = new BrokenReplica(directory, fault.source, fault.original, fault.faulty)
                .loadClass(EventCaches.class.getName())
                .getDeclaredMethod("violationOf", long.class);
        run.setAccessible(true);
        for (long seed = FIRST_SEARCH_SEED; seed <= SEARCH_SEEDS; seed++) {
            if (((String) run.invoke(null, seed)).contains("a cache differs from the tree")) {
                System.out.println(fault + " is found with seed " + seed);
                assertEquals("", EventCaches.violationOf(seed), "seed " + seed + " also fails without the fault");
                return;
            }
        }
        fail("no cache differs from the tree");
    }
}

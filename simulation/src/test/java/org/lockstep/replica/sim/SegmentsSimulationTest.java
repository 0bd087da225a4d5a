package org.lockstep.replica.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The real log with tiny segments, through power losses and I/O errors. */
@Tag("slow")
class SegmentsSimulationTest {
    static final long SEEDS = Long.getLong("replica.segments.seeds", 8);
    private static final long RUN_NANOS = 30 * World.SECOND;

    @Test
    void theRealLogMatchesItsModel() {
        long answered = LongStream.rangeClosed(SimConfig.FIRST_SEGMENTS_SEED + 1, SimConfig.FIRST_SEGMENTS_SEED + SEEDS)
                .parallel()
                .map(SegmentsSimulationTest::run)
                .sum();
        assertTrue(answered > 100 * SEEDS, answered + " requests were answered");
    }

    @Tag("planted")
    @Test
    void aSegmentThatIsNeverFsyncedIsDetected() throws Exception {
        new FaultSearch(
                        FaultSearch.Mode.SEGMENTS,
                        PlantedFault.LOG,
                        "order/OpenSegments",
                        "segment.file.flushAppended();",
                        "if (false) throw new IOException();")
                .assertDetected("the real log");
    }

    private static long run(long seed) {
        try {
            return new Simulation(SimConfig.of(seed, RUN_NANOS), null, true)
                    .run()
                    .answered();
        } catch (RuntimeException e) {
            throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
        }
    }
}

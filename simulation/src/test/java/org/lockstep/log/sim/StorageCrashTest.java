package org.lockstep.log.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Crashes the real log and state at any file operation, and compares what a restart finds with what was acknowledged.
 * See {@link CrashRun}. {@code -Dcrash.firstSeed=N} and {@code -Dcrash.seeds=N} choose the seeds of the slow tier.
 */
class StorageCrashTest {
    private static final long QUICK_SEEDS = 3;
    private static final long SLOW_SEEDS = 183;
    private static final long MIN_RECOVERIES_PER_SEED = 8;

    /** Shared, because freshly loaded classes run slowly. */
    private static final CrashSeeds UNMODIFIED = new CrashSeeds(List.of());

    @Test
    void noAcknowledgedWriteIsLost() {
        check(1, QUICK_SEEDS);
    }

    @Tag("slow")
    @Test
    void theRemainingSeedsPass() {
        check(Long.getLong("crash.firstSeed", QUICK_SEEDS + 1), Long.getLong("crash.seeds", SLOW_SEEDS));
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource
    void theScriptPasses(CrashScript script) {
        UNMODIFIED.run(script);
    }

    /** The tests above run the same scripts and seeds without the bug. */
    @Tag("slow")
    @Tag("planted")
    @ParameterizedTest
    @EnumSource
    void aPlantedFaultIsFound(PlantedStorageFault fault) {
        CrashSeeds faulty = new CrashSeeds(fault.edits);
        Pattern symptom = Pattern.compile(fault.symptom);
        if (fault.script != null) {
            String outcome = outcomeOf(() -> faulty.run(fault.script));
            assertTrue(symptom.matcher(outcome).find(), fault.script + ": " + outcome);
            return;
        }
        for (long next = 1; next <= QUICK_SEEDS + SLOW_SEEDS; next++) {
            long seed = next;
            String outcome = outcomeOf(() -> faulty.run(seed));
            if (symptom.matcher(outcome).find()) {
                System.out.println(fault + ", seed " + seed + ": " + outcome);
                assertEquals(
                        outcome, outcomeOf(() -> faulty.run(seed)), "seed " + seed + " does not run the same twice");
                return;
            }
        }
        fail("no seed ends in this symptom: " + fault.symptom);
    }

    private static void check(long firstSeed, long seeds) {
        long recoveries = LongStream.rangeClosed(firstSeed, firstSeed + seeds - 1)
                .map(seed -> assertDoesNotThrow(() -> UNMODIFIED.run(seed), "seed " + seed))
                .sum();
        assertTrue(recoveries >= MIN_RECOVERIES_PER_SEED * seeds, "only " + recoveries + " recoveries were checked");
    }

    private static String outcomeOf(Runnable run) {
        try {
            run.run();
            return "passed";
        } catch (RuntimeException e) {
            return e.toString().replaceAll("lockstep-crash\\d+", "scratch");
        }
    }
}

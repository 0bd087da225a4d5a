package org.lockstep.log.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.util.List;
import java.util.Map;
import java.util.function.ToLongBiFunction;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.ensemble.sim.LevelPlan;
import org.lockstep.ensemble.sim.SourceEdit;

/**
 * Crashes the real log and state at any file operation, and compares what a restart finds with what was acknowledged.
 * See {@link CrashRun}. {@code -Dcrash.firstSeed=N} and {@code -Dcrash.seeds=N} choose the seeds of the slow tier.
 */
class StorageCrashTest {
    private static final long QUICK_SEEDS = 3;
    private static final long MAX_SEEDS_PER_FAULT = 600;
    private static final long MIN_RECOVERIES_PER_SEED = 8;
    /** Where the search for a rare fault starts. It wraps around, so an outdated value only costs time. */
    private static final Map<PlantedStorageFault, Long> FIRST_SEEDS = Map.ofEntries(
            Map.entry(PlantedStorageFault.TAIL_IGNORES_THE_CURRENT_BATCH, 195L),
            Map.entry(PlantedStorageFault.SEGMENT_IGNORES_THE_CURRENT_BATCH, 199L),
            Map.entry(PlantedStorageFault.RECOVERED_SLOTS_NOT_FSYNCED, 68L),
            Map.entry(PlantedStorageFault.REFERENCE_FOLDED_BEFORE_ITS_FSYNC, 55L),
            Map.entry(PlantedStorageFault.DELTAS_DROPPED_EARLY_ON_A_SHORT_DISK, 75L),
            Map.entry(PlantedStorageFault.VIEW_STAGED_BEFORE_ITS_SLOTS, 24L),
            Map.entry(PlantedStorageFault.COPY_KEEPS_A_LOST_SLOT, 23L),
            Map.entry(PlantedStorageFault.PROPOSALS_WITH_DIFFERENT_BASES_SHARE_SLOTS, 12L),
            Map.entry(PlantedStorageFault.RECEIVED_TABLES_DELETED_AS_LEFTOVERS, 8L),
            Map.entry(PlantedStorageFault.MARK_OF_AN_EARLIER_VIEW_COUNTS, 17L),
            Map.entry(PlantedStorageFault.MANIFEST_RENAMED_BEFORE_NEW_NAMES_ARE_DURABLE, 153L),
            Map.entry(PlantedStorageFault.COMBINED_RUN_LOSES_DELETIONS, 203L),
            Map.entry(PlantedStorageFault.MOVING_VALUES_LOSES_THE_POSITION, 29L),
            Map.entry(PlantedStorageFault.FIRST_STATE_CREATED_IN_PLACE, 235L),
            Map.entry(PlantedStorageFault.MIGRATION_SKIPS_CHECKPOINTS, 132L),
            Map.entry(PlantedStorageFault.OLD_STATE_DELETED_BEFORE_THE_MANIFEST_IS_DURABLE, 138L));

    /** Shared, because freshly loaded classes run slowly. */
    private static ToLongBiFunction<Long, LevelPlan> withoutFault;

    @Test
    void noAcknowledgedWriteIsLost() throws Exception {
        check(1, QUICK_SEEDS);
    }

    @Tag("slow")
    @Test
    void theRemainingSeedsPass() throws Exception {
        check(Long.getLong("crash.firstSeed", QUICK_SEEDS + 1), Long.getLong("crash.seeds", 183));
    }

    @Tag("slow")
    @Tag("planted")
    @ParameterizedTest
    @EnumSource
    void aPlantedFaultIsFound(PlantedStorageFault fault) throws Exception {
        ToLongBiFunction<Long, LevelPlan> faulty = load(fault.edits);
        Pattern symptom = Pattern.compile(fault.symptom);
        for (long i = 0; i < MAX_SEEDS_PER_FAULT; i++) {
            long seed = (FIRST_SEEDS.getOrDefault(fault, 1L) - 1 + i) % MAX_SEEDS_PER_FAULT + 1;
            String failure = failureOf(faulty, seed, fault.plan);
            if (symptom.matcher(failure).find()) {
                System.out.println(fault + ", seed " + seed + ": " + failure);
                assertEquals(
                        failure, failureOf(faulty, seed, fault.plan), "seed " + seed + " does not run the same twice");
                assertEquals(
                        "", failureWithoutFault(seed, fault.plan), "seed " + seed + " also fails without the fault");
                return;
            }
        }
        fail("no seed ends in this symptom: " + fault.symptom);
    }

    private static void check(long firstSeed, long seeds) throws Exception {
        ToLongBiFunction<Long, LevelPlan> run = load(List.of());
        long recoveries = 0;
        for (long seed : LevelPlan.seeds(firstSeed, firstSeed + seeds - 1).toArray()) {
            try {
                recoveries += run.applyAsLong(seed, LevelPlan.ofSeed(seed));
            } catch (RuntimeException e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
        assertTrue(recoveries >= MIN_RECOVERIES_PER_SEED * seeds, "only " + recoveries + " recoveries were checked");
    }

    private static synchronized String failureWithoutFault(long seed, LevelPlan plan) throws Exception {
        withoutFault = withoutFault != null ? withoutFault : load(List.of());
        return failureOf(withoutFault, seed, plan);
    }

    /** Empty if the seed passes. */
    private static String failureOf(ToLongBiFunction<Long, LevelPlan> run, long seed, LevelPlan plan) {
        try {
            run.applyAsLong(seed, plan);
            return "";
        } catch (RuntimeException e) {
            return e.toString().replaceAll("lockstep-crash\\d+", "scratch");
        }
    }

    @SuppressWarnings("unchecked")
    private static ToLongBiFunction<Long, LevelPlan> load(List<SourceEdit> fault) throws Exception {
        return (ToLongBiFunction<Long, LevelPlan>) new InstrumentedStorage(fault)
                .loadClass(CrashRun.class.getName())
                .getConstructor()
                .newInstance();
    }
}

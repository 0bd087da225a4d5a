package org.lockstep.log.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.ensemble.sim.SourceEdit;

/**
 * Runs the real store on a simulated small disk: whatever is admitted fits, deletes free space, and an absent server
 * can rejoin. See {@link SpaceRun}. {@code -Dspace.firstSeed=N} and {@code -Dspace.seeds=N} choose the slow seeds.
 */
@Tag("slow")
class DiskSpaceTest {

    private static final long SEEDS = 8;

    /** Each removes a safeguard. The symptom is what users would see. */
    enum Fault {
        OVERWRITES_ARE_NEITHER_RECLAIMED_NOR_REFUSED(
                "admitted writes do not fit|the disk has run full",
                onlyMostlyObsoleteFiles(),
                PlantedStorageFault.edit("store/lsm/MergePolicy", "Math.max(rangeBytes(), valueBytes)", "0"),
                PlantedStorageFault.edit("files/DiskSpace", "return isLow && usage", "return false && usage")),
        FILES_WITH_FEW_OBSOLETE_VALUES_ARE_SKIPPED(
                "does not let creates resume|overwrites stay refused", onlyMostlyObsoleteFiles()),
        NO_SPACE_IS_CLAIMED_FOR_CLEANING(
                "does not let creates resume|overwrites stay refused",
                PlantedStorageFault.edit("store/lsm/MergePolicy", "Math.max(rangeBytes(), valueBytes)", "0")),
        THE_REST_OF_A_SPLIT_TABLE_IS_SKIPPED(
                "space is lost|merges do not end|overwrites stay refused",
                PlantedStorageFault.edit("store/lsm/Sweep", "if (isRestOfSplit(range, pacing))", "if (false)")),
        MERGES_WAIT_FOR_BACKUPS_ONLY_ON_A_LOW_DISK(
                "aborted a backup",
                PlantedStorageFault.edit(
                        "store/lsm/Merger",
                        "versions.bytesBeingCopied() <= space.extraStateBytesMax()",
                        "!space.isLow() || !versions.isPinned()")),
        NO_SPACE_IS_CLAIMED_FOR_PARENTS(
                "admitted writes do not fit",
                PlantedStorageFault.edit("store/lsm/TableStore", " + blocks.sumOfLargest(changedNodes)", "")),
        WRITERS_NEVER_WAIT_FOR_MERGES(
                "admitted writes do not fit",
                PlantedStorageFault.edit("store/lsm/TableStore", "owedBytes >= diskSpace.changeBytesMax()", "false")),
        TRANSFERS_CHECK_NO_SPACE(
                "a transfer has filled the disk",
                PlantedStorageFault.edit("store/GuardedImport", "announcedBytes + marginBytes > freeBytes()", "false"),
                PlantedStorageFault.edit("store/GuardedImport", "part.length + marginBytes > leftBytes", "false")),
        AN_OUTDATED_STATE_NEVER_MAKES_ROOM(
                "an absent server cannot rejoin",
                PlantedStorageFault.edit("store/GuardedImport", "neededBytes - ownBytes", "neededBytes")),
        THE_DEFAULT_RESERVE_IGNORES_THE_VOLUME(
                SmallVolumeRun.class,
                "a small tree is refused",
                PlantedStorageFault.edit("files/VolumeSizes", "mebibytes << 20", "defaultBytes")),
        THE_GAUGE_IGNORES_CLAIMS(
                SmallVolumeRun.class,
                "no alert precedes the refusal",
                PlantedStorageFault.edit("files/VolumeSizes", " - usage.claimedBytes()", ""));

        private final Class<? extends LongUnaryOperator> run;
        private final String symptom;
        private final List<SourceEdit> edits;

        Fault(String symptom, SourceEdit... edits) {
            this(SpaceRun.class, symptom, edits);
        }

        Fault(Class<? extends LongUnaryOperator> run, String symptom, SourceEdit... edits) {
            this.run = run;
            this.symptom = symptom;
            this.edits = List.of(edits);
        }

        private static SourceEdit onlyMostlyObsoleteFiles() {
            return PlantedStorageFault.edit(
                    "store/lsm/ValueCleaner", "each -> each.obsoleteBytes() > 0", "each -> liveShare(each) <= 0.9");
        }
    }

    @Test
    void whatIsAdmittedFitsAndDeletesFreeSpace() throws Exception {
        check(Long.getLong("space.firstSeed", 1), Long.getLong("space.seeds", SEEDS));
    }

    @Test
    void theDefaultReserveSuitsASmallVolume() throws Exception {
        long znodes = load(SmallVolumeRun.class, List.of()).applyAsLong(Long.getLong("space.firstSeed", 1));
        assertTrue(znodes >= 50_000, "only " + znodes + " znodes fit");
    }

    @Tag("planted")
    @ParameterizedTest
    @EnumSource
    void aPlantedFaultIsFound(Fault fault) throws Exception {
        LongUnaryOperator faulty = load(fault.run, fault.edits);
        long seeds = fault.run == SpaceRun.class ? SEEDS : 1; // those of the tests above
        for (long seed = 1; seed <= seeds; seed++) {
            try {
                faulty.applyAsLong(seed);
            } catch (RuntimeException e) {
                System.out.println(fault + ", seed " + seed + ": " + e.getMessage());
                if (Pattern.compile(fault.symptom).matcher(e.toString()).find()) {
                    return;
                }
            }
        }
        fail("no seed ends in this symptom: " + fault.symptom);
    }

    private static void check(long firstSeed, long seeds) throws Exception {
        LongUnaryOperator run = load(SpaceRun.class, List.of());
        for (long seed = firstSeed; seed < firstSeed + seeds; seed++) {
            try {
                long overwrites = run.applyAsLong(seed);
                assertTrue(overwrites >= 30, "seed " + seed + " admits only " + overwrites + " overwrites");
            } catch (RuntimeException e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    private static LongUnaryOperator load(Class<? extends LongUnaryOperator> run, List<SourceEdit> fault)
            throws Exception {
        return (LongUnaryOperator) new InstrumentedStorage(fault)
                .loadClass(run.getName())
                .getConstructor()
                .newInstance();
    }
}

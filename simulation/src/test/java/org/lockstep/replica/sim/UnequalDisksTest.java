package org.lockstep.replica.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.lockstep.replica.sim.ScriptedFault.edit;

import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.ensemble.sim.SourceEdit;
import org.lockstep.replica.sim.UnequalDisks.Scenario;

/** See {@link UnequalDisks}. {@code -Dsim.diskSeeds=N} runs more seeds. */
@Tag("slow")
class UnequalDisksTest {
    private static final long SEEDS = Long.getLong("sim.diskSeeds", 2);
    private static final int RANDOM_RUNS_PER_SEED = 4;
    private static final String POLICY = "replica/space/LowDiskPolicy";
    private static final String RULES = "replica/space/LowDiskRules";
    private static final String HEADROOM = "replica/space/Headroom";
    private static final String SPACE = "replica/space/FreeSpace";
    private static final String BASE_SIZE = "replica/space/BaseSize";
    private static final String BEGINS = "begins to store what cannot fit";
    private static final String EXITS = "fills its disk";
    private static final String DELETES = "has deleted its state for a copy that does not fit";

    enum Fault {
        SIZES_ARE_IGNORED(Scenario.OWN_RESTART, BEGINS, edit(RULES, "checksGrowth ?", "false ?")),
        A_START_FORGETS_THE_RESERVE_FILE(Scenario.OWN_RESTART, BEGINS, edit(SPACE, " - releasedBytes <", " <")),
        EVERY_RESTART_IS_JOINED(
                Scenario.MEMBERS_RESTART,
                BEGINS,
                Stream.of(edit(RULES, "neededBytes == 0", "true"), edit(HEADROOM, "size.bytes() > 0", "false"))
                        .flatMap(List::stream)
                        .toList()),
        THE_RESERVE_FILE_IS_ALWAYS_RELEASED(
                Scenario.MEMBERS_RESTART,
                "releases its reserve file for data that cannot fit",
                edit(RULES, " && fileSuffices", "")),
        THE_RESERVE_FILE_IS_NEVER_RELEASED(
                Scenario.NEEDED_AND_ABLE, "no write completes", edit(RULES, "<= space.releasableBytes()", "<= 0")),
        A_NEW_PROCESS_IS_NOT_TOLD(Scenario.RESTART_BESIDE_A_LOW_MEMBER, EXITS, edit(POLICY, "|| hearsNewProcess", "")),
        ANY_BASE_IS_STORED(Scenario.NEEDED_FOR_A_RESTART, EXITS, edit(HEADROOM, "size.bytes() > 0", "false")),
        A_BASE_MUST_ALWAYS_FIT_TWICE(
                Scenario.NEEDED_AFTER_OVERWRITES,
                "no write completes",
                edit(RULES, "allowance.isLastResort() ?", "false ?")),
        A_SECOND_ATTEMPT_REUSES_NOTHING(
                Scenario.NEEDED_AFTER_MANY_OVERWRITES_AND_A_RESTART,
                "no write completes",
                edit(HEADROOM, "- storedBytes - logReusableBytes", "- logGrowthBytes")),
        NEW_ZNODES_NEED_NO_SPACE_IN_THE_LOG(
                Scenario.NEEDED_AFTER_A_LEAK, "in vain", edit(HEADROOM, "sizes.leastLogBytes(voterIds)", "0")),
        TWO_DISKS_COUNT_AS_ONE(Scenario.NEEDED_WITH_TWO_SMALL_DISKS, "stays out", edit(SPACE, "isOneDisk ?", "true ?")),
        THE_LOG_COUNTS_AGAINST_THE_STATES_DISK(
                Scenario.NEEDED_WITH_A_SMALL_STATE_DISK_AFTER_OVERWRITES,
                "no write completes",
                edit(SPACE, "logBytes - logOnlyBytes", "logBytes")),
        DELETED_ZNODES_TAKE_NO_SPACE(
                Scenario.NEEDED_AFTER_A_DELETED_LEAK, EXITS, edit(HEADROOM, "size.peakBytes()", "0")),
        A_BASE_NEEDS_NO_SPACE_IN_THE_STATE(
                Scenario.NEEDED_AFTER_A_LEAK,
                EXITS,
                edit(RULES, "bytesFor(logBytes, stateBytes)", "bytesFor(logBytes, 0)")),
        A_QUEUE_ONLY_GROWS(
                Scenario.NEEDED_AFTER_A_QUEUE,
                "no write completes",
                edit(BASE_SIZE, "freedBytes += averageBytes;", "")),
        A_NAMED_ZNODE_IS_NEVER_FREED(
                Scenario.NEEDED_AFTER_SHORT_LIVED_ZNODES,
                "no write completes",
                edit(BASE_SIZE, "znode == null ? 0 : znode.bytes()", "0")),
        EPHEMERALS_TAKE_NO_SPACE(
                Scenario.NEEDED_AFTER_A_SESSIONS_END,
                EXITS,
                edit(BASE_SIZE, "case CREATE -> create();", "case CREATE -> {}")),
        EPHEMERALS_OUTLIVE_THEIR_SESSION(
                Scenario.NEEDED_AFTER_SHORT_SESSIONS,
                "no write completes",
                edit(BASE_SIZE, "free(ephemeralBytes[sessionBucket()]);", "")),
        EACH_CONSUMER_FREES_AN_ITEM(
                Scenario.NEEDED_AFTER_A_CONTESTED_QUEUE,
                EXITS,
                edit(BASE_SIZE, "Delete earlier = deletes.remove(key);", "Delete earlier = null;")),
        THE_FIRST_DELETE_SUCCEEDS(
                Scenario.NEEDED_AFTER_FAILED_DELETES,
                EXITS,
                edit(BASE_SIZE, "periodPeakBytes[period] + freedBytes", "0")),
        A_LOW_DISK_IS_NO_LAST_RESORT(
                Scenario.NEEDED_AFTER_A_QUEUE_THAT_JUST_FITS,
                "no write completes",
                edit(RULES, "isLastResort = isOutside", "isLastResort = !space.isLow() && isOutside")),
        A_REFUSED_BASE_IS_NOT_MEASURED(
                Scenario.NEEDED_AFTER_A_LONG_QUEUE,
                "in vain",
                edit("replica/catchup/BaseReceiver", "isRefused = true;", "giveUp(\"it does not fit\");")),
        ONE_POOL_COUNTS_AS_TWO_DISKS(
                Scenario.NEEDED_WITH_TWO_DATASETS, EXITS, edit("files/FileSystemId", "!pool().isEmpty()", "false")),
        ANY_FEED_IS_STORED(Scenario.NEEDED_FOR_THE_VIEW, EXITS, edit(HEADROOM, "if (bytes == 0)", "if (true)")),
        THE_RESERVE_FILE_TAKES_THE_COPYS_SPACE(
                Scenario.LEAK_IS_DELETED_AFTER_A_RESTART,
                DELETES,
                edit(RULES, "facts.service() == Service.SERVING", "true")),
        THE_COPY_CANNOT_GROW(
                Scenario.LEAK_IS_DELETED,
                DELETES,
                edit("files/DiskSpace", "2 * transferMarginBytes()", "transferMarginBytes()"));

        private final ScriptedFault planted;

        Fault(Scenario scenario, String violation, List<SourceEdit> edits) {
            planted = new ScriptedFault(UnequalDisks.class, scenario, violation, edits);
        }
    }

    @ParameterizedTest
    @EnumSource
    void noServerStoresWhatCannotFit(Scenario scenario) {
        LongStream.rangeClosed(1, scenario == Scenario.RANDOM ? RANDOM_RUNS_PER_SEED * SEEDS : SEEDS)
                .forEach(seed -> assertDoesNotThrow(() -> UnequalDisks.run(scenario, seed), "seed " + seed));
    }

    @Tag("planted")
    @ParameterizedTest
    @EnumSource
    void theSimulatorFinds(Fault fault) throws Exception {
        fault.planted.assertDetected();
    }
}

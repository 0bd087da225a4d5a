package org.lockstep.ensemble.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.lockstep.ensemble.core.member.PlantedBug.edit;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.ensemble.core.member.PlantedBug;

/** Any of the disks go back to copies of any age, among the usual faults. {@link BranchChecker} has the rules. */
class RestoredDisksTest {
    private static final long SEEDS = Long.getLong("sim.restoreSeeds", 120);
    private static final String STUCK = "no view of all";
    private static final String MIXED =
            "mixes two histories|overwrites the data of another history|after the restore are lost";

    private enum Bug {
        HISTORIES_NOT_COMPARED(
                Script.RESTORE_BEHIND_FOLLOWER,
                MIXED,
                edit("Lineage", "!Objects.equals(at(viewId), other.at(viewId))", "false")),
        FORGOTTEN_HISTORY_TRUSTED(Script.RESTORE_LONG_AGO, MIXED, edit("Lineage", "? viewId > 0", "? false")),
        VOTER_FAR_AHEAD_IGNORED(
                Script.RESTORE_OF_FORGOTTEN_COPIES,
                "do not wait for the newer voter",
                edit("election/RestartChoice", "if (context.histories.isFar", "if (false && context.histories.isFar")),
        DROPPED_WRITES_OVERWRITTEN(
                Script.RESTORE_IN_SAME_VIEW, "overwrites", edit("Lineage", "if (isInRange", "if (false")),
        FOLLOWED_VIEW_NOT_STORED(
                Script.RESTORE_BEHIND_FOLLOWER, MIXED, edit("member/Lifecycle", "election.storeDecided();", "")),
        ONE_SERVER_OUTVOTES(
                Script.RESTORE_BEHIND_LATER_VIEW,
                "gives up its data",
                edit("context/Histories", "return others.size() >=", "return !others.isEmpty() || 0 >=")),
        RIVALS_SHARE_HISTORY(
                Script.PROPOSER_IS_CUT_OFF,
                "share a history",
                edit("election/Acceptor", " && firstLivePromise == null", "")),
        NEVER_RESTORES(
                Script.RESTORE_OF_DIFFERENT_AGES,
                STUCK,
                edit("election/RestartChoice", "? restore(problem)", "? waitForRecovery(problem)")),
        OLDEST_LOG_CHOSEN(
                Script.RESTORE_OF_DIFFERENT_AGES,
                STUCK + "|earliest copy",
                edit("election/NewestDisk", ".max()", ".min()"),
                edit("election/NewestDisk", "!isNewer", "log != null")),
        DROPPED_SLOTS_RETURN(
                Script.RESTORE_BESIDE_DROPPED_SLOTS,
                "dropped slots",
                edit("election/NewestDisk", "isTrimKnown ?", "false ?")),
        SKIPPED_SLOT_NOT_NOTICED(
                Script.RESTORE_OF_SKIPPED_SLOT, MIXED, edit("Lineage", "&& hasEndedEarlier", "&& false")),
        LATE_STATE_IN_DOUBT_KEPT(
                Script.RESTORE_OF_SLOT_SKIPPED_AT_THE_END, MIXED, edit("Lineage", "return isInDoubt", "return false")),
        RESTORE_IN_DOUBT_GOES_AHEAD(
                Script.RESTORE_OF_SLOT_SKIPPED_BY_A_VOTER,
                MIXED + "|came before the proposal",
                edit("election/RestartChoice", "return inDoubt.isEmpty()", "return true"),
                edit("Lineage", "return isInDoubt", "return false")),
        STANDBY_HIDES_ITS_LOG(
                Script.RESTORE_BESIDE_A_STANDBYS_PROMISE,
                "without the report",
                edit("election/Acceptor", "orOlderLog(report)", "report")),
        INSTALL_HIDES_REPORTED_LOG(
                Script.RESTORE_STOPPED_AFTER_REPAIR,
                STUCK + "|without the report",
                edit("member/Lifecycle", " && !election.hasPromised()", "")),
        ONLY_LAST_SLOT_COMPARED(
                Script.RESTORE_WITH_HOLE,
                MIXED + "|came before the proposal",
                edit(
                        "AppliedSlots",
                        "end.reaches(padded(end.ranks()))",
                        "end.reaches(lastSlotOnly().padded(end.ranks()))")),
        HISTORY_WITHOUT_TRIM(
                Script.RESTORE_WITH_HOLE_BEFORE_LATE_STANDBY,
                MIXED,
                edit("election/Base", "listsTrim ? trim : null", "null")),
        OWN_DECISION_TRUSTED(
                Script.RESTORE_DECIDED_BY_LATE_SERVER,
                MIXED,
                edit("member/EnsembleMember", "lifecycle.ownBallotDecided(", "lifecycle.learnDecided(")),
        RESTORE_IGNORES_LATE_PROMISE(
                Script.RESTORE_BEFORE_LATE_PROMISE,
                "came before the proposal",
                edit("election/ViewChoice", "|| previous == null) {", "|| previous == null || value.isRestore()) {")),
        MISSING_VOTER_NOT_AWAITED(
                Script.RESTORE_OF_DIFFERENT_AGES,
                "without the report",
                edit("election/RestartChoice", "missingIds().isEmpty() ? restore(", "true ? restore("));

        final Script script;
        final String violation;
        final List<SourceEdit> edits;

        Bug(Script script, String violation, SourceEdit... edits) {
            this.script = script;
            this.violation = violation;
            this.edits = List.of(edits);
        }
    }

    @Tag("slow")
    @Test
    void manySeeds() {
        requirePass(1, SEEDS);
    }

    @Tag("slow")
    @Tag("planted")
    @ParameterizedTest
    @EnumSource
    void theSimulatorFinds(Bug bug) {
        new PlantedCore(bug.edits).assertFinds(bug.violation, bug.script, PlantedBug.NONE);
    }

    private static void requirePass(long first, long last) {
        assertEquals(
                "",
                LongStream.rangeClosed(first, last)
                        .parallel()
                        .mapToObj(RestoredDisksTest::failure)
                        .flatMap(Optional::stream)
                        .collect(Collectors.joining("\n")));
    }

    static Optional<String> failure(long seed) {
        try {
            new Simulation(SimConfig.restoring(seed)).run();
            return Optional.empty();
        } catch (SimulationFailure | IllegalStateException e) {
            return Optional.of("seed " + seed + ": " + e.getMessage());
        }
    }
}

package org.lockstep.ensemble.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.ensemble.core.member.PlantedBug.edit;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Any of the disks go back to copies of any age, among the usual faults. {@link BranchChecker} has the rules. */
class RestoredDisksTest {
    private static final long SEEDS = Long.getLong("sim.restoreSeeds", 120);
    private static final long QUICK_SEEDS = 4;
    private static final long SEARCH_SEEDS = 300;
    private static final String STUCK = "no view of all";
    private static final String MIXED =
            "mixes two histories|overwrites the data of another history|after the restore are lost";

    private enum Bug {
        HISTORIES_NOT_COMPARED(20, MIXED, edit("Lineage", "return remembers(viewId)", "return false")),
        DROPPED_WRITES_OVERWRITTEN(61, "overwrites", edit("Lineage", "if (isInRange", "if (false")),
        FOLLOWED_VIEW_NOT_STORED(86, MIXED, edit("member/Lifecycle", "election.storeDecided();", "")),
        ONE_SERVER_OUTVOTES(
                75,
                "gives up its data",
                edit("context/Histories", "return others.size() >=", "return !others.isEmpty() || 0 >=")),
        RIVALS_SHARE_HISTORY(67, "share a history", edit("election/Acceptor", " && firstLivePromise == null", "")),
        NEVER_RESTORES(21, STUCK, edit("election/RestartChoice", "? restore(problem)", "? waitForRecovery(problem)")),
        OLDEST_LOG_CHOSEN(
                21,
                STUCK + "|earliest copy",
                edit("election/NewestDisk", ".max()", ".min()"),
                edit("election/NewestDisk", "!isNewer", "log != null")),
        MISSING_VOTER_NOT_AWAITED(
                112,
                "without the report",
                edit("election/RestartChoice", "missingIds().isEmpty() ? restore(", "true ? restore("));

        /** Where the search starts. It wraps around, so an outdated value only costs time. */
        final long firstSeed;

        final String violation;
        final List<SourceEdit> edits;

        Bug(long firstSeed, String violation, SourceEdit... edits) {
            this.firstSeed = firstSeed;
            this.violation = violation;
            this.edits = List.of(edits);
        }
    }

    @Test
    void aFewSeeds() {
        requirePass(1, QUICK_SEEDS);
    }

    @Tag("slow")
    @Test
    void manySeeds() {
        requirePass(QUICK_SEEDS + 1, SEEDS);
    }

    @Tag("slow")
    @Tag("planted")
    @ParameterizedTest
    @EnumSource
    void theSimulatorFinds(Bug bug) {
        Pattern violation = Pattern.compile(bug.violation);
        new PlantedCore(bug.edits).run(() -> {
            long seed = LongStream.range(0, SEARCH_SEEDS)
                    .map(i -> (bug.firstSeed - 1 + i) % SEARCH_SEEDS + 1)
                    .filter(next ->
                            failure(next).filter(violation.asPredicate()).isPresent())
                    .findFirst()
                    .orElse(0);
            assertTrue(seed > 0, "no seed ends in: " + violation);
            System.out.println(bug + ", seed " + seed);
        });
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
            new Simulation(SimConfig.restoring(seed), Boolean.getBoolean("sim.trace") ? System.out : null).run();
            return Optional.empty();
        } catch (SimulationFailure | IllegalStateException e) {
            return Optional.of("seed " + seed + ": " + e.getMessage());
        }
    }
}

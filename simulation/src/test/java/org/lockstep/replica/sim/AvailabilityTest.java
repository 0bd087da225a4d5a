package org.lockstep.replica.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.ensemble.core.member.PlantedBug;
import org.lockstep.ensemble.sim.SourceEdit;
import org.lockstep.replica.sim.FaultSearch.Mode;

/** Whole servers stay available while faults last. {@code -Dreplica.livenessSeeds=N} sets the number of runs. */
@Tag("slow")
class AvailabilityTest {
    private static final long SEEDS = Long.getLong("replica.livenessSeeds", 22);
    private static final String CORE = "ensemble/src/main/java/org/lockstep/ensemble/core";
    private static final String NO_WRITES = "no write completes for";

    /** A safeguard, the text that removes it, and the violation that must follow. */
    enum Removed {
        ADAPTIVE_DEADLINES(Mode.SLOW_DISKS, PlantedBug.FIXED_DEADLINES.edits(), NO_WRITES),
        SLOW_SPARE_JOINS(Mode.SLOW_SPARE, PlantedBug.SLOW_SPARE_REFUSED.edits(), NO_WRITES),
        HUNG_DISK_IS_REPLACED(
                Mode.HUNG_DISK, CORE + "/health/HealthRules", "return member.diskWaitNanos >", "return 0 >", NO_WRITES),
        BLANK_DISK_HAS_NO_VOTE(
                Mode.BLANK_MAJORITY,
                CORE + "/context/Peers",
                "nanos && electorate.counts(peer.member) ? 1 : 0",
                "nanos && electorate.counts(peer.serverId) ? 1 : 0",
                "serves without a majority"),
        PINGS_NEED_A_LEASE(
                Mode.ISOLATED_MEMBER,
                "server/replica/src/main/java/org/lockstep/replica/view/FreshReads",
                "isCertainlyMember() {",
                "isCertainlyMember() { if (true) { return true; }",
                "expires \\d+ ms after an answer"),
        CUT_COUNTS_THE_STANDBY(
                Mode.STANDBY_POWER_LOSS, PlantedBug.CUT_IGNORES_STANDBY.edits(), "which the standby had applied"),
        LATE_COPY_IS_DISCARDED(
                Mode.LATE_STATE_COPY,
                "server/replica/src/main/java/org/lockstep/replica/catchup/BaseTransfers",
                "() -> isUndecided(offer.value())",
                "() -> true",
                "starts over with an outdated copy"),
        STALLED_COPY_IS_GIVEN_UP(
                Mode.STALLED_STATE_COPY,
                "server/replica/src/main/java/org/lockstep/replica/catchup/StateTransfers",
                "watchForStall(receiver, asked);",
                "",
                "never given up"),
        WRITERS_ARE_SLOWED(
                Mode.RETURNING_VOTER,
                "server/replica/src/main/java/org/lockstep/replica/intake/RequestIntake",
                "pacing.tryPass()",
                "true",
                "the voter is not back");

        private final FaultSearch search;
        private final String violation;

        Removed(Mode mode, String file, String original, String faulty, String violation) {
            this(mode, List.of(new SourceEdit(Path.of("..", file + ".java"), original, faulty)), violation);
        }

        Removed(Mode mode, List<SourceEdit> edits, String violation) {
            this.search = new FaultSearch(mode, edits);
            this.violation = violation;
        }
    }

    @Test
    void writesCompleteWhileFaultsLast() {
        LongStream.rangeClosed(1, SEEDS).parallel().forEach(seed -> {
            LastingFaults faults = new LastingFaults(seed, null);
            assertDoesNotThrow(faults::run, "seed " + seed + ": " + faults);
        });
    }

    @Test
    void aVoterReturnsUnderMoreWritesThanItCanFollow() {
        assertDoesNotThrow(() -> ReturningVoter.run(1));
    }

    @Test
    void aVoterReturnsWhenThoseWritesComeThroughAnObserver() {
        assertDoesNotThrow(() -> ReturningVoter.run(1, true));
    }

    @Tag("planted")
    @ParameterizedTest
    @EnumSource
    void theSimulatorFindsTheLossOf(Removed safeguard) throws Exception {
        safeguard.search.assertDetected(safeguard.violation);
    }
}

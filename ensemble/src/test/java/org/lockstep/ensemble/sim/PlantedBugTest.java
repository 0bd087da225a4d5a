package org.lockstep.ensemble.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.fail;

import java.nio.file.Files;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.ensemble.core.member.PlantedBug;

/**
 * The simulator finds each planted bug within its normal number of seeds, in a run that passes without the bug. Only the
 * violation named for the bug counts; any other exception fails the test.
 */
class PlantedBugTest {
    private static final long SEEDS = 2000;
    private static final long RUN_NANOS = 15 * SimConfig.SECOND;

    static final String DELIVERED_SLOTS_LOST = "begins with \\d+ slots on server \\d+, of \\d+ delivered";
    private static final String LOGS_DIFFER = "installs view \\d+ with \\d+ slots, others with";
    private static final String REPORT_TOO_SHORT = "reports .* had secured";
    private static final String BASE_MISSING = "is decided and its member .* does not hold its base";
    private static final String REQUEST_OUT_OF_ORDER = "request \\d+ is applied after \\d+";
    static final String STALE_READ = "before the read began somebody knew of";
    private static final String NO_RECOVERY = "no view of all after the faults have ended";

    /**
     * @param violation a regular expression that the first line of the failure must contain
     * @param seed where the search starts. It wraps around, so an outdated value only costs time.
     */
    private record Expected(String violation, long seed) {}

    private static Expected expected(PlantedBug bug) {
        return switch (bug) {
            case TRIM_AT_FIRST_HOLE -> new Expected(DELIVERED_SLOTS_LOST, 2);
            case TRANSFERS_DELIVERED_PART -> new Expected(DELIVERED_SLOTS_LOST, 854);
            case FIRST_DISK_BELIEVED -> new Expected(DELIVERED_SLOTS_LOST, 9);
            case LONGEST_INSTEAD_OF_INTACT -> new Expected(DELIVERED_SLOTS_LOST, 23);
            case DAMAGE_TAKEN_FOR_END -> new Expected(DELIVERED_SLOTS_LOST, 15);
            case FLUSHES_BY_MAJORITY_OF_VIEW -> new Expected(DELIVERED_SLOTS_LOST, 68);
            case TRIM_FROM_ROWS -> new Expected(DELIVERED_SLOTS_LOST, 75);
            case HOLES_TAKEN_FOR_EMPTY -> new Expected(LOGS_DIFFER, 7);
            case GAPS_PASSED_OVER -> new Expected(LOGS_DIFFER, 4);
            case KEEPS_SLOTS_ABOVE_TRIM -> new Expected(LOGS_DIFFER, 30);
            case TRIM_MAX_WITHOUT_SHIPPING -> new Expected(LOGS_DIFFER, 30);
            case SECURES_AFTER_REPORT -> new Expected(REPORT_TOO_SHORT, 39);
            case COUNTS_OWN_BEFORE_LOG -> new Expected(REPORT_TOO_SHORT, 74);
            case DECIDES_BEFORE_JOINER_READY -> new Expected(BASE_MISSING, 1);
            case SOURCE_FROM_OUTSIDE -> new Expected(BASE_MISSING, 54);
            case FORWARDS_BEFORE_CLOSED -> new Expected(REQUEST_OUT_OF_ORDER, 12);
            case RESENDS_OWN_TWICE -> new Expected(REQUEST_OUT_OF_ORDER, 2);
            case CLOSED_FORWARDS_KEPT -> new Expected(REQUEST_OUT_OF_ORDER, 32);
            case READS_DO_NOT_WAIT -> new Expected(STALE_READ, 4);
            case READS_WITHOUT_LEASE -> new Expected(STALE_READ, 165);
            case LEASES_NOT_AWAITED -> new Expected(STALE_READ, 2);
            case DISCONNECT_ENDS_LEASE -> new Expected(STALE_READ, 3);
            case LEASE_BY_OWN_TIMEOUT -> new Expected(STALE_READ, 258);
            case STANDBY_FORGETS_SENT_SLOTS -> new Expected("delivers .* as its own", 12);
            case JOINERS_FORWARDS_KEPT -> new Expected(REQUEST_OUT_OF_ORDER, 129);
            case FENCE_AFTER_GAP -> new Expected(REQUEST_OUT_OF_ORDER, 20);
            case OWN_FSYNC_POLICY -> new Expected("forgets the tail under durable", 8);
            case SOURCE_NOT_FLUSHED -> new Expected(NO_RECOVERY, 243);
            case LAZY_PROMISE_WITHOUT_FLUSH -> new Expected(NO_RECOVERY, 309);
            case CLAIM_BEFORE_DATA -> new Expected("of the order, another than others did|would be delivered after", 17);
            case ACCEPTED_IGNORED -> new Expected("is chosen twice", 35);
            case PROMISE_NOT_STORED -> new Expected("promises in ballot .* after it promised", 15);
            case ACCEPT_NOT_STORED -> new Expected("has forgotten what it accepted", 13);
            case WIPED_DISK_VOTES -> new Expected("with a disk that view \\d+ does not list", 10);
            case OLD_VOTERS_NOT_ASKED -> new Expected("is decided before majorities of the old and the new voters", 4);
            case GUESTS_IGNORED -> new Expected(NO_RECOVERY, 1);
            case ABSENT_VOTER_COUNTED -> new Expected(NO_RECOVERY, 4);
            case CLONES_ADMITTED -> new Expected("lists disk .* twice", 10);
            case BARRIER_BY_MAJORITY -> new Expected("a completed barrier is lost", 744);
            case FORGETS_TAIL_WITHOUT_WAITING -> new Expected("forgets a tail .* not all disks were heard", 3);
            case FOLDS_BY_ARRIVAL -> new Expected("does not begin with a prefix of what was delivered", 1);
            case STAGING_REPLACES -> new Expected(BASE_MISSING, 223);
            default -> throw new IllegalArgumentException("name the violation that " + bug + " causes, or exclude it below");
        };
    }

    /** The excluded bugs need scripted scenarios, which other tests have. */
    @Tag("slow")
    @Tag("planted")
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = {"NONE", "CUT_IGNORES_STANDBY", "SOURCE_PASSES_CUT", "CUT_IGNORES_RETURN",
        "DEMOTIONS_ALWAYS_GAIN", "VIEW_CHANGES_ARE_FREE", "FIXED_DEADLINES", "SLOW_SPARE_REFUSED", "LAGGING_SPARE_COUNTED",
        "OUTDATED_DISK_BELIEVED", "OWN_PROGRESS_NOT_AWAITED", "SLEEPS_WHILE_SLOT_WAITS", "GRANT_COUNTED_FROM_TICK",
        "GRANTS_AFTER_ACCEPTANCE", "GRANTS_TO_OUTDATED_MEMBER", "MARK_OF_SHORTER_LOG_BELIEVED", "MARK_COVERS_LATER_INCARNATION",
        "LATER_PROCESS_MARKS_LOG", "FIRST_ROUND_NOT_REFUSED", "RESTART_BEHIND_STANDBY", "FLAPPING_LINK_TRUSTED", "UNTRIED_LINK_TRUSTED",
        "DELAYS_NOT_ADDED_UP", "RELAPSE_RETURNS_SOON", "CRASH_CLEARS_RECORD", "RELAPSED_SPARE_REFUSED", "LOW_DISK_STAYS_MEMBER",
        "FREEZES_ARE_HICCUPS", "DEAF_MEMBER_TOLERATED", "DEMOTION_ENDS_LEASE", "RESTART_CLEARS_FAILED_JOINS"})
    void theSimulatorFinds(PlantedBug bug) {
        Expected expected = expected(bug);
        Pattern violation = Pattern.compile(expected.violation());
        PlantedCore planted = PlantedCore.with(bug);
        for (long i = 0; i < SEEDS; i++) {
            long seed = (expected.seed() - 1 + i) % SEEDS + 1;
            if (endsIn(violation, planted, bug, seed)) {
                assertDoesNotThrow(() -> new Simulation(config(bug, seed).without(), null).run(), "seed " + seed + " fails without the bug");
                return;
            }
        }
        fail("with " + bug + ", none of " + SEEDS + " seeds ends in this violation: " + violation);
    }

    @Test
    void everyEditMatchesTheSource() {
        Stream.of(PlantedBug.values()).flatMap(bug -> bug.edits().stream())
                .forEach(edit -> assertDoesNotThrow(() -> edit.applyTo(Files.readString(edit.file()))));
    }

    private static SimConfig config(PlantedBug bug, long seed) {
        return SimConfig.of(seed, bug, RUN_NANOS).focused();
    }

    private static boolean endsIn(Pattern violation, PlantedCore planted, PlantedBug bug, long seed) {
        try {
            planted.run(() -> new Simulation(config(bug, seed), null).run());
            return false;
        } catch (SimulationFailure | IllegalStateException e) { // the core also checks its own invariants
            String message = e.getMessage().lines().findFirst().orElse("");
            System.out.println(bug + ", seed " + seed + ": " + message);
            return violation.matcher(message).find();
        }
    }
}

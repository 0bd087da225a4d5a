package org.lockstep.ensemble.sim;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.ensemble.core.member.PlantedBug;

/** The simulator finds each planted bug in a run that {@link ScenarioTest} passes without it. Only the named violation counts. */
class PlantedBugTest {
    static final String DELIVERED_SLOTS_LOST = "begins with \\d+ slots on server \\d+, of \\d+ delivered";
    private static final String LOGS_DIFFER = "installs view \\d+ with \\d+ slots, others with";
    private static final String WRONG_OWNER = "delivers .* as its own";
    private static final String BASE_LOST = "takes intact disks for restored ones";
    private static final String BASE_MISSING = "is decided and its member .* does not hold its base";
    private static final String REQUEST_OUT_OF_ORDER = "request \\d+ is applied after \\d+";
    static final String STALE_READ = "before the read began somebody knew of";
    private static final String NO_RECOVERY = "no view of all after the faults have ended";

    /** @param violation a regular expression that the first line of the failure must contain */
    record Expected(Scenario scenario, String violation) {}

    /** Null for a bug that another test finds. */
    static Expected expected(PlantedBug bug) {
        return switch (bug) {
            case TRIM_AT_FIRST_HOLE, SECURES_AFTER_REPORT -> new Expected(Burst.VIEW_CHANGES, DELIVERED_SLOTS_LOST);
            case KEEPS_SLOTS_ABOVE_TRIM, TRIM_MAX_WITHOUT_SHIPPING -> new Expected(Burst.VIEW_CHANGES, LOGS_DIFFER);
            case RESENDS_OWN_TWICE -> new Expected(Burst.VIEW_CHANGES, REQUEST_OUT_OF_ORDER);
            case READS_DO_NOT_WAIT -> new Expected(Burst.VIEW_CHANGES, STALE_READ);
            case CLAIM_BEFORE_DATA -> new Expected(Burst.VIEW_CHANGES, "another than others did|would be delivered after");
            case TRANSFERS_DELIVERED_PART -> new Expected(Burst.CRASHES, LOGS_DIFFER);
            case DECIDES_BEFORE_JOINER_READY -> new Expected(Burst.CRASHES, BASE_MISSING);
            case WIPED_DISK_VOTES -> new Expected(Burst.CRASHES, "with a disk that view \\d+ does not list");
            case GAPS_PASSED_OVER -> new Expected(Burst.LYING_DISKS, LOGS_DIFFER + "|" + DELIVERED_SLOTS_LOST);
            case FENCE_AFTER_GAP -> new Expected(Burst.BUSY_OBSERVERS, REQUEST_OUT_OF_ORDER);
            case FORWARDS_BEFORE_CLOSED, CLOSED_FORWARDS_KEPT -> new Expected(Burst.OBSERVERS, REQUEST_OUT_OF_ORDER);
            case STANDBY_FORGETS_SENT_SLOTS -> new Expected(Burst.STANDBYS, WRONG_OWNER);
            case JOINERS_FORWARDS_KEPT -> new Expected(Burst.STANDBYS, REQUEST_OUT_OF_ORDER + "|" + WRONG_OWNER);
            case OLD_VOTERS_NOT_ASKED -> new Expected(Burst.VOTERS, "is decided before majorities of the old and the new");
            case GUESTS_IGNORED -> new Expected(Burst.VOTERS, NO_RECOVERY);
            case ABSENT_VOTER_COUNTED -> new Expected(Burst.ABSENT_VOTERS, NO_RECOVERY);
            case CLONES_ADMITTED -> new Expected(Burst.CLONED_VOTERS, "lists disk .* twice");
            case FLUSHES_BY_MAJORITY_OF_VIEW -> new Expected(Script.ONLY_SLOW_DISK_RETURNS, DELIVERED_SLOTS_LOST);
            case BARRIER_BY_MAJORITY -> new Expected(Script.ONLY_SLOW_DISK_RETURNS_AFTER_BARRIER, "a completed barrier is lost");
            case FIRST_DISK_BELIEVED -> new Expected(Script.SLOW_DISK_LOSES_POWER, DELIVERED_SLOTS_LOST);
            case HOLES_TAKEN_FOR_EMPTY, DAMAGE_TAKEN_FOR_END -> new Expected(Script.ONLY_WHOLE_LOG_RETURNS_LATE, DELIVERED_SLOTS_LOST);
            case COUNTS_OWN_BEFORE_LOG -> new Expected(Script.CRASH_BEFORE_APPEND, "reports .* had secured");
            case TRIM_FROM_ROWS -> new Expected(Script.PROMISES_OVERTAKE_ROWS, DELIVERED_SLOTS_LOST);
            case LONGEST_INSTEAD_OF_INTACT -> new Expected(Script.BLACKOUT_WITH_UNSTABLE_SLOTS, DELIVERED_SLOTS_LOST);
            case FORGETS_TAIL_WITHOUT_WAITING -> new Expected(Script.INTACT_LOG_RETURNS_LAST, "forgets a tail .* not all disks were heard");
            case LAZY_PROMISE_WITHOUT_FLUSH -> new Expected(Script.BLACKOUT_AFTER_VIEW_CHANGE, BASE_LOST);
            case ACCEPTED_IGNORED -> new Expected(Script.BLACKOUT_AFTER_VIEW_CHANGE, "is chosen twice");
            case ACCEPT_NOT_STORED -> new Expected(Script.BLACKOUT_AFTER_VIEW_CHANGE, "has forgotten what it accepted");
            case SOURCE_NOT_FLUSHED -> new Expected(Script.BLACKOUT_AFTER_RESTART, BASE_LOST);
            case FOLDS_BY_ARRIVAL -> new Expected(Script.BLACKOUT_WITH_UNSTABLE_SLOTS, "does not begin with a prefix");
            case OWN_FSYNC_POLICY -> new Expected(Script.BLACKOUT_WITH_MIXED_POLICIES, "forgets the tail under durable");
            case SOURCE_FROM_OUTSIDE -> new Expected(Script.FORMER_MEMBER_HAS_LONGER_LOG, BASE_MISSING);
            case STAGING_REPLACES -> new Expected(Script.PROPOSAL_IS_REVIVED, BASE_MISSING);
            case PROMISE_NOT_STORED -> new Expected(Script.CRASHES_AFTER_PROMISES, "promises in ballot .* after it promised");
            case READS_WITHOUT_LEASE, LEASES_NOT_AWAITED, DISCONNECT_ENDS_LEASE, LEASE_BY_OWN_TIMEOUT -> new Expected(Script.READER_SEEMS_DEAD, STALE_READ);
            default -> null;
        };
    }

    /** Other tests have the scenarios for the excluded bugs. */
    @Tag("slow")
    @Tag("planted")
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = {"NONE", "CUT_IGNORES_STANDBY", "SOURCE_PASSES_CUT", "CUT_IGNORES_RETURN",
        "DEMOTIONS_ALWAYS_GAIN", "VIEW_CHANGES_ARE_FREE", "FIXED_DEADLINES", "SLOW_SPARE_REFUSED", "LAGGING_SPARE_COUNTED",
        "OUTDATED_DISK_BELIEVED", "OWN_PROGRESS_NOT_AWAITED", "SLEEPS_WHILE_SLOT_WAITS", "GRANT_COUNTED_FROM_TICK",
        "GRANTS_AFTER_ACCEPTANCE", "GRANTS_TO_OUTDATED_MEMBER", "MARK_OF_SHORTER_LOG_BELIEVED", "MARK_COVERS_LATER_INCARNATION",
        "LATER_PROCESS_MARKS_LOG", "FIRST_ROUND_NOT_REFUSED", "RESTART_BEHIND_STANDBY", "FLAPPING_LINK_TRUSTED", "UNTRIED_LINK_TRUSTED",
        "DELAYS_NOT_ADDED_UP", "RELAPSE_RETURNS_SOON", "CRASH_CLEARS_RECORD", "RELAPSED_SPARE_REFUSED", "LOW_DISK_STAYS_MEMBER",
        "FREEZES_ARE_HICCUPS", "DEAF_MEMBER_TOLERATED", "DEMOTION_ENDS_LEASE", "RESTART_CLEARS_FAILED_JOINS",
        "LATE_PROMISE_IGNORED", "STANDBY_JOINS_SHORTER_RESTART", "LINKS_WATCHED_ONLY_WHEN_NEAR", "CLOSED_LOG_ENDS_GRACE",
        "MEMBER_NOT_AWAITED", "STANDBY_NOT_AWAITED", "GRACE_RUNS_WITHOUT_MAJORITY"})
    void theSimulatorFinds(PlantedBug bug) {
        Expected expected = expected(bug);
        assertNotNull(expected, "name a scenario and a violation for this bug, or exclude it above");
        PlantedCore.with(bug).assertFinds(expected.violation(), expected.scenario(), bug);
    }
}

package org.lockstep.ensemble.sim;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.ensemble.core.member.PlantedBug;

/** Each run-time check of the core stops a planted bug. {@link ScenarioTest} shows that none fails without a bug. */
class InvariantsTest {
    /** The message of a check, and a bug that trips it. */
    enum Check {
        TRIM_COVERS_DELIVERIES("drops slots that are delivered", PlantedBug.TRIM_AT_FIRST_HOLE.edits()),
        TRIM_IS_IN_THE_LOG("is beyond the own log", PlantedBug.TRIM_MAX_WITHOUT_SHIPPING.edits()),
        DELIVERY_IS_IN_THE_LOG("is delivered, but the log", PlantedBug.COUNTS_OWN_BEFORE_LOG.edits()),
        CLAIM_STAYS_EMPTY(
                "within the own claim", "steady/ActiveView", "claim + 1, needed", "lastDataIndex + 1, needed"),
        REPORT_FOLLOWS_WEDGE("is still open", "election/Acceptor", "active.wedge();", ""),
        PROMISE_NEVER_FALLS(
                "the promise falls",
                "election/Acceptor",
                "prepare.ballot().compareTo(lowestAllowed(active)) < 0",
                "false"),
        REPORT_IS_FROZEN("the report changes", "election/Acceptor", "if (record.report() != null)", "if (false)"),
        ELECTIONS_ADVANCE(
                "is decided during", "member/Lifecycle", "view.viewId() <= decided", "view.viewId() < decided"),
        ACCEPTANCE_ENDS_LEASES("gets a lease, but", "context/Leases", "&& keepsLease(accepted, member)", ""),
        LEASE_IS_BOUNDED(
                "a lease lasts", "context/Leases", "lastAsked, time() + nanos)", "lastAsked, time() + 20 * nanos)"),
        ONE_VALUE_PER_BALLOT(
                "chooses again", "election/Coordinator", "if (phase() != Phase.GATHER)", "if (phase() == Phase.STAGE)"),
        JOINERS_HOLD_THE_BASE("joiners hold its base", PlantedBug.DECIDES_BEFORE_JOINER_READY.edits()),
        CHOICE_HAS_A_MAJORITY(
                "is chosen with only",
                List.of(
                        PlantedBug.edit("election/ViewChoice", "!isQuorum(votes.size())", "votes.isEmpty()"),
                        PlantedBug.edit(
                                "election/ViewChoice", "patient = waitedNanos <", "patient = Long.MAX_VALUE <"))),
        ACCEPTED_VIEW_IS_KEPT("ignores an accepted view", PlantedBug.ACCEPTED_IGNORED.edits()),
        MEMBERS_ARE_NOT_FED("is fed, but is a member", PlantedBug.JOINERS_FORWARDS_KEPT.edits()),
        FEEDS_ARE_CONTIGUOUS(
                "the last one ended at", "steady/Feeder", "after(follow.sentUpTo,", "after(follow.acknowledged,"),
        NEW_STREAM_PAUSES_FORWARDS("is fenced while", "following/Outside", "forwards.pause();", ""),
        FORWARDED_BYTES_ADD_UP(
                "bytes are counted", "following/Forwards", "bytes -= pending.poll().length", "pending.poll()"),
        INSTALLS_ADVANCE(
                "is installed over",
                "member/Lifecycle",
                "!disk.hasInstalled(decided) && !election.hasPromised()) {",
                "decided.memberOf(context.self) != null) { install(decided, context.self, Effect.Base.LOG, null);");

        private final String message;
        private final List<SourceEdit> edits;

        Check(String message, String className, String original, String faulty) {
            this(message, List.of(PlantedBug.edit(className, original, faulty)));
        }

        Check(String message, List<SourceEdit> edits) {
            this.message = message;
            this.edits = edits;
        }
    }

    @Tag("slow")
    @Tag("planted")
    @ParameterizedTest
    @EnumSource
    void aPlantedBugTrips(Check check) {
        new PlantedCore(check.edits)
                .assertFinds("broken an invariant.*" + check.message, scenario(check), PlantedBug.NONE);
    }

    private static Scenario scenario(Check check) {
        return switch (check) {
            case DELIVERY_IS_IN_THE_LOG -> Script.CRASH_BEFORE_APPEND;
            case PROMISE_NEVER_FALLS -> Script.CRASHES_AFTER_PROMISES;
            case REPORT_IS_FROZEN, ACCEPTED_VIEW_IS_KEPT -> Script.BLACKOUT_AFTER_VIEW_CHANGE;
            case JOINERS_HOLD_THE_BASE, INSTALLS_ADVANCE -> Burst.CRASHES;
            case ACCEPTANCE_ENDS_LEASES, MEMBERS_ARE_NOT_FED -> Burst.STANDBYS;
            case FEEDS_ARE_CONTIGUOUS, NEW_STREAM_PAUSES_FORWARDS, FORWARDED_BYTES_ADD_UP -> Burst.OBSERVERS;
            default -> Burst.VIEW_CHANGES;
        };
    }
}

package org.lockstep.ensemble.core.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.core.LagOptions;
import org.lockstep.ensemble.core.StandbyReason;
import org.lockstep.fsync.FsyncPolicy;

/** The table of health rules in docs/internals/protocol.md, with the default timeouts. */
class HealthRulesTest {
    private static final long MILLI = 1_000_000;
    private static final EnsembleOptions OPTIONS = EnsembleOptions.of(
                    List.of(1, 2, 3), FsyncPolicy.DURABLE, new UUID(0, 1))
            .withLag(LagOptions.AUTO);

    /** The others have no delays and a round trip of 1 ms, so the lag timeout is 25 ms. */
    private Baseline others = new Baseline(OPTIONS, 0, 0, 0, 0, 0, MILLI);

    private Verdict judge(Consumer<Observation> symptom) {
        Observation voter = new Observation();
        voter.isMember = true;
        voter.baseline = others;
        symptom.accept(voter);
        return HealthRules.judge(voter, OPTIONS.failureTimeoutNanos(), OPTIONS.slowTimeoutNanos());
    }

    private void assertLimit(Verdict verdict, long limitMillis, ObjLongConsumer<Observation> symptom) {
        assertEquals(Verdict.HEALTHY, judge(voter -> symptom.accept(voter, (limitMillis - 1) * MILLI)));
        assertEquals(verdict, judge(voter -> symptom.accept(voter, (limitMillis + 1) * MILLI)));
    }

    private static void stall(Observation voter, long nanos) {
        voter.silenceNanos = nanos;
        voter.slotWaitNanos = nanos;
    }

    @Test
    void aMemberFailsAfterTheConfiguredTimeouts() {
        assertLimit(Verdict.SILENT, 1000, (voter, nanos) -> voter.heartbeatSilenceNanos = nanos);
        assertLimit(Verdict.CUT_LINK, 1000, (voter, nanos) -> voter.cutLinkNanos = nanos);
        assertLimit(Verdict.HOLDS_UP_LOG, 5000, (voter, nanos) -> voter.holdsSlotNanos = nanos);
        assertLimit(Verdict.NOT_SYNCING, 5000, (voter, nanos) -> voter.fsyncStallNanos = nanos);
        assertLimit(Verdict.NOT_APPLYING, 5000, (voter, nanos) -> voter.applyStallNanos = nanos);
    }

    @Test
    void anExitOutranksEarlierDelays() {
        assertEquals(Verdict.EXITED, judge(voter -> {
            voter.harmNanos = 900 * MILLI;
            voter.hasExited = true;
        }));
    }

    @Test
    void theWinnerOfABrokenLinkDoesNotFail() {
        assertEquals(Verdict.HEALTHY, judge(voter -> {
            voter.heartbeatSilenceNanos = 2000 * MILLI;
            voter.cutLinkNanos = 2000 * MILLI;
            voter.winsOwnLink = true;
        }));
    }

    @Test
    void silenceMattersOnlyWhileAWriteWaits() {
        assertLimit(Verdict.STALLED, 25, HealthRulesTest::stall);
        assertEquals(Verdict.HEALTHY, judge(voter -> voter.silenceNanos = 500 * MILLI));
    }

    @Test
    void aMemberMayLagALittle() {
        assertLimit(Verdict.DISTANT, 8, (voter, nanos) -> voter.roundTripNanos = nanos);
        assertLimit(Verdict.HARMFUL, 50, (voter, nanos) -> voter.harmNanos = nanos);
        assertLimit(Verdict.HUNG_DISK, 100, (voter, nanos) -> voter.diskWaitNanos = nanos);
        assertLimit(Verdict.DEAF, 500, (voter, nanos) -> {
            voter.lacksSlot = true;
            voter.unansweredNanos = nanos;
            voter.slotWaitNanos = nanos;
        });
    }

    @Test
    void theRulesThatReportBusyLogDifferentWords() {
        List<Verdict> busy = List.of(Verdict.HUNG_DISK, Verdict.DEAF, Verdict.HARMFUL);

        busy.forEach(verdict -> assertEquals(StandbyReason.BUSY, verdict.standbyReason()));
        assertEquals(
                busy.size(), busy.stream().map(Verdict::logSuffix).distinct().count());
    }

    @Test
    void theLimitsGrowWhenTheOthersAreSlowToo() {
        others = new Baseline(OPTIONS, 0, 10 * MILLI, 40 * MILLI, 60 * MILLI, 100 * MILLI, 2 * MILLI);

        assertLimit(Verdict.STALLED, 320, HealthRulesTest::stall);
        assertLimit(Verdict.DISTANT, 51, (voter, nanos) -> voter.roundTripNanos = nanos);
        assertLimit(Verdict.HARMFUL, 520, (voter, nanos) -> voter.harmNanos = nanos);
    }

    @Test
    void aVoterOutsideTheViewMustAnswerPromptly() {
        assertLimit(Verdict.STALLED, 55, (voter, nanos) -> {
            voter.isMember = false;
            voter.silenceNanos = nanos;
        });
        assertLimit(Verdict.STALLED, 500, (voter, nanos) -> {
            voter.isMember = false;
            voter.unansweredNanos = nanos;
        });
        assertEquals(Verdict.RELAPSED, judge(voter -> {
            voter.isMember = false;
            voter.hasRelapsed = true;
        }));
    }

    @Test
    void aSickStandbyIsBetterOnlyThanADiskThatHasHungForAFailureTimeout() {
        Observation member = new Observation();
        member.baseline = others;
        member.diskWaitNanos = 500 * MILLI;
        member.silenceNanos = 500 * MILLI;
        assertTrue(HealthRules.isWorthReplacing(member, false));
        assertFalse(HealthRules.isWorthReplacing(member, true));
        member.diskWaitNanos = 1001 * MILLI;
        assertTrue(HealthRules.isWorthReplacing(member, true));
    }

    @Test
    void nobodyLagsWithoutABaseline() {
        others = null;

        assertEquals(Verdict.HEALTHY, judge(voter -> stall(voter, 900 * MILLI)));
    }
}

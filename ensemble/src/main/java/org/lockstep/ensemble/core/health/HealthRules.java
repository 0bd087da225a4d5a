package org.lockstep.ensemble.core.health;

import org.jspecify.annotations.NullMarked;

/** The health rules of docs/internals/protocol.md, as pure functions. The first rule that applies gives the verdict. */
@NullMarked
public final class HealthRules {
    /** A member gets this many lag timeouts if only its disk hangs, or if a standby would have to replace it. */
    private static final int PATIENT_TIMEOUTS = 4;

    private HealthRules() {}

    public static Verdict judge(Observation voter, long failureTimeoutNanos, long slowTimeoutNanos) {
        if (voter.hasExited) {
            return Verdict.EXITED; // rule H1
        }
        if (voter.heartbeatSilenceNanos > failureTimeoutNanos && !voter.winsOwnLink) {
            return Verdict.SILENT; // rule H2
        }
        if (voter.deafNanos > failureTimeoutNanos && !voter.winsOwnLink || voter.losesOtherLink) {
            return Verdict.CUT_LINK; // rule H3
        }
        if (voter.holdsSlotNanos > slowTimeoutNanos) {
            return Verdict.HOLDS_UP_LOG; // rule H4
        }
        if (voter.fsyncStallNanos > slowTimeoutNanos) {
            return Verdict.NOT_SYNCING; // rule H5
        }
        if (voter.applyStallNanos > slowTimeoutNanos) {
            return Verdict.NOT_APPLYING; // rule H6
        }
        return judgeLag(voter);
    }

    /** The verdict without the rules for failures. The members exchange it, also about a voter that has failed. */
    public static Verdict judgeLag(Observation voter) {
        Baseline others = voter.baseline;
        if (others == null) {
            return Verdict.HEALTHY;
        }
        if (voter.isMember && stallsWrites(voter, others)) {
            return Verdict.STALLED; // rule H7
        }
        if (voter.roundTripNanos > others.roundTripLimitNanos()) {
            return Verdict.DISTANT; // rule H8
        }
        if (voter.isMember) {
            boolean isBusy = hasHungDisk(voter) || receivesNothing(voter, others) || isHarmful(voter, others);
            return isBusy ? Verdict.BUSY : Verdict.HEALTHY;
        }
        if (voter.hasRelapsed) {
            return Verdict.RELAPSED; // rule H12
        }
        return answersLate(voter, others) ? Verdict.STALLED : Verdict.HEALTHY;
    }

    /** Whether that member is so bad that even a standby, which must join first, is better. */
    public static boolean isWorthReplacing(Observation member) {
        Baseline others = member.baseline;
        return others != null && member.silenceNanos > PATIENT_TIMEOUTS * others.lagTimeoutNanos()
                || hasHungDisk(member);
    }

    private static boolean stallsWrites(Observation member, Baseline others) {
        long timeout = others.lagTimeoutNanos();
        return member.silenceNanos >= timeout
                && (member.isViewWedged || member.slotWaitNanos > 0 && member.slotWaitNanos >= timeout / 2);
    }

    /** Rule H9: the next slot has waited much longer for that member's disk than for the observer's. */
    public static boolean hasHungDisk(Observation member) {
        Baseline others = member.baseline;
        if (others == null) {
            return false;
        }
        long patience = Math.max(PATIENT_TIMEOUTS * others.lagTimeoutNanos(), others.viewChangeNanos());
        if (member.lacksSlot) {
            patience = Math.max(patience, others.options().failureTimeoutNanos());
        }
        return member.diskWaitNanos > patience + member.extraDiskNanos;
    }

    /**
     * Rule H10: that member is heard, but the next slot does not get through to it. This must not wait for a long lag
     * timeout: after a failure timeout, that member would suspect the healthy sender.
     */
    private static boolean receivesNothing(Observation member, Baseline others) {
        long waited = member.slotWaitNanos;
        return member.lacksSlot
                && waited >= others.options().failureTimeoutNanos() / 2
                && member.silenceNanos < waited / 2
                && (member.isReportedBySender || member.unansweredNanos > waited / 2);
    }

    /** Rule H11. It holds for a while, so members that were stalled at different moments agree. */
    private static boolean isHarmful(Observation member, Baseline others) {
        return member.harmNanos >= Baseline.NOTICEABLE_NANOS && member.harmNanos > others.harmLimitNanos();
    }

    /** Rule H13. Behind a long queue a voter is still heard, but too few answers come to measure its round trip. */
    private static boolean answersLate(Observation outsider, Baseline others) {
        return outsider.silenceNanos > others.silenceLimitNanos()
                || outsider.unansweredNanos > others.options().failureTimeoutNanos() / 2;
    }
}

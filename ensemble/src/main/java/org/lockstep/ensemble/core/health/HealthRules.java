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
        if (voter.cutLinkNanos > failureTimeoutNanos && !voter.winsOwnLink) {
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

    private static Verdict judgeLag(Observation voter) {
        Baseline others = voter.baseline;
        if (others == null) {
            return Verdict.HEALTHY;
        }
        if (voter.isMember && stallsWrites(voter, others)) {
            return Verdict.STALLED; // rule H7
        }
        if (voter.roundTripNanos > others.roundTripLimitNanos() && !others.isViewChangeCostly()) {
            return Verdict.DISTANT; // rule H8
        }
        if (hasHungDisk(voter, others)) {
            return Verdict.HUNG_DISK; // rule H9
        }
        if (receivesNothing(voter, others)) {
            return Verdict.DEAF; // rule H10
        }
        if (voter.isMember && voter.harmNanos > others.harmLimitNanos()) {
            return Verdict.HARMFUL; // rule H11
        }
        if (voter.hasRelapsed) {
            return Verdict.RELAPSED; // rule H12
        }
        if (!voter.isMember && answersLate(voter, others)) {
            return Verdict.STALLED; // rule H13
        }
        return Verdict.HEALTHY;
    }

    /**
     * Rule D4: whether that member is so bad that even a standby, which must join first, is better.
     *
     * @param isStandbySick such a standby would have to leave again, so the member gets a whole failure timeout
     */
    public static boolean isWorthReplacing(Observation member, boolean isStandbySick) {
        Baseline others = member.baseline;
        if (others == null) {
            return false;
        }
        if (isStandbySick) {
            return hasHungDisk(member, others)
                    && member.diskWaitNanos > others.options().failureTimeoutNanos();
        }
        return hasHungDisk(member, others) || member.silenceNanos > PATIENT_TIMEOUTS * others.lagTimeoutNanos();
    }

    private static boolean stallsWrites(Observation member, Baseline others) {
        long timeout = Math.max(others.lagTimeoutNanos(), others.viewChangeNanos());
        return member.silenceNanos >= timeout && member.slotWaitNanos >= timeout / 2;
    }

    /** The next slot has waited much longer for that member's disk than for the observer's. */
    private static boolean hasHungDisk(Observation member, Baseline others) {
        long patience = Math.max(PATIENT_TIMEOUTS * others.lagTimeoutNanos(), others.viewChangeNanos());
        return member.diskWaitNanos > patience;
    }

    /**
     * That member is heard, but the next slot does not get through to it. This must not wait for a long lag
     * timeout: after a failure timeout, that member would suspect the healthy sender. A member whose links work
     * is only waiting for its disk, which may be no slower than the others.
     */
    private static boolean receivesNothing(Observation member, Baseline others) {
        long waited = member.slotWaitNanos;
        return member.lacksSlot
                && waited >= others.options().failureTimeoutNanos() / 2
                && member.silenceNanos < waited / 2
                && (member.unansweredNanos > waited / 2 || member.isBlamedBySender);
    }

    /** Behind a long queue a voter is still heard, but too few answers come to measure its round trip. */
    private static boolean answersLate(Observation outsider, Baseline others) {
        return outsider.silenceNanos > others.silenceLimitNanos()
                || outsider.unansweredNanos > others.options().failureTimeoutNanos() / 2;
    }
}

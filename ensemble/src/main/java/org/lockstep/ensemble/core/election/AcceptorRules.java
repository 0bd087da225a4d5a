package org.lockstep.ensemble.core.election;

import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.AcceptorRecord;
import org.lockstep.ensemble.core.Ballot;
import org.lockstep.ensemble.core.Invariants;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.ViewRecord;

/**
 * What a disk may promise and accept. The numbers are those of the rules in protocol.md. {@link Acceptor} does the
 * fsyncs and sends the answers. A <em>live</em> process is a running member of the last view.
 */
@NullMarked
final class AcceptorRules {
    private AcceptorRules() {}

    /** Rule 1: only a disk that the last view lists may promise, because any other may have forgotten its votes. */
    static boolean mayVote(AcceptorRecord record, MemberId self) {
        return record.previous() == null || record.previous().mayVote(self);
    }

    /** Rule 2: every ballot below this one is refused, because the disk has promised it or may have done so. */
    static Ballot lowestAllowed(AcceptorRecord record, MemberId self, boolean isLive) {
        boolean mayHaveForgotten =
                !isLive && record.previous() != null && record.previous().memberOf(self) != null;
        return mayHaveForgotten && record.promised().round() <= Ballot.FIRST_ROUND
                ? Ballot.AFTER_FIRST_ROUND
                : record.promised();
    }

    /** Rule 3: a promise is fsynced before it is sent, unless rule 2 makes a later process refuse its whole round. */
    static boolean mustStorePromise(Ballot ballot, boolean isLive) {
        return !isLive || ballot.round() != Ballot.FIRST_ROUND;
    }

    /**
     * Rule 8: a voter accepts only in the ballot that it has promised. A disk that only the proposed view lists gives
     * no promise, and counts only for the majority of that view.
     */
    static boolean mayAccept(AcceptorRecord record, MemberId self, Ballot ballot, ViewRecord value) {
        boolean isNewcomer = !mayVote(record, self) && value.listsDisk(self.serverId(), self.diskId());
        return ballot.equals(record.promised()) || isNewcomer;
    }

    /** Rules 2 and 4: the promise never falls, and a report that has been sent never changes. */
    static void checkChange(AcceptorRecord record, AcceptorRecord next) {
        Invariants.check(
                next.promised().compareTo(record.promised()) >= 0,
                "the promise falls from %s to %s (rule 2)",
                record.promised(),
                next.promised());
        boolean hasReported = record.report() != null && !record.promised().equals(Ballot.NONE);
        Invariants.check(
                !hasReported || record.report().equals(next.report()),
                "the report changes from %s to %s (rule 4)",
                record.report(),
                next.report());
    }
}

package org.lockstep.ensemble.core.election;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.lockstep.ensemble.core.AppliedSlots;
import org.lockstep.ensemble.core.Ballot;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Progress;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.Report;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.ViewRecord.Origin;
import org.lockstep.ensemble.core.Voter;
import org.lockstep.ensemble.core.context.Context;
import org.lockstep.ensemble.core.election.RestartReports.Candidate;
import org.lockstep.ensemble.core.election.RestartReports.Cut;
import org.lockstep.fsync.FsyncPolicy;

/**
 * A standby's promise in a restart that cuts the log. The only member that answers has given up its log for the
 * standby's state. It runs an earlier release, so it does not report the mark that it had.
 */
class AcceptorTest {
    private static final UUID ENSEMBLE = new UUID(9, 9);
    private static final MemberId STANDBY = server(1);
    private static final MemberId MEMBER = server(2);
    private static final List<Voter> VOTERS = List.of(voter(1), voter(2), voter(3));
    private static final ViewRecord LAST =
            new ViewRecord(2, ENSEMBLE, List.of(MEMBER, server(3)), VOTERS, Origin.SURVIVORS, MEMBER, Trim.nothing(3));
    private static final long FIRST_CUT = Order.of(7, 1);

    private final Context context =
            new Context(STANDBY, EnsembleOptions.of(List.of(1, 2, 3), FsyncPolicy.WRITE_BARRIER, ENSEMBLE));
    private final DiskState disk = new DiskState(STANDBY, Recovered.BLANK);

    @Test
    void aCutThatWasStagedCanBeChosenAgain() {
        disk.staged(cutView(3));

        assertEquals(new Cut(STANDBY, FIRST_CUT, true), cutWithStandbyAt(FIRST_CUT));
    }

    @Test
    void aStandbyThatRestartedBelowTheStagedCutStillOffersIt() {
        disk.staged(cutView(3));

        assertEquals(new Cut(STANDBY, FIRST_CUT, true), cutWithStandbyAt(Order.of(7, 0)));
    }

    @Test
    void aCutOfAnEarlierViewProvesNothing() {
        disk.staged(cutView(2));

        assertNull(cutWithStandbyAt(FIRST_CUT));
    }

    @ParameterizedTest
    @CsvSource({"7, true, true", "8, true, false", "7, false, false"})
    void aRestartedSourceAcceptsOnlyACutThatItCanBegin(long appliedIndex, boolean holdsBase, boolean accepts) {
        MemberId earlier = new MemberId(1, STANDBY.diskId(), 0);
        Trim trim = Trim.upTo(FIRST_CUT, 2);
        ViewRecord cut =
                new ViewRecord(3, ENSEMBLE, List.of(earlier, MEMBER), VOTERS, Origin.RESTART_CUT, earlier, trim);
        if (holdsBase) {
            disk.staged(cut);
        }
        Acceptor acceptor =
                new Acceptor(context, disk, null, LAST, () -> AppliedSlots.at(new Position(2, appliedIndex, 1)));
        Ballot ballot = new Ballot(1, 2, 1);
        acceptor.onPrepare(2, new Message.Prepare(3, ballot, LAST), null);
        for (int i = 0; i < 10; i++) { // until no lease is left
            context.now += context.options.failureTimeoutNanos();
            context.leases.advance(context.now);
        }
        context.out.clear();

        acceptor.onAccept(2, new Message.Accept(3, ballot, cut), null);

        Message answer = ((Effect.Send) context.out.get(context.out.size() - 1)).message();
        assertEquals(accepts ? Message.Accepted.class : Message.Promise.class, answer.getClass());
    }

    private Cut cutWithStandbyAt(long applied) {
        Acceptor acceptor =
                new Acceptor(context, disk, null, LAST, () -> AppliedSlots.at(Position.of(LAST.viewId(), applied)));
        acceptor.onPrepare(1, new Message.Prepare(3, new Ballot(2, 1, 1), LAST), null);
        acceptor.onFlushedAll(context.out.flushToken(), null);
        Message.Promise promise = (Message.Promise) ((Effect.Send) context.out.get(context.out.size() - 1)).message();
        return new RestartReports(
                        LAST,
                        List.of(
                                new Candidate(STANDBY, promise.report(), promise.progress()),
                                new Candidate(MEMBER, Report.withoutBase(LAST.viewId()), Progress.NONE)))
                .furthestCut();
    }

    private static ViewRecord cutView(long viewId) {
        Trim trim = Trim.upTo(FIRST_CUT, 2);
        return new ViewRecord(viewId, ENSEMBLE, List.of(STANDBY, MEMBER), VOTERS, Origin.RESTART_CUT, STANDBY, trim);
    }

    private static MemberId server(int serverId) {
        return new MemberId(serverId, new UUID(serverId, 0), 1);
    }

    private static Voter voter(int serverId) {
        return new Voter(serverId, server(serverId).diskId());
    }
}

package org.lockstep.ensemble.core.member;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.ensemble.core.AcceptorRecord;
import org.lockstep.ensemble.core.Ballot;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.core.Kept;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.ViewRecord.Origin;
import org.lockstep.ensemble.core.Voter;
import org.lockstep.fsync.FsyncPolicy;

/** A frozen member returns while the other servers are deciding a view that ends its log. */
class StagedCutTest {
    private static final UUID ENSEMBLE = new UUID(9, 9);
    private static final MemberId JOINER = server(1);
    private static final MemberId FROZEN = server(2);
    private static final MemberId SOURCE = server(3);
    private static final List<Voter> VOTERS = List.of(voter(JOINER), voter(FROZEN), voter(SOURCE));
    private static final SharedSettings SETTINGS = SharedSettings.of(SharedSettings.LEVEL_MAX, FsyncPolicy.NO_SYNC);
    private static final ViewRecord LAST = new ViewRecord(
            2, ENSEMBLE, List.of(FROZEN, SOURCE), VOTERS, Origin.SURVIVORS, FROZEN, Trim.nothing(3), null, SETTINGS);

    /** It still asks to join, because the member that returns may decide another view and need it. */
    @ParameterizedTest
    @EnumSource(names = {"RESTART_CUT", "RESTART"})
    void aJoinerAppliesNothingBeyondTheCut(Origin origin) {
        Recovered found =
                new Recovered(null, null, null, Kept.ALL, false, Order.NONE, AcceptorRecord.after(LAST), List.of());
        EnsembleOptions options = EnsembleOptions.of(Bench.ids(3), FsyncPolicy.NO_SYNC, ENSEMBLE);
        EnsembleMember joiner = new EnsembleMember(JOINER, options, found);
        joiner.tick(0);
        Trim trim = Trim.upTo(Order.of(7, 1), 2);
        ViewRecord next =
                new ViewRecord(3, ENSEMBLE, List.of(SOURCE, JOINER), VOTERS, origin, SOURCE, trim, null, SETTINGS);
        joiner.message(SOURCE, new Message.Transfer(new Ballot(1, 3, 1), 1, next, null));

        for (int millis = 10; millis < 500; millis += 10) {
            joiner.message(FROZEN, new Message.Status(2, 2, false, false));
            joiner.tick(millis * Bench.MILLI);
            joiner.logDone(new Effect.FlushAll(joiner.effects().flushToken(), false));
        }

        assertFalse(hasSent(joiner, Message.Follow.class));
        assertTrue(hasSent(joiner, Message.JoinRequest.class));
    }

    private static boolean hasSent(EnsembleMember member, Class<? extends Message> type) {
        return member.effects().list().stream()
                .anyMatch(effect -> effect instanceof Effect.Send send && type.isInstance(send.message()));
    }

    private static MemberId server(int serverId) {
        return new MemberId(serverId, new UUID(serverId, 0), 1);
    }

    private static Voter voter(MemberId member) {
        return new Voter(member.serverId(), member.diskId());
    }
}

package org.lockstep.ensemble.core.context;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.Voter;
import org.lockstep.fsync.FsyncPolicy;

/** The voters may have changed in view 2, so server 1 assumes that server 3 holds a lease from the old ones. */
class InheritedLeaseTest {
    private static final long MILLI = 1_000_000;
    private static final UUID ENSEMBLE = new UUID(9, 9);
    private static final List<MemberId> SERVERS =
            Stream.of(1, 2, 3).map(id -> new MemberId(id, new UUID(id, 1), 1)).toList();
    private static final MemberId HOLDER = SERVERS.get(2);
    private static final Message.Lease RETURN = new Message.Lease(0, 0, 0);

    private final Context context =
            new Context(SERVERS.get(0), EnsembleOptions.of(List.of(1, 2, 3), FsyncPolicy.DURABLE, ENSEMBLE));

    static List<Message.Lease> messagesThatShortenALease() {
        return List.of(RETURN, new Message.Lease(MILLI, 0, 0, MILLI));
    }

    /** The message may be late, and the old voters may have granted another lease since. */
    @ParameterizedTest
    @MethodSource("messagesThatShortenALease")
    void anOutdatedMemberCannotShortenIt(Message.Lease message) {
        assertTrue(isBoundAfter(message, 1));
    }

    @Test
    void aMemberThatKnowsTheVotersCanReturnIt() {
        assertFalse(isBoundAfter(RETURN, 2));
    }

    private boolean isBoundAfter(Message.Lease message, long holdersViewId) {
        ViewRecord decided = view(2, SERVERS);
        context.leases.advance(context.now);
        context.leases.followVote(decided, true, null, null);
        context.peers.heard(HOLDER);
        context.peers.livesIn(HOLDER.serverId(), holdersViewId, false);

        context.leases.onLease(HOLDER, message);
        context.now += 10 * MILLI;
        context.leases.advance(context.now);

        return context.leases.bind(decided, view(3, SERVERS.subList(0, 2)));
    }

    private static ViewRecord view(long viewId, List<MemberId> members) {
        List<Voter> voters = SERVERS.stream()
                .map(server -> new Voter(server.serverId(), server.diskId()))
                .toList();
        return new ViewRecord(
                viewId, ENSEMBLE, members, voters, ViewRecord.Origin.SURVIVORS, members.get(0), Trim.nothing(3));
    }
}

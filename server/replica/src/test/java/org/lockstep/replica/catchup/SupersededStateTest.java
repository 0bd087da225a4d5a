package org.lockstep.replica.catchup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.replica.catchup.SupersededState.reasonToKeep;

import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.Voter;

/** Server 3 asks, and the newest view is 5. */
class SupersededStateTest {
    private static final Position RUNS = Position.beginOf(5);
    private static final Position OWN = new Position(4, 100, 0);
    private static final Position OFFERED = new Position(5, 10, 0);

    private static ViewRecord view(int voterCount, int... memberIds) {
        List<MemberId> members = IntStream.of(memberIds)
                .mapToObj(id -> new MemberId(id, new UUID(id, 1), 1))
                .toList();
        List<Voter> voters = IntStream.rangeClosed(1, voterCount)
                .mapToObj(id -> new Voter(id, new UUID(id, 1)))
                .toList();
        return new ViewRecord(
                5, new UUID(7, 7), members, voters, ViewRecord.Origin.SURVIVORS, members.get(0), Trim.nothing(3));
    }

    /** While every member is heard. */
    private static boolean mayDelete(ViewRecord view, int selfId, Position evidence, Position own, Position offered) {
        List<MemberId> heard = view == null ? List.of() : view.members();
        return reasonToKeep(view, selfId, heard, evidence, own, offered).isEmpty();
    }

    @Test
    void itStaysIfAMemberHasRestartedSinceTheOffer() {
        ViewRecord view = view(3, 1, 2);
        List<MemberId> heard = List.of(view.members().get(0), new MemberId(2, new UUID(2, 1), 2));

        assertEquals(
                Optional.of("unless a majority of the others runs"), reasonToKeep(view, 3, heard, RUNS, OWN, OFFERED));
    }

    @Test
    void anObserverOfASoleVoterIsNotToldToWaitForAMajority() {
        ViewRecord view = view(1, 1);

        assertEquals(
                Optional.of("because only one other voter has the data"),
                reasonToKeep(view, 3, view.members(), RUNS, OWN, OFFERED));
    }

    @Test
    void aMajorityWithANewerStateSupersedesIt() {
        assertTrue(mayDelete(view(3, 1, 2), 3, RUNS, OWN, OFFERED));
        assertTrue(mayDelete(view(3, 1, 2), 3, RUNS, OWN, new Position(4, 200, 0)), "the view is idle");
        assertTrue(mayDelete(view(5, 1, 2, 4), 3, RUNS, OWN, OFFERED));
    }

    @Test
    void itStaysUnlessAMajorityOfOthersRuns() {
        assertFalse(mayDelete(null, 3, RUNS, OWN, OFFERED));
        assertFalse(mayDelete(view(3, 1, 2, 3), 3, RUNS, OWN, OFFERED), "it is a member");
        assertFalse(mayDelete(view(1, 1), 3, RUNS, OWN, OFFERED), "an observer has the only second copy");
        assertFalse(mayDelete(view(3, 1, 2), 3, Position.START, OWN, OFFERED), "a member is down");
    }

    @Test
    void itStaysUnlessTheOfferIsNewerAndFromAKnownView() {
        assertFalse(mayDelete(view(3, 1, 2), 3, RUNS, OWN, new Position(4, 50, 0)));
        assertFalse(mayDelete(view(3, 1, 2), 3, RUNS, OWN, new Position(6, 10, 0)));
        assertFalse(mayDelete(view(3, 1, 2), 3, RUNS, new Position(5, 20, 0), OFFERED));
    }
}

package org.lockstep.ensemble.core.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.Ballot;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.core.Input;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.Voter;
import org.lockstep.ensemble.core.context.Context;
import org.lockstep.ensemble.core.election.ViewChoice;
import org.lockstep.fsync.FsyncPolicy;

/** Answers that come too late, too early, or from an earlier attempt. Random runs meet these moments too seldom. */
class LateAnswersTest {
    private static final int MILLIS_MAX = 10_000;

    private final List<Message> seen = new ArrayList<>();

    private static ViewRecord view(long viewId, int members) {
        List<MemberId> all = Bench.ids(members).stream().map(id -> new MemberId(id, new UUID(id, 0), 1)).toList();
        List<Voter> voters = Bench.ids(3).stream().map(id -> new Voter(id, new UUID(id, 0))).toList();
        return new ViewRecord(viewId, new UUID(9, 9), all, voters, ViewRecord.Origin.SURVIVORS, all.get(0), Trim.nothing(3));
    }

    /** Only the value of the highest ballot can be decided already. */
    @Test
    void ofTwoAcceptedValuesThatOfTheHigherBallotIsProposedAgain() {
        MemberId self = new MemberId(3, new UUID(3, 0), 1);
        Context context = new Context(self, EnsembleOptions.of(Bench.ids(3), FsyncPolicy.DURABLE, new UUID(9, 9)));
        ViewRecord older = view(2, 3);
        ViewRecord newer = view(2, 2);
        Ballot ballot = new Ballot(7, 3, 1);
        List<ViewChoice.Vote> votes = List.of(
                new ViewChoice.Vote(older.members().get(0), new Message.Promise(2, ballot, null, new Ballot(4, 1, 1), older)),
                new ViewChoice.Vote(older.members().get(1), new Message.Promise(2, ballot, null, new Ballot(5, 2, 1), newer)));
        ViewChoice choice = new ViewChoice(context, view(1, 3), null, null, () -> false);

        assertEquals(newer, choice.choose(votes, 0, 0).value());
        assertEquals(newer, choice.choose(List.of(votes.get(1), votes.get(0)), 0, 0).value());
    }

    /** What the joiner holds then is the base of another value. */
    @Test
    void aJoinerThatWasReadyForAnEarlierAttemptIsNotReadyForTheNext() {
        Bench bench = new Bench(5);
        bench.run(1000);
        bench.silence(3);
        bench.silence(4);
        bench.run(3000);
        bench.replace(3);
        bench.replace(4);
        List<Message.JoinReady> said = new ArrayList<>();
        bench.lostFrom = (from, message) -> {
            if (message instanceof Message.Accept accept && accept.value().members().size() == 4) {
                seen.add(message);
            } else if (message instanceof Message.JoinReady ready && from.serverId() == 5) {
                said.add(ready);
            }
            return message instanceof Message.JoinReady ready && (from.serverId() == 4 || ready.attempt() > 1);
        };
        for (int millis = 0; said.stream().noneMatch(ready -> ready.attempt() == 2); millis += 10) {
            assertTrue(millis < MILLIS_MAX, "there was no second attempt");
            bench.run(10);
        }
        Message.JoinReady late = said.get(0);
        assertEquals(1, late.attempt());
        bench.members.get(late.ballot().serverId() - 1).message(bench.members.get(4).self(), late);
        bench.run(50);
        assertEquals(List.of(), seen);

        bench.lostFrom = (from, message) -> message instanceof Message.JoinReady && from.serverId() == 4;
        bench.run(5000);
        assertEquals(4, bench.members.get(0).status().view().members().size());
    }

    /** A promise says what is on the medium, whichever of the rivals it is for. */
    @Test
    void aSecondPrepareWaitsForTheFlushThatTheFirstHasAskedFor() {
        Bench bench = new Bench(3);
        bench.run(1000);
        bench.stuck = 1;
        EnsembleMember voter = bench.members.get(1);
        bench.lostFrom = (from, message) -> {
            if (from.equals(voter.self()) && message instanceof Message.Promise) {
                seen.add(message);
            }
            return message instanceof Message.Prepare;
        };
        MemberId rival = bench.members.get(2).self();
        for (long round = 1; round <= 3; round++) {
            voter.message(rival, new Message.Prepare(2, new Ballot(round, 3, 1), voter.status().view()));
            bench.run(10);
        }
        assertEquals(List.of(), seen);

        for (long token = 1; token <= 3; token++) {
            voter.logDone(new Effect.FlushAll(token, false)); // it has asked for one more when the first view was formed
        }
        bench.run(10);
        assertEquals(new Ballot(3, 3, 1), ((Message.Promise) seen.get(0)).ballot());
    }

    /** What the members of a view have said is about their slots in it; in the next one each is asked again. */
    @Test
    void aNewFeederAsksTheMembersOfANewViewAnew() {
        EnsembleOptions options = EnsembleOptions.of(Bench.ids(3), FsyncPolicy.DURABLE, new UUID(9, 9)).withObservers(List.of(4));
        Bench bench = new Bench(options, 4);
        bench.run(2000);
        int feeder = bench.members.get(3).standing().feederId();
        int first = feeder % 3 + 1;
        int second = first % 3 + 1;
        bench.lostFrom = (from, message) -> {
            if (message instanceof Message.Fenced) {
                seen.add(message);
            }
            return message instanceof Message.ForwardsClosed && from.serverId() == second;
        };
        bench.connect(feeder - 1, 3);
        bench.run(100);
        bench.members.get(0).handle(new Input.PlanViewChange());
        for (int millis = 0; bench.members.get(feeder - 1).status().view().viewId() == 1; millis += 1) {
            assertTrue(millis < MILLIS_MAX, "there was no second view");
            bench.tick(1);
            bench.hop();
        }
        bench.lostFrom = (from, message) -> {
            if (message instanceof Message.Fenced) {
                seen.add(message);
            }
            return message instanceof Message.ForwardsClosed && from.serverId() == first;
        };
        bench.run(300);
        assertEquals(List.of(), seen);

        bench.lostFrom = (from, message) -> false;
        bench.submit(3, 1);
        bench.run(300);
        assertFalse(bench.values(0).isEmpty());
    }
}

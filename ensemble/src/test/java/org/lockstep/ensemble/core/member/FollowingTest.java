package org.lockstep.ensemble.core.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.core.Input;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.MemberStatus;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.Role;
import org.lockstep.ensemble.core.Standing;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.WaitReason;
import org.lockstep.fsync.FsyncPolicy;

/** Learners and observers: what they receive, and what observers forward. Server 4, index 3, observes. */
class FollowingTest {
    private static final int OBSERVER = 3;

    private static Bench withObserver() {
        EnsembleOptions options = EnsembleOptions.of(Bench.ids(3), FsyncPolicy.DURABLE, new UUID(9, 9)).withObservers(List.of(4));
        Bench bench = new Bench(options, 4);
        bench.run(2000);
        assertTrue(bench.members.get(OBSERVER).status().serves(), "the observer does not serve");
        return bench;
    }

    private static List<Integer> upTo(int count) {
        return IntStream.rangeClosed(1, count).boxed().toList();
    }

    @Test
    void anObserverIsInNoViewAndReceivesEverything() {
        Bench bench = withObserver();
        upTo(20).forEach(value -> bench.submit(value % 3, value));
        bench.settle();

        assertNull(bench.members.get(OBSERVER).status().view());
        assertEquals(3, bench.members.get(0).status().view().members().size());
        assertEquals(20, bench.values(0).size());
        assertEquals(bench.values(0), bench.values(OBSERVER));
        assertEquals(List.of(), bench.own.get(OBSERVER));
    }

    @Test
    void whatAnObserverSubmitsIsOrderedAndIsItsOwn() {
        Bench bench = withObserver();
        upTo(10).forEach(value -> bench.submit(OBSERVER, value));
        bench.settle();

        assertEquals(upTo(10), bench.values(1));
        assertEquals(upTo(10), bench.own.get(OBSERVER));
        for (int member = 0; member < 3; member++) {
            assertEquals(List.of(), bench.own.get(member), "what is forwarded is no request of member " + member);
        }
    }

    @Test
    void anObserverThatStopsDelaysNoWrite() {
        Bench bench = withObserver();
        bench.silence(OBSERVER);
        for (int value : upTo(100)) {
            assertTrue(bench.members.get(0).mayTakeMore(), "no room for " + value);
            bench.submit(0, value);
            bench.settle();
        }

        assertEquals(upTo(100), bench.values(0));
    }

    /** Its writes include the reports that keep its clients' sessions alive, so they cannot wait for another failure timeout. */
    @Test
    void anObserverThatItsFeederForgotDuringAPauseWritesAgainAtOnce() {
        Bench bench = withObserver();
        int feeder = feeder(bench);
        bench.silence(OBSERVER);
        bench.run(5000);
        assertNull(bench.members.get(feeder).neededByFollowers(), "the feeder has not forgotten the observer");

        bench.wake(OBSERVER);
        bench.run(50);
        bench.submit(OBSERVER, 1);
        bench.run(50);

        assertEquals(upTo(1), bench.values(0));
        assertEquals(upTo(1), bench.own.get(OBSERVER));
    }

    @Test
    void aFollowerFarBehindIsFedInLargeReadsAndSmallMessages() {
        Bench bench = withObserver();
        bench.silence(OBSERVER);
        for (int value : upTo(120)) {
            bench.submit(0, value, 100_000);
            bench.run(100);
        }
        List<Integer> slotsPerFeed = new ArrayList<>();
        bench.lost = message -> message instanceof Message.Feed feed && !slotsPerFeed.add(feed.slots().size());
        bench.effects.clear();
        bench.wake(OBSERVER);
        bench.run(6000);

        assertEquals(upTo(120), bench.values(OBSERVER));
        assertEquals(3, Collections.max(slotsPerFeed));
        assertTrue(bench.effects.stream().anyMatch(effect -> effect instanceof Effect.ReadLog read && read.bytesMax() > 1 << 20));
    }

    @Test
    void aForwardSurvivesItsFeederAndIsDoneOnce() {
        for (boolean ordered : new boolean[] {true, false}) {
            Bench bench = withObserver();
            int feeder = feeder(bench);
            bench.submit(OBSERVER, 1);
            bench.settle();
            // The second is ordered and the observer does not hear of it, or the feeder dies with it.
            bench.lost = message -> message instanceof Message.Feed;
            bench.submit(OBSERVER, 2);
            if (ordered) {
                bench.settle();
            }
            bench.silence(feeder);
            bench.lost = message -> false;
            bench.submit(OBSERVER, 3);
            bench.run(6000);

            assertEquals(upTo(3), bench.values((feeder + 1) % 3));
            assertEquals(upTo(3), bench.values(OBSERVER));
            assertEquals(upTo(3), bench.own.get(OBSERVER));
        }
    }

    private static int feeder(Bench bench) {
        for (int member = 0; member < 3; member++) {
            if (bench.members.get(member).neededByFollowers() != null) {
                return member;
            }
        }
        throw new AssertionError("nobody feeds the observer");
    }

    @Test
    void aBrokenConnectionLosesNoForward() {
        Bench bench = withObserver();
        int feeder = feeder(bench);
        bench.lost = message -> message instanceof Message.Forward || message instanceof Message.Feed;
        bench.submit(OBSERVER, 1);
        bench.submit(OBSERVER, 2);
        bench.settle();
        assertEquals(List.of(), bench.values(0));
        bench.lost = message -> false;
        bench.connect(feeder, OBSERVER);
        bench.settle();

        assertEquals(upTo(2), bench.values(0));
        assertEquals(upTo(2), bench.own.get(OBSERVER));
    }

    @Test
    void whoHasGivenUpItsFeederForwardsNothingThroughItWhenItComesBack() {
        Bench bench = withObserver();
        int feeder = feeder(bench);
        bench.lost = message -> message instanceof Message.Forward || message instanceof Message.Feed
                || message instanceof Message.Status;
        bench.submit(OBSERVER, 1);
        while (bench.members.get(OBSERVER).standing().feederId() >= 0) {
            bench.run(10);
        }
        assertTrue(bench.members.get(OBSERVER).status().serves(), "for a while it is hoped that it is near still");
        bench.lost = message -> false;
        bench.connect(feeder, OBSERVER);
        bench.submit(OBSERVER, 2);
        bench.run(3000);

        assertEquals(upTo(2), bench.values(0));
        assertEquals(upTo(2), bench.own.get(OBSERVER));
    }

    @Test
    void nothingIsForwardedBeforeEveryMemberHasClosedEarlierStreams() {
        Bench bench = withObserver();
        int feeder = feeder(bench);
        bench.lost = message -> message instanceof Message.ForwardsClosed;
        bench.connect(feeder, OBSERVER);
        bench.submit(OBSERVER, 1);
        bench.run(300);
        assertEquals(List.of(), bench.values(0));
        bench.lost = message -> false;
        bench.run(300);

        assertEquals(upTo(1), bench.values(0));
    }

    @Test
    void aForwardThatIsInASlotAlreadyIsNotSentAgain() {
        Bench bench = withObserver();
        int feeder = feeder(bench);
        bench.lost = message -> message instanceof Message.RowUpdate;
        bench.submit(OBSERVER, 1);
        bench.settle();
        bench.connect(feeder, OBSERVER);
        bench.settle();
        assertEquals(List.of(), bench.values(feeder), "it is in a slot, and not stable");
        bench.lost = message -> false;
        bench.run(500);

        assertEquals(upTo(1), bench.values(feeder));
        assertEquals(upTo(1), bench.own.get(OBSERVER));
    }

    @Test
    void whatAFollowerMissesItAsksForAgain() {
        Bench bench = withObserver();
        bench.submit(0, 1);
        bench.lost = message -> message instanceof Message.Feed;
        bench.submit(0, 2);
        bench.settle();
        bench.lost = message -> false;
        bench.submit(0, 3);
        bench.settle();

        assertEquals(upTo(3), bench.values(OBSERVER));
    }

    @Test
    void aFollowersWindowBoundsWhatIsUnderWayToIt() {
        Bench bench = withObserver();
        bench.lost = message -> message instanceof Message.FeedAck;
        for (int i = 0; i < 10; i++) {
            bench.members.get(0).submit(new byte[1 << 20]);
            bench.run(10);
        }
        assertEquals(10, bench.values(0).size());
        assertTrue(bench.values(OBSERVER).size() <= 5, "of 10 MiB came " + bench.values(OBSERVER).size());
        bench.lost = message -> false;
        bench.run(300);

        assertEquals(10, bench.values(OBSERVER).size());
    }

    @Test
    void whoIsBehindTheLogCopiesTheState() {
        Bench bench = withObserver();
        upTo(5).forEach(value -> bench.submit(0, value));
        bench.settle();
        bench.silence(OBSERVER);
        bench.run(8000);
        upTo(5).forEach(value -> bench.submit(0, 5 + value));
        bench.settle();
        bench.logsAreShort = true;
        bench.replace(OBSERVER);
        bench.run(3000);

        assertTrue(bench.effects.stream().anyMatch(effect -> effect instanceof Effect.FetchState));
        bench.submit(1, 11);
        bench.settle();
        assertEquals(upTo(11), bench.values(OBSERVER));
    }

    @Test
    void aReplacedServerLearnsAndIsAdmitted() {
        Bench bench = new Bench(3);
        bench.run(1000);
        bench.silence(2);
        bench.submit(0, 1);
        bench.run(3000);
        bench.submit(1, 2);
        bench.settle();
        bench.replace(2);
        bench.run(5000);

        ViewRecord view = bench.members.get(2).status().view();
        assertNotNull(view, "the learner was not admitted");
        assertEquals(3, view.members().size());
        assertEquals(upTo(2), bench.values(2), "what the learner followed");
        bench.submit(2, 3);
        bench.settle();
        assertEquals(upTo(3), bench.values(0));
    }

    @Test
    void aLearnerWhoseDiskIsStuckDoesNotStopTheView() {
        Bench bench = new Bench(3);
        bench.run(1000);
        bench.silence(2);
        bench.run(3000);
        bench.replace(2);
        bench.stuck = 2;
        bench.submit(0, 1);
        ViewRecord before = bench.members.get(0).status().view();
        for (int i = 0; i < 1000; i++) {
            bench.run(10);
            assertTrue(bench.members.get(0).mayTakeMore() && bench.members.get(1).mayTakeMore(), "the view stands still");
        }

        assertEquals(before, bench.members.get(0).status().view());
        assertEquals(upTo(1), bench.values(2), "it has followed, and only its disk keeps it out");
    }

    @Test
    void anObserverServesNobodyBeforeItHasCaughtUpOrWhenItIsAlone() {
        EnsembleOptions options = EnsembleOptions.of(Bench.ids(3), FsyncPolicy.DURABLE, new UUID(9, 9)).withObservers(List.of(4));
        Bench bench = new Bench(options, 4);
        assertFalse(bench.members.get(OBSERVER).mayTakeMore());
        assertThrows(IllegalStateException.class, () -> bench.members.get(OBSERVER).submit(new byte[1]));
        bench.run(2000);
        assertEquals(Role.OBSERVER, bench.members.get(OBSERVER).status().role());
        assertEquals(1, bench.roles().stream().filter(Role.OBSERVER::equals).count());
        for (int member = 0; member < 3; member++) {
            bench.silence(member);
        }
        bench.run(4000);

        assertEquals(new Role.Waiting(WaitReason.NO_MAJORITY), bench.members.get(OBSERVER).status().role());
    }

    @Test
    void anObserverThatRestartsInTheMidstOfAViewLearnsWhoIsInIt() {
        Bench bench = withObserver();
        bench.submit(0, 1);
        bench.settle();
        ViewRecord view = bench.members.get(0).status().view();
        bench.silence(OBSERVER);
        bench.run(5000);
        bench.restart(OBSERVER);
        bench.run(2000);

        assertEquals(view, bench.members.get(0).status().view(), "an observer that goes and comes changes no view");
        int known = bench.effects.indexOf(new Effect.StandsIn(view));
        assertTrue(known >= 0, "it does not know who is in the view");
        bench.effects.subList(0, known).clear();
        assertTrue(bench.roles().contains(Role.OBSERVER), "it serves before it knows who is in the view");
        bench.submit(OBSERVER, 2);
        bench.settle();
        assertEquals(upTo(2), bench.values(OBSERVER));
    }

    private static void assertStanding(EnsembleMember member, List<Integer> suspected, List<Integer> learners, List<Integer> observers,
            int feederId) {
        Standing standing = member.standing();
        assertEquals(new Standing(suspected, learners, observers, feederId, Map.of(), false, standing.contacts()), standing);
    }

    @Test
    void theStatusIsTheSameObjectUntilItChanges() {
        Bench bench = withObserver();
        EnsembleMember member = bench.members.get(0);
        MemberStatus before = member.status();
        member.submit(new byte[] {1});
        bench.run(100);
        assertSame(before, member.status());

        member.handle(new Input.PlanViewChange());
        bench.run(1000);
        assertEquals(before.view().viewId() + 1, member.status().view().viewId());
    }

    @Test
    void membersTellWhoIsMissingAndObserversWhomTheyFollow() {
        Bench bench = withObserver();
        assertStanding(bench.members.get(0), List.of(), List.of(), List.of(4), -1);
        assertStanding(bench.members.get(OBSERVER), List.of(), List.of(), List.of(), feeder(bench) + 1);
        bench.silence(OBSERVER);
        bench.silence(2);
        bench.lost = message -> message instanceof Message.Prepare; // no view follows
        bench.run(1500);
        assertStanding(bench.members.get(1), List.of(3), List.of(), List.of(), -1);
        bench.lost = message -> false;
        bench.run(3000);
        bench.lost = message -> message instanceof Message.JoinRequest; // and nobody is admitted
        bench.replace(2);
        bench.run(1000);
        ViewRecord next = bench.members.get(0).status().view();
        assertEquals(2, next.members().size());
        assertEquals(List.of(3), bench.members.get(0).standing().learners());
    }

    @Test
    void anObserverThatLooksForAFeederIsNotCountedAsServing() {
        Bench bench = withObserver();
        bench.lost = message -> message instanceof Message.Feed;
        bench.run(3000);
        assertEquals(List.of(), bench.members.get(0).standing().observers());
        bench.lost = message -> false;
        bench.run(1000);
        assertEquals(List.of(4), bench.members.get(0).standing().observers());
    }

    @Test
    void aServerOfIdZeroIsFollowedAsAnyOther() {
        EnsembleMember learner = new EnsembleMember(new MemberId(2, new UUID(2, 0), 1),
                EnsembleOptions.of(List.of(0, 1, 2), FsyncPolicy.DURABLE, new UUID(9, 9)), Recovered.BLANK);
        learner.tick(Bench.MILLI);
        learner.message(new MemberId(0, new UUID(1, 0), 1), new Message.Status(7, 7, false, false));
        learner.tick(2 * Bench.MILLI);

        Effect follow = new Effect.Send(0, new Message.Follow(1, Position.START), 0);
        assertTrue(learner.effects().list().contains(follow), learner.effects().list().toString());
    }

    @Test
    void aVoterIsNoObserver() {
        assertThrows(IllegalArgumentException.class, () -> EnsembleOptions.of(Bench.ids(3), FsyncPolicy.DURABLE, new UUID(9, 9))
                .withObservers(List.of(3)));
    }
}

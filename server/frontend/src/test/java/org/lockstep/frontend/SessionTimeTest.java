package org.lockstep.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.frontend.FrontendRig.Server;
import org.lockstep.state.SessionEndStep;
import org.lockstep.state.StateOptions;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.sessions.SessionOwner;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

/** Whose time runs, who counts it, and who is not expired: fail-over, pauses, servers that slept or were cut off. */
class SessionTimeTest {
    private static final int EPHEMERAL = 1;
    private static final int TIMEOUT_MILLIS = RawClient.TIMEOUT_MILLIS;
    private static final int TICK_MILLIS = 100;
    private FrontendRig rig;
    private Server one;
    private Server two;
    private Server three;

    @BeforeEach
    void start() throws Exception {
        rig = new FrontendRig(3);
        one = rig.server(1);
        two = rig.server(2);
        three = rig.server(3);
        rig.beginView();
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    private boolean lives(long sessionId) {
        AtomicInteger count = new AtomicInteger();
        rig.everywhere(state -> count.addAndGet(state.hasSession(sessionId) ? 1 : 0));
        return count.get() > 0;
    }

    /** A session at server one whose client has gone away. */
    private RawClient abandoned() throws Exception {
        int others = rig.on(() -> one.frontend.connectionCount());
        RawClient client = one.connect();
        assertEquals(ErrorCode.OK, client.create("/e", EPHEMERAL));
        client.close();
        FrontendRig.await(() -> rig.on(() -> one.frontend.connectionCount()) == others);
        return client;
    }

    private Server guardianOf(long sessionId) {
        List<Server> found = new ArrayList<>();
        rig.run(() -> {
            for (Server server : rig.servers) {
                server.frontend.sessions().forEachExpiry((id, at) -> {
                    if (id == sessionId) {
                        found.add(server);
                    }
                });
            }
        });
        assertEquals(1, found.size(), "guardians of the session");
        return found.get(0);
    }

    @Test
    void onlyTheOwnerExpiresAndTheEphemeralsGoWithTheSession() throws Exception {
        RawClient client = abandoned();
        rig.advance(TIMEOUT_MILLIS);
        assertTrue(lives(client.sessionId));
        rig.advance(2 * TICK_MILLIS);
        assertFalse(lives(client.sessionId));
        rig.everywhere(state -> assertEquals(0, state.ephemeralCount()));
        assertEquals(1, one.expiredCount());
        assertEquals(0, two.expiredCount() + three.expiredCount());
        assertEquals(0, one.guardedCount());
    }

    /** It was asked for from outside the view, and its server, a member by now, waits for nothing of that time. */
    @Test
    void aSessionThatNobodyWaitsForExpiresToo() {
        long sessionId = 1L << 56 | 77;
        byte[] body = rig.on(() -> new SessionOwner(1, one.self().incarnation())
                .writeTo(new JuteWriter().writeInt(TIMEOUT_MILLIS)).toByteArray());
        rig.run(() -> two.submit(reply -> {}, OpCode.CREATE_SESSION, sessionId, 0, 0, Identities.NONE.encoded(), body, 0,
                body.length));
        rig.advance(TIMEOUT_MILLIS);
        assertEquals(one, guardianOf(sessionId));
        rig.advance(2 * TICK_MILLIS);
        assertFalse(lives(sessionId));
    }

    @Test
    void whoIsHeardOfLives() throws Exception {
        try (RawClient client = one.connect()) {
            for (int i = 0; i < 5; i++) {
                rig.advance(TIMEOUT_MILLIS - TICK_MILLIS);
                assertEquals(ErrorCode.OK, client.ping());
            }
            rig.advance(TIMEOUT_MILLIS + 2 * TICK_MILLIS);
            assertTrue(client.isClosedWithoutAWord());
            assertFalse(lives(client.sessionId));
        }
    }

    /** Its pings may still be in the socket when reading resumes. */
    @Test
    void aClientThatWasNotReadGetsAFullTimeoutAfterwards() throws Exception {
        try (RawClient client = one.connect()) {
            one.full(true);
            assertEquals(ErrorCode.OK, client.create("/e", EPHEMERAL));
            rig.advance(TIMEOUT_MILLIS - TICK_MILLIS);
            one.full(false);

            rig.advance(TIMEOUT_MILLIS - TICK_MILLIS);
            assertTrue(lives(client.sessionId));
            rig.advance(4 * TICK_MILLIS);
            assertFalse(lives(client.sessionId));
        }
    }

    @Test
    void aMoveThatComesBeforeTheExpiryInTheOrderWins() throws Exception {
        RawClient client = abandoned();
        one.hold();
        rig.advance(TIMEOUT_MILLIS + 2 * TICK_MILLIS);
        one.awaitHeld(1);
        try (RawClient after = two.resume(client).welcomed()) {
            one.release();
            rig.advance(TICK_MILLIS);
            assertTrue(lives(client.sessionId));
            assertEquals(ErrorCode.OK, after.exists("/e"));
            assertEquals(0, one.expiredCount());
        }
    }

    @Test
    void anExpiryThatTheMoveOvertookIsRefused() throws Exception {
        RawClient client = abandoned();
        rig.run(() -> one.frontend.sessions().expire(client.sessionId, 0, "a test", reply -> {}));
        one.hold();
        rig.everywhere(state -> assertFalse(state.hasSession(client.sessionId)));
        one.release();
        RawClient other = abandoned();
        one.hold();
        rig.run(() -> one.frontend.sessions().expire(other.sessionId, 0, "a test", reply -> {}));
        try (RawClient after = two.resume(other).welcomed()) {
            one.release();
            assertTrue(lives(other.sessionId));
            assertEquals(1, one.expiredCount(), "the first one only");
            assertEquals(ErrorCode.OK, after.exists("/e"));
        }
    }

    @Test
    void aMoveThatComesBehindTheExpiryIsTold() throws Exception {
        RawClient client = abandoned();
        two.hold();
        try (RawClient late = two.resume(client)) {
            two.awaitHeld(1);
            rig.run(() -> one.frontend.sessions().expire(client.sessionId, 0, "a test", reply -> {}));
            two.release();
            assertEquals(0, late.welcomed().timeoutMillis);
            assertFalse(lives(client.sessionId));
            assertEquals(0, two.guardedCount());
        }
    }

    @Test
    void aClientLearnsOfItsExpiryOnlyWhenItsEphemeralsAreGone() throws Exception {
        rig.run(() -> rig.servers.forEach(server -> server.state.useOptions(6, StateOptions.DEFAULTS)));
        RawClient client = abandoned();
        byte[] step = SessionEndStep.encode(true, List.of());
        rig.run(() -> one.submit(reply -> {}, OpCode.DELETE_EPHEMERALS, client.sessionId, 0, 0, Identities.NONE.encoded(), step, 0,
                step.length));
        try (RawClient early = two.resume(client)) {
            assertTrue(early.isClosedWithoutAWord());
        }
        rig.run(() -> one.frontend.endSession(client.sessionId));
        try (RawClient late = two.resume(client).welcomed()) {
            assertEquals(0, late.timeoutMillis);
            rig.everywhere(state -> assertEquals(0, state.ephemeralCount()));
        }
    }

    @Test
    void twoServersThatExpireTheSameSessionEndItOnce() throws Exception {
        RawClient client = abandoned();
        long zxid = rig.on(() -> one.state.lastZxid());
        rig.run(() -> {
            one.frontend.sessions().expire(client.sessionId, 0, "a test", reply -> {});
            two.frontend.sessions().expire(client.sessionId, 0, "a test", reply -> {});
        });
        FrontendRig.await(() -> rig.on(() -> three.state.lastZxid()) == zxid + 2);
        assertFalse(lives(client.sessionId));
        assertEquals(1, one.expiredCount() + two.expiredCount());
    }

    // ---- changes of view

    @Test
    void aChangeOfViewIsOnlyAPauseForClientsOfItsMembers() throws Exception {
        try (RawClient client = two.connect()) {
            assertEquals(ErrorCode.OK, client.create("/a", 0));
            rig.advance(TIMEOUT_MILLIS / 2);
            one.exclude();
            rig.beginView(two, three);
            assertEquals(ErrorCode.OK, client.create("/b", 0));
            rig.beginView(two, three, one);
            assertEquals(ErrorCode.OK, client.create("/c", 0));
            assertEquals(1, two.guardedCount());
            rig.everywhere(state -> assertEquals(0, state.attach(client.sessionId)));
        }
    }

    @Test
    void orphansGetAFullTimeoutFromTheNewViewOnAndExpireOnce() throws Exception {
        RawClient client = abandoned();
        rig.advance(TIMEOUT_MILLIS - TICK_MILLIS);
        one.exclude();
        rig.beginView(two, three);
        rig.advance(TIMEOUT_MILLIS);
        assertTrue(lives(client.sessionId));
        rig.advance(2 * TICK_MILLIS);
        assertFalse(lives(client.sessionId));
        assertEquals(1, two.expiredCount() + three.expiredCount());
        rig.everywhere(state -> assertEquals(0, state.ephemeralCount()));
    }

    @Test
    void anOrphanWhoseClientComesInTimeLives() throws Exception {
        RawClient client = abandoned();
        one.exclude();
        rig.beginView(two, three);
        rig.advance(TIMEOUT_MILLIS - TICK_MILLIS);
        try (RawClient after = two.resume(client).welcomed()) {
            assertEquals(client.sessionId, after.sessionId);
            assertEquals(two, guardianOf(client.sessionId));
            for (int i = 0; i < 4; i++) {
                rig.advance(TIMEOUT_MILLIS / 2);
                assertEquals(ErrorCode.OK, after.exists("/e"));
            }
            assertTrue(lives(client.sessionId));
        }
    }

    /** Checks that the session expires between this time and two ticks later. */
    private void assertExpiresIn(int millis, RawClient client) {
        rig.advance(millis);
        assertTrue(lives(client.sessionId));
        rig.advance(2 * TICK_MILLIS);
        assertFalse(lives(client.sessionId));
    }

    private void activateLevel4() {
        rig.run(() -> rig.servers.forEach(server -> server.state.useOptions(4, StateOptions.DEFAULTS)));
    }

    @Test
    void anOrphanExpiresOnTimeWhileItsServerKeepsRestarting() throws Exception {
        RawClient client = abandoned();
        for (int i = 0; i < 4; i++) {
            one.exclude();
            rig.beginView(two, three);
            rig.advance(TICK_MILLIS);
            rig.beginView(one, two, three);
            rig.advance(TICK_MILLIS);
        }
        assertExpiresIn(TIMEOUT_MILLIS - 8 * TICK_MILLIS, client);
    }

    @Test
    void anOrphanExpiresOnTimeAlthoughEveryMemberIsReplaced() throws Exception {
        activateLevel4();
        RawClient client = abandoned();
        for (Server restarted : List.of(one, two, three, one)) {
            restarted.exclude();
            rig.beginView(one, two, three);
            rig.advance(2 * TICK_MILLIS);
        }
        assertExpiresIn(TIMEOUT_MILLIS - 8 * TICK_MILLIS, client);
    }

    @Test
    void aNewMemberIgnoresAReportOfSilenceThatASignOfLifeHasOvertaken() throws Exception {
        activateLevel4();
        rig.beginView(List.of(one), two);
        try (RawClient client = one.connect()) {
            rig.advance(TIMEOUT_MILLIS - 3 * TICK_MILLIS);
            two.hold();
            rig.beginView(List.of(one), two, three);
            two.awaitHeld(1);
            assertEquals(ErrorCode.OK, client.ping());
            two.release();
            assertExpiresIn(TIMEOUT_MILLIS, client);
        }
    }

    @Test
    void anOrphansTimerPausesWithoutAMajority() throws Exception {
        RawClient client = abandoned();
        one.exclude();
        rig.beginView(two);
        rig.advance(TIMEOUT_MILLIS / 2);
        two.cutOff(true);
        rig.advance(2 * TIMEOUT_MILLIS);
        two.cutOff(false);
        assertExpiresIn(TIMEOUT_MILLIS / 2, client);
    }

    @Test
    void flappingViewsDoNotKeepADeadClientAlive() throws Exception {
        RawClient client = abandoned();
        one.exclude();
        for (int i = 0; i < 4; i++) {
            rig.beginView(two, three);
            rig.advance(TIMEOUT_MILLIS / 3);
        }
        assertFalse(lives(client.sessionId));
    }

    @Test
    void aRestartedServerIsNotTheOwnerOfItsOldSessions() throws Exception {
        RawClient client = abandoned();
        rig.advance(TIMEOUT_MILLIS - TICK_MILLIS);
        one.exclude();
        rig.beginView(one, two, three);
        rig.advance(TIMEOUT_MILLIS);
        assertTrue(lives(client.sessionId));
        rig.advance(2 * TICK_MILLIS);
        assertFalse(lives(client.sessionId));
        assertEquals(1, one.expiredCount() + two.expiredCount() + three.expiredCount());
    }

    @Test
    void whoIsAskedToDoThingsOnceIsTheFirstOfTheView() {
        assertTrue(rig.on(() -> one.frontend.isInCharge()));
        assertFalse(rig.on(() -> two.frontend.isInCharge()));
        one.exclude();
        rig.beginView(three, two);
        assertFalse(rig.on(() -> one.frontend.isInCharge()));
        assertTrue(rig.on(() -> three.frontend.isInCharge()));
        three.cutOff(true);
        assertFalse(rig.on(() -> three.frontend.isInCharge()));
    }

    // ---- time that does not count

    @Test
    void whileTheOrderStandsStillNobodyExpiresWhoComesToAnyServer() throws Exception {
        RawClient client = abandoned();
        rig.advance(TIMEOUT_MILLIS - 2 * TICK_MILLIS);
        rig.stall(true);
        int ordered = rig.orderedCount();
        rig.advance(4 * TICK_MILLIS); // the time is up; the owner's marker waits in the order
        rig.awaitOrdered(ordered + 1);
        try (RawClient after = two.resume(client)) {
            rig.awaitOrdered(ordered + 2);
            rig.stall(false);
            assertEquals(client.sessionId, after.welcomed().sessionId);
            assertTrue(lives(client.sessionId));
            assertEquals(ErrorCode.OK, after.exists("/e"));
        }
    }

    @Test
    void aPauseOfAnotherServerCostsTheSilentThatPauseAndNoMore() throws Exception {
        RawClient client = abandoned();
        rig.advance(TIMEOUT_MILLIS - TICK_MILLIS);
        rig.stall(true); // as long as one member of the view stands still
        rig.advance(9 * TICK_MILLIS);
        rig.stall(false);
        assertTrue(lives(client.sessionId), "the server that stood still has not read yet what came meanwhile");
        rig.advance(TICK_MILLIS);
        assertFalse(lives(client.sessionId));
        assertEquals(1, one.expiredCount());
    }

    @Test
    void aPauseOfItsOwnServerCostsTheSilentThatPauseAndNoMore() throws Exception {
        RawClient client = abandoned();
        rig.advance(TIMEOUT_MILLIS - 2 * TICK_MILLIS);
        rig.leap(9 * TICK_MILLIS);
        assertTrue(lives(client.sessionId));
        rig.advance(3 * TICK_MILLIS);
        assertFalse(lives(client.sessionId));
        RawClient other = abandoned();
        rig.advance(TIMEOUT_MILLIS);
        rig.freeze(9 * TICK_MILLIS, () -> null); // it is due, and the marker under way
        assertTrue(lives(other.sessionId));
        rig.advance(2 * TICK_MILLIS);
        assertFalse(lives(other.sessionId));
    }

    @Test
    void whoseHandshakeLayUnreadAtTheServerThatStoodStillLives() throws Exception {
        RawClient client = abandoned();
        rig.advance(TIMEOUT_MILLIS - TICK_MILLIS);
        rig.stall(true);
        rig.advance(9 * TICK_MILLIS);
        rig.stall(false); // the marker comes through before server two reads its clients' sockets
        try (RawClient after = two.resume(client).welcomed()) {
            rig.advance(2 * TICK_MILLIS);
            assertTrue(lives(client.sessionId));
            assertEquals(ErrorCode.OK, after.exists("/e"));
            assertEquals(0, one.expiredCount());
        }
    }

    /** Whether the time was up right before it fell asleep, or is when it wakes up. */
    @ParameterizedTest
    @ValueSource(ints = {0, TICK_MILLIS})
    void whatCameWhileAServerSleptIsReadBeforeItExpiresAnybody(int earlierMillis) throws Exception {
        try (RawClient client = one.connect()) {
            rig.advance(TIMEOUT_MILLIS - earlierMillis);
            rig.freeze(10 * TIMEOUT_MILLIS, () -> {
                client.ask(OpCode.PING, new JuteWriter());
                return null;
            });
            assertEquals(ErrorCode.OK, client.answer().err());
            rig.advance(TIMEOUT_MILLIS - TICK_MILLIS);
            assertTrue(lives(client.sessionId));
        }
    }

    @Test
    void anOrderThatIsAlwaysSlowDoesNotKeepADeadClientAlive() throws Exception {
        RawClient client = abandoned();
        for (int i = 0; i < 5; i++) {
            rig.stall(true);
            rig.advance(TIMEOUT_MILLIS * 3 / 5);
            rig.stall(false);
        }
        assertFalse(lives(client.sessionId));
    }

    @Test
    void aServerThatSleptExpiresNobodyOnWakingUp() throws Exception {
        try (RawClient client = one.connect()) {
            RawClient away = abandoned();
            rig.leap(10 * TIMEOUT_MILLIS);
            assertTrue(lives(client.sessionId));
            assertEquals(ErrorCode.OK, client.ping());
            rig.advance(TIMEOUT_MILLIS + 2 * TICK_MILLIS);
            assertFalse(lives(away.sessionId));
            assertFalse(lives(client.sessionId));
        }
    }

    /** An earlier answer would promise a full timeout, although the session could still expire for the pause. */
    @Test
    void aHandshakeAfterALongPauseWaitsAndThenSavesItsSession() throws Exception {
        RawClient client = abandoned();
        rig.leap(2 * TIMEOUT_MILLIS);
        int ordered = rig.orderedCount();
        try (RawClient after = two.resume(client)) {
            FrontendRig.await(() -> rig.on(() -> two.frontend.stats().receivedCount()) > 0);
            rig.advance(TICK_MILLIS);
            assertEquals(ordered, rig.orderedCount());
            rig.advance(TICK_MILLIS);
            assertEquals(client.sessionId, after.welcomed().sessionId);
        }
        assertExpiresIn(TIMEOUT_MILLIS, client);
    }

    @Test
    void whoIsNotReadFromDoesNotExpire() throws Exception {
        try (RawClient client = one.connect()) {
            one.hold();
            one.full(true);
            client.ask(OpCode.CREATE, RawClient.createBody("/a", 0));
            one.awaitHeld(1); // now its connection is not read
            rig.advance(TIMEOUT_MILLIS + 2 * TICK_MILLIS);
            one.release();
            assertTrue(lives(client.sessionId));
            assertEquals(ErrorCode.OK, client.answer().err());
            one.full(false);
            rig.advance(TIMEOUT_MILLIS - 2 * TICK_MILLIS);
            assertEquals(ErrorCode.OK, client.ping());
            rig.advance(TIMEOUT_MILLIS + 2 * TICK_MILLIS);
            assertFalse(lives(client.sessionId));
        }
    }

    // ---- observers

    @Test
    void aMemberKeepsTheTimeOfAnObserversSessionsAndHearsOfThem() throws Exception {
        rig.beginView(List.of(one), two, three);
        assertFalse(rig.on(() -> one.frontend.isInCharge()));
        try (RawClient client = one.connect()) {
            assertEquals(ErrorCode.OK, client.create("/e", EPHEMERAL));
            assertEquals(2, two.guardedCount() + three.guardedCount());
            for (int i = 0; i < 6; i++) {
                rig.advance(TIMEOUT_MILLIS / 2);
                assertEquals(ErrorCode.OK, client.ping());
            }
            rig.beginView(List.of(one), three, two);
            assertEquals(ErrorCode.OK, client.exists("/e"));
            rig.advance(TIMEOUT_MILLIS + 3 * TICK_MILLIS);
            assertTrue(client.isClosedWithoutAWord());
            assertFalse(lives(client.sessionId));
            assertEquals(1, one.expiredCount() + two.expiredCount() + three.expiredCount());
            assertEquals(0, one.guardedCount() + two.guardedCount() + three.guardedCount());
        }
    }

    @Test
    void aSessionGoesToAnObserverAndBack() throws Exception {
        rig.beginView(List.of(one), two, three);
        try (RawClient before = two.connect(); RawClient after = one.resume(before).welcomed()) {
            assertTrue(before.isClosedWithoutAWord());
            assertEquals(ErrorCode.OK, after.create("/e", EPHEMERAL));
            assertEquals(2, two.guardedCount() + three.guardedCount());
            try (RawClient again = two.resume(after).welcomed()) {
                assertEquals(ErrorCode.OK, again.exists("/e"));
                assertEquals(0, one.guardedCount());
                assertEquals(two, guardianOf(before.sessionId));
            }
        }
    }

    @Test
    void anObserverServesNobodyBeforeItHasCaughtUp() throws Exception {
        one.beginCutOff();
        rig.beginView(List.of(one), two, three);
        try (RawClient early = one.client().hello(false)) {
            assertTrue(early.isClosedWithoutAWord());
        }
        one.cutOff(false);
        try (RawClient client = one.connect()) {
            assertEquals(ErrorCode.OK, client.create("/a", 0));
        }
    }

    @Test
    void theSessionsOfAnObserverThatIsGoneExpire() throws Exception {
        rig.beginView(List.of(one), two, three);
        RawClient client = abandoned();
        one.exclude();
        rig.advance(TIMEOUT_MILLIS + 3 * TICK_MILLIS);
        assertFalse(lives(client.sessionId));
    }

    // ---- cut off and excluded

    @Test
    void aServerThatIsCutOffSendsItsClientsAwayAfterSyncLimitAndExpiresNobody() throws Exception {
        try (RawClient client = one.connect()) {
            one.cutOff(true);
            rig.advance(2 * TICK_MILLIS);
            assertEquals(1, rig.on(() -> one.frontend.connectionCount()));
            rig.advance(4 * TICK_MILLIS);
            assertTrue(client.isClosedWithoutAWord());
            try (RawClient again = one.resume(client)) {
                assertTrue(again.isClosedWithoutAWord());
            }
            assertFalse(rig.on(() -> one.frontend.isServing()));
            rig.advance(2 * TIMEOUT_MILLIS);
            assertTrue(lives(client.sessionId));
            one.cutOff(false);
            rig.advance(TIMEOUT_MILLIS - TICK_MILLIS);
            try (RawClient again = one.resume(client).welcomed()) {
                assertEquals(client.sessionId, again.sessionId);
            }
        }
    }

    @Test
    void anExpiryDecidedBeforeTheServerWasCutOffIsLookedAtAgain() throws Exception {
        RawClient client = abandoned();
        one.hold();
        rig.advance(TIMEOUT_MILLIS + 2 * TICK_MILLIS);
        one.awaitHeld(1);
        one.cutOff(true);
        one.release();
        assertTrue(lives(client.sessionId));
        one.cutOff(false);
        rig.advance(TIMEOUT_MILLIS - TICK_MILLIS);
        assertTrue(lives(client.sessionId));
        rig.advance(3 * TICK_MILLIS);
        assertFalse(lives(client.sessionId));
    }

    @Test
    void anExcludedServerDropsItsClientsAndServesAgainAsAnother() throws Exception {
        try (RawClient client = one.connect()) {
            assertEquals(ErrorCode.OK, client.create("/e", EPHEMERAL));
            one.hold();
            rig.advance(TIMEOUT_MILLIS + 2 * TICK_MILLIS);
            one.awaitHeld(1); // a marker that will never have its turn
            one.exclude();
            assertTrue(client.isClosedWithoutAWord());
            try (RawClient again = one.resume(client)) {
                assertTrue(again.isClosedWithoutAWord());
            }
            assertEquals(0, one.guardedCount());
            rig.beginView(two, three);
            rig.advance(TIMEOUT_MILLIS / 2);
            rig.beginView(two, three, one);
            try (RawClient again = one.resume(client).welcomed()) {
                assertEquals(ErrorCode.OK, again.exists("/e"));
                assertEquals(one, guardianOf(client.sessionId));
            }
            rig.advance(TIMEOUT_MILLIS + 2 * TICK_MILLIS);
            assertFalse(lives(client.sessionId), "its new life counts time again");
        }
    }

    @Test
    void aServerWithoutAViewRefusesClients() throws Exception {
        try (FrontendRig young = new FrontendRig(1); RawClient early = young.server(1).client().hello(false)) {
            assertTrue(early.isClosedWithoutAWord());
            assertFalse(young.on(() -> young.server(1).frontend.isServing()));
            young.beginView();
            try (RawClient client = young.server(1).connect()) {
                assertEquals(ErrorCode.OK, client.create("/a", 0));
            }
        }
    }
}

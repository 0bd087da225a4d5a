package org.lockstep.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

/** The sessions of a server that leaves the view and returns while its clients stay connected. */
class StandbySessionsTest {
    private static final int TIMEOUT = RawClient.TIMEOUT_MILLIS;

    private FrontendRig rig;
    private FrontendRig.Server member;
    private FrontendRig.Server mover;
    private RawClient client;

    @BeforeEach
    void start() throws Exception {
        rig = new FrontendRig(2);
        member = rig.server(1);
        mover = rig.server(2);
        rig.beginView();
        client = mover.connect();
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        rig.close();
    }

    @Test
    void aLiveSessionSurvivesBothMovesAndThenExpiresOnce() throws Exception {
        for (int round = 0; round < 2; round++) {
            leave();
            keepAlive(3 * TIMEOUT);
            rig.beginView();
            keepAlive(3 * TIMEOUT);
        }

        rig.advance(2 * TIMEOUT);

        assertExpiredBy(mover);
    }

    @Test
    void aStandbyThatStopsServingLeavesItsClientsAFullTimeoutToReconnect() throws Exception {
        leave();
        keepAlive(TIMEOUT);
        rig.advance(TIMEOUT - 300);

        mover.endServing();
        rig.advance(TIMEOUT - 200);
        assertTrue(member.hasSession(client.sessionId));

        rig.advance(TIMEOUT);
        assertExpiredBy(member);
    }

    @Test
    void aStandbyExpiresItsOwnSilentSession() throws Exception {
        leave();
        keepAlive(TIMEOUT);

        rig.advance(TIMEOUT - 200);
        assertTrue(member.hasSession(client.sessionId));
        rig.advance(TIMEOUT);

        assertExpiredBy(mover);
    }

    @Test
    void aSessionThatBeganAtAStandbyIsTimedThereAfterItsReturn() throws Exception {
        assertEquals(ErrorCode.OK, client.call(OpCode.CLOSE_SESSION, new JuteWriter()));
        client.close();
        leave();
        client = mover.connect();
        rig.beginView();

        rig.advance(2 * TIMEOUT);

        assertExpiredBy(mover);
    }

    @Test
    void frequentMovesDoNotKeepASilentSessionAlive() {
        for (int round = 0; round < 5; round++) {
            leave();
            rig.advance(200);
            rig.beginView();
            rig.advance(300);
        }

        assertExpiredBy(mover);
    }

    @Test
    void anExpiryCheckThatEndsAfterTheServerHasLeftExpiresNobody() throws Exception {
        mover.hold();
        rig.advance(2 * TIMEOUT);
        mover.awaitHeld(1);
        leave();
        mover.release();
        assertTrue(member.hasSession(client.sessionId));

        rig.beginView();
        rig.advance(500);

        assertExpiredBy(mover);
    }

    private void leave() {
        rig.beginView(List.of(mover), member);
    }

    private void keepAlive(int millis) throws IOException {
        for (int passed = 0; passed < millis; passed += 300) {
            assertEquals(ErrorCode.OK, client.ping());
            rig.advance(300);
        }
        assertEquals(ErrorCode.OK, client.ping());
    }

    private void assertExpiredBy(FrontendRig.Server server) {
        assertFalse(member.hasSession(client.sessionId));
        assertEquals(1, server.expiredCount());
        assertEquals(1, member.expiredCount() + mover.expiredCount());
    }
}

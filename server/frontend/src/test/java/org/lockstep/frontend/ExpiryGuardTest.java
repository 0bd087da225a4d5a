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

/** A server answers pings only while no other server can expire the session. */
class ExpiryGuardTest {
    private static final int TIMEOUT = RawClient.TIMEOUT_MILLIS;

    private FrontendRig rig;
    private FrontendRig.Server other;
    private FrontendRig.Server server;
    private RawClient client;

    @BeforeEach
    void start() throws Exception {
        rig = new FrontendRig(2);
        other = rig.server(1);
        server = rig.server(2);
        rig.beginView();
        client = server.connect();
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        rig.close();
    }

    private void setLeased(boolean value) {
        rig.run(() -> server.fresh.setLeased(value));
    }

    private void sendPingThatWaits() throws Exception {
        client.ask(OpCode.PING, new JuteWriter());
        server.awaitPaused(client);
        assertFalse(client.hasInput());
    }

    @Test
    void aPingWaitsWhileAMemberHasHadNoLeaseForAThirdOfTheTimeout() throws Exception {
        setLeased(false);
        rig.advance(TIMEOUT / 5);
        assertEquals(ErrorCode.OK, client.ping());
        rig.advance(TIMEOUT / 5);
        sendPingThatWaits();

        setLeased(true);
        rig.advance(100);

        assertEquals(ErrorCode.OK, client.answer().err());
    }

    @Test
    void anIsolatedMemberDropsItsClientInTimeToReconnect() throws Exception {
        setLeased(false);
        rig.beginView(other);

        rig.advance(TIMEOUT * 7 / 10);

        assertTrue(client.isClosedWithoutAWord());
        try (RawClient again = other.resume(client).welcomed()) {
            assertEquals(ErrorCode.OK, again.ping());
        }
    }

    @Test
    void aMemberThatWakesUpOutsideTheViewAnswersNoPing() throws Exception {
        rig.freeze(5 * TIMEOUT, () -> {
            server.fresh.setLeased(false);
            return null;
        });

        sendPingThatWaits();
    }

    @Test
    void aPingThatWaitedBehindAWriteIsNotAnsweredOnceItsSessionIsInDoubt() throws Exception {
        server.hold();
        client.ask(OpCode.SET_DATA, RawClient.setBody("/", "x"));
        client.ask(OpCode.PING, new JuteWriter());
        server.awaitQueued(client, 2);
        rig.freeze(2 * TIMEOUT, () -> {
            server.fresh.setLeased(false);
            return null;
        });

        server.release();

        assertTrue(client.isClosedWithoutAWord());
    }

    @Test
    void aPingAtAStandbyWaitsForAReportToComeBack() throws Exception {
        rig.beginView(List.of(server), other);
        rig.advance(TIMEOUT / 2);
        server.hold();
        sendPingThatWaits();

        server.release();

        assertEquals(ErrorCode.OK, client.answer().err());
    }

    /** A member may have found the session due meanwhile, and its expiry would follow the report in the log. */
    @Test
    void aReportThatComesBackAfterTheTimeoutConfirmsNothing() throws Exception {
        rig.beginView(List.of(server), other);
        server.hold();
        rig.skip(TIMEOUT + TIMEOUT / 100);
        sendPingThatWaits();

        server.release();

        assertTrue(client.isClosedWithoutAWord());
    }

    @Test
    void aStandbyThatCannotWriteToTheLogDropsItsClientAndKeepsTheSessionAlive() throws Exception {
        rig.beginView(List.of(server), other);
        server.hold();
        rig.advance(TIMEOUT / 2);
        sendPingThatWaits();

        rig.advance(TIMEOUT * 9 / 10);

        assertTrue(client.isClosedWithoutAWord());
        assertTrue(other.hasSession(client.sessionId));
    }
}

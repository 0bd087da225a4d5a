package org.lockstep.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.frontend.FrontendRig.Server;
import org.lockstep.replica.view.Outages;
import org.lockstep.wire.ErrorCode;

/**
 * An outage extends a session of 30 seconds by its own length, plus time to reconnect. A client that was on schedule
 * and is disconnected gets a whole timeout.
 */
class SessionOutageTest {
    private FrontendRig rig;
    private Server one;
    private Server two;
    private RawClient client;

    @BeforeEach
    void start() throws Exception {
        rig = new FrontendRig(2);
        one = rig.server(1);
        two = rig.server(2);
        rig.beginView();
        client = one.client();
        client.requestedTimeoutMillis = 30_000;
        client.hello(false).welcomed();
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        rig.close();
    }

    @ParameterizedTest
    @CsvSource({"10000, 4000, 20000", "24000, 2000, 6000", "29000, 1000, 4000", "29000, 20000, 10000"})
    void theTimerResumesAfterAStall(int silentMillis, int stallMillis, int leftMillis) {
        rig.advance(silentMillis);
        stall(stallMillis);
        assertExpiresIn(leftMillis);
    }

    @Test
    void aSilentClientGetsTimeToReconnectOnlyOnce() {
        rig.advance(29_000);
        stall(1_000);
        rig.advance(3_000);
        stall(1_000);
        assertExpiresIn(1_000);
    }

    @ParameterizedTest
    @CsvSource({"10000, 30000", "14000, 30000", "16000, 14000"})
    void aDisconnectedClientGetsAWholeTimeoutUnlessItWasOverdue(int silentMillis, int leftMillis) {
        rig.advance(silentMillis);
        cutOff(one, 8_000);
        assertExpiresIn(leftMillis);
    }

    @Test
    void aClientThatHadHungUpGetsWhatItHadLeft() throws Exception {
        hangUp();
        rig.advance(9_000);
        cutOff(one, 8_000);
        assertExpiresIn(21_000);
    }

    @Test
    void aClientThatDoesNotReturnGetsAWholeTimeoutOnlyOnce() {
        cutOff(one, 8_000);
        rig.advance(9_000);
        cutOff(one, 8_000);
        assertExpiresIn(21_000);
    }

    @Test
    void anExcludedServerGivesItsClientsAWholeTimeout() {
        rig.advance(9_000);
        one.exclude();
        two.exclude();
        rig.advance(8_000);
        rig.beginView();
        assertExpiresIn(30_000);
    }

    @ParameterizedTest
    @CsvSource({"true, 30000", "false, 21000"})
    void theClientOfALostStandbyGetsAWholeTimeoutIfItWasReported(boolean hasPinged, int leftMillis) throws Exception {
        rig.beginView(List.of(one), two);
        if (hasPinged) {
            assertEquals(ErrorCode.OK, client.ping());
            rig.advance(1_000);
        }
        hangUp(); // or the standby would report it once more
        one.exclude();
        rig.advance(9_000);
        cutOff(two, 8_000);
        assertExpiresIn(leftMillis);
    }

    @Test
    void aMoveToStandbyExtendsNothing() {
        rig.advance(24_000);
        rig.beginView(List.of(one), two);
        assertExpiresIn(6_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theTimerResumesAfterAnExclusion(boolean returnsAsMember) {
        rig.advance(20_000);
        one.exclude();
        rig.beginView(two);
        rig.advance(4_000);
        if (returnsAsMember) {
            rig.beginView();
        } else {
            rig.beginView(List.of(one), two);
        }
        assertExpiresIn(10_000);
    }

    @Test
    void aStoppedTimerDoesNotExpireAClientThatHasMoved() throws Exception {
        rig.advance(29_000);
        one.exclude();
        rig.beginView(two);
        try (RawClient moved = two.resume(client).welcomed()) {
            rig.beginView();
            for (int i = 0; i < 10; i++) {
                rig.advance(500);
                assertEquals(ErrorCode.OK, moved.ping());
            }
        }
    }

    @Test
    void aPauseThatEndsInAnExclusionCostsAConnectedClientNothing() {
        rig.advance(16_000);
        rig.skip(15_000);
        one.exclude();
        rig.beginView();
        assertExpiresIn(13_800);
    }

    @Test
    void everyPauseCountsAgainstAClientThatHasLeft() throws Exception {
        hangUp();
        for (int i = 0; i < 10; i++) {
            rig.leap(2_000);
            rig.advance(100);
        }
        assertExpiresIn(9_000);
    }

    private void hangUp() throws Exception {
        client.close();
        FrontendRig.await(() -> rig.on(one.frontend::connectionCount) == 0);
    }

    private void cutOff(Server server, int millis) {
        server.cutOff(true);
        rig.advance(millis);
        server.cutOff(false);
    }

    private void stall(int millis) {
        rig.run(() -> one.frontend.setOutages(new Outages() {
            @Override
            public boolean isStalled() {
                return true;
            }
        }));
        rig.advance(millis);
        rig.run(() -> one.frontend.setOutages(Outages.NONE));
    }

    private void assertExpiresIn(int millis) {
        rig.advance(millis);
        assertTrue(two.hasSession(client.sessionId), "expired early");
        rig.advance(400);
        assertFalse(two.hasSession(client.sessionId), "still alive");
    }
}

package org.lockstep.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.lockstep.frontend.config.ThrottleConfig;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.door.Refusal;

/** ZooKeeper's throttles, by a clock that the test moves. */
class ThrottlesTest {
    private static final int LARGE_BYTES = 500;
    private static final String LONG_PATH = "/" + "a".repeat(1000);

    private FrontendRig rig;
    private FrontendRig.Server server;
    private RawClient first;
    private RawClient second;

    @AfterEach
    void end() throws IOException {
        if (rig != null) {
            first.close();
            second.close();
            rig.close();
        }
    }

    @Test
    void aWriteThatWaitedTooLongIsRefusedInItsPlace() throws Exception {
        lineUp(throttles(1, false, 100, 0));
        second.ask(OpCode.CREATE, RawClient.createBody(LONG_PATH + "2", 0));
        rig.advance(200);
        server.release();
        long zxid = first.answer().zxid();
        assertEquals(ErrorCode.THROTTLED_OP, second.answer().err());
        assertEquals(ErrorCode.OK, second.answer().err());
        assertEquals(zxid + 1, second.lastZxid);
        assertEquals(1, server.frontend.refusals().count(Refusal.THROTTLED));
    }

    @Test
    void aWriteOlderThanItsSessionsTimeoutIsDropped() throws Exception {
        lineUp(throttles(1, true, 0, 0));
        rig.leap(5 * RawClient.TIMEOUT_MILLIS);
        server.release();
        assertTrue(second.isClosedWithoutAWord());
        assertEquals(ErrorCode.OK, first.answer().err());
        assertEquals(ErrorCode.NO_NODE, first.exists(LONG_PATH + "2"));
        assertEquals(1, server.frontend.refusals().count(Refusal.STALE));
    }

    @Test
    void largeRequestsOfAllClientsCountTogetherUntilAnswered() throws Exception {
        lineUp(throttles(0, false, 0, 1500));
        assertTrue(second.isClosedWithoutAWord());
        server.release();
        assertEquals(ErrorCode.OK, first.answer().err());
        assertEquals(ErrorCode.NO_NODE, first.exists(LONG_PATH + "2"));
        assertEquals(ErrorCode.OK, first.create(LONG_PATH + "2", 0));
    }

    @Test
    void requestsThatAreLostWithAViewKeepNoRoom() throws Exception {
        lineUp(throttles(1, false, 0, 2500));
        server.exclude();
        rig.beginView();
        try (RawClient client = server.connect()) {
            assertEquals(ErrorCode.OK, client.create(LONG_PATH, 0));
        }
    }

    /** The first client's write is held in the order, and the second one's has come behind it. */
    private void lineUp(ThrottleConfig throttles) throws Exception {
        rig = new FrontendRig(1, false, throttles);
        rig.beginView();
        server = rig.server(1);
        first = server.connect();
        second = server.connect();
        server.hold();
        first.ask(OpCode.CREATE, RawClient.createBody(LONG_PATH + "1", 0));
        server.awaitHeld(1);
        second.ask(OpCode.CREATE, RawClient.createBody(LONG_PATH + "2", 0));
        FrontendRig.await(() -> rig.on(() -> server.frontend.stats().receivedCount()) == 4);
    }

    private static ThrottleConfig throttles(int requestsMax, boolean dropsLate, int waitMillisMax, long largeBytesMax) {
        return new ThrottleConfig(ThrottleConfig.OFF.handshakes(), requestsMax, dropsLate, waitMillisMax,
                largeBytesMax == 0 ? 0 : LARGE_BYTES, largeBytesMax);
    }
}

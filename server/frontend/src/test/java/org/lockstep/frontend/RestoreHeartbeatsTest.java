package org.lockstep.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.lockstep.frontend.FrontendRig.Server;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.OpCode;

/** A client of an observer waits for its watches to be restored. */
class RestoreHeartbeatsTest {
    private static final int WATCHES = 5_000;

    private FrontendRig rig;
    private Server server;
    private RawClient client;

    @BeforeEach
    void start() throws Exception {
        rig = new FrontendRig(2);
        server = rig.server(1);
        rig.beginView(List.of(server), rig.server(2));
        client = server.connect();
        server.longWrite(true);
        client.ask(OpCode.SET_WATCHES, RawClient.restoreBody("/missing-", WATCHES));
        server.awaitWorkBehindLongWrite();
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        rig.close();
    }

    @Test
    void theClientHearsFromTheServerUntilItsWatchesAreSet() throws Exception {
        for (int i = 0; i < 10; i++) {
            long sent = sentCount();
            rig.advance(RawClient.TIMEOUT_MILLIS * 3 / 5); // a client waits for two thirds
            assertTrue(sentCount() > sent, "the client would time out");
        }
        server.longWrite(false);

        RawClient.Frame frame;
        while ((frame = client.answer()).xid() == Connection.PING_XID) {
            assertEquals(0, frame.zxid());
        }
        assertEquals(ErrorCode.OK, frame.err());
        assertEquals(WATCHES, rig.on(server.state::watchCount));

        rig.advance(RawClient.TIMEOUT_MILLIS + 300);
        assertFalse(server.hasSession(client.sessionId));
        assertTrue(client.isClosedWithoutAWord());
    }

    @Test
    void heartbeatsStopWhenOtherServersMayExpireTheSession() {
        server.hold();
        rig.run(() -> server.setSessionReportListener(note -> {})); // nor do the members' direct answers arrive
        rig.advance(RawClient.TIMEOUT_MILLIS / 3);
        long sent = sentCount();
        rig.advance(2 * RawClient.TIMEOUT_MILLIS);
        assertEquals(sent, sentCount());
    }

    private long sentCount() {
        return rig.on(() -> server.frontend.stats().sentCount());
    }
}

package org.lockstep.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.SocketException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.frontend.FrontendRig.Server;
import org.lockstep.state.HeapShare;
import org.lockstep.state.StateOptions;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.sessions.Session;
import org.lockstep.state.sessions.SessionOwner;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

/** A client that every server keeps refusing loses its session, and no other does. */
class RefusedSessionsTest {
    private static final int RETRY_MILLIS = 200;
    private static final int RETRIES_PER_TIMEOUT = RawClient.TIMEOUT_MILLIS / RETRY_MILLIS;
    private static final String TOO_LONG = "/" + "x".repeat(20_000);

    private FrontendRig rig;
    private RawClient client;
    private long sessionId;
    private int attempts;

    enum Refused {
        RESTORE(OpCode.SET_WATCHES, RawClient.restoreBody("/w", 1_000)),
        RESTORE_IN_PIECES(OpCode.SET_WATCHES, RawClient.restoreBody("/w", 10_000)),
        PERSISTENT_RESTORE(
                OpCode.SET_WATCHES2, RawClient.restoreBody("", 0).writeInt(0).writeStrings(List.of(TOO_LONG))),
        NEW_WATCH(OpCode.EXISTS, RawClient.getBody(TOO_LONG, true)),
        OVERSIZED(OpCode.SET_DATA, RawClient.setBody("/", TOO_LONG.repeat(60))),
        UNKNOWN_REQUEST(7777, new JuteWriter());

        private final int opcode;
        private final JuteWriter body;

        Refused(int opcode, JuteWriter body) {
            this.opcode = opcode;
            this.body = body;
        }
    }

    @BeforeEach
    void start() throws Exception {
        rig = new FrontendRig(3);
        rig.beginView();
        rig.everywhere(state -> state.limitWatches(new HeapShare(10_000, 20_000)));
        useLevel(4);
        client = rig.server(1).connect();
        sessionId = client.sessionId;
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        rig.close();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "OVERSIZED")
    void theSessionEndsAfterOneTimeout(Refused request) throws Exception {
        for (int i = 0; i < RETRIES_PER_TIMEOUT; i++) {
            assertTrue(survives(request));
        }
        assertFalse(survives(request));
        assertFalse(rig.server(1).hasSession(sessionId));
    }

    @Test
    void repeatingAnOversizedWriteKeepsTheSession() throws Exception {
        for (int i = 0; i < 2 * RETRIES_PER_TIMEOUT; i++) {
            assertTrue(survives(Refused.OVERSIZED));
        }
    }

    @Test
    void aServerThatGetsNoReportsCountsItsOwnRefusals() throws Exception {
        useLevel(3);
        while (survives(Refused.RESTORE)) {
            assertTrue(attempts < RETRIES_PER_TIMEOUT + 2 * rig.servers.size());
        }
    }

    @Test
    void answersBeforeEachRefusedWatchAreNotEnough() throws Exception {
        do {
            assertTrue(attempts <= RETRIES_PER_TIMEOUT);
            assertEquals(ErrorCode.OK, client.exists("/"));
            rig.advance(RawClient.TIMEOUT_MILLIS / 2); // a cache is reloading
        } while (survives(Refused.NEW_WATCH));
    }

    @Test
    void aClientThatWorksBetweenBadRequestsKeepsItsSession() throws Exception {
        for (int i = 0; i < 2 * RETRIES_PER_TIMEOUT; i++) {
            assertEquals(ErrorCode.OK, client.exists("/"));
            assertTrue(survives(Refused.UNKNOWN_REQUEST));
        }
    }

    @Test
    void aServedConnectionEndsTheSeriesOnAllServers() throws Exception {
        for (int round = 0; round < 3; round++) {
            for (int i = 0; i < RETRIES_PER_TIMEOUT; i++) {
                assertTrue(survives(Refused.NEW_WATCH));
            }
            for (int half = 0; half < 2; half++) {
                assertEquals(ErrorCode.OK, client.ping());
                rig.advance(RawClient.TIMEOUT_MILLIS / 2);
            }
        }
    }

    @Test
    void aSessionThatWasEndingInARestoredSnapshotIsNotResumed() throws Exception {
        byte[] asRestored = SessionOwner.NOBODY
                .writeTo(new JuteWriter().writeInt(Session.ENDING_TIMEOUT_MILLIS))
                .toByteArray();
        byte[] ids = Identities.NONE.encoded();
        Server server = rig.server(2);
        rig.run(() -> server.submit(
                reply -> {}, OpCode.ATTACH_SESSION, sessionId, 0, 0, ids, asRestored, 0, asRestored.length));
        FrontendRig.await(() -> rig.on(() -> server.state.wasEndingInSnapshot(sessionId)));
        try (RawClient returning = server.resume(client).welcomed()) {
            assertEquals(0, returning.sessionId);
        }
        assertFalse(server.hasSession(sessionId));
    }

    private void useLevel(int level) {
        rig.run(() -> rig.servers.forEach(server -> server.state.useOptions(level, StateOptions.DEFAULTS)));
    }

    /** Sends the request, is disconnected, and tries the next server. Returns whether that resumes the session. */
    private boolean survives(Refused request) throws Exception {
        Server current = rig.server(1 + attempts % 3);
        try {
            client.ask(request.opcode, request.body);
        } catch (SocketException e) {
            assertEquals(Refused.OVERSIZED, request); // refused by its length alone
        }
        FrontendRig.await(() -> rig.on(current.frontend::connectionCount) == 0);
        client.close();
        rig.leap(0); // the other servers apply the report
        rig.advance(RETRY_MILLIS);
        client = rig.server(1 + ++attempts % 3).resume(client).welcomed();
        return client.sessionId == sessionId;
    }
}

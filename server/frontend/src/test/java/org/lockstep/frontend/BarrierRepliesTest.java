package org.lockstep.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.frontend.RawClient.createBody;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Perms;

/** Which replies wait for a barrier under {@code barrierPaths}, and what a connection receives meanwhile. */
class BarrierRepliesTest {
    private static final int EPHEMERAL = 1;
    private static final int SEQUENTIAL = 2;
    private static final int CONTAINER = 4;

    private FrontendRig rig;
    private FrontendRig.Server server;
    private RawClient client;

    @BeforeEach
    void start() throws Exception {
        rig = new FrontendRig(1);
        server = rig.server(1);
        rig.beginView();
        client = server.connect();
        for (String path : List.of("/locks", "/data", "/queue")) {
            assertEquals(ErrorCode.OK, client.create(path, 0));
        }
        rig.run(() -> server.state.barrierPaths().set(List.of("/locks", "/queue/n0000000001")));
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        rig.close();
    }

    @Test
    void onlyWritesAtOrBelowABarrierPathWait() throws Exception {
        assertTrue(waits(OpCode.CREATE, createBody("/locks/a", 0)));
        assertTrue(waits(OpCode.CREATE2, createBody("/locks/a/b", 0)));
        assertTrue(waits(OpCode.CREATE_CONTAINER, createBody("/locks/c", CONTAINER)));
        assertTrue(waits(OpCode.CREATE, createBody("/locks/", SEQUENTIAL)));
        assertTrue(waits(OpCode.SET_DATA, RawClient.setBody("/locks", "x")));
        assertTrue(waits(OpCode.SET_ACL, openAcl("/locks/a")));
        assertTrue(waits(OpCode.DELETE, anyVersion("/locks/a/b")));
        assertTrue(waits(OpCode.CREATE, createBody("/locks/a", 0)), "NODE_EXISTS tells a retrying client of its write");
        assertTrue(waits(OpCode.DELETE, anyVersion("/locks/a/b")), "and so does NO_NODE");
        assertTrue(waits(OpCode.MULTI, multi(OpCode.DELETE, anyVersion("/locks/a"))));

        assertFalse(waits(OpCode.MULTI, multi(OpCode.CHECK, anyVersion("/locks"))));
        assertFalse(waits(OpCode.CREATE, createBody("/locksmith", 0)));
        assertFalse(waits(OpCode.CREATE, createBody("/data/locks", 0)));
        assertFalse(waits(OpCode.SET_DATA, RawClient.setBody("/", "x")));
        assertFalse(waits(OpCode.SYNC, new JuteWriter().writeString("/locks")));
        assertFalse(waits(OpCode.DELETE, anyVersion(null)));

        assertFalse(waits(OpCode.CREATE, createBody("/queue/n", SEQUENTIAL)));
        assertTrue(waits(OpCode.CREATE, createBody("/queue/n", SEQUENTIAL)), "its final name is a barrier path");

        rig.run(() -> server.state.barrierPaths().set(List.of("/")));
        assertTrue(waits(OpCode.SET_DATA, RawClient.setBody("/data", "x")));
    }

    @Test
    void closingASessionWaitsOnlyIfThatDeletesAZnodeBelowABarrierPath() throws Exception {
        assertFalse(waits(OpCode.CREATE, createBody("/data/e", EPHEMERAL)));
        assertFalse(waits(OpCode.CLOSE_SESSION, new JuteWriter()));
        client.close();
        client = server.connect();
        assertTrue(waits(OpCode.CREATE, createBody("/locks/e", EPHEMERAL)));
        assertTrue(waits(OpCode.CLOSE_SESSION, new JuteWriter()));
        assertTrue(client.isClosedWithoutAWord());
    }

    @Test
    void aWriteBehindARequestThatEndsTheConnectionDoesNotCostTheHeldReplies() throws Exception {
        rig.stall(true);
        client.ask(OpCode.SET_DATA, RawClient.setBody("/locks", "first"));
        client.ask(OpCode.REMOVE_RECURSIVE, anyVersion("/data")); // unknown without keeperExtensions
        client.ask(OpCode.CREATE, createBody("/data/in-flight", 0));
        server.awaitQueued(client, 3);
        rig.stall(false);
        FrontendRig.await(() -> rig.on(server.state::lastZxid) == client.lastZxid + 2);
        client.ask(OpCode.CREATE, createBody("/data/late", 0));
        awaitReceived(8);
        assertEquals(1, server.queued(client), "only the unknown request is left");

        server.completeBarrier();
        assertEquals(ErrorCode.OK, client.answer().err());
        assertEquals(ErrorCode.UNIMPLEMENTED, client.answer().err());
        assertTrue(client.isClosedWithoutAWord());
    }

    @Test
    void nothingIsSentAfterAFailedLoginWhoseReplyIsHeld() throws Exception {
        client.call(OpCode.GET_DATA, RawClient.getBody("/data", true));
        client.ask(OpCode.SET_DATA, RawClient.setBody("/locks", "first"));
        FrontendRig.await(() -> server.pendingBarriers() == 1);
        client.ask(
                OpCode.AUTH, new JuteWriter().writeInt(0).writeString("unknown").writeString("x"));
        client.ask(OpCode.GET_DATA, RawClient.getBody("/data", false));
        awaitReceived(8);
        try (RawClient other = server.connect()) {
            assertEquals(ErrorCode.OK, other.call(OpCode.SET_DATA, RawClient.setBody("/data", "x")));
        }

        server.completeBarrier();
        assertEquals(ErrorCode.OK, client.answer().err());
        assertEquals(ErrorCode.AUTH_FAILED, client.answer().err());
        assertTrue(client.isClosedWithoutAWord());
    }

    @Test
    void theSessionOutlastsItsClientsTrustInAHeldReply() throws Exception {
        int underTwoThirds = RawClient.TIMEOUT_MILLIS * 6 / 10;
        client.ask(OpCode.SET_DATA, RawClient.setBody("/locks", "late"));
        FrontendRig.await(() -> server.pendingBarriers() == 1);
        rig.advance(underTwoThirds);
        server.completeBarrier();
        assertEquals(ErrorCode.OK, client.answer().err());

        rig.advance(underTwoThirds);
        assertTrue(server.hasSession(client.sessionId));
        rig.advance(400);
        assertFalse(server.hasSession(client.sessionId));
    }

    /** Counts the handshake and the requests of {@link #start} too. */
    private void awaitReceived(int frames) throws InterruptedException {
        FrontendRig.await(() ->
                rig.on(() -> server.frontend.connectionOf(client.sessionId).stats().receivedCount) == frames);
    }

    @Test
    void outputStaysInOrderAndEachBarrierReleasesItsPart() throws Exception {
        try (RawClient other = server.connect()) {
            client.ask(OpCode.SET_DATA, RawClient.setBody("/locks", "first"));
            client.ask(OpCode.GET_DATA, RawClient.getBody("/data", true));
            FrontendRig.await(() -> rig.on(server.state::watchCount) == 1);
            assertEquals(ErrorCode.OK, other.call(OpCode.SET_DATA, RawClient.setBody("/data", "x")));
            client.ask(OpCode.CREATE, createBody("/locks/second", 0));
            FrontendRig.await(() -> server.pendingBarriers() == 2);
            assertEquals(ErrorCode.OK, other.exists("/locks/second"), "other clients do not wait");
            assertFalse(client.hasInput());

            server.completeBarrier();
            int first = client.answer().xid();
            assertEquals(first + 1, client.answer().xid());
            assertEquals(RawClient.EVENT_XID, client.answer().xid());
            assertFalse(client.hasInput());

            server.completeBarrier();
            assertEquals(first + 2, client.answer().xid());
        }
    }

    /** Sends a request and takes its reply; returns whether the reply waited for a barrier. */
    private boolean waits(int opcode, JuteWriter body) throws Exception {
        int ordered = rig.orderedCount();
        client.ask(opcode, body);
        rig.awaitOrdered(ordered + 1);
        boolean waits = server.pendingBarriers() > 0;
        if (waits) {
            assertFalse(client.hasInput());
            server.completeBarrier();
        }
        client.answer();
        return waits;
    }

    private static JuteWriter anyVersion(String path) {
        return new JuteWriter().writeString(path).writeInt(-1);
    }

    private static JuteWriter openAcl(String path) {
        JuteWriter body = new JuteWriter().writeString(path).writeInt(1).writeInt(Perms.ALL);
        return body.writeString("world").writeString("anyone").writeInt(-1);
    }

    /** A multi that sets /data, and then does the given operation. */
    private static JuteWriter multi(int opcode, JuteWriter body) {
        JuteWriter set = RawClient.setBody("/data", "x");
        JuteWriter multi = new JuteWriter();
        multi.writeInt(OpCode.SET_DATA).writeBoolean(false).writeInt(-1).writeRaw(set.array(), 0, set.length());
        multi.writeInt(opcode).writeBoolean(false).writeInt(-1).writeRaw(body.array(), 0, body.length());
        return multi.writeInt(-1).writeBoolean(true).writeInt(-1);
    }
}

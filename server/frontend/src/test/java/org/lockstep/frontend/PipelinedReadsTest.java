package org.lockstep.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.door.Refusal;

/** Reads that must wait for the writes of other servers. */
class PipelinedReadsTest {
    private static final String HOT = "/hot";
    private static final int READS = 200;

    private FrontendRig rig;
    private FrontendRig.Server server;
    private RawClient client;

    @BeforeEach
    void start() throws Exception {
        rig = new FrontendRig(1);
        rig.beginView();
        server = rig.server(1);
        client = server.connect();
        assertEquals(ErrorCode.OK, client.create(HOT, 0));
        rig.run(() -> {
            server.fresh.joinView();
            server.fresh.announceWrite(HOT);
        });
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        rig.close();
    }

    @Test
    void readsWaitTogetherAndOnlyForWritesThatCameBeforeThem() throws Exception {
        sendReads(READS);
        server.awaitQueued(client, READS);
        assertFalse(client.hasInput());

        rig.run(() -> {
            server.fresh.announceWrite(HOT);
            server.fresh.applyWrite();
        });

        expectReads(READS, "d");
    }

    @Test
    void aReadWaitsForAWriteThatCameAfterTheReadBeforeIt() throws Exception {
        sendReads(1);
        server.awaitQueued(client, 1);
        rig.run(() -> server.fresh.announceWrite(HOT));
        sendReads(1);
        server.awaitQueued(client, 2);

        rig.run(server.fresh::applyWrite);
        expectReads(1, "d");
        assertEquals(1, server.queued(client));

        rig.run(server.fresh::applyWrite);
        expectReads(1, "d");
    }

    @Test
    void theNumberOfWaitingReadsIsBounded() throws Exception {
        int count = 2 * Backpressure.QUEUED_REQUESTS_MAX;
        CompletableFuture<Void> sent = client.inBackground(() -> sendReads(count));
        server.awaitPaused(client);
        assertEquals(Backpressure.QUEUED_REQUESTS_MAX, server.queued(client));

        rig.run(server.fresh::applyWrite);

        expectReads(count, "d");
        sent.join();
    }

    /** The announced write is never applied here: the marker alone shows that the reads are fresh. */
    @Test
    void aWaitingReadDoesNotSeeALaterWriteOfItsConnection() throws Exception {
        rig.stall(true);
        sendReads(2);
        client.ask(OpCode.SET_DATA, RawClient.setBody(HOT, "first"));
        server.awaitQueued(client, 3);
        sendReads(1);
        client.ask(OpCode.SET_DATA, RawClient.setBody(HOT, "second"));
        server.awaitQueued(client, 5);
        rig.stall(false);

        expectReads(2, "d");
        assertEquals(ErrorCode.OK, client.answer().err());
        expectReads(1, "first");
        assertEquals(ErrorCode.OK, client.answer().err());
    }

    /** Together the replies are several times what the server keeps for clients that do not read. */
    @Test
    void largeRepliesAreProducedOnlyAsFastAsTheClientTakesThem() throws Exception {
        String data = "x".repeat(500_000);
        assertEquals(ErrorCode.OK, client.call(OpCode.SET_DATA, RawClient.setBody(HOT, data)));
        sendReads(READS);
        client.ask(OpCode.SET_DATA, RawClient.setBody(HOT, "later"));
        server.awaitQueued(client, READS + 1);

        rig.run(server.fresh::applyWrite);

        expectReads(READS, data);
        assertEquals(ErrorCode.OK, client.answer().err());
    }

    @Test
    void aReadThatWaitsForALeaseForHalfTheSessionTimeoutClosesItsConnection() throws Exception {
        rig.run(() -> server.fresh.setLeased(false));
        sendReads(1);
        server.awaitQueued(client, 1);
        rig.advance(RawClient.TIMEOUT_MILLIS / 2 + 100);
        rig.run(server.fresh::look);

        assertTrue(client.isClosedWithoutAWord());
        assertEquals(1, server.frontend.refusals().count(Refusal.READ_TIMEOUT));
    }

    @Test
    void outsideTheViewReadsShareAMarkerUntilItHasLeft() throws Exception {
        server.hold();
        rig.run(server.fresh::leaveView);
        rig.run(server.fresh::look);
        sendReads(READS);
        server.awaitQueued(client, READS);
        assertEquals(1, markerCount());

        rig.run(server.fresh::look);
        sendReads(READS);
        server.awaitQueued(client, 2 * READS);
        assertEquals(2, markerCount());

        server.release();
        expectReads(2 * READS, "d");
    }

    @Test
    void readsThatWaitedInTheViewGoBehindAMarkerWhenTheServerLeavesIt() throws Exception {
        sendReads(READS);
        server.awaitQueued(client, READS);
        server.hold();
        rig.run(() -> {
            server.fresh.setLeased(false);
            server.fresh.leaveView();
            server.fresh.applyWrite();
        });
        assertEquals(READS, server.queued(client));
        assertEquals(1, markerCount());

        rig.run(server.fresh::joinView);
        server.release();
        expectReads(READS, "d");
    }

    private int markerCount() {
        return rig.on(() -> Collections.frequency(server.submitted, OpCode.MARKER));
    }

    private void sendReads(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            client.ask(OpCode.GET_DATA, RawClient.getBody(HOT, false));
        }
    }

    private void expectReads(int count, String data) throws Exception {
        for (int i = 0; i < count; i++) {
            RawClient.Frame reply = client.answer();
            assertEquals(ErrorCode.OK, reply.err());
            assertEquals(data, reply.body().readString());
        }
    }
}

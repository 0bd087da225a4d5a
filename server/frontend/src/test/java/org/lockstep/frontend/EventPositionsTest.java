package org.lockstep.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.lockstep.state.StateOptions;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

/** Which evidence advances a session's event position, and which does not. */
class EventPositionsTest {
    private static final int TIMEOUT_MILLIS = RawClient.TIMEOUT_MILLIS;
    private static final int TICK_MILLIS = 100;

    private FrontendRig rig;
    private FrontendRig.Server server;
    private RawClient listener;
    private volatile long unacknowledgedBytes;
    private long createdZxid;

    @BeforeEach
    void start() throws Exception {
        rig = new FrontendRig(1);
        server = rig.server(1);
        server.setEventReplay(true, false);
        setLevel(4);
        rig.run(() -> server.frontend.setSendQueue(channel -> unacknowledgedBytes));
        rig.beginView();
        listener = server.connect();
        createdZxid = position();
        listener.call(OpCode.ADD_WATCH, new JuteWriter().writeString("/watched").writeInt(1));
    }

    @AfterEach
    void stop() throws Exception {
        listener.close();
        rig.close();
    }

    private void setLevel(int level) {
        rig.run(() -> server.state.useOptions(level, new StateOptions(false, true, true, false, true, 4000, false, 0)));
    }

    private long position() {
        return rig.on(() -> server.state.eventPosition(listener.sessionId));
    }

    private void awaitPosition(long zxid) throws InterruptedException {
        FrontendRig.await(() -> position() >= zxid);
    }

    /** Returns the zxid of an event that the listener has read. */
    private long receiveEvent() throws Exception {
        listener.ask(OpCode.CREATE, RawClient.createBody("/watched", 0));
        long zxid = listener.answer().zxid();
        listener.answer();
        return zxid;
    }

    private void pingFor(int millis) throws Exception {
        for (int passed = 0; passed < millis; passed += TICK_MILLIS) {
            rig.advance(TICK_MILLIS);
            listener.ping();
        }
        listener.call(OpCode.SYNC, new JuteWriter().writeString("/"));
    }

    private boolean hasReported() {
        return rig.on(() -> server.submitted.contains(OpCode.EVENTS_READ));
    }

    @Test
    void anEventIsReadOnceItsClientSendsAfterItsReadTimeout() throws Exception {
        long zxid = receiveEvent();
        pingFor(2 * TIMEOUT_MILLIS / 3 - TICK_MILLIS); // a real timer can mark the event a tick early
        assertEquals(createdZxid, position());
        pingFor(2 * TICK_MILLIS);
        awaitPosition(zxid);

        rig.run(server.submitted::clear);
        pingFor(2 * TIMEOUT_MILLIS);
        assertFalse(hasReported(), "a quiet ensemble writes nothing");
    }

    @Test
    void theWaitBeginsWhenThePeerHasAcknowledgedTheEvent() throws Exception {
        unacknowledgedBytes = 1 << 20;
        long zxid = receiveEvent();
        pingFor(2 * TIMEOUT_MILLIS);
        unacknowledgedBytes = 0;
        pingFor(2 * TIMEOUT_MILLIS / 3 - TICK_MILLIS); // a real timer can mark the event a tick early
        assertEquals(createdZxid, position());
        pingFor(2 * TICK_MILLIS);
        awaitPosition(zxid);
    }

    @Test
    void aListenerWithoutEventsStaysAheadOfTheJournal() throws Exception {
        listener.create("/other", 0);
        for (int i = 0; i < 1000; i++) {
            listener.call(OpCode.SET_DATA, RawClient.setBody("/other", ""));
        }
        long oldestZxid = rig.on(() -> server.state.journal().completeAfterZxid());
        assertTrue(position() < oldestZxid);
        pingFor(TIMEOUT_MILLIS);
        awaitPosition(oldestZxid);
    }

    private void drainAndClose() throws Exception {
        CompletableFuture<Void> drained = new CompletableFuture<>();
        rig.run(() -> server.frontend.drain(120_000, () -> drained.complete(null)));
        assertTrue(listener.isClosedWithoutAWord());
        listener.close();
        drained.get(60, TimeUnit.SECONDS);
    }

    @Test
    void aPlannedStopEndsOnlyWhenThePositionIsInTheLog() throws Exception {
        long zxid = receiveEvent();
        drainAndClose();
        assertEquals(zxid, position());
    }

    @Test
    void aCloseThatLeavesOutputUnacknowledgedIsNoEvidence() throws Exception {
        receiveEvent();
        unacknowledgedBytes = 1;
        drainAndClose();
        assertEquals(createdZxid, position());
    }

    @Test
    void theCloseOfAClientThatMayHaveTimedOutIsNoEvidence() throws Exception {
        receiveEvent();
        rig.advance(2 * TIMEOUT_MILLIS / 3);
        drainAndClose();
        assertEquals(createdZxid, position());
    }

    @Test
    void aStopDoesNotWaitForALogThatTakesNoWrites() throws Exception {
        receiveEvent();
        server.hold();
        drainAndClose();
        assertEquals(createdZxid, position());
    }

    @Test
    void aLaterPacketOfWatchesStartsWhereTheFirstDid() throws Exception {
        long zxid = receiveEvent();
        listener.create("/second", 0);
        listener.close();
        listener = server.resume(listener).welcomed();
        assertEquals(zxid, restore("/watched"));
        pingFor(TIMEOUT_MILLIS);
        awaitPosition(zxid + 1);
        assertEquals(zxid + 1, restore("/second"));
    }

    /** Returns the zxid of the only event that is replayed. */
    private long restore(String path) throws Exception {
        JuteWriter lists = new JuteWriter().writeLong(0).writeInt(0).writeInt(0);
        listener.ask(OpCode.SET_WATCHES2, lists.writeInt(0).writeInt(0).writeStrings(List.of(path)));
        long zxid = listener.answer().zxid();
        assertEquals(0, listener.answer().zxid());
        return zxid;
    }
}

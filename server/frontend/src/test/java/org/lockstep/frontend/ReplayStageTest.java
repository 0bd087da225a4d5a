package org.lockstep.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.frontend.RawClient.Frame;
import org.lockstep.state.StateOptions;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

class ReplayStageTest {
    private FrontendRig rig;
    private FrontendRig.Server server;
    private RawClient writer;
    private RawClient listener;

    @BeforeEach
    void start() throws Exception {
        rig = new FrontendRig(1);
        server = rig.server(1);
        server.setEventReplay(true, false);
        setJournalBytes(8 << 20);
        rig.beginView();
        writer = server.connect();
        listener = server.connect();
        writer.create("/a", 0);
    }

    @AfterEach
    void stop() throws Exception {
        writer.close();
        listener.close();
        rig.close();
    }

    private void setJournalBytes(int bytes) {
        rig.run(() -> server.state.useOptions(3, new StateOptions(false, true, true, false, true, bytes, false, 0)));
    }

    private void setWatches(long zxid, List<String> data, List<String> recursive) throws Exception {
        JuteWriter lists = new JuteWriter().writeLong(zxid).writeStrings(data);
        listener.ask(
                OpCode.SET_WATCHES2, lists.writeInt(0).writeInt(0).writeInt(0).writeStrings(recursive));
    }

    /** The zxids of the events up to the next reply, and then that of the reply. */
    private List<Long> zxidsUpToReply() throws Exception {
        List<Long> zxids = new ArrayList<>();
        Frame frame;
        do {
            frame = listener.answer();
            assertEquals(ErrorCode.OK, frame.err());
            zxids.add(frame.zxid());
        } while (frame.xid() == RawClient.EVENT_XID);
        return zxids;
    }

    private long counter(String name) {
        return server.metrics.counter("journal." + name).getCount();
    }

    private long gauge(String name) {
        return rig.on(() -> ((Number) server.metrics.getGauges().get(name).getValue()).longValue());
    }

    @Test
    void theReplayPrecedesTheCatchUpAndOnlyLaterRepliesAdvanceTheZxid() throws Exception {
        long zxid = writer.lastZxid;
        writer.create("/a/b", 0);
        writer.call(OpCode.SET_DATA, RawClient.setBody("/a", "new"));

        setWatches(zxid, List.of("/missing"), List.of());
        setWatches(zxid, List.of("/a", "/missing"), List.of("/a"));
        listener.ask(OpCode.GET_DATA, RawClient.getBody("/a", false));

        assertEquals(List.of(-1L, zxid), zxidsUpToReply());
        assertEquals(List.of(zxid + 1, zxid + 2, -1L, zxid), zxidsUpToReply()); // the replay has fired /a
        assertEquals(List.of(zxid + 2), zxidsUpToReply());
        assertEquals(2, counter("replayed.events"));
        assertEquals(0, counter("gaps"));
    }

    /** Makes more events below /a than a client may leave unread, and returns the zxid before them. */
    private long writeBacklog() throws Exception {
        setJournalBytes(64 << 20);
        String path = "/a/" + "x".repeat(50_000);
        int events = (int) (FrontendRig.UNREAD_BYTES_MAX / path.length()) + 100;
        writer.create(path, 0);
        long zxid = writer.lastZxid;
        for (int i = 0; i < events; i++) {
            writer.call(OpCode.SET_DATA, RawClient.setBody(path, ""));
        }
        return zxid;
    }

    @Tag("slow")
    @Tag("release")
    @Test
    void aClientThatFreezesWithManyRequestsBehindItsReplayLosesItsSession() throws Exception {
        setWatches(writeBacklog(), List.of(), List.of("/a"));
        for (int i = 0; i < 150; i++) {
            listener.ask(OpCode.EXISTS, RawClient.getBody("/a", false));
        }
        FrontendRig.await(() ->
                rig.on(() -> !server.frontend.connectionOf(listener.sessionId).reading()));

        FrontendRig.await(() -> {
            rig.advance(RawClient.TIMEOUT_MILLIS / 2);
            return !server.hasSession(listener.sessionId);
        });
        assertEquals(0, gauge("journal.replays.running"));
    }

    @Tag("slow")
    @Test
    void aShortReplayDoesNotWaitForALongOneThatCameFirst() throws Exception {
        long zxid = writeBacklog();
        // The first attempt builds the journal's filters, and a stalled thread can delay the short replay's request.
        for (int attempt = 1; !shortReplayEndsFirst(zxid, attempt); attempt++) {
            assertTrue(attempt < 20, "the write behind the short replay never comes first");
        }
    }

    private boolean shortReplayEndsFirst(long zxid, int attempt) throws Exception {
        // A watch on /a alone has to decode every change below it, but gets no event, so its socket never holds it up.
        JuteWriter onlyA =
                new JuteWriter().writeLong(zxid).writeInt(0).writeInt(0).writeInt(0);
        rig.on(() -> {
            writer.ask(OpCode.SET_WATCHES2, onlyA.writeStrings(List.of("/a")).writeInt(0));
            writer.ask(OpCode.CREATE, RawClient.createBody("/long" + attempt, 0));
            setWatches(zxid, List.of(), List.of("/unrelated"));
            listener.ask(OpCode.CREATE, RawClient.createBody("/short" + attempt, 0));
            return null;
        });

        writer.answer();
        listener.answer();
        return listener.answer().zxid() < writer.answer().zxid();
    }

    @Tag("slow")
    @Tag("release")
    @Test
    void aGapIsCountedEvenIfTheReplayNeverEnds() throws Exception {
        long zxid = writer.lastZxid;
        setJournalBytes(0);
        writer.create("/a/lost", 0);
        writeBacklog();

        setWatches(zxid, List.of(), List.of("/a"));
        FrontendRig.await(() -> counter("replayed.events") > 0);
        assertEquals(1, gauge("journal.replays.running"));
        assertEquals(1, counter("gaps"));
    }

    @Tag("slow")
    @Tag("release")
    @Test
    void aKeptConnectionIsClosedIfTheJournalOvertakesItsReplay() throws Exception {
        long zxid = writeBacklog();
        setRestoringWatches(true);
        setWatches(zxid, List.of(), List.of("/a"));
        FrontendRig.await(() -> counter("replayed.events") > 0);
        setRestoringWatches(false);

        setJournalBytes(4000);
        writer.create("/a/later", 0);
        listener.ask(OpCode.SYNC, new JuteWriter().writeString("/a"));
        assertThrows(IOException.class, this::zxidsUpToReply);
        assertEquals(1, counter("gaps"));
    }

    private void setRestoringWatches(boolean value) {
        rig.run(() -> server.frontend.sessions().connectionOf(listener.sessionId).restoringWatches = value);
    }

    @Tag("slow")
    @Tag("release")
    @Test
    void aClientThatDoesNotReadIsPacedAndMissesNothing() throws Exception {
        long zxid = writeBacklog();
        setWatches(zxid, List.of(), List.of("/a"));
        FrontendRig.await(() -> counter("replayed.events") > 0);
        listener.ask(OpCode.PING, new JuteWriter());
        FrontendRig.await(() ->
                rig.on(() -> server.frontend.connectionOf(listener.sessionId).stats().receivedCount) == 3);
        writer.create("/a/live", 0);
        assertEquals(1, gauge("journal.replays.running"));
        assertTrue(gauge("memory.output.bytes") < 1 << 20);

        List<Long> zxids = zxidsUpToReply();
        assertEquals(zxid, zxids.remove(zxids.size() - 1));
        assertEquals(LongStream.rangeClosed(zxid + 1, writer.lastZxid).boxed().toList(), zxids);
        assertEquals(RawClient.PING_XID, listener.answer().xid());
    }

    @Test
    void withoutAJournalNoEventComesAndTheGapIsCounted() throws Exception {
        setJournalBytes(0);
        long zxid = writer.lastZxid;
        writer.create("/a/b", 0);
        setWatches(zxid, List.of(), List.of("/a"));
        assertEquals(List.of(zxid), zxidsUpToReply());
        assertEquals(1, counter("gaps"));
    }

    @Test
    void aNewSessionLearnsNothingFromBeforeItsCreation() throws Exception {
        writer.create("/a/secret", 0);
        writer.call(OpCode.DELETE, new JuteWriter().writeString("/a/secret").writeInt(-1));
        listener.close();
        listener = server.connect();
        writer.create("/a/later", 0);

        setWatches(0, List.of(), List.of("/"));
        assertEquals(List.of(writer.lastZxid, 0L), zxidsUpToReply());
        assertEquals(0, counter("gaps"));
    }

    @Test
    void aReplaySendsOnlyTheNewestEventsAndCountsTheRestAsAGap() throws Exception {
        long zxid = writer.lastZxid;
        int eventsPerMulti = 5000;
        JuteWriter multi = new JuteWriter();
        for (int i = 0; i < eventsPerMulti; i++) {
            multi.writeInt(OpCode.SET_DATA).writeBoolean(false).writeInt(-1);
            multi.writeString("/a").writeString("").writeInt(-1);
        }
        multi.writeInt(-1).writeBoolean(true).writeInt(-1);
        for (int events = 0; events < ReplayStage.EVENTS_MAX + eventsPerMulti / 2; events += eventsPerMulti) {
            assertEquals(ErrorCode.OK, writer.call(OpCode.MULTI, multi));
        }
        writer.create("/a/last", 0);

        setWatches(zxid, List.of(), List.of("/a"));
        List<Long> zxids = zxidsUpToReply();
        assertEquals(zxid, zxids.remove(zxids.size() - 1));
        assertEquals(ReplayStage.EVENTS_MAX - eventsPerMulti + 1, zxids.size(), "no multi is divided");
        assertEquals(writer.lastZxid, zxids.get(zxids.size() - 1));
        assertEquals(1, counter("gaps"));
    }

    @Test
    void withReplayOffOnlyAKeptConnectionGetsItsEvents() throws Exception {
        server.setEventReplay(false, false);
        long zxid = writer.lastZxid;
        writer.create("/a/b", 0);
        setWatches(zxid, List.of(), List.of("/a"));
        assertEquals(List.of(zxid), zxidsUpToReply());

        setRestoringWatches(true);
        setWatches(zxid, List.of(), List.of("/a"));
        Frame event = listener.answer();
        assertEquals(List.of(RawClient.EVENT_XID, writer.lastZxid), List.of(event.xid(), event.zxid()));
    }

    @Test
    void withReplayOffACutBetweenTwoRequestsLosesNoEvent() throws Exception {
        server.setEventReplay(false, false);
        long seen = writer.lastZxid;
        writer.call(OpCode.SET_DATA, RawClient.setBody("/a", "new"));
        setWatches(seen, List.of("/"), List.of());
        seen = zxidsUpToReply().getLast();

        // The second request was lost, so the client sends it with the zxid of that reply.
        setWatches(seen, List.of("/a"), List.of());
        assertEquals(RawClient.EVENT_XID, listener.answer().xid());
    }

    @Test
    void withoutAJournalAKeptConnectionIsClosedIfAWritePassesItsFetches() throws Exception {
        setJournalBytes(0);
        setRestoringWatches(true);
        setWatches(writer.lastZxid, List.of(FrontendRig.COLD), List.of("/a"));
        server.awaitQueued(listener, 1);
        writer.create("/a/missed", 0);

        rig.run(() -> server.fetches.remove(0).run());
        assertTrue(listener.isClosedWithoutAWord());
    }

    @Test
    void aGapExpiresTheSessionOnlyIfThatIsConfigured() throws Exception {
        long zxid = writer.lastZxid;
        setJournalBytes(0);
        writer.create("/a/lost", 0);
        setJournalBytes(4000);
        writer.create("/a/kept", 0);

        setWatches(zxid, List.of(), List.of("/a"));
        assertEquals(List.of(writer.lastZxid, zxid), zxidsUpToReply());
        assertEquals(1, counter("gaps"));

        server.setEventReplay(true, true);
        setWatches(zxid, List.of(), List.of("/a"));
        assertTrue(listener.isClosedWithoutAWord());
        FrontendRig.await(() -> !server.hasSession(listener.sessionId));
        assertEquals(2, counter("gaps"));
    }
}

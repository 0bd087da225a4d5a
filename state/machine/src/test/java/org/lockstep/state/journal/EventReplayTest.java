package org.lockstep.state.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.state.journal.JournalTest.readableBy;
import static org.lockstep.state.journal.JournalTest.rig;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.state.BatchReader;
import org.lockstep.state.BatchWriter;
import org.lockstep.state.Command;
import org.lockstep.state.HeapShare;
import org.lockstep.state.Turn;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.requests.Recorder;
import org.lockstep.state.requests.Rig;
import org.lockstep.state.watches.EventReplay;
import org.lockstep.state.watches.Watches;
import org.lockstep.wire.Acl;
import org.lockstep.wire.OpCode;

class EventReplayTest {
    private static final List<String> PATHS =
            List.of("/a", "/a/x", "/a/x/y", "/ab", "/b", "/b/x", "/b/x/y", "/c", "/c/x");

    private static EventReplay replay(Rig rig, long zxid, List<String> persistent, List<String> recursive, Recorder to)
            throws Exception {
        byte[] record = Rig.body(out -> out.writeLong(zxid)
                .writeStrings(List.of("/one-shot"))
                .writeInt(0)
                .writeInt(0)
                .writeStrings(persistent)
                .writeStrings(recursive));
        return rig.machine.replay(record, to, EventReplay.Scope.WHOLE);
    }

    private static void write(Rig rig, Random random) {
        String path = PATHS.get(random.nextInt(PATHS.size()));
        List<Acl> acl = random.nextInt(4) == 0 ? readableBy("ann") : Rig.OPEN;
        switch (random.nextInt(6)) {
            case 0, 1 -> rig.create(path, "", acl, 0);
            case 2, 3 -> rig.delete(path, -1);
            case 4 -> rig.set(path, "", -1);
            default -> rig.setAcl(path, acl, -1);
        }
    }

    @Test
    void aReplayAmongWritesSendsWhatAConnectedClientReceived() throws Exception {
        for (int seed = 0; seed < 12; seed++) {
            Random random = new Random(seed);
            List<String> persistent = seed % 3 == 0 ? List.of() : List.of("/", "/b", "/a/x");
            List<String> recursive = seed % 3 == 1 ? List.of() : List.of("/a", seed % 4 == 0 ? "/" : "/c/x");
            Rig rig = rig(8000);
            Recorder connected = new Recorder();
            persistent.forEach(path -> rig.read(OpCode.ADD_WATCH, Rig.pathVersion(path, 0), connected));
            recursive.forEach(path -> rig.read(OpCode.ADD_WATCH, Rig.pathVersion(path, 1), connected));
            long zxid = 0;
            for (int i = 0; i < 800; i++) {
                write(rig, random);
                if (i == 30 * seed) {
                    zxid = rig.machine.lastZxid();
                    connected.take();
                }
            }

            Recorder returning = new Recorder();
            EventReplay replay = replay(rig, zxid, persistent, recursive, returning);
            while (!replay.advance(steps -> random.nextInt(4) == 0)) {
                write(rig, random);
            }
            for (int i = 0; i < 50; i++) {
                write(rig, random);
            }

            List<String> expected = connected.take();
            assertTrue(expected.size() > 10, "seed " + seed);
            assertEquals(expected, returning.take(), "seed " + seed);
            assertFalse(replay.hasGap());
        }
    }

    @Test
    void aReplayInTheMiddleOfARequestSendsEachOfItsEventsOnce() throws Exception {
        Rig rig = rig(100_000);
        for (int i = 0; i < 20; i++) {
            rig.made("/e" + i, Rig.EPHEMERAL);
        }
        long zxid = rig.machine.lastZxid();
        BatchWriter writer = new BatchWriter();
        writer.begin(1);
        writer.add(OpCode.CLOSE_SESSION, Rig.SESSION, 0, 1, Identities.NONE.encoded(), new byte[0], 0, 0);
        byte[] batch = writer.toByteArray();
        Command close = new Command();
        new BatchReader().wrap(batch, 0, batch.length).next(close);
        rig.machine.apply(1, close, rig.reply, steps -> true);
        while (!rig.machine.isFiring()) {
            rig.machine.goOn(close, rig.reply, steps -> true);
        }

        Recorder returning = new Recorder();
        assertTrue(replay(rig, zxid, List.of(), List.of("/"), returning).advance(Turn.ENDLESS));
        assertEquals(List.of("2 /e0 " + (zxid + 1)), returning.take());
        assertTrue(rig.machine.goOn(close, rig.reply, Turn.ENDLESS));
        assertEquals(19, returning.take().size());
    }

    @Test
    void beyondTheJournalTheNewestEventsAreSentAndTheGapIsReported() throws Exception {
        Rig rig = rig(2000);
        long zxid = rig.machine.lastZxid();
        rig.made("/a", 0);
        EventReplay overtaken = replay(rig, zxid, List.of("/a"), List.of(), new Recorder());
        assertFalse(overtaken.hasGap());
        for (int i = 0; i < 1000; i++) {
            rig.set("/a", "", -1);
        }
        assertTrue(overtaken.advance(Turn.ENDLESS) && overtaken.hasGap());

        Recorder returning = new Recorder();
        EventReplay late = replay(rig, zxid, List.of("/a"), List.of(), returning);
        assertTrue(late.hasGap() && late.advance(Turn.ENDLESS));
        List<String> events = returning.take();
        assertEquals(rig.machine.lastZxid() - rig.machine.journal().completeAfterZxid(), events.size());
        assertEquals("3 /a " + rig.machine.lastZxid(), events.get(events.size() - 1));
    }

    /** Handles a request as the front end does: first the replay, then {@code meanwhile}, then the catch-up. */
    private static void setWatches(Rig rig, long zxid, List<List<String>> lists, Recorder to, Runnable meanwhile)
            throws Exception {
        byte[] record = Rig.body(out -> lists.forEach(out.writeLong(zxid)::writeStrings));
        boolean withPersistent = lists.size() > 3;
        var scope = new EventReplay.Scope(withPersistent, 0, 1000);
        assertTrue(rig.machine.replay(record, to, scope).advance(Turn.ENDLESS));
        meanwhile.run();
        rig.read(withPersistent ? OpCode.SET_WATCHES2 : OpCode.SET_WATCHES, record, to);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCatchUpRepeatsNothingThatThePersistentWatchesHaveReceived(boolean inTwoPackets) throws Exception {
        Rig rig = rig(8000);
        List.of("/a", "/a/d", "/a/late", "/a/same", "/b").forEach(path -> rig.made(path, 0));
        long zxid = rig.machine.lastZxid();
        rig.made("/a/x", 0);
        rig.set("/a/x", "", -1);
        rig.delete("/a/d", -1);
        rig.set("/b", "", -1);

        Recorder returning = new Recorder();
        List<String> none = List.of();
        List<List<String>> lists = new ArrayList<>(
                List.of(List.of("/a/d", "/a/late", "/a/same", "/b"), List.of("/a/x"), List.of("/a/d", "/a")));
        if (inTwoPackets) {
            setWatches(rig, zxid, List.of(none, none, none, none, List.of("/a")), returning, () -> {});
        } else {
            lists.addAll(List.of(none, List.of("/a")));
        }
        setWatches(rig, zxid, lists, returning, () -> rig.set("/a/late", "", -1));

        assertEquals(
                List.of(
                        "1 /a/x " + (zxid + 1),
                        "3 /a/x " + (zxid + 2),
                        "2 /a/d " + (zxid + 3),
                        "3 /a/late " + (zxid + 5),
                        "3 /b -1",
                        "4 /a -1"),
                returning.take());
        rig.read(OpCode.REMOVE_WATCHES, Rig.pathVersion("/a", Watches.TYPE_RECURSIVE), returning);
        assertEquals(1, rig.machine.watchCount(), "only /a/same is still watched");
    }

    @Test
    void overlappingWatchesInTwoPacketsGetEachEventOnce() throws Exception {
        Rig rig = rig(8000);
        long zxid = rig.machine.lastZxid();
        List.of("/a", "/b", "/a/x").forEach(path -> rig.made(path, 0));
        Recorder returning = new Recorder();
        List<String> none = List.of();
        setWatches(rig, zxid, List.of(none, none, none, none, List.of("/a")), returning, () -> {});
        setWatches(rig, zxid, List.of(none, none, none, none, List.of("/")), returning, () -> {});
        assertEquals(List.of("1 /a " + (zxid + 1), "1 /a/x " + (zxid + 3), "1 /b " + (zxid + 2)), returning.take());
    }

    @Test
    void chunksWithoutAWatchedPathAreSkipped() throws Exception {
        Rig rig = rig(40_000);
        long zxid = rig.machine.lastZxid();
        rig.made("/busy-znode", 0);
        for (int i = 0; i < 8000; i++) {
            rig.set("/busy-znode", "", -1);
        }
        int[] steps = new int[2];
        for (int round = 0; round < steps.length; round++) {
            int index = round;
            replay(rig, zxid, List.of(), List.of("/quiet"), new Recorder()).advance(more -> (steps[index] += more) < 0);
        }
        assertTrue(steps[1] < steps[0] / 3, "the second replay took " + steps[1] + " steps, the first " + steps[0]);
    }

    @Test
    void theLimitOnWatchesApplies() throws Exception {
        Rig rig = rig(2000);
        rig.machine.limitWatches(new HeapShare(300, 100_000));
        EventReplay replay = replay(rig, 0, List.of(), List.of("/a", "/b"), new Recorder());
        assertTrue(replay.advance(Turn.ENDLESS) && replay.wasRefused());
    }
}

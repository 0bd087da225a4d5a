package org.lockstep.state.requests;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.state.HeapShare;
import org.lockstep.state.StateOptions;
import org.lockstep.state.Turn;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.OpCode;

/** Requests in turns beside the same in one go: the outcome is the same, and who reads in between sees the moment before. */
class TurnsTest {
    private static final StateOptions SMALL_CACHE = new StateOptions(false, true, true, 3_000);
    private static final List<String> PATHS = List.of("/", "", "/a", "/b", "/c", "/d", "/a/a", "/a/b", "/b/a", "/b/c", "/c/d", "/a/a/a",
            "/zookeeper/quota/a/zookeeper_stats");

    private Rig whole;
    private Rig cut;
    private final Recorder ofWhole = new Recorder();
    private final Recorder ofCut = new Recorder();
    private int breaks;
    private int served;

    private void begin(Turn turn) {
        whole = new Rig(SMALL_CACHE);
        cut = new Rig(SMALL_CACHE);
        cut.turn = turn;
        cut.betweenTurns = this::readBoth;
        byte[] everything = Rig.body(out -> out.writeString("/").writeInt(1));
        whole.read(OpCode.ADD_WATCH, everything, ofWhole);
        cut.read(OpCode.ADD_WATCH, everything, ofCut);
    }

    /** The other machine has not seen the request yet. */
    private void readBoth() {
        breaks++;
        whole.identities = cut.identities;
        assertEquals(whole.machine.lastZxid(), cut.machine.lastZxid());
        for (String path : PATHS) {
            byte[] body = Rig.body(out -> out.writeString(path).writeBoolean(true));
            if (!cut.machine.isInTheWayOf(OpCode.GET_DATA, body, 0, body.length)) {
                served++;
                assertArrayEquals(whole.read(OpCode.GET_DATA, body, null).body(), cut.read(OpCode.GET_DATA, body, null).body(), path);
                assertEquals(whole.read(OpCode.GET_CHILDREN, body, ofWhole).body().length,
                        cut.read(OpCode.GET_CHILDREN, body, ofCut).body().length, path);
            }
        }
    }

    private void both(Consumer<Rig> request) {
        request.accept(cut);
        request.accept(whole);
        assertEquals(whole.reply.err, cut.reply.err);
        assertArrayEquals(whole.reply.body.toByteArray(), cut.reply.body.toByteArray());
        assertEquals(whole.machine.digest(), cut.machine.digest());
        assertEquals(ofWhole.take(), ofCut.take());
    }

    @Tag("slow")
    @Test
    void randomRequests() {
        RandomCommands.forSeeds(30, seed -> {
            Random random = new Random(seed);
            begin(steps -> random.nextBoolean());
            for (RandomCommands.Cmd cmd : new RandomCommands(seed).program(1500)) {
                both(rig -> RandomCommands.apply(rig, cmd));
                if (random.nextInt(30) == 0) {
                    cut.checkpoint();
                }
            }
            assertEquals(whole.dump(), cut.dump());
        });
        assertTrue(breaks > 1000 && served > breaks, breaks + " breaks, " + served + " reads");
    }

    /** In turns of a hundred steps. */
    private void beginWithEphemerals(int count) {
        int[] taken = {0};
        begin(steps -> (taken[0] += steps) >= 100);
        cut.betweenTurns = () -> {
            taken[0] = 0;
            readBoth();
        };
        List.of("/a", "/b", "/c", "/zookeeper/quota/a").forEach(path -> both(rig -> rig.made(path, 0)));
        for (int i = 0; i < count; i++) {
            String path = (i / 700 % 2 == 0 ? "/a/e" : "/b/e") + i;
            both(rig -> rig.made(path, 1));
        }
        cut.checkpoint();
    }

    @Test
    void theEndOfASession() {
        beginWithEphemerals(3000);
        assertEquals(List.of("/a", "/a/e1"), List.of("/a", "/a/e1", "/c", "/missing").stream().filter(path -> {
            byte[] body = Rig.body(out -> out.writeString(path).writeBoolean(false));
            return cut.machine.hangsOnSessions(OpCode.EXISTS, body, 0, body.length, session -> session == Rig.SESSION);
        }).toList());
        byte[] read = Rig.body(out -> out.writeString("/a/e1").writeBoolean(false));
        assertFalse(cut.machine.hangsOnSessions(OpCode.EXISTS, read, 0, read.length, session -> session != Rig.SESSION));
        both(rig -> rig.closeSession(Rig.SESSION));
        assertEquals(whole.dump(), cut.dump());
        assertTrue(breaks > 90, "breaks: " + breaks);
    }

    @Test
    void ephemeralsBelowTheStatisticsThatCountThem() {
        begin(steps -> true);
        String quota = "/zookeeper/quota/zookeeper";
        List.of("", "/zookeeper_limits", "/zookeeper_stats").forEach(name -> both(rig -> rig.made(quota + name, 0)));
        List.of("a", "b", "c").forEach(name -> both(rig -> rig.made(quota + "/zookeeper_stats/" + name, 1)));
        both(rig -> rig.closeSession(Rig.SESSION));
        assertEquals(whole.dump(), cut.dump());
    }

    @Test
    void afterARestartEphemeralsStillGoInTheOrderOfTheirCreation() {
        beginWithEphemerals(3000);
        Rig restarted = new Rig(cut.base, SMALL_CACHE);
        restarted.turn = steps -> true;
        restarted.closeSession(Rig.SESSION);
        whole.closeSession(Rig.SESSION);
        assertEquals(whole.dump(), restarted.dump());
    }

    @ParameterizedTest
    @ValueSource(strings = {"/c", "/missing"})
    void aMultiThatMakesAQuotaAndSucceedsOrFailsAtItsEnd(String checked) {
        beginWithEphemerals(700);
        both(rig -> rig.apply(OpCode.MULTI, Rig.body(out -> {
            for (int i = 0; i < 1000; i++) {
                MultiWrites.writeHeader(out, OpCode.CREATE, false, -1);
                byte[] create = Rig.createBody(i == 500 ? "/zookeeper/quota/a/zookeeper_stats" : "/a/m" + i, "d", Rig.OPEN, 0);
                out.writeRaw(create, 0, create.length);
            }
            MultiWrites.writeHeader(out, OpCode.CHECK, false, -1);
            MultiWrites.writeHeader(out.writeString(checked).writeInt(-1), -1, true, -1);
        })));
        assertEquals(whole.dump(), cut.dump());
        assertTrue(breaks > 30, "breaks: " + breaks);
    }

    @Test
    void aQuotaOverManyNodes() {
        beginWithEphemerals(700);
        both(rig -> rig.made("/zookeeper/quota/a/zookeeper_stats", 0));
        assertTrue(cut.data("/zookeeper/quota/a/zookeeper_stats").contains("count=701"));
        assertTrue(breaks >= 7, "breaks: " + breaks);
    }

    @Test
    void halfARequestGetsIntoNoCheckpoint() {
        beginWithEphemerals(300);
        cut.betweenTurns = cut::checkpoint;
        assertThrows(IllegalStateException.class, () -> cut.closeSession(Rig.SESSION));
    }

    @Test
    void manyWatchesAreDroppedInTurnsAndNeitherFireNorTakeTheRoomOfOthersMeanwhile() {
        Rig rig = new Rig();
        rig.machine.limitWatches(new HeapShare(1 << 20, 1 << 20));
        for (int i = 0; rig.machine.refusedWatchCount() == 0; i++) {
            rig.read(OpCode.EXISTS, "/n" + i, ofCut);
        }
        assertFalse(rig.machine.removeWatcher(ofCut));
        assertEquals(ErrorCode.NO_NODE, rig.read(OpCode.EXISTS, "/of-somebody-else", ofWhole).err());
        assertFalse(rig.machine.dropEndedWatches(steps -> true));
        rig.made("/n500", 0);
        assertEquals(List.of(), ofCut.take());
        assertTrue(rig.machine.dropEndedWatches(Turn.ENDLESS));
        assertEquals(1, rig.machine.watchCount());
    }
}

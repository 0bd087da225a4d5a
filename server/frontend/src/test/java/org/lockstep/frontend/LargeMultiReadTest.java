package org.lockstep.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.frontend.RawClient.getBody;
import static org.lockstep.frontend.RawClient.setBody;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.lockstep.state.MultiReadLimits;
import org.lockstep.state.StateOptions;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.door.Refusal;

/** ClickHouse's multiRead may exceed the limits that hold for ZooKeeper's. */
class LargeMultiReadTest {
    private static final int STAT_BYTES = 68;
    /** So many parts exceed {@code jute.maxbuffer}. */
    private static final int MANY = 80_000;
    /** Forty of these are too many for a reply in one piece, and exceed any socket buffer. */
    private static final String LARGE = "x".repeat(500_000);

    private final List<RawClient> clients = new ArrayList<>();
    private FrontendRig rig;
    private FrontendRig.Server server;
    private RawClient ordinary;

    @BeforeEach
    void start() throws Exception {
        rig = new FrontendRig(1);
        server = rig.server(1);
        rig.beginView();
        rig.run(() -> server.state.useOptions(3, new StateOptions(false, false, false, false, true, 0, true, 0)));
        ordinary = connect();
        assertEquals(ErrorCode.OK, ordinary.create("/a", 0));
    }

    @AfterEach
    void stop() throws Exception {
        for (RawClient client : clients) {
            client.close();
        }
        rig.close();
    }

    private RawClient connect() throws Exception {
        RawClient client = server.connect();
        clients.add(client);
        return client;
    }

    private RawClient connectClickHouse() throws Exception {
        RawClient client = connect();
        assertEquals(ErrorCode.OK, client.call(OpCode.GET_DATA, getBody("/keeper/feature_flags", false)));
        return client;
    }

    private static JuteWriter repeated(int count, int opcode, JuteWriter part) {
        JuteWriter multi = new JuteWriter();
        for (int i = 0; i < count; i++) {
            multi.writeInt(opcode).writeBoolean(false).writeInt(-1).writeRaw(part.array(), 0, part.length());
        }
        return multi.writeInt(-1).writeBoolean(true).writeInt(-1);
    }

    private static JuteWriter reads(int count, boolean watch) {
        return repeated(count, OpCode.GET_DATA, getBody("/a", watch));
    }

    private static void assertAllAre(String data, int count, RawClient.Frame reply) throws Exception {
        assertEquals(ErrorCode.OK, reply.err());
        JuteReader in = reply.body();
        for (int i = 0; i < count; i++) {
            assertEquals(OpCode.GET_DATA, in.readInt());
            in.readBoolean();
            assertEquals(ErrorCode.OK, in.readInt());
            assertTrue(data.equals(in.readString()), "the data of a part");
            in.wrap(in.buffer(), in.position() + STAT_BYTES, in.remaining() - STAT_BYTES);
        }
        assertEquals(-1, in.readInt());
    }

    private void awaitInput(RawClient client) throws InterruptedException {
        FrontendRig.await(() -> hasInput(client));
    }

    private boolean hasInput(RawClient client) {
        return rig.on(client::hasInput);
    }

    @Test
    void severalClientsSendMoreThanJuteMaxbuffer() throws Exception {
        List<RawClient> readers = List.of(connectClickHouse(), connectClickHouse(), connectClickHouse());
        List<RawClient> unanswered = new ArrayList<>(readers);
        for (RawClient reader : readers) {
            reader.ask(OpCode.MULTI_READ, reads(MANY, false));
        }
        while (!unanswered.isEmpty()) { // they are answered one at a time, in any order
            FrontendRig.await(() -> unanswered.stream().anyMatch(this::hasInput));
            RawClient reader =
                    unanswered.stream().filter(this::hasInput).findFirst().orElseThrow();
            assertAllAre("d", MANY, reader.answer());
            assertEquals(ErrorCode.OK, reader.ping());
            unanswered.remove(reader);
        }
        assertEquals(0, server.frontend.reception().inputBudget().usedBytes());
    }

    @Test
    void aSlowReaderGetsOneMomentAndThenItsEvent() throws Exception {
        ordinary.call(OpCode.SET_DATA, setBody("/a", LARGE));
        RawClient clickHouse = connectClickHouse();
        clickHouse.ask(OpCode.MULTI_READ, reads(80, true));
        awaitInput(clickHouse);

        assertEquals(ErrorCode.OK, ordinary.call(OpCode.SET_DATA, setBody("/a", "later")));

        assertAllAre(LARGE, 80, clickHouse.answer());
        assertEquals(RawClient.EVENT_XID, clickHouse.answer().xid());
    }

    @Tag("slow")
    @Tag("release")
    @Test
    void aHugeReadBeginsWhenTheOneBeforeItHasEnded() throws Exception {
        String data = "x".repeat(300);
        ordinary.call(OpCode.SET_DATA, setBody("/a", data));
        RawClient first = connectClickHouse();
        RawClient second = connectClickHouse();
        first.ask(OpCode.MULTI_READ, reads(MANY, false));
        awaitInput(first);
        second.ask(OpCode.MULTI_READ, reads(MANY, false));
        server.awaitQueued(second, 1);
        for (int i = 0; i < 200; i++) { // gives the second read the time slices to be planned
            ordinary.ping();
        }

        ordinary.call(OpCode.SET_DATA, setBody("/a", "later"));

        assertAllAre(data, MANY, first.answer());
        assertAllAre("later", MANY, second.answer());
    }

    @Tag("slow")
    @Tag("release")
    @Test
    void aRequestThatFillsHalfOfTheInputBudgetHoldsUpNoLargeWrite() throws Exception {
        String path = "/" + "p".repeat(10_000);
        String data = "x".repeat(5000);
        ordinary.create(path, 0);
        ordinary.call(OpCode.SET_DATA, setBody(path, data));
        int count = (int) (server.frontend.reception().inputBudget().bytesMax() / 2 / path.length()) + 10;
        RawClient clickHouse = connectClickHouse();
        clickHouse.ask(OpCode.MULTI_READ, repeated(count, OpCode.GET_DATA, getBody(path, false)));
        awaitInput(clickHouse);

        assertEquals(ErrorCode.OK, ordinary.call(OpCode.SET_DATA, setBody("/a", LARGE)));

        assertAllAre(data, count, clickHouse.answer());
    }

    @Test
    void aReadThatGrowsWhileItWaitsIsAnsweredBetweenItsConnectionsWrites() throws Exception {
        RawClient clickHouse = connectClickHouse();
        int ordered = rig.orderedCount();
        rig.stall(true);
        clickHouse.ask(OpCode.SET_DATA, setBody("/a", LARGE));
        clickHouse.ask(OpCode.MULTI_READ, reads(40, false));
        clickHouse.ask(OpCode.SET_DATA, setBody("/a", "later"));
        rig.awaitOrdered(ordered + 2);
        rig.stall(false);

        assertEquals(ErrorCode.OK, clickHouse.answer().err());
        assertAllAre(LARGE, 40, clickHouse.answer());
        assertEquals(ErrorCode.OK, clickHouse.answer().err());
    }

    @Test
    void outsideTheViewItWaitsForAMarker() throws Exception {
        RawClient clickHouse = connectClickHouse();
        server.hold();
        ordinary.ask(OpCode.SET_DATA, setBody("/a", "new"));
        server.awaitHeld(1);
        rig.run(server.fresh::leaveView);
        rig.run(server.fresh::look);
        clickHouse.ask(OpCode.MULTI_READ, reads(MANY, false));
        server.awaitHeld(2);

        server.release();

        assertAllAre("new", MANY, clickHouse.answer());
    }

    @Test
    void aClientThatHangsUpGivesItsMemoryBack() throws Exception {
        ordinary.call(OpCode.SET_DATA, setBody("/a", "x".repeat(1000)));
        RawClient clickHouse = connectClickHouse();
        clickHouse.ask(OpCode.MULTI_READ, reads(MANY, true));
        awaitInput(clickHouse);
        assertTrue(server.frontend.reception().inputBudget().usedBytes() > 1 << 20);

        clickHouse.abort();

        FrontendRig.await(() -> server.frontend.reception().inputBudget().usedBytes() == 0);
        FrontendRig.await(() -> rig.on(server.state::watchCount) == 0);
    }

    @Tag("slow")
    @Test
    void aFilteredListNeedNotFitTheCache() throws Exception {
        for (int batch = 0; batch < 10; batch++) { // sequential znodes, whose names total more than the cache holds
            JuteWriter create = RawClient.createBody("/a/" + "n".repeat(3000), 2);
            assertEquals(ErrorCode.OK, ordinary.call(OpCode.MULTI, repeated(300, OpCode.CREATE, create)));
        }
        assertEquals(ErrorCode.OK, ordinary.create("/a/lock", 1));
        ordinary.ask(OpCode.FILTERED_LIST, getBody("/a", false).writeByte(2));
        assertEquals(List.of("lock"), ordinary.answer().body().readStrings());
    }

    @Tag("slow")
    @Tag("release")
    @Test
    void zooKeepersKeysDoNotLimitClickHouse() throws Exception {
        rig.run(() -> server.state.limitMultiReads(new MultiReadLimits(1, 1)));
        RawClient clickHouse = connectClickHouse();
        for (int count : new int[] {2, 2000}) { // in one step, and in slices
            clickHouse.ask(OpCode.MULTI_READ, reads(count, false));
            assertAllAre("d", count, clickHouse.answer());
        }
    }

    @Tag("slow")
    @Test
    void stalledMultiReadsDoNotKeepOtherStreamedRepliesWaiting() throws Exception {
        ordinary.call(OpCode.SET_DATA, setBody("/a", LARGE));
        long openMax = FrontendRig.UNREAD_BYTES_MAX / 4 / (1 << 20);
        for (int i = 0; i < openMax; i++) {
            RawClient stalled = connect();
            stalled.ask(OpCode.MULTI_READ, reads(40, false));
            awaitInput(stalled);
        }
        RawClient waiting = connect();
        waiting.ask(OpCode.MULTI_READ, reads(40, false));
        server.awaitQueued(waiting, 1);

        RawClient clickHouse = connectClickHouse();
        clickHouse.ask(OpCode.MULTI_READ, reads(40, false));
        assertAllAre(LARGE, 40, clickHouse.answer());

        assertFalse(hasInput(waiting));
        clients.get(1).abort();
        assertAllAre(LARGE, 40, waiting.answer());
    }

    @Tag("slow")
    @Test
    void otherRequestsAndOtherClientsKeepTheirLimits() throws Exception {
        ordinary.call(OpCode.SET_DATA, setBody("/a", LARGE));
        assertEquals(ErrorCode.BAD_ARGUMENTS, ordinary.call(OpCode.MULTI_READ, reads(140, false)));
        assertEquals(1, server.frontend.refusals().count(Refusal.ANSWER_SIZE));

        assertDisconnects(ordinary, OpCode.MULTI_READ, reads(MANY, false));
        assertDisconnects(connectClickHouse(), OpCode.SET_DATA, setBody("/a", LARGE.repeat(3)));
        assertEquals(2, server.frontend.refusals().count(Refusal.FRAME_SIZE));
    }

    private static void assertDisconnects(RawClient client, int opcode, JuteWriter body) {
        assertThrows(IOException.class, () -> client.call(opcode, body));
    }
}

package org.lockstep.state.requests;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.lockstep.state.Checkpoint;
import org.lockstep.state.StateOptions;
import org.lockstep.state.Turn;
import org.lockstep.state.acl.Identities;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

/** A streamed reply shows the moment of its read, whatever is written and checkpointed while it is sent. */
class StreamedReplyTest {
    private static final int NAMES = 150;
    private static final byte[] PARENT = Rig.body(out -> out.writeString("/p").writeBoolean(false));

    /** The cache is too small for the names as strings, but holds their encoded listing. */
    private Rig rig = new Rig(new StateOptions(false, true, true, 8_000));

    private LargeReplies large = new LargeReplies(100, 1 << 20);
    private Random random = new Random(0);
    private Checkpoint frozen;
    private boolean written;

    private StreamedReply read(int opcode, byte[] request) throws Exception {
        JuteWriter out = new JuteWriter();
        assertEquals(
                ErrorCode.OK,
                rig.machine.read(opcode, Rig.SESSION, Identities.NONE, new JuteReader(request), null, out, large));
        return large.take(out);
    }

    private void fill() {
        rig.made("/p", 0);
        for (int i = 0; i < 2 * NAMES; i++) {
            change();
        }
    }

    private void change() {
        String path = "/p/\u00e4" + random.nextInt(NAMES);
        if (random.nextInt(10) == 0) {
            rig.apply(OpCode.MULTI, deleteAndRollBack(path));
        } else if (rig.create(path, "") != ErrorCode.OK) {
            rig.delete(path, -1);
        }
        if (random.nextInt(15) == 0) {
            continueCheckpoint();
        }
    }

    private static byte[] deleteAndRollBack(String path) {
        return Rig.body(out -> {
            for (String deleted : List.of(path, "/missing")) {
                out.writeInt(OpCode.DELETE).writeBoolean(false).writeInt(-1);
                out.writeString(deleted).writeInt(-1);
            }
            out.writeInt(-1).writeBoolean(true).writeInt(-1);
        });
    }

    private void continueCheckpoint() {
        if (frozen == null) {
            frozen = rig.machine.freeze(Rig.bytes("mark"));
            written = false;
        } else if (!written) {
            frozen.writeTo(rig.base);
            written = true;
        } else {
            rig.machine.checkpointDone(frozen);
            frozen = null;
        }
    }

    private byte[] drain(StreamedReply reply, Runnable betweenSlices) {
        Turn turn = steps -> random.nextInt(4) == 0;
        do {
            betweenSlices.run();
        } while (!reply.measure(turn));
        JuteWriter whole = new JuteWriter();
        boolean done = false;
        while (!done) {
            betweenSlices.run();
            JuteWriter chunk = new JuteWriter();
            done = reply.write(chunk, 50, turn);
            assertTrue(chunk.length() < 70, "a chunk ends with the name that fills it");
            whole.writeRaw(chunk.array(), 0, chunk.length());
        }
        assertEquals(reply.length(), whole.length());
        reply.close();
        return whole.toByteArray();
    }

    @Test
    void aListingIgnoresLaterWrites() throws Exception {
        for (int seed = 0; seed < 40; seed++) {
            rig = new Rig(new StateOptions(false, true, true, 8_000));
            random = new Random(seed);
            frozen = null;
            fill();
            TreeSet<String> expected = rig.children("/p");
            byte[] stat = rig.read(OpCode.EXISTS, "/p", null).body();

            JuteReader body = new JuteReader(drain(read(OpCode.GET_CHILDREN2, PARENT), () -> {
                for (int i = random.nextInt(6); i > 0; i--) {
                    change();
                }
            }));

            assertEquals(
                    List.copyOf(expected), body.readStrings().stream().sorted().toList(), "seed " + seed);
            assertArrayEquals(
                    stat, Arrays.copyOfRange(body.buffer(), body.position(), body.buffer().length), "seed " + seed);
        }
    }

    @Test
    void aMultiReadMixesStreamedAndInlineResults() throws Exception {
        fill();
        byte[] request = Rig.body(out -> {
            for (int i = 0; i < 20; i++) {
                out.writeInt(OpCode.GET_CHILDREN).writeBoolean(false).writeInt(-1);
                out.writeString(i == 3 ? "/missing" : "/p").writeBoolean(false);
            }
            out.writeInt(-1).writeBoolean(true).writeInt(-1);
        });
        TreeSet<String> expected = rig.children("/p");

        JuteReader body = new JuteReader(drain(read(OpCode.MULTI_READ, request), this::change));

        for (int i = 0; i < 20; i++) {
            assertEquals(i == 3 ? -1 : OpCode.GET_CHILDREN, body.readInt());
            assertFalse(body.readBoolean());
            body.readInt();
            if (i == 3) {
                assertEquals(ErrorCode.NO_NODE, body.readInt());
            } else {
                assertEquals(expected, new TreeSet<>(body.readStrings()));
            }
        }
        assertEquals(-1, body.readInt());
    }

    @Test
    void largeDataIsStreamedAndSmallDataIsNot() throws Exception {
        rig.create("/p", "x".repeat(1000));
        byte[] expected = rig.read(OpCode.GET_DATA, PARENT, null).body();
        assertArrayEquals(expected, drain(read(OpCode.GET_DATA, PARENT), () -> rig.set("/p", "small", -1)));
        assertNull(read(OpCode.GET_DATA, PARENT));
    }

    @Test
    void dataAboveTheLimitIsSentToOneReaderAtATime() throws Exception {
        large = new LargeReplies(100, 20_000);
        rig.create("/p", "x".repeat(30_000));
        byte[] expected = rig.read(OpCode.GET_DATA, PARENT, null).body();
        StreamedReply older = read(OpCode.GET_DATA, PARENT);
        assertFalse(older.isClosed());

        StreamedReply newer = read(OpCode.GET_DATA, PARENT);
        assertTrue(older.isClosed());
        assertArrayEquals(expected, drain(newer, () -> {}));
    }

    @Test
    void aSingleListingMayRememberNamesAboveTheLimit() throws Exception {
        large = new LargeReplies(100, 2_000_000);
        rig.made("/p", 0);
        for (int i = 0; i < 30; i++) {
            rig.made("/p/" + i + "x".repeat(100_000), 0);
        }
        StreamedReply listing = read(OpCode.GET_CHILDREN, PARENT);
        while (!listing.measure(steps -> true)) {
            assertFalse(listing.isClosed());
        }
        assertTrue(listing.length() > 3_000_000);
    }

    @Test
    void theReplyThatRemembersTheMostIsClosedWhenMemoryIsShort() throws Exception {
        large = new LargeReplies(100, 20_000);
        fill();
        StreamedReply older = read(OpCode.GET_CHILDREN, PARENT);
        for (int i = 0; i < 150; i++) {
            rig.made("/p/early" + i, 0);
        }
        StreamedReply newer = read(OpCode.GET_CHILDREN, PARENT);
        assertFalse(older.isClosed());
        for (int i = 0; i < 20; i++) {
            rig.made("/p/late" + i, 0);
        }
        assertTrue(older.isClosed());
        assertFalse(newer.isClosed());
    }
}

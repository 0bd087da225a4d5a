package org.lockstep.replica.view;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.ref.WeakReference;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Order;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.Voter;
import org.lockstep.state.BatchWriter;
import org.lockstep.state.acl.Identities;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

class FreshReadsTest {
    private static final UUID DISK = new UUID(4, 1);
    private static final ViewRecord ALONE = new ViewRecord(1, new UUID(4, 4), List.of(new MemberId(1, DISK, 1)),
            List.of(new Voter(1, DISK)), ViewRecord.Origin.BOOTSTRAP, null, null);

    private final FreshReads reads = new FreshReads(System::nanoTime, false, now -> true, then -> { },
            (opcode, record, offset, length, mayEnd) -> mayEnd.test(this.owner));
    /** The session that owns every znode that is read. */
    private long owner = 99;

    /** A server alone sends no rows, so it never tells anybody what it has secured. */
    @Test
    void aServerAloneKeepsNothingThatIsApplied() {
        reads.viewBegan(ALONE);
        WeakReference<byte[]> payload = write(0);
        write(1);
        for (int i = 0; i < 10 && payload.get() != null; i++) {
            System.gc();
        }
        assertNull(payload.get(), "the heap fills with all that was ever written");
    }

    @Test
    void theReadsOfASoleVoterWaitOnlyOnceAnotherServerFollowsIt() {
        reads.viewBegan(ALONE);
        tell(0, OpCode.DELETE, new JuteWriter().writeString("/a").writeInt(-1));
        assertEquals(FreshReads.NOTHING, awaitedFor("/a"));

        reads.followRequested();
        assertEquals(Order.of(0, 0), awaitedFor("/a"));
        reads.viewBegan(ALONE);
        reads.servedBehind(new Position(1, 0, 0));
        assertEquals(Order.of(0, 0), awaitedFor("/a"));
    }

    @Test
    void theReadsOfASoleVoterDoNotWaitForItsDisk() {
        reads.viewBegan(ALONE);
        reads.followRequested();
        receive(0, OpCode.DELETE, new JuteWriter().writeString("/a").writeInt(-1));
        assertEquals(FreshReads.NOTHING, awaitedFor("/a"));

        receive(1, OpCode.DELETE, new JuteWriter().writeString("/a").writeInt(-1));
        Position stable = new Position(1, 0, 0);
        reads.servedBehind(stable);
        assertEquals(Order.of(stable), awaitedFor("/a"));
        reads.applied(stable);
        assertEquals(FreshReads.NOTHING, awaitedFor("/a"));
    }

    /** The voter that has joined may answer the write while this one still applies the end of its own view. */
    @Test
    void aSoleVotersReadWaitsForAWriteOfTheNextView() {
        reads.viewBegan(ALONE);
        reads.followRequested();
        tell(0, OpCode.SYNC, new JuteWriter().writeString("/"));
        Position write = new Position(2, 3, 1);
        receive(write, OpCode.DELETE, new JuteWriter().writeString("/a").writeInt(-1));

        assertEquals(Order.of(write), awaitedFor("/a"));
    }

    /** A slot can be held back, such as for a poison request, while the member already takes part in the next view. */
    @Test
    void readsWaitForAnUnappliedWriteOfTheLastViewUntilTheNextBegins() {
        beginViewOfTwo();
        tell(0, OpCode.DELETE, new JuteWriter().writeString("/a").writeInt(-1));
        FreshReads.Waiter waiter = new FreshReads.Waiter() {
            @Override
            public void ready() {}

            @Override
            public void timedOut() {}
        };
        FreshReads.Wait earlier = reads.await(awaitedFor("/a"), null, waiter, 600_000);

        reads.received(List.of(new Effect.Secure(new Slot(new Position(2, 0, 1), new byte[0]))));
        reads.look();
        assertFalse(earlier.isOver(), "the read would not see the deletion");
        assertNotEquals(FreshReads.NOTHING, awaitedFor("/a"), "a new read would not see the deletion");
        FreshReads.Wait later = reads.await(awaitedFor("/a"), earlier, waiter, 600_000);
        reads.look();
        assertFalse(later.isOver());

        reads.applied(new Position(1, 0, 0));
        beginViewOfTwo(2);
        reads.look();
        assertTrue(earlier.isOver() && later.isOver());
    }

    private void beginViewOfTwo() {
        beginViewOfTwo(1);
    }

    private void beginViewOfTwo(long viewId) {
        UUID other = new UUID(4, 2);
        reads.viewBegan(new ViewRecord(viewId, new UUID(4, 4), List.of(new MemberId(1, DISK, 1), new MemberId(2, other, 1)),
                List.of(new Voter(1, DISK), new Voter(2, other)), ViewRecord.Origin.BOOTSTRAP, null, null));
    }

    @Test
    void aLargeMultiHoldsTheReadsOfItsNodesAndHardlyAnyOther() {
        beginViewOfTwo();
        int count = 10_000;
        JuteWriter multi = new JuteWriter();
        for (int i = 0; i < count; i++) {
            multi.writeInt(OpCode.DELETE).writeBoolean(false).writeInt(-1).writeString("/a/" + i).writeInt(-1);
        }
        tell(0, OpCode.MULTI, multi.writeInt(-1).writeBoolean(true).writeInt(-1));

        int needless = 0;
        for (int i = 0; i < count; i++) {
            assertEquals(Order.of(0, 0), awaitedFor("/a/" + i));
            needless += awaitedFor("/bb/" + i) == FreshReads.NOTHING ? 0 : 1;
        }
        assertTrue(needless < count / 50, needless + " of " + count + " wait");
    }

    @Test
    void theEndOfASessionHoldsOnlyReadsThatItMayConcern() {
        beginViewOfTwo();
        tell(0, OpCode.CREATE, new JuteWriter().writeString("/new").writeBuffer(null).writeInt(0).writeInt(1));
        tell(1, OpCode.CLOSE_SESSION, new JuteWriter());

        assertEquals(FreshReads.NOTHING, awaitedFor("/old"));
        assertEquals(Order.of(1, 0), awaitedFor("/new"), "it may be an ephemeral of that session by then");
        owner = 1;
        assertEquals(Order.of(1, 0), awaitedFor("/old"));
    }

    @Test
    void aRecursiveRemovalHoldsOnlyTheReadsOfItsSubtreeAndParent() {
        beginViewOfTwo();
        tell(0, OpCode.REMOVE_RECURSIVE, new JuteWriter().writeString("/a/b").writeInt(-1));

        for (String path : List.of("/other", "/a/bc", "/a/c/b")) {
            assertEquals(FreshReads.NOTHING, awaitedFor(path), path);
        }
        for (String path : List.of("/a", "/a/b", "/a/b/c/d")) {
            assertEquals(Order.of(0, 0), awaitedFor(path), path);
        }
    }

    /** The first part makes the slots be decoded, which must not disturb the decoding of the read. */
    @Test
    void aMultiReadWaitsForAWriteToItsLastPath() {
        beginViewOfTwo();
        tell(0, OpCode.DELETE, new JuteWriter().writeString("/last").writeInt(-1));
        tell(1, OpCode.SYNC, new JuteWriter().writeString("/some/path"));

        JuteWriter read = new JuteWriter();
        for (String path : List.of("/first", "/last")) {
            read.writeInt(OpCode.GET_DATA).writeBoolean(false).writeInt(-1).writeString(path).writeBoolean(false);
        }
        read.writeInt(-1).writeBoolean(true).writeInt(-1);
        assertEquals(Order.of(0, 0), reads.awaitedBy(OpCode.MULTI_READ, read.array(), 0, read.length(), false));
    }

    private void tell(long index, int opcode, JuteWriter body) {
        receive(index, opcode, body);
        reads.servedBehind(new Position(1, index, 0));
    }

    private void receive(long index, int opcode, JuteWriter body) {
        receive(new Position(1, index, 0), opcode, body);
    }

    private void receive(Position position, int opcode, JuteWriter body) {
        BatchWriter batch = new BatchWriter();
        batch.begin(0);
        batch.add(opcode, 1, 0, 0, Identities.NONE.encoded(), body.array(), 0, body.length());
        reads.received(List.of(new Effect.Secure(new Slot(position, batch.toByteArray()))));
    }

    private long awaitedFor(String path) {
        JuteWriter record = new JuteWriter().writeString(path).writeBoolean(false);
        return reads.awaitedBy(OpCode.EXISTS, record.array(), 0, record.length(), false);
    }

    private WeakReference<byte[]> write(long index) {
        Slot slot = new Slot(new Position(1, index, 0), new byte[100]);
        reads.received(List.of(new Effect.Secure(slot)));
        reads.applied(slot.position());
        return new WeakReference<>(slot.payload());
    }
}

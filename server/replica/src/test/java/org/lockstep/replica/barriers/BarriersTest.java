package org.lockstep.replica.barriers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.replica.view.CurrentView;
import org.lockstep.state.BatchWriter;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.tree.BarrierPaths;
import org.lockstep.wire.OpCode;

class BarriersTest {
    private long nowNanos;
    private final Barriers barriers = new Barriers(new BarrierPaths(), () -> nowNanos, millis -> {});
    private final List<String> released = new ArrayList<>();

    private void add(long index) {
        barriers.add(new Position(1, index, 0), () -> released.add("b" + index));
    }

    @Test
    void aBarrierIsReleasedWhenItsPlaceIsFlushedAndNotBefore() {
        add(3);
        add(5);
        barriers.release(new Position(1, 2, 0));
        assertEquals(List.of(), released);
        barriers.release(new Position(1, 4, 0));
        assertEquals(List.of("b3"), released);
        barriers.release(new Position(1, 5, 0));
        assertEquals(List.of("b3", "b5"), released);
    }

    @Test
    void whoWasDroppedIsNeverAnswered() {
        barriers.add(new Position(1, 4, 0), () -> released.add("gone"));
        barriers.drop();
        barriers.release(new Position(9, 0, 0));
        assertEquals(List.of(), released);
    }

    private void receive(Position position, int... opcodes) {
        BatchWriter batch = new BatchWriter();
        batch.begin(0);
        for (int opcode : opcodes) {
            batch.add(opcode, 1, 0, 0, Identities.NONE.encoded(), new byte[0], 0, 0);
        }
        barriers.received(List.of(new Effect.Secure(new Slot(position, batch.toByteArray()))), 1);
    }

    @Test
    void writesAreExposedFromTheirArrivalUntilEveryMemberHasFsyncedThem() {
        barriers.use(FsyncPolicy.NO_SYNC, List.of());
        receive(new Position(1, 0, 0), OpCode.SYNC, OpCode.MARKER, OpCode.COMPARE_DIGEST);
        assertEquals(Exposure.NONE, barriers.exposure());
        receive(new Position(1, 1, 0), OpCode.CREATE, OpCode.SYNC, OpCode.MULTI);
        nowNanos += 5_000_000;
        receive(new Position(1, 3, 1), OpCode.SET_DATA);
        receive(new Position(1, 2, 0), OpCode.DELETE);
        nowNanos += 2_500_000;
        assertEquals(new Exposure(4, 8), barriers.exposure());
        barriers.release(new Position(1, 1, 0));
        assertEquals(new Exposure(2, 3), barriers.exposure());
        barriers.release(new Position(1, 2, 0));
        assertTrue(barriers.exposure().writes() >= 1, "the slot that arrived early is not fsynced");
        barriers.release(new Position(1, 3, 1));
        assertEquals(Exposure.NONE, barriers.exposure());
    }

    @Test
    void aLongBacklogIsNeverUnderestimated() {
        barriers.use(FsyncPolicy.WRITE_BARRIER, List.of());
        int count = 5000;
        for (int index = 0; index < count; index++) {
            receive(new Position(1, index, 0), OpCode.SET_DATA);
            nowNanos += 1_000_000;
        }
        for (int index = 0; index < count; index++) {
            Exposure exposure = barriers.exposure();
            assertTrue(exposure.writes() >= count - index && exposure.ageMillis() >= count - index, index + ": " + exposure);
            barriers.release(new Position(1, index, 0));
        }
        assertEquals(Exposure.NONE, barriers.exposure());
    }

    @Test
    void slotsThatArriveBeforeANonDurableViewBeginsAreCounted() {
        receive(new Position(1, 0, 0), OpCode.CREATE);
        receive(new Position(2, 0, 0), OpCode.CREATE);
        assertEquals(Exposure.NONE, barriers.exposure());
        barriers.release(CurrentView.endOf(1));
        barriers.use(FsyncPolicy.NO_SYNC, List.of());
        assertEquals(1, barriers.exposure().writes());
    }
}

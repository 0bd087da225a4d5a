package org.lockstep.replica.replay;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.state.BatchWriter;
import org.lockstep.state.acl.Identities;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

class RemovalScanTest {
    private static Slot slot(int opcode, JuteWriter body) {
        BatchWriter batch = new BatchWriter();
        batch.begin(0);
        batch.add(opcode, 1, 0, 1, Identities.NONE.encoded(), body.array(), 0, body.length());
        return new Slot(Position.START, batch.toByteArray());
    }

    @Test
    void aStepEndsWithTheSlotThatMayFillIt() {
        Slot small =
                slot(OpCode.REMOVE_RECURSIVE, new JuteWriter().writeString("/a").writeInt(1000));
        Slot malformed = slot(OpCode.REMOVE_RECURSIVE, new JuteWriter());
        JuteWriter multi = new JuteWriter().writeInt(OpCode.REMOVE_RECURSIVE).writeBoolean(false);
        multi.writeInt(-1).writeString("/a").writeInt(-1);
        Slot large = slot(OpCode.MULTI, multi.writeInt(-1).writeBoolean(true).writeInt(-1));

        RemovalScan scan = new RemovalScan(session -> 100_000);
        Slot expiry = slot(OpCode.EXPIRE_SESSION, new JuteWriter());
        assertEquals(2, scan.slotsPerStep(List.of(small, expiry, expiry), 10 << 20));
        assertEquals(3, scan.slotsPerStep(List.of(small, malformed, small), 10 << 20));
        assertEquals(2, scan.slotsPerStep(List.of(small, large, large), 10 << 20));
        assertEquals(1, scan.slotsPerStep(List.of(small, small), 0));
    }
}

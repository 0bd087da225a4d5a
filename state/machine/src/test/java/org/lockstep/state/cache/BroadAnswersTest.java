package org.lockstep.state.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.lockstep.state.StateOptions;
import org.lockstep.state.Turn;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.requests.Preparation;
import org.lockstep.state.requests.Rig;
import org.lockstep.wire.OpCode;

/** A node with more children than the heap keeps names: its listing is put together once, and follows its changes. */
class BroadAnswersTest {
    private static final int CHILDREN = 600;

    private final Rig rig = new Rig(new StateOptions(false, true, true, 40_000));

    @BeforeEach
    void fill() {
        rig.made("/p", 0);
        rig.made("/q", 0);
        for (int i = 0; i < CHILDREN; i++) {
            rig.made("/p/c" + i, 0);
        }
        rig.checkpoint();
    }

    @Test
    void aListingIsMadeOnce() {
        assertEquals(CHILDREN, rig.children("/p").size());
        long scans = rig.base.scans;
        rig.made("/q/other", 0);
        assertEquals(0, rig.apply(OpCode.SET_DATA, Rig.setBody("/p", "changed", -1)));
        assertEquals(CHILDREN, rig.children("/p").size());
        rig.made("/p/new", 0);
        assertTrue(rig.children("/p").contains("new"));
        assertEquals(0, rig.apply(OpCode.DELETE, Rig.pathVersion("/p/c7", -1)));
        assertEquals(CHILDREN, rig.children("/p").size());
        assertTrue(!rig.children("/p").contains("c7"));
        assertEquals(scans, rig.base.scans, "it was made again");
    }

    @Test
    void aCountIsMadeOnce() {
        assertEquals(CHILDREN, rig.countBelow("/p"));
        long scans = rig.base.scans;
        assertEquals(0, rig.apply(OpCode.SET_DATA, Rig.setBody("/p/c7", "changed", -1)));
        assertEquals(CHILDREN, rig.countBelow("/p"));
        rig.made("/p/c7/below", 0);
        assertEquals(CHILDREN + 1, rig.countBelow("/p"));
        assertEquals(0, rig.apply(OpCode.DELETE, Rig.pathVersion("/p/c7/below", -1)));
        assertEquals(CHILDREN, rig.countBelow("/p"));
        assertEquals(scans, rig.base.scans, "it was made again");
    }

    @Test
    void aChildThatGoesBeforeTheFirstTurnOfAListingIsNotInIt() {
        byte[] record = Rig.body(out -> out.writeString("/p").writeBoolean(false));
        Preparation preparation = rig.machine.prepare(OpCode.GET_CHILDREN, Identities.NONE, record);
        preparation.goOn(steps -> true);
        assertEquals(0, rig.delete("/p/c7", -1));
        assertTrue(preparation.goOn(Turn.ENDLESS));
        long scans = rig.base.scans;
        assertEquals(CHILDREN - 1, rig.children("/p").size());
        assertEquals(scans, rig.base.scans, "it was made again");
    }
}

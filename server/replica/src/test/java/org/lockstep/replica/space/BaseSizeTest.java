package org.lockstep.replica.space;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.LogRange;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.state.BatchWriter;
import org.lockstep.state.acl.Identities;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

/** Every znode has the same size, and peaks are counted in znodes. */
class BaseSizeTest {
    private static final int ZNODE_BYTES = 100_000;
    private static final int COUNT = 500;
    /** A repeated delete may move by up to a period. */
    private static final double TOLERANCE = 12;

    private static final int PERSISTENT = 0;
    private static final int PERSISTENT_SEQUENTIAL = 2;
    private static final int EPHEMERAL_SEQUENTIAL = 3;

    private final BaseSize size = new BaseSize();
    private long sessionId = 1;

    @Test
    void aQueueTakesTheSpaceOfItsBacklog() {
        for (int i = 0; i < COUNT; i++) {
            create("/queue/item", PERSISTENT_SEQUENTIAL);
            if (i >= 100) {
                delete("/queue/item" + (i - 100));
            }
        }
        assertPeak(100);
    }

    @Test
    void consumersThatLoseTheRaceChangeNothing() {
        for (int i = 0; i < COUNT; i++) {
            create("/queue/item", PERSISTENT_SEQUENTIAL);
            create("/queue/item", PERSISTENT_SEQUENTIAL);
            delete("/queue/item" + i);
            delete("/queue/item" + Math.max(0, i - 1));
        }
        assertPeak(COUNT);
    }

    @Test
    void aZnodeCountsUntilItsLastDelete() {
        for (int i = 0; i < COUNT; i++) {
            create("/queue/item", PERSISTENT_SEQUENTIAL);
            delete("/queue/item" + i);
            create("/named/" + i, PERSISTENT);
            delete("/named/" + i);
        }
        assertPeak(1);

        for (int i = 0; i < COUNT; i++) {
            set("/queue/item" + i, 4);
            delete("/queue/item" + i);
            delete("/named/" + i);
        }
        assertPeak(2 * COUNT);
    }

    @Test
    void aZnodeCanGrowAfterAFailedDelete() {
        for (int i = 0; i < COUNT; i++) {
            set("/job" + i, 0);
            delete("/job" + i);
            set("/job" + i, ZNODE_BYTES);
        }
        assertPeak(0);

        for (int i = 0; i < COUNT; i++) {
            delete("/job" + i);
        }
        assertPeak(COUNT);
    }

    @Test
    void expiredZnodesAreFreed() {
        for (int i = 0; i < COUNT; i++) {
            create("/cache/" + i, PERSISTENT);
            add(OpCode.REAP_NODE, new JuteWriter().writeString("/cache/" + i).writeLong(i));
        }
        assertPeak(1);
    }

    @Test
    void overwritesAreNoGrowthBesideManyOtherZnodes() {
        for (int i = 0; i < 60_000; i++) {
            set("/" + i, 0);
        }
        for (int i = 0; i < COUNT; i++) {
            set("/hot", ZNODE_BYTES);
        }
        assertPeak(1);
    }

    @Test
    void aPathThatIsCreatedAgainIsAnotherZnode() {
        for (int i = 0; i < COUNT; i++) {
            create("/job", PERSISTENT);
            delete("/job");
        }
        assertPeak(1);
    }

    @Test
    void theEndOfASessionFreesOnlyTheEphemeralsThatAreLeft() {
        for (int i = 0; i < COUNT; i++) {
            sessionId = 1;
            create("/locks/lock", EPHEMERAL_SEQUENTIAL);
            delete("/locks/lock" + i);
            sessionId = 2;
            create("/leak/" + i, PERSISTENT);
        }
        sessionId = 1;
        add(OpCode.CLOSE_SESSION, new JuteWriter());
        for (int i = 0; i < COUNT; i++) {
            create("/later/" + i, PERSISTENT);
        }
        assertPeak(2 * COUNT);
    }

    private void assertPeak(int znodes) {
        assertEquals(znodes, (double) size.peakBytes() / ZNODE_BYTES, TOLERANCE);
    }

    private void create(String path, int flags) {
        JuteWriter request = new JuteWriter().writeString(path).writeBuffer(new byte[ZNODE_BYTES]);
        add(OpCode.CREATE, request.writeAcls(List.of()).writeInt(flags));
    }

    private void set(String path, int bytes) {
        JuteWriter request = new JuteWriter().writeString(path).writeBuffer(new byte[bytes]);
        add(OpCode.SET_DATA, request.writeInt(-1));
    }

    private void delete(String path) {
        add(OpCode.DELETE, new JuteWriter().writeString(path).writeInt(-1));
    }

    private void add(int opcode, JuteWriter request) {
        BatchWriter batch = new BatchWriter();
        batch.begin(0);
        batch.add(opcode, sessionId, 0, 0, Identities.NONE.encoded(), request.array(), 0, request.length());
        Slot slot = new Slot(new Position(1, 0, 0), batch.toByteArray());
        size.add(new LogRange(Position.START, List.of(), List.of(slot)));
    }
}

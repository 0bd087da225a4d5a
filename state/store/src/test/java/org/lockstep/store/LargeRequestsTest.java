package org.lockstep.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.lockstep.store.StoreFixtures.node;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.state.HeapShare;
import org.lockstep.state.StateOptions;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.requests.RequestLimits;
import org.lockstep.store.StoreFixtures.MapCheckpoint;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

/** Which large requests are admitted if a request may need 4 MiB, and the state has 6 MB of large znodes. */
class LargeRequestsTest {
    private static final int OPERATIONS = 2000;

    @TempDir
    Path temp;

    @AutoClose
    private TinyStore tiny;

    private RequestLimits limits;

    @BeforeEach
    void open() throws IOException {
        tiny = new TinyStore(temp.resolve("state"));
        limits = new StateMachine(tiny.store, new StateOptions(false, false, false, 1 << 20))
                .requestLimits(10, HeapShare.UNLIMITED);
        MapCheckpoint large = new MapCheckpoint("large");
        for (int i = 0; i < 100; i++) {
            large.node("/n" + i, node(i, new byte[60_000]));
        }
        tiny.store.write(large);
        tiny.setFreeBytes(8 << 20);
    }

    @Test
    void aMultiNeedsSpaceForEachParentOnlyOnce() {
        assertEquals(ErrorCode.OK, admitMulti(OpCode.DELETE, OPERATIONS, i -> "/n" + i % 3 + "/child" + i));
        assertEquals(ErrorCode.OK, admitMulti(OpCode.DELETE, OPERATIONS, i -> "/n" + i));
        assertEquals(ErrorCode.OK, admitMulti(OpCode.CHECK, OPERATIONS, i -> "/n" + i + "/child"));
    }

    @Test
    void aMultiIsRefusedIfItsParentsOrItsDeletionMarksMayNotFit() {
        assertEquals(ErrorCode.SYSTEM_ERROR, admitMulti(OpCode.DELETE, OPERATIONS, i -> "/n" + i % 100 + "/child" + i));
        assertEquals(ErrorCode.SYSTEM_ERROR, admitMulti(OpCode.DELETE, 3 * OPERATIONS, i -> "/n0/child" + i));
    }

    @Test
    void aRecursiveRemovalRewritesOnlyOneParent() {
        JuteWriter body = new JuteWriter().writeString("/n0").writeInt(OPERATIONS);

        assertEquals(ErrorCode.OK, admit(OpCode.REMOVE_RECURSIVE, body));
        assertEquals(OPERATIONS, limits.affordableZnodes());
    }

    private int admitMulti(int opcode, int count, IntFunction<String> path) {
        JuteWriter body = new JuteWriter();
        for (int i = 0; i < count; i++) {
            body.writeInt(opcode).writeBoolean(false).writeInt(-1);
            body.writeString(path.apply(i)).writeInt(-1);
        }
        body.writeInt(-1).writeBoolean(true).writeInt(-1);
        return admit(OpCode.MULTI, body);
    }

    private int admit(int opcode, JuteWriter body) {
        return limits.check(opcode, 1, Identities.NONE, body.array(), 0, body.length());
    }
}

package org.lockstep.state.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.lockstep.state.BatchWriter;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.requests.Rig;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;

class BatchPreviewTest {
    private final List<Integer> prefetched = new ArrayList<>();
    private final BatchPreview preview =
            new BatchPreview((hashes, count) -> Arrays.stream(hashes, 0, count).forEach(prefetched::add));
    private final BatchWriter batch = new BatchWriter();

    @Test
    void everyPathIsPrefetchedOnceBeforeItsCommand() throws MalformedRecordException {
        int commands = 3 * BatchPreview.MAX_COMMANDS + 5;
        batch.begin(1);
        for (int i = 0; i < commands; i++) {
            add(OpCode.DELETE, Rig.pathVersion("/znode-" + i, -1));
        }
        preview.begin(batch.toByteArray(), true);
        for (int i = 0; i < commands; i++) {
            preview.advance();
            assertEquals(("/znode-" + i).hashCode(), prefetched.get(i));
            assertTrue(prefetched.size() <= i + BatchPreview.MAX_COMMANDS);
        }
        preview.advance();
        assertEquals(commands, prefetched.size());
    }

    @Test
    void malformedCommandsDoNotHideTheOthers() throws MalformedRecordException {
        batch.begin(1);
        add(OpCode.SET_DATA, new byte[2]);
        add(OpCode.SET_DATA, Rig.body(out -> out.writeInt(Integer.MAX_VALUE).writeByte(1)));
        add(OpCode.SET_DATA, Rig.body(out -> out.writeInt(-5).writeByte(1)));
        add(OpCode.DELETE, Rig.pathVersion("/last", -1));
        add(OpCode.DELETE, Rig.pathVersion("/cut-off", -1));
        preview.begin(Arrays.copyOf(batch.toByteArray(), batch.length() - 3), true);
        preview.advance();
        assertEquals("/last".hashCode(), prefetched.get(prefetched.size() - 1));
    }

    private void add(int opcode, byte[] body) {
        batch.add(opcode, 1, 0, 1, Identities.NONE.encoded(), body, 0, body.length);
    }
}

package org.lockstep.state.requests;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.OpCode;

/** A handover moves a connection's watches as a setWatches2 record. */
class WatchRecordTest {
    @Test
    void watchesOnAnUnchangedTreeMoveWithoutFiring() {
        Rig rig = KeeperRequests.newRig(1 << 20);
        rig.made("/stored", 0);
        Recorder before = new Recorder();
        for (String path : List.of(
                "/", "/stored", "/missing", "/zookeeper/config", "/keeper", "/keeper/api_version", "/keeper/missing")) {
            rig.read(OpCode.EXISTS, path, before);
            rig.read(OpCode.GET_CHILDREN, path, before);
        }
        byte[] record = rig.machine.watchesOf(before);

        Recorder after = new Recorder();
        assertEquals(ErrorCode.OK, rig.read(OpCode.SET_WATCHES2, record, after).err());

        assertEquals(List.of(), after.take());
        assertEquals(record.length, rig.machine.watchesOf(after).length, "a watch is missing");
    }
}

package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.compat.servers.ServerProcess.HOST;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.ReplyHeader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A connection that a restart keeps also keeps the limits of a ClickHouse client. */
@Tag("slow")
@Tag("release")
class KeeperHandoverTest {
    @TempDir
    Path directory;

    @Test
    void aMultiReadAboveJuteMaxbufferSpansTheRestart() throws Exception {
        Op read = Op.getData("/" + "missing".repeat(100));
        byte[] frame =
                RawClient.request(2, OpCode.multiRead, new MultiOperationRecord(Collections.nCopies(2000, read)));
        try (RestartableServer server =
                new RestartableServer(directory, options -> options.set("keeperExtensions", "true"))) {
            server.start();
            try (RawClient clickHouse = new RawClient(HOST, server.port)) {
                clickHouse.handshake(40_000);
                clickHouse.send(1, OpCode.getData, new GetDataRequest("/keeper/feature_flags", false));
                assertEquals(0, clickHouse.readReply().getErr());
                clickHouse.write(Arrays.copyOf(frame, 1000));

                String status = server.finish(server.takeOver());
                assertTrue(status.startsWith("serving kept=1 "), status);

                clickHouse.write(Arrays.copyOfRange(frame, 1000, frame.length));
                ReplyHeader reply = clickHouse.readReply();
                assertEquals(2, reply.getXid());
                assertEquals(0, reply.getErr());
            }
        }
    }
}

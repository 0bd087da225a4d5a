package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.wire.JuteWriter;

/**
 * A request that needs more memory than its server has ends it, and once more at the next start, as the log holds it. From then
 * on it is left out. Such a request needs a {@code jute.maxbuffer} that does not suit the heap; the point is what comes after.
 */
@Tag("slow")
class DeadlyRequestRestartTest {
    private static final int HEAP_MEGABYTES = 160;
    private static final int REQUEST_BYTES = 24 << 20;
    private static final Duration PATIENCE = Duration.ofSeconds(120);

    @Test
    void theServerGoesOnWithoutIt(@TempDir Path directory) throws Exception {
        Assumptions.assumeTrue(ServerExtension.isLockstep());
        ServerOptions options = new ServerOptions(directory).heapMegabytes(HEAP_MEGABYTES).jvmFlag("-XX:+ExitOnOutOfMemoryError")
                .set("jute.maxbuffer", Integer.toString(REQUEST_BYTES + 1024));
        try (LockstepProcess server = new LockstepProcess(options)) {
            server.start();
            RawClient.create(server, "/before", new byte[0]);
            try (RawClient client = new RawClient(server)) {
                client.handshake(10_000);
                client.write(RawClient.framed(multi(REQUEST_BYTES)));
                server.awaitExit(PATIENCE);
            }
            assertThrows(IOException.class, () -> server.start(PATIENCE), "it is in the log");
            server.start(PATIENCE);
            RawClient.create(server, "/after", new byte[0]);
            assertTrue(server.log().contains("is skipped: multi that begins with /0 of session 0x"), server::logTail);
            server.kill();
            server.start(PATIENCE);
            ZooKeeper zk = new ZooKeeper(server.connectString(), ServerExtension.SESSION_TIMEOUT_MILLIS, event -> {});
            assertNotNull(zk.exists("/before", false));
            assertNotNull(zk.exists("/after", false));
            assertNull(zk.exists("/0", false));
            zk.close();
        }
    }

    /** As many small nodes as fit into one request. */
    static byte[] multi(int requestBytes) throws IOException {
        JuteWriter out = new JuteWriter().writeInt(1).writeInt(OpCode.multi);
        for (int i = 0; out.length() < requestBytes - 1024; i++) {
            out.writeInt(OpCode.create).writeBoolean(false).writeInt(-1);
            out.writeString("/" + Integer.toString(i, Character.MAX_RADIX)).writeBuffer(null);
            out.writeInt(1).writeInt(ZooDefs.Perms.ALL).writeString("world").writeString("anyone").writeInt(0);
        }
        return out.writeInt(-1).writeBoolean(true).writeInt(-1).toByteArray();
    }
}

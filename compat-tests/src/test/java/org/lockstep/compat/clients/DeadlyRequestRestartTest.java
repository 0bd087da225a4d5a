package org.lockstep.compat.clients;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;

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
            create(server, "/before");
            try (RawClient client = new RawClient(server)) {
                client.handshake(10_000);
                client.write(RawClient.framed(multi(REQUEST_BYTES)));
                server.awaitExit(PATIENCE);
            }
            assertThrows(IOException.class, () -> server.start(PATIENCE), "it is in the log");
            server.start(PATIENCE);
            create(server, "/after");
            assertTrue(told(server), server::logTail);
            server.kill();
            server.start(PATIENCE);
            ZooKeeper zk = new ZooKeeper(server.connectString(), ServerExtension.SESSION_TIMEOUT_MILLIS, event -> {});
            assertNotNull(zk.exists("/before", false));
            assertNotNull(zk.exists("/after", false));
            assertNull(zk.exists("/0", false));
            zk.close();
        }
    }

    private static boolean told(LockstepProcess server) throws IOException {
        return Files.readString(server.logFile()).lines()
                .anyMatch(line -> line.contains("is skipped: multi that begins with /0 of session 0x"));
    }

    private static void create(LockstepProcess server, String path) throws Exception {
        ZooKeeper zk = new ZooKeeper(server.connectString(), ServerExtension.SESSION_TIMEOUT_MILLIS, event -> {});
        assertEquals(path, zk.create(path, new byte[0], OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
        zk.close();
    }

    /** As many small nodes as fit into one request. */
    static byte[] multi(int requestBytes) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(requestBytes);
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeInt(1);
        out.writeInt(OpCode.multi);
        for (int i = 0; out.size() < requestBytes - 1024; i++) {
            header(out, OpCode.create, false);
            string(out, "/" + Integer.toString(i, Character.MAX_RADIX));
            out.writeInt(-1);
            out.writeInt(1);
            out.writeInt(31);
            string(out, "world");
            string(out, "anyone");
            out.writeInt(0);
        }
        header(out, -1, true);
        return bytes.toByteArray();
    }

    private static void header(DataOutputStream out, int type, boolean done) throws IOException {
        out.writeInt(type);
        out.writeBoolean(done);
        out.writeInt(-1);
    }

    private static void string(DataOutputStream out, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        out.writeInt(bytes.length);
        out.write(bytes);
    }
}

package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.DeleteRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.OpCode;

/** The audit log's file is a pipe that nobody reads: clients are served all the same, and the server can be stopped. */
@Tag("slow")
@Tag("release")
class HangingAuditFileTest {
    private static final int AT_ONCE = 500;

    @TempDir
    Path directory;

    @Test
    void moreEntriesThanMayWait() throws Exception {
        deleteAndStop(0, 140, 256);
    }

    @Test
    void longerEntriesThanTheHeapHolds() throws Exception {
        deleteAndStop(50, 22, 96);
    }

    private void deleteAndStop(int identities, int rounds, int heapMegabytes) throws Exception {
        assertEquals(0, new ProcessBuilder("mkfifo", directory.resolve("zookeeper_audit.log").toString()).start().waitFor());
        ServerOptions options = new ServerOptions(directory).heapMegabytes(heapMegabytes).set("audit.enable", "true")
                .set("4lw.commands.whitelist", "*")
                .jvmFlag("-Dlogback.configurationFile=" + Path.of("../conf/logback.xml").toAbsolutePath())
                .jvmFlag("-Dzookeeper.log.dir=" + directory);
        try (ServerProcess server = new LockstepProcess(options).start();
                RawClient client = new RawClient(server)) {
            client.handshake(40_000);
            for (int i = 0; i < identities; i++) {
                byte[] proof = (i + "u".repeat(200) + ":secret").getBytes(StandardCharsets.UTF_8);
                client.send(-4, OpCode.AUTH, new AuthPacket(0, "digest", proof));
                assertEquals(ErrorCode.OK, client.readReply().getErr());
            }
            byte[] delete = RawClient.request(1, OpCode.DELETE, new DeleteRequest("/none", -1));
            for (int round = 0; round < rounds; round++) {
                for (int i = 0; i < AT_ONCE; i++) {
                    client.write(delete);
                }
                for (int i = 0; i < AT_ONCE; i++) {
                    assertEquals(ErrorCode.NO_NODE, client.readReply().getErr());
                }
            }
            assertTrue(Long.parseLong(server.mntr().get("zk_memory_audit_percent")) > 90);
            server.stop();
            assertTrue(server.logTail().contains("entries are lost"), server.logTail());
        }
    }
}

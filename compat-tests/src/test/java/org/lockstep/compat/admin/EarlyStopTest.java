package org.lockstep.compat.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.wire.door.FreePorts;

@Tag("slow")
class EarlyStopTest {
    private static final int EXIT_SIGTERM = 143;

    /** A taken peer port holds the start at a point where the log is open. */
    @Test
    void sigtermDuringTheStartLeadsToAnOrderlyStop(@TempDir Path directory) throws Exception {
        ServerOptions options = new ServerOptions(directory)
                .serverId(1)
                .set("standaloneEnabled", "false")
                .set("bootstrap.wait", "0")
                .set("electionPortBindRetry", "0");
        try (ServerProcess server = new LockstepProcess(options)) {
            try (ServerSocket taken = new ServerSocket(FreePorts.next(), 1, InetAddress.getLoopbackAddress())) {
                options.set("server.1", "127.0.0.1:" + taken.getLocalPort() + ":1");
                server.launch();
                Await.logged(server, "retrying in");
                ProcessHandle.of(server.pid()).orElseThrow().destroy();
                Await.logged(server, "Stopping as soon as the start has finished");
            }

            assertEquals(EXIT_SIGTERM, server.awaitExit(ServerProcess.PATIENCE));
            assertTrue(server.log().matches("(?s).*ZooKeeper clients on.*Stopped.*"), server::logTail);
            assertEquals(List.of(), server.errors());
        }
    }
}

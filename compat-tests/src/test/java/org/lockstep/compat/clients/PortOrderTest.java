package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.server.LockstepServer;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.wire.door.FreePorts;

@Tag("slow")
class PortOrderTest {
    private final int plainPort = FreePorts.next();
    private final int securePort = FreePorts.next();

    @Test
    void theSecurePortIsOpenOnceThePlainPortIs(@TempDir Path directory) throws Exception {
        TlsKeys keys = new TlsKeys(directory.resolve("keys"));
        ServerConfig config = InProcessServer.config(
                directory.resolve("data"),
                Map.of(
                        "clientPort", Integer.toString(plainPort),
                        "secureClientPort", Integer.toString(securePort),
                        "secureClientPortAddress", ServerProcess.HOST,
                        "ssl.keyStore.location",
                                keys.keyFile("server", keys.server(), "pem").toString(),
                        "ssl.trustStore.location", keys.trustFile("pem").toString()));
        CompletableFuture<LockstepServer> server = CompletableFuture.supplyAsync(() -> LockstepServer.start(config));
        try {
            while (!server.isDone() && !isOpen(plainPort)) {
                Thread.yield();
            }
            assertTrue(isOpen(securePort));
        } finally {
            server.get().close();
        }
    }

    private static boolean isOpen(int port) throws IOException {
        try {
            new Socket(ServerProcess.HOST, port).close();
            return true;
        } catch (ConnectException refused) {
            return false;
        }
    }
}

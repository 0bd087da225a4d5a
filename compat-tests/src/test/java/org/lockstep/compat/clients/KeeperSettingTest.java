package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.bench.client.BenchClient;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.FourLetterWord;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.server.LockstepServer;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.ServerConfig;

/** What an operator sees who turns {@code keeperExtensions} on while the tree has its own {@code /keeper}. */
@Tag("slow")
class KeeperSettingTest {
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final String REFUSAL = "keeperExtensions=true is refused, because the tree has its own /keeper";

    @Test
    void isRefusedAtAReloadAndAtAStart(@TempDir Path directory) throws Exception {
        Properties settings =
                new ServerOptions(directory).set("admin.enableServer", "false").config();
        Files.createDirectories(Path.of(settings.getProperty("dataDir")));
        ServerConfig off = ServerConfig.of(settings);
        settings.setProperty("keeperExtensions", "true");
        ServerConfig on = ServerConfig.of(settings);

        try (LockstepServer server = LockstepServer.start(off);
                BenchClient client = new BenchClient(server.clientAddress(), TIMEOUT_MILLIS)) {
            client.createPath("/keeper/mine");
            String message =
                    assertThrows(ConfigException.class, () -> server.reload(on)).getMessage();
            assertTrue(message.startsWith(REFUSAL), message);
        }

        try (LockstepServer server = LockstepServer.start(on);
                BenchClient client = new BenchClient(server.clientAddress(), TIMEOUT_MILLIS)) {
            Await.until("the refusal in srvr", () -> ask(server, "srvr").contains(REFUSAL));
            assertEquals("0", ask(server, "apiv"));
            assertFalse(ask(server, "ftfl").contains("1"));
            client.delete("/keeper/mine");
            client.delete("/keeper");
            assertEquals("2", ask(server, "apiv"));
            assertTrue(ask(server, "ftfl").contains("remove_recursive\t1\nmulti_watches\t1\ncheck_stat\t0\n"));

            server.reload(off);
            Await.until("an ordinary path", () -> client.getData("/keeper") == null);
            server.reload(on);
            Await.until("the feature flags", () -> client.getData("/keeper/feature_flags") != null);
        }
    }

    @Tag("slow")
    @Test
    void aHeapThatIsTooSmallForTheLargestRemovalKeepsThemOff(@TempDir Path home) throws Exception {
        ServerOptions options = new ServerOptions(home).heapMegabytes(128).set("keeperExtensions", "true");
        try (LockstepProcess server = new LockstepProcess(options)) {
            server.start();
            assertTrue(server.log().contains("keeperExtensions needs a heap of at least 200 MB"));
            try (BenchClient client =
                    new BenchClient(new InetSocketAddress(ServerProcess.HOST, server.port()), TIMEOUT_MILLIS)) {
                assertNull(client.getData("/keeper/feature_flags"));
            }
        }
    }

    @Tag("release")
    @Test
    void oneVoterThatRestartsWithASmallHeapLeavesThemOn(@TempDir Path home) throws Exception {
        try (EnsembleProcesses ensemble = new EnsembleProcesses(
                3, home, options -> options.patient().heapMegabytes(256).set("keeperExtensions", "true"))) {
            ensemble.start();
            ensemble.server(2).stop();
            ensemble.options().get(2).heapMegabytes(128);
            ensemble.server(2).start();
            Await.view(ensemble.server(0), "1,2,3");
            Await.logged(ensemble.server(2), "keeperExtensions needs a heap");
            assertEquals("2", ensemble.server(0).word("apiv"));
        }
    }

    private static String ask(LockstepServer server, String word) throws IOException {
        return FourLetterWord.ask(ServerProcess.HOST, server.clientPort(), word, TIMEOUT_MILLIS);
    }
}

package org.lockstep.cli;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.server.LockstepServer;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.wire.door.FreePorts;

@Tag("slow")
class ExportCommandTest {
    @TempDir
    private Path temp;

    private LockstepServer start(int id, Map<String, String> more) throws Exception {
        Path data = Files.createDirectories(temp.resolve("data" + id));
        Files.writeString(data.resolve("myid"), Integer.toString(id));
        Properties settings = new Properties();
        settings.putAll(Map.of("dataDir", data.toString(), "clientPort", "0", "clientPortAddress", "127.0.0.1"));
        settings.putAll(more);
        return LockstepServer.start(ServerConfig.of(settings));
    }

    @SuppressWarnings("try")
    private static void create(LockstepServer server, String path, CreateMode mode) throws Exception {
        try (ZooKeeper client = new ZooKeeper("127.0.0.1:" + server.clientPort(), 30_000, _ -> {})) {
            while (true) {
                try {
                    client.create(path, null, OPEN_ACL_UNSAFE, mode, null, mode.isTTL() ? 3_600_000 : -1);
                    return;
                } catch (KeeperException.ConnectionLossException notServingYet) {
                    Thread.sleep(50);
                } catch (KeeperException.NodeExistsException byTheLastTry) {
                    return;
                }
            }
        }
    }

    private void assertExports(int id, int expectedCode, String expectedText, String... options) throws Exception {
        Path target = Files.createTempDirectory(temp, "export");
        List<String> line =
                new ArrayList<>(List.of("export", temp.resolve("data" + id).toString(), target.toString()));
        line.addAll(List.of(options));
        StringWriter text = new StringWriter();
        PrintWriter writer = new PrintWriter(text);
        int code = Lockstep.commandLine().setOut(writer).setErr(writer).execute(line.toArray(String[]::new));

        assertEquals(expectedCode, code, text::toString);
        assertTrue(text.toString().contains(expectedText), text::toString);
        assertEquals(code == 0, Files.exists(target.resolve("version-2/currentEpoch")));
        assertFalse(Files.exists(target.resolve("version-2/export.new")));
    }

    @Test
    void aServerThatMayBeBehindNeedsAConfirmation() throws Exception {
        Map<String, String> lines = Map.of("server.1", address(), "server.2", address(), "server.3", address());
        try (LockstepServer first = start(1, lines);
                LockstepServer _ = start(2, lines)) {
            try (LockstepServer third = start(3, lines)) {
                create(third, "/early", CreateMode.PERSISTENT);
            }
            create(first, "/late", CreateMode.PERSISTENT);
        }
        assertExports(3, 1, "highest zxid");
        assertExports(3, 0, "highest zxid", "--yes");
    }

    private static String address() {
        return "127.0.0.1:" + FreePorts.next() + ":" + FreePorts.next();
    }

    @Test
    void aStandaloneServerNeedsOneOnlyForTtlNodes() throws Exception {
        Map<String, String> settings = Map.of("extendedTypesEnabled", "true");
        try (LockstepServer server = start(1, settings)) {
            create(server, "/container", CreateMode.CONTAINER);
        }
        assertExports(1, 0, "Exported");

        try (LockstepServer server = start(1, settings)) {
            create(server, "/ttl", CreateMode.PERSISTENT_WITH_TTL);
        }
        assertExports(1, 1, "extendedTypesEnabled");
        assertExports(1, 0, "Exported", "--yes");
    }
}

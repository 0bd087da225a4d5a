package org.lockstep.compat.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.compat.servers.ServerProcess.PATIENCE;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.admin.ScriptRunner;
import org.lockstep.compat.clients.InProcessServer;
import org.lockstep.compat.servers.Command;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;

/** A standalone server whose last acknowledged write is damaged on disk, or missing. */
@Tag("slow")
class LostWritesRefusalTest {
    private static final int DATA_DAMAGED = 17;

    @TempDir
    private Path temp;

    private ServerOptions options;

    @Test
    void itStopsUntilTheLossIsAccepted() throws Exception {
        try (ServerProcess server = new LockstepProcess(options)) {
            writeAndDamage(server);
            options.jvmFlag("-Dlockstep.bootId=after-a-reboot");
            assertRefused(server);
            assertRefused(server);

            acceptTheLoss();
            assertChildren(startEmbedded(server), "kept");
        }
    }

    @Test
    void itServesAgainOnceTheFileIsRepaired() throws Exception {
        try (ServerProcess server = new LockstepProcess(options)) {
            writeAndDamage(server);
            assertRefused(server);
            flipLastWrite(server);
            assertChildren(startEmbedded(server), "kept", "last-write");
        }
    }

    @Test
    void itRefusesALogFromBeforeItsLastStart() throws Exception {
        Path log = temp.resolve("log");
        Path older = temp.resolve("older");
        try (ServerProcess server = new LockstepProcess(options.set("dataLogDir", log.toString()))) {
            createAndKill(server, "/kept");
            Command.run("cp", "-a", log.toString(), older.toString());
            createAndKill(server, "/last-write");
            Files.move(log, temp.resolve("newer"));
            Files.move(older, log);

            assertRefused(server);

            acceptTheLoss();
            assertChildren(startEmbedded(server), "kept");
        }
    }

    @Test
    void aNonDurablePolicyOnlyWarns() throws Exception {
        try (ServerProcess server = new LockstepProcess(options.set("forceSync", "no"))) {
            writeAndDamage(server);
            assertChildren(startEmbedded(server), "kept");
            assertTrue(server.log().contains("acknowledged writes after zxid"), server::logTail);
        }
    }

    @BeforeEach
    void configure() {
        options = new ServerOptions(temp).set("checkpointMillis", "600000").set("maxUnsyncedMillis", "60000");
    }

    private ServerProcess startEmbedded(ServerProcess server) throws IOException {
        InProcessServer.embed(options);
        return server.start();
    }

    private void acceptTheLoss() throws Exception {
        ScriptRunner.Run recovery = new ScriptRunner(temp, "zkServer.sh")
                .run("recover", "--yes", temp.resolve("zoo.cfg").toString());
        assertEquals(0, recovery.code(), recovery::toString);
        assertTrue(recovery.out().contains("acknowledged writes are lost"), recovery::toString);
        assertFalse(recovery.out().contains("has every write"), recovery::toString);
    }

    private static void writeAndDamage(ServerProcess server) throws Exception {
        createAndKill(server, "/kept", "/last-write");
        flipLastWrite(server);
    }

    private static void createAndKill(ServerProcess server, String... paths) throws Exception {
        ZooKeeper client = new ZooKeeper(server.start().connectString(), 30_000, event -> {});
        for (String path : paths) {
            client.create(path, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
        server.kill();
        client.close();
    }

    private static void flipLastWrite(ServerProcess server) throws Exception {
        Path file = server.dataDir().resolve("lockstep-3/tail.0");
        byte[] bytes = Files.readAllBytes(file);
        bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf("last-write") - 1] ^= 1;
        Files.write(file, bytes);
    }

    private static void assertRefused(ServerProcess server) throws Exception {
        assertThrows(IOException.class, server::start, "the server is serving");
        assertEquals(DATA_DAMAGED, server.awaitExit(PATIENCE), server::logTail);
        assertTrue(server.logTail().contains("run zkServer.sh recover to accept the loss"), server::logTail);
    }

    private static void assertChildren(ServerProcess server, String... names) throws Exception {
        ZooKeeper client = new ZooKeeper(server.connectString(), 30_000, event -> {});
        List<String> children = client.getChildren("/", false);
        client.close();
        children.remove("zookeeper");
        assertEquals(Set.of(names), Set.copyOf(children));
    }
}

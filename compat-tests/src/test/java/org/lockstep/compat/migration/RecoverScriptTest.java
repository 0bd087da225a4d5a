package org.lockstep.compat.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.admin.ScriptRunner;
import org.lockstep.compat.admin.ScriptRunner.Run;
import org.lockstep.compat.clients.InProcessServer;
import org.lockstep.compat.servers.Command;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;

/** {@code zkServer.sh recover} on what killed server processes leave behind. */
@Tag("slow")
class RecoverScriptTest {
    private static final int REQUESTS_IN_FLIGHT = 8;
    private static final int SESSION_MILLIS = 600_000;

    @TempDir
    private Path temp;

    private final List<ZooKeeper> clients = new ArrayList<>();
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final AtomicLong names = new AtomicLong();
    private EnsembleProcesses ensemble;

    @AfterEach
    void stop() throws InterruptedException {
        for (ZooKeeper client : clients) {
            client.close();
        }
        if (ensemble != null) {
            ensemble.close();
        }
    }

    private void create(int size, Consumer<ServerOptions> build) throws IOException {
        ensemble = new EnsembleProcesses(size, temp, each -> {
            each.patient().heapMegabytes(128).set("maxSessionTimeout", String.valueOf(SESSION_MILLIS));
            build.accept(each.set("checkpointMillis", "600000"));
        });
    }

    private ZooKeeper connect(ServerProcess server) throws Exception {
        ZooKeeper client = new ZooKeeper(server.connectString(), SESSION_MILLIS, event -> {});
        clients.add(client);
        TwoEnsembles.until("a session begins", () -> client.getState().isConnected());
        return client;
    }

    /** Keeps one create in flight until one fails. */
    private void write(ZooKeeper client) {
        String name = "n" + names.incrementAndGet();
        client.create(
                "/" + name,
                new byte[100],
                ZooDefs.Ids.OPEN_ACL_UNSAFE,
                CreateMode.PERSISTENT,
                (code, path, context, made) -> {
                    if (code == KeeperException.Code.OK.intValue()) {
                        acknowledged.add(name);
                        write(client);
                    }
                },
                null);
    }

    /** Writes through every server, and kills them all in mid-flight. Server 1 dies last, so it is in the last view. */
    private void killUnderLoad(int writes) throws Exception {
        for (int i = 0; i < ensemble.size(); i++) {
            connect(ensemble.server(i)).create("/owner" + i, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        }
        for (int i = 0; i < REQUESTS_IN_FLIGHT; i++) {
            clients.forEach(this::write);
        }
        TwoEnsembles.until("enough writes are acknowledged", () -> acknowledged.size() >= writes);
        for (int i = ensemble.size() - 1; i >= 0; i--) {
            ensemble.server(i).kill();
        }
    }

    private Path zooCfg(ServerProcess server) {
        return server.logFile().resolveSibling("zoo.cfg");
    }

    private Run recover(ServerProcess server, String... arguments) throws Exception {
        List<String> line = new ArrayList<>(List.of(arguments));
        line.add(zooCfg(server).toString());
        return new ScriptRunner(temp, "zkServer.sh").run("recover", line.toArray(String[]::new));
    }

    private static String succeeded(Run run) {
        assertEquals(0, run.code(), run::toString);
        return run.out();
    }

    private void assertHasEveryAcknowledgedWrite(ZooKeeper client) throws Exception {
        Set<String> missing = new HashSet<>(acknowledged);
        client.getChildren("/", false).forEach(missing::remove);
        assertEquals(Set.of(), missing);
    }

    /** The same directory as server 1 of the ensemble, without server.N lines. */
    @Test
    void aMemberOfTheLastViewHasEveryAcknowledgedWriteAndSession() throws Exception {
        create(3, ServerOptions::withoutDemotions);
        ensemble.start();
        killUnderLoad(2000);
        ServerProcess survivor = ensemble.server(0);
        ensemble.server(1).wipe();

        String exported = succeeded(new ScriptRunner(temp, "lockstep")
                .run(
                        "export",
                        "--yes",
                        survivor.dataDir().toString(),
                        temp.resolve("export").toString()));
        String report = succeeded(recover(survivor, "--yes"));
        System.out.println(acknowledged.size() + " writes were acknowledged");
        assertTrue(report.contains("has every write that was acknowledged"), report);
        assertFalse(report.contains(" 0 slots"), report);
        assertTrue(exported.strip().endsWith(report.replaceFirst("(?s).*Last zxid +(\\S+).*", "$1")), exported);
        succeeded(recover(ensemble.server(2), "--yes", "--join", report.replaceFirst("(?s).*--join (\\S+).*", "$1")));
        // Admitting voters takes several failure timeouts.
        ensemble.options().forEach(each -> InProcessServer.embed(each).set("failureTimeout", "1000"));
        ensemble.start();

        for (int i = 0; i < clients.size(); i++) {
            ZooKeeper client = clients.get(i);
            TwoEnsembles.until(
                    "the client reconnects",
                    () -> client.getState().isConnected() || !client.getState().isAlive());
            assertEquals(
                    client.getSessionId(), client.exists("/owner" + i, false).getEphemeralOwner());
            assertHasEveryAcknowledgedWrite(client);
        }
    }

    @Tag("release")
    @Test
    @Tag("root")
    void aFullDiskLeavesTheOldDataInPlace() throws Exception {
        Path small = Files.createDirectory(temp.resolve("small"));
        Command.run("mount", "-t", "tmpfs", "-o", "size=200m", "tmpfs", small.toString());
        try (ServerProcess server = new LockstepProcess(
                new ServerOptions(temp).set("dataDir", small.toString()).set("diskReserveBytes", "0"))) {
            ZooKeeper client = connect(server.start());
            client.create("/kept", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            client.close();
            server.kill();
            long usedBytes = Files.getFileStore(small).getTotalSpace()
                    - Files.getFileStore(small).getUsableSpace();

            for (long freeBytes : List.of(8_192L, 30_000_000L)) {
                Command.run("mount", "-o", "remount,size=" + (usedBytes + freeBytes), small.toString());
                Run full = recover(server, "--yes");
                assertEquals(17, full.code(), full::toString);
                assertTrue(
                        full.err().matches("(?is)[^\n]*no space left[^\n]*run this command again[^\n]*\n"),
                        full::toString);
                assertFalse(Files.exists(small.resolve("recovery.tmp")));
            }

            Command.run("mount", "-o", "remount,size=200m", small.toString());
            Command.run("chown", "-R", "nobody", small.toString());
            succeeded(recover(server, "--yes"));
            assertEquals(
                    "nobody",
                    Files.getOwner(small.resolve("lockstep-3/state.manifest")).getName());
            client = connect(server.start());
            assertNotNull(client.exists("/kept", false));
            client.close();
        } finally {
            Command.run("umount", small.toString());
        }
    }
}

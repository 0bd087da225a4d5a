package org.lockstep.compat.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.compat.crash.SmallDisk.run;
import static org.lockstep.compat.servers.ServerProcess.PATIENCE;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.compat.admin.ScriptRunner;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.clients.Cleanup;
import org.lockstep.compat.clients.InProcessServer;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.EnsembleProcesses.Kind;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;

/** Another program takes the last inodes of volumes that have plenty of free bytes. Needs root. */
@Tag("slow")
@Tag("root")
@SuppressWarnings("try") // closing a client may be interrupted
class NoInodesTest {
    private static final int TIMEOUT_MILLIS = 40_000;
    private static final int READER_TIMEOUT_MILLIS = 10_000;
    private static final int VALUE_BYTES = 50_000;
    private static final String OUT_OF = "Out of: ";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path scratch;

    @RegisterExtension
    final Cleanup cleanup = new Cleanup();

    private final List<Path> foreignFiles = new ArrayList<>();
    private EnsembleProcesses ensemble;
    private ZooKeeper client;
    private int created;

    @Test
    void allServersTakeWritesWhileMemoryLastsAndThenServeReadsUntilInodesReturn() throws Exception {
        start(3, options -> options.patient().heapMegabytes(256));
        takeInodes(ensemble.servers());
        String status = new ScriptRunner(scratch, "zkStatus.sh")
                .run(ensemble.connectString())
                .out();
        assertTrue(status.contains("Server 3 has run out of inodes"), status);
        assertFalse(status.contains("are refused"), status);

        int before = created;
        createUntilRefused();
        assertTrue((long) (created - before) * VALUE_BYTES > 8 << 20, "refused after " + (created - before));
        assertThrows(KeeperException.SystemErrorException.class, () -> client.setData("/n0", new byte[1], -1));
        client.delete("/n" + --created, -1);
        for (ServerProcess server : ensemble.servers()) {
            assertHasAllZnodes(server);
            assertEquals("1", server.mntr().get("zk_disk_low"));
            assertTrue(server.log().contains("has run out of inodes"), server::logTail);
        }

        returnInodes();
        ensemble.killAll();
        InProcessServer.embedAll(ensemble);
        ensemble.start();
        assertHasAllZnodes(ensemble.server(2));
    }

    @Tag("release")
    @Test
    void readsGoOnWhileEvenDeletesMustWait() throws Exception {
        start(3, options -> options.patient().set("checkpointBytes", "1m"));
        takeInodes(ensemble.servers());
        List<ZooKeeper> readers = new ArrayList<>();
        for (ServerProcess server : ensemble.servers()) {
            readers.add(cleanup.closeLater(new ZooKeeper(server.connectString(), READER_TIMEOUT_MILLIS, _ -> {})));
            readers.getLast().exists("/n0", false);
        }
        createUntilRefused();
        CountDownLatch deletes = new CountDownLatch(200);
        for (long i = deletes.getCount(); i > 0; i--) {
            client.delete("/" + "x".repeat(VALUE_BYTES), -1, (_, _, _) -> deletes.countDown(), null);
        }

        for (int seconds = 0; seconds < 2 * READER_TIMEOUT_MILLIS / 1000; seconds++) {
            assertFalse(deletes.await(1, TimeUnit.SECONDS));
            for (ZooKeeper reader : readers) {
                assertEquals(VALUE_BYTES, reader.getData("/n0", false, null).length);
            }
        }
        returnInodes();
        for (ZooKeeper reader : readers) {
            assertEquals(VALUE_BYTES, reader.getData("/n0", false, null).length);
        }
    }

    @Tag("release")
    @Test
    void theOthersGoOnWithoutAServerThatLacksInodes() throws Exception {
        start(3, options -> options.patient().set("checkpointBytes", "1m"));
        ServerProcess sick = ensemble.server(2);
        takeInodes(List.of(sick));
        for (int i = 0; i < 150; i++) {
            create();
        }
        Await.view(ensemble.server(0), "1,2");
        assertTrue(sick.isAlive(), sick::logTail);

        returnInodes();
        assertHasAllZnodes(sick);
    }

    @Tag("release")
    @Test
    void anExcludedServerRejoinsWithoutInodes() throws Exception {
        start(3, _ -> {});
        takeInodes(ensemble.servers());
        ensemble.server(2).freeze();
        Await.view(ensemble.server(0), "1,2");
        create();
        ensemble.server(2).thaw();
        ensemble.server(1).kill();

        Await.view(ensemble.server(0), "1,3");
        connect();
        create();
        assertHasAllZnodes(ensemble.server(2));
    }

    @Tag("release")
    @ParameterizedTest
    @ValueSource(strings = {"durable", "no-sync"})
    void allServersStopAndStartWithoutInodes(String policy) throws Exception {
        start(3, options -> options.set("fsyncPolicy", policy));
        takeInodes(ensemble.servers());
        for (ServerProcess server : ensemble.servers()) {
            server.stop();
            assertFalse(server.log().contains("Stopping (exit code"), server::logTail);
            takeFreeInodes(server);
        }

        ensemble.start();
        connect();
        create();
        assertHasAllZnodes(ensemble.server(2));
    }

    @Tag("release")
    @Test
    void theErrorIsUnderstoodInAnyLanguage() throws Exception {
        start(1, options -> options.environment(Map.of("LC_ALL", "C.utf8", "LANGUAGE", "de")));
        takeInodes(ensemble.servers());
        create();
        returnInodes();
    }

    private void start(int size, Consumer<ServerOptions> settings) throws Exception {
        ensemble = EnsembleProcesses.standaloneOrEnsemble(Kind.LOCKSTEP, size, scratch, each -> {
            settings.accept(each.withoutDemotions()); // a standby can hold less than a member
        });
        for (ServerProcess server : ensemble.servers()) {
            String mount = Files.createDirectories(server.dataDir()).toString();
            run("mount", "-t", "tmpfs", "-o", "size=4g,nr_inodes=200", "lockstep-test", mount);
            cleanup.closeLater(() -> run("umount", "--lazy", mount)); // embedded servers leave memory maps
        }
        cleanup.closeLater(ensemble).start();
        connect();
        create();
    }

    private void connect() throws IOException {
        client = cleanup.closeLater(new ZooKeeper(ensemble.server(0).connectString(), TIMEOUT_MILLIS, _ -> {}));
    }

    private void create() throws Exception {
        client.create("/n" + created, new byte[VALUE_BYTES], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        created++;
    }

    private void createUntilRefused() {
        assertThrows(KeeperException.SystemErrorException.class, () -> {
            while (true) {
                create();
            }
        });
    }

    /** Returns once a checkpoint of each of these servers has failed. */
    private void takeInodes(List<ServerProcess> servers) throws Exception {
        for (int i = 0; i < 20; i++) { // too much to postpone the checkpoint
            for (ServerProcess server : servers) {
                takeFreeInodes(server);
            }
            create();
        }
        for (ServerProcess server : servers) {
            Await.until(server, () -> {
                assertTrue(server.isAlive(), server::logTail);
                takeFreeInodes(server);
                return server.word("srvr").contains(OUT_OF + "inodes");
            });
        }
    }

    private void takeFreeInodes(ServerProcess server) {
        assertThrows(FileSystemException.class, () -> {
            while (true) {
                foreignFiles.add(Files.createTempFile(server.dataDir(), "foreign", ""));
            }
        });
    }

    /** Returns once all servers have recovered, and take a write. */
    private void returnInodes() throws Exception {
        for (Path file : foreignFiles) {
            Files.delete(file);
        }
        for (ServerProcess server : ensemble.servers()) {
            Await.until(server, () -> "0".equals(server.mntr().get("zk_disk_low")));
        }
        for (ServerProcess server : ensemble.servers()) {
            Await.until(server, () -> !server.word("srvr").contains("Disk: "));
        }
        create();
    }

    private void assertHasAllZnodes(ServerProcess server) throws Exception {
        server.awaitServing(PATIENCE);
        try (ZooKeeper reader = new ZooKeeper(server.connectString(), TIMEOUT_MILLIS, _ -> {})) {
            for (int i = 0; i < created; i++) {
                assertEquals(VALUE_BYTES, reader.exists("/n" + i, false).getDataLength());
            }
        }
    }
}

package org.lockstep.compat.migration;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.compat.servers.ServerProcess.PATIENCE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.lockstep.compat.clients.Cleanup;
import org.lockstep.compat.clients.InProcessServer;
import org.lockstep.compat.clients.JavaClients;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.directory.DirectoryReplacement;
import org.lockstep.wire.door.FreePorts;

/** ZooKeeper and Lockstep take turns on the same directories and the same zoo.cfg. */
@Tag("slow")
class BackToZooKeeperTest {
    private static final int TIMEOUT_MILLIS = 180_000;
    private static final int IN_FLIGHT = 20;
    private static final byte[] DATA = new byte[1000];

    @TempDir
    private Path directory;

    @RegisterExtension
    final Cleanup cleanup = new Cleanup();

    private final List<ServerProcess> apache = new ArrayList<>();
    private final List<ServerProcess> lockstep = new ArrayList<>();
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final AtomicInteger names = new AtomicInteger();

    /** With logs that are small beside the snapshot, a leader prefers to send its logs, as with a large tree. */
    private void prepare(String version, int size, boolean separateLog) throws IOException {
        List<String> addresses = new ArrayList<>();
        while (size > 1 && addresses.size() < size) {
            addresses.add(ServerProcess.HOST + ":" + FreePorts.next() + ":" + FreePorts.next());
        }
        for (int id = 1; id <= size; id++) {
            Path home = Files.createDirectory(directory.resolve("server-" + id));
            ServerOptions options = InProcessServer.embed(new ServerOptions(home))
                    .patient()
                    .heapMegabytes(192)
                    .jvmFlag("-XX:TieredStopAtLevel=1")
                    .jvmFlag("-XX:+UseSerialGC")
                    .jvmFlag("-Dzookeeper.preAllocSize=16")
                    .set("initLimit", "10")
                    .set("syncLimit", "5")
                    .set("maxSessionTimeout", Integer.toString(TIMEOUT_MILLIS));
            if (separateLog) {
                options.set("dataLogDir", home.resolve("logs").toString());
            }
            for (int i = 0; i < addresses.size(); i++) {
                options.set("server." + (i + 1), addresses.get(i));
            }
            apache.add(cleanup.closeLater(ApacheVersions.server(version, options)));
            lockstep.add(cleanup.closeLater(new LockstepProcess(options)));
            Files.writeString(
                    Files.createDirectories(apache.getLast().dataDir()).resolve("myid"), id + "\n");
        }
    }

    private static void start(List<ServerProcess> servers) throws IOException {
        for (ServerProcess server : servers) {
            server.launch();
        }
        for (ServerProcess server : servers) {
            server.awaitServing(PATIENCE);
        }
    }

    private static void stop(List<ServerProcess> servers) throws IOException {
        for (ServerProcess server : servers) {
            server.stop();
        }
    }

    private ZooKeeper connect(ServerProcess server) throws Exception {
        return cleanup.closeLater(JavaClients.connect(server.connectString(), TIMEOUT_MILLIS));
    }

    private void write(ServerProcess server) throws Exception {
        ZooKeeper client = connect(server);
        String path = "/w" + names.incrementAndGet();
        acknowledged.add(client.create(path, DATA, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
        client.close();
    }

    /** All these servers have the same znodes, among them every acknowledged one. */
    private void check(List<ServerProcess> servers) throws Exception {
        Set<String> first = null;
        for (ServerProcess server : servers) {
            Set<String> found = new TreeSet<>();
            ZooKeeper client = connect(server);
            client.getChildren("/", false).forEach(name -> found.add("/" + name));
            client.close();
            Set<String> missing = new TreeSet<>(acknowledged);
            missing.removeAll(found);
            assertEquals(0, missing.size(), () -> server.dataDir() + " lacks " + missing);
            first = first == null ? found : first;
            assertEquals(first.size(), found.size(), server.dataDir() + " has other znodes than the first server");
        }
    }

    /** A client of the last server writes until that one has stopped. */
    private void stopOneByOneUnderLoad() throws Exception {
        ZooKeeper client = connect(lockstep.getLast());
        Semaphore permits = new Semaphore(IN_FLIGHT);
        Thread load = Thread.ofPlatform().start(() -> {
            try {
                while (true) {
                    permits.acquire();
                    String name = "/w" + names.incrementAndGet();
                    client.create(
                            name,
                            DATA,
                            OPEN_ACL_UNSAFE,
                            CreateMode.PERSISTENT,
                            (code, path, _, _) -> {
                                if (code == 0) {
                                    acknowledged.add(path);
                                }
                                permits.release();
                            },
                            null);
                    Thread.sleep(0, 200_000);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        try {
            for (int i = 0; i < lockstep.size(); i++) {
                int before = acknowledged.size();
                if (i <= lockstep.size() / 2) {
                    TwoEnsembles.until("writes go on", () -> acknowledged.size() > before + 100);
                }
                lockstep.get(i).stop();
            }
        } finally {
            load.interrupt();
            load.join();
            client.close();
        }
    }

    private void takeOver(String version, int size, boolean separateLog) throws Exception {
        prepare(version, size, separateLog);
        start(apache);
        write(apache.getFirst());
        check(apache);
        stop(apache);
        start(lockstep);
    }

    private void switchForward() throws Exception {
        stop(apache);
        start(lockstep);
        write(lockstep.getFirst());
        check(lockstep);
    }

    /** ZooKeeper first runs without the server that stopped last. */
    private void roundTrip(String version, int size, boolean separateLog) throws Exception {
        takeOver(version, size, separateLog);
        stopOneByOneUnderLoad();

        int majority = size / 2 + 1;
        start(apache.subList(0, majority));
        write(apache.getFirst());
        start(apache.subList(majority, size));
        check(apache);
        for (ServerProcess server : apache) {
            assertEquals("0", server.mntr().get("zk_digest_mismatches_count"));
        }
        switchForward();
    }

    @Test
    void everyAcknowledgedWriteGoesBackAndForwardAgain() throws Exception {
        roundTrip(ApacheVersions.NEWEST, 1, true);
    }

    @Tag("release")
    @ParameterizedTest
    @CsvSource({"3.9.7, 1, false", "3.9.7, 3, true", "3.10.0, 3, false"})
    void alsoWithOtherVersionsAndEnsembles(String version, int size, boolean separateLog) throws Exception {
        roundTrip(version, size, separateLog);
    }

    /** The first server's zxid is in the others' old logs, so their leader could send it only what they have logged. */
    @Tag("release")
    @ParameterizedTest
    @CsvSource({"3.9.7", "3.10.0"})
    void aServerWithOldDataGetsNoDiffAcrossTheGap(String version) throws Exception {
        takeOver(version, 3, false);
        Path files = lockstep.getFirst().dataDir().resolve("version-2");
        Path saved = directory.resolve("saved");
        assertEquals(
                0,
                new ProcessBuilder("cp", "-a", files.toString(), saved.toString())
                        .start()
                        .waitFor());
        stopOneByOneUnderLoad();
        DirectoryReplacement.deleteTree(files);
        Files.move(saved, files);

        start(apache.subList(1, 3));
        write(apache.getLast());
        start(apache.subList(0, 1));
        check(apache);
    }

    /** ZooKeeper then has no log, but has rewritten snapshots and epochs. */
    @Tag("release")
    @ParameterizedTest
    @CsvSource({"1", "3"})
    void aZooKeeperWithoutClientsIsTakenOverAgain(int size) throws Exception {
        takeOver(ApacheVersions.NEWEST, size, false);
        write(lockstep.getFirst());
        stop(lockstep);
        start(apache);
        switchForward();
    }

    /** The snapshot lacks the last write, so there are two histories. */
    @Tag("release")
    @Test
    void afterAKillTheOperatorMustChoose() throws Exception {
        takeOver(ApacheVersions.NEWEST, 1, false);
        ServerProcess server = lockstep.getFirst();
        server.stop();
        Path saved = directory.resolve("saved");
        server.start();
        write(server);
        assertEquals(
                0,
                new ProcessBuilder("cp", "-a", server.dataDir().toString(), saved.toString())
                        .start()
                        .waitFor());
        server.stop();
        DirectoryReplacement.deleteTree(server.dataDir());
        Files.move(saved, server.dataDir());
        start(apache);
        write(apache.getFirst());
        stop(apache);

        server.launch();
        assertNotEquals(0, server.awaitExit(PATIENCE));
        assertTrue(server.log().contains("ZooKeeper has run in"), server.logTail());
    }
}

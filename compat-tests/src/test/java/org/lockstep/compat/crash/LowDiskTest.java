package org.lockstep.compat.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.clients.InProcessServer;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;

/** A server with a large tree survives on an ext4 file system that is nearly or completely full. Needs root. */
@Tag("slow")
@Tag("root")
class LowDiskTest {
    private static final int DISK_MEGABYTES = Integer.getInteger("lowDisk.megabytes", 240);
    private static final int OCCUPIED_MEGABYTES = 200;
    private static final int RESERVE_MEGABYTES = Integer.getInteger("lowDisk.reserveMegabytes", 40);
    private static final byte[] DATA = new byte[1000];
    private static final int WINDOW = 1000;
    private static final int CLIENTS = 40;
    private static final int MULTI_OPERATIONS = 1000;
    private static final int TIMEOUT_MILLIS = 120_000;

    @TempDir
    Path scratch;

    private final List<String> paths = new ArrayList<>();
    private final List<ServerProcess> servers = new ArrayList<>();
    private final List<ZooKeeper> clients = new ArrayList<>();
    private SmallDisk disk;
    private Path mount;
    /** The one on the small disk. */
    private ServerProcess server;

    private ZooKeeper client;
    private int nextName;

    @BeforeEach
    void mountSmallDisk() throws Exception {
        // The reserve file takes at most a tenth of a disk, and must make room for a merge.
        disk = new SmallDisk(scratch, DISK_MEGABYTES + OCCUPIED_MEGABYTES);
        mount = disk.mount();
        SmallDisk.run(
                "fallocate",
                "-l",
                OCCUPIED_MEGABYTES + "M",
                mount.resolve("occupied").toString());
    }

    private ServerOptions onSmallDisk(ServerOptions options) {
        return disk.use(options)
                .set("diskReserveBytes", RESERVE_MEGABYTES + "m")
                .set("maxClientCnxns", "0");
    }

    private static ServerOptions withLongSessions(ServerOptions options) {
        return options.set("maxSessionTimeout", Integer.toString(TIMEOUT_MILLIS));
    }

    private void startStandalone() throws IOException {
        server = new LockstepProcess(onSmallDisk(withLongSessions(new ServerOptions(scratch))));
        servers.add(server);
        server.start();
        client = connect();
    }

    /**
     * Clients connect to the first server, and the last has the small disk. The others have only two reserves free, so
     * it does not step out.
     */
    private void startEnsemble() throws IOException {
        var ensemble = new EnsembleProcesses(
                EnsembleProcesses.Kind.LOCKSTEP, 3, EnsembleProcesses.Place.LOOPBACK, scratch, options -> {
                    withLongSessions(options).patient().withoutDemotions();
                    if (options.serverId() == 3) {
                        onSmallDisk(options);
                    } else {
                        InProcessServer.embed(options);
                        options.set(
                                "diskReserveBytes",
                                Long.toString(scratch.toFile().getUsableSpace() / 2));
                    }
                });
        IntStream.range(0, 3).mapToObj(ensemble::server).forEach(servers::add);
        server = ensemble.server(2);
        ensemble.start();
        client = connect();
    }

    private ZooKeeper connect() throws IOException {
        ZooKeeper next = new ZooKeeper(servers.get(0).connectString(), TIMEOUT_MILLIS, event -> {});
        clients.add(next);
        return next;
    }

    @AfterEach
    void unmount() throws Exception {
        try {
            clients.parallelStream().forEach(LowDiskTest::close);
            servers.forEach(ServerProcess::close);
        } finally {
            disk.close();
        }
    }

    private static void close(ZooKeeper open) {
        try {
            open.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Tag("release")
    @Test
    void aHugeMultiIsRefusedAndSmallOnesFromVeryManyClientsFit() throws Exception {
        startStandalone();
        fillUntilRefused();

        assertAHugeMultiIsRefused();
        deleteInMultis(200, 70);

        awaitCreate();
    }

    @Tag("release")
    @Test
    void otherServersAdmitOnlyWhatFitsOnTheSmallestDisk() throws Exception {
        startEnsemble();
        fillUntilRefused();

        assertAHugeMultiIsRefused();
        deleteInMultis(CLIENTS, MULTI_OPERATIONS);

        awaitCreate();
        assertTrue(catchesUp(), server::logTail);
    }

    @Tag("release")
    @Test
    void aStandbyAppliesABacklogInStepsThatFit() throws Exception {
        startEnsemble();
        fillUntilRefused();

        server.freeze();
        paths.subList(paths.size() / 2, paths.size()).clear();
        deleteInMultis(CLIENTS, MULTI_OPERATIONS);
        server.thaw();

        assertTrue(catchesUp(), server::logTail);
    }

    @Tag("release")
    @Test
    void aServerStartsOnACompletelyFullDiskAndDeletesBringSpaceBack() throws Exception {
        startStandalone();
        fillUntilRefused();
        client.close();
        server.kill();
        disk.fillCompletely();
        assertEquals(0, disk.freeBytes());

        server.start();
        client = connect();

        assertEquals(DATA.length, client.getData(paths.get(0), false, null).length);
        assertThrows(KeeperException.SystemErrorException.class, () -> create("/refused"), server::logTail);
        deleteAll();
        awaitCreate();
    }

    @Tag("release")
    @Test
    void scatteredEphemeralsAndDeletesInRandomOrderFit() throws Exception {
        startStandalone();
        fillUntilRefused(i -> i % 3 == 0 ? CreateMode.EPHEMERAL : CreateMode.PERSISTENT);
        client.close();

        client = connect();
        paths.removeIf(path -> Integer.parseInt(path.substring("/n".length())) % 3 == 0);
        deleteAll();

        awaitCreate();
    }

    @Tag("release")
    @Test
    void endingASessionMayRewriteEveryParent() throws Exception {
        startStandalone();
        byte[] inline = new byte[60_000];
        SmallDisk.fillForGood(mount, List.of(server), (long) RESERVE_MEGABYTES << 20, () -> {
            int before = paths.size();
            try {
                while (true) {
                    String parent = "/n" + paths.size();
                    client.multi(List.of(
                            Op.create(parent, inline, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT),
                            Op.create(parent + "/lock", null, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL)));
                    paths.add(parent);
                }
            } catch (KeeperException.SystemErrorException e) {
                return paths.size() - before;
            }
        });
        assertTrue(paths.size() > 500, paths.size() + " parents");

        client.close();
        client = connect();

        assertEquals(List.of(), client.getChildren(paths.get(0), false));
        assertTrue(catchesUp(), server::logTail);
    }

    private void fillUntilRefused() throws Exception {
        fillUntilRefused(i -> CreateMode.PERSISTENT);
    }

    private void fillUntilRefused(IntFunction<CreateMode> mode) throws Exception {
        SmallDisk.fillForGood(mount, List.of(server), (long) RESERVE_MEGABYTES << 20, () -> createUntilRefused(mode));
        Await.until(server, () -> createUntilRefused(mode) == 0); // the other servers have heard of it
        assertTrue(paths.size() > 10_000, paths.size() + " znodes");
        Collections.shuffle(paths, new Random(1));
    }

    private int createUntilRefused(IntFunction<CreateMode> mode) throws InterruptedException {
        int before = paths.size();
        List<String> created = Collections.synchronizedList(paths);
        Code end = pipeline(
                Integer.MAX_VALUE,
                (i, done) -> client.create(
                        "/n" + nextName++,
                        DATA,
                        Ids.OPEN_ACL_UNSAFE,
                        mode.apply(nextName - 1),
                        (code, path, context, name) -> {
                            if (code == Code.OK.intValue()) {
                                created.add(path);
                            }
                            done.accept(code);
                        },
                        null));
        assertEquals(Code.SYSTEMERROR, end, server::logTail);
        return paths.size() - before;
    }

    private void deleteAll() throws Exception {
        Code end = pipeline(
                paths.size(),
                (i, done) -> client.delete(paths.get(i), -1, (code, path, context) -> done.accept(code), null));
        assertEquals(Code.OK, end, server::logTail);
        assertEquals(List.of("zookeeper"), client.getChildren("/", false));
    }

    private void assertAHugeMultiIsRefused() {
        assertThrows(KeeperException.SystemErrorException.class, () -> client.multi(deletes(0, 30_000)));
    }

    private void deleteInMultis(int clientCount, int operations) throws Exception {
        while (clients.size() < clientCount) {
            connect().exists("/", false);
        }
        Code end = pipeline(
                paths.size() / operations,
                (i, done) -> clients.get(i % clientCount)
                        .multi(
                                deletes(i * operations, operations),
                                (code, path, context, results) -> done.accept(code),
                                null));
        assertEquals(Code.OK, end, server::logTail);
    }

    private List<Op> deletes(int from, int count) {
        return paths.subList(from, from + count).stream()
                .map(path -> Op.delete(path, -1))
                .toList();
    }

    /** Sends up to {@code count} requests without waiting for each, and returns the first error. */
    private static Code pipeline(int count, BiConsumer<Integer, IntConsumer> request) throws InterruptedException {
        Semaphore window = new Semaphore(WINDOW);
        AtomicInteger error = new AtomicInteger();
        for (int i = 0; i < count && error.get() == 0; i++) {
            window.acquire();
            request.accept(i, code -> {
                error.compareAndSet(0, code);
                window.release();
            });
        }
        window.acquire(WINDOW);
        return Code.get(error.get());
    }

    private void awaitCreate() throws Exception {
        long deadline = System.nanoTime() + ServerProcess.PATIENCE.toNanos();
        while (true) {
            try {
                create("/resumed");
                return;
            } catch (KeeperException.SystemErrorException e) {
                assertTrue(System.nanoTime() < deadline, server::logTail);
                Thread.sleep(50);
            }
        }
    }

    /** Whether the server on the small disk applies all writes so far, and has room for a last checkpoint. */
    private boolean catchesUp() throws Exception {
        int version = client.setData("/", null, -1).getVersion();
        long deadline = System.nanoTime() + ServerProcess.PATIENCE.toNanos();
        while (server.isAlive() && System.nanoTime() < deadline) {
            ZooKeeper local = new ZooKeeper(server.connectString(), TIMEOUT_MILLIS, event -> {});
            try {
                assertEquals(version, local.exists("/", false).getVersion());
            } catch (KeeperException.ConnectionLossException | KeeperException.SessionExpiredException e) {
                continue;
            } finally {
                local.close();
            }
            server.stop();
            return !server.log().contains("no space left") && !server.log().contains("has run out of");
        }
        return false;
    }

    private void create(String path) throws KeeperException, InterruptedException {
        client.create(path, DATA, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }
}

package org.lockstep.compat.crash;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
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
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;

/** A server with a large tree survives on an ext4 file system that is nearly or completely full. Needs root. */
@Tag("slow")
class LowDiskTest {
    private static final int DISK_MEGABYTES = Integer.getInteger("lowDisk.megabytes", 200);
    private static final int RESERVE_MEGABYTES = Integer.getInteger("lowDisk.reserveMegabytes", 40);
    private static final byte[] DATA = new byte[1000];
    private static final int WINDOW = 1000;
    private static final int TIMEOUT_MILLIS = 30_000;

    @TempDir
    Path scratch;

    private final List<String> paths = new ArrayList<>();
    private Path mount;
    private LockstepProcess server;
    private ZooKeeper client;

    @BeforeEach
    void startOnSmallDisk() throws Exception {
        Path image = scratch.resolve("disk.img");
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength((long) DISK_MEGABYTES << 20);
        }
        mount = Files.createDirectory(scratch.resolve("disk"));
        // Without -m 0, root could use blocks that are not reported as usable.
        run("mkfs.ext4", "-q", "-b", "4096", "-m", "0", "-N", "1024", image.toString());
        run("mount", "-o", "loop", image.toString(), mount.toString());
        server = new LockstepProcess(new ServerOptions(scratch)
                .set("dataDir", mount.resolve("data").toString())
                .set("diskReserveBytes", RESERVE_MEGABYTES + "m")
                .jvmFlag("-Djava.io.tmpdir=" + Files.createDirectory(mount.resolve("tmp"))));
        start();
    }

    private void start() throws IOException {
        server.start();
        client = new ZooKeeper(server.connectString(), TIMEOUT_MILLIS, event -> {});
    }

    @AfterEach
    void unmount() throws Exception {
        try {
            if (client != null) {
                client.close();
            }
            server.close();
        } finally {
            run("umount", mount.toString());
        }
    }

    @Test
    void deletesInRandomOrderFitAndLetCreatesResume() throws Exception {
        fillUntilRefused();

        deleteAll();

        awaitCreate();
    }

    @Test
    void multisAreAdmittedOnlyAsFarAsTheyFit() throws Exception {
        fillUntilRefused();
        List<Op> deletes = paths.stream().map(path -> Op.delete(path, -1)).toList();

        assertThrows(KeeperException.SystemErrorException.class, () -> client.multi(deletes.subList(0, 30_000)));
        Code end = pipeline(
                deletes.size() / 1000,
                (i, done) -> client.multi(
                        deletes.subList(i * 1000, (i + 1) * 1000),
                        (code, path, context, results) -> done.accept(code),
                        null));

        assertEquals(Code.OK, end, server::logTail);
        awaitCreate();
    }

    @Test
    void aServerStartsOnACompletelyFullDiskAndAcceptsDeletes() throws Exception {
        fillUntilRefused();
        client.close();
        server.kill();
        fillWithForeignFile();

        start();

        assertEquals(DATA.length, client.getData(paths.get(0), false, null).length);
        assertThrows(KeeperException.SystemErrorException.class, () -> create("/refused"));
        deleteAll();
        Files.delete(mount.resolve("foreign"));
        awaitCreate();
    }

    private void fillUntilRefused() throws InterruptedException {
        List<String> created = Collections.synchronizedList(paths);
        Code end = pipeline(
                Integer.MAX_VALUE,
                (i, done) -> client.create(
                        "/n" + i,
                        DATA,
                        Ids.OPEN_ACL_UNSAFE,
                        CreateMode.PERSISTENT,
                        (code, path, context, name) -> {
                            if (code == Code.OK.intValue()) {
                                created.add(path);
                            }
                            done.accept(code);
                        },
                        null));
        assertEquals(Code.SYSTEMERROR, end, server::logTail);
        assertTrue(paths.size() > 10_000, paths.size() + " znodes");
        Collections.shuffle(paths, new Random(1));
    }

    private void deleteAll() throws Exception {
        Code end = pipeline(
                paths.size(),
                (i, done) -> client.delete(paths.get(i), -1, (code, path, context) -> done.accept(code), null));
        assertEquals(Code.OK, end, server::logTail);
        assertEquals(List.of("zookeeper"), client.getChildren("/", false));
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

    private void create(String path) throws KeeperException, InterruptedException {
        client.create(path, DATA, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }

    /** ext4 finds a few more blocks once it has written out what it had reserved space for. */
    private void fillWithForeignFile() throws Exception {
        byte[] block = new byte[4096];
        for (int pass = 0; pass < 3; pass++) {
            run("sync", "-f", mount.toString());
            try (OutputStream out = Files.newOutputStream(
                    mount.resolve("foreign"), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
                assertThrows(IOException.class, () -> {
                    while (true) {
                        out.write(block);
                    }
                });
            }
        }
        assertEquals(0, Files.getFileStore(mount).getUsableSpace());
    }

    private static void run(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, process.waitFor(), () -> String.join(" ", command) + ": " + output);
    }
}

package org.lockstep.compat.crash;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.function.Executable;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.servers.FourLetterWord;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;

/** A file system in a file. Needs root. */
final class SmallDisk implements AutoCloseable {
    private static final int MONITOR_TIMEOUT_MILLIS = 60_000;

    private final Path mount;

    enum FileSystem {
        /** Without -m 0, root could use blocks that are not reported as usable. */
        EXT4("mkfs.ext4 -q -b 4096 -m 0 -N 4096"),
        /** Has no fallocate. */
        EXT2("mkfs.ext2 -q -b 4096 -m 0 -N 4096"),
        XFS("mkfs.xfs -q"),
        BTRFS("mkfs.btrfs -q");

        private final String formatCommand;

        FileSystem(String formatCommand) {
            this.formatCommand = formatCommand;
        }
    }

    SmallDisk(Path directory, int megabytes) throws IOException {
        this(directory, megabytes, FileSystem.EXT4);
    }

    /** @param directory is created, and gets the image and the mount point */
    SmallDisk(Path directory, int megabytes, FileSystem type) throws IOException {
        Path image = Files.createDirectories(directory).resolve("disk.img");
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength((long) megabytes << 20);
        }
        mount = Files.createDirectory(directory.resolve("disk"));
        run("sh", "-c", type.formatCommand + " \"$0\"", image.toString());
        run("mount", "-o", "loop", image.toString(), mount.toString());
        Files.createDirectory(mount.resolve("tmp"));
    }

    Path mount() {
        return mount;
    }

    long freeBytes() {
        return mount.toFile().getUsableSpace();
    }

    /** Takes all free space with a file, which it returns. A file system finds a few more blocks after each sync. */
    Path fillCompletely() throws IOException {
        Path file = mount.resolve("foreign");
        byte[] block = new byte[4096];
        for (int pass = 0; pass < 3; pass++) {
            run("sync", "-f", mount.toString());
            try (OutputStream out = Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
                assertThrows(IOException.class, () -> {
                    while (true) {
                        out.write(block);
                    }
                });
            }
        }
        return file;
    }

    /** Puts the server's data and temporary files on this disk. */
    ServerOptions use(ServerOptions options) {
        return options.set("dataDir", mount.resolve("data").toString())
                .jvmFlag("-Djava.io.tmpdir=" + mount.resolve("tmp"));
    }

    /**
     * Fills a disk so that no merge can end the shortage. Merges free at most the size of the runs, so this waits until
     * those are small, and then takes more than that away with a file of its own.
     *
     * @param servers those that use the disk. Their znodes must be too small for value files
     * @param fill creates znodes until one is refused, and returns how many it has created
     */
    static void fillForGood(Path mount, List<ServerProcess> servers, long reserveBytes, Callable<Integer> fill)
            throws Exception {
        Await.until(servers.get(0), () -> {
            boolean isFull = fill.call() == 0;
            long lowServers = 0;
            for (ServerProcess server : servers) {
                // Refusals and the measurement both lag behind a merge that has just ended.
                isFull = isFull
                        && metric(server, "zk_state_merge_backlog_bytes") <= reserveBytes / 6
                        && hasMeasured(server, mount);
                lowServers += metric(server, "zk_disk_low");
            }
            if (lowServers > 0 && lowServers < servers.size()) {
                // Their claims differ, and the first one to be low stops the creates on all.
                addBallast(mount, 1 << 20);
            }
            return isFull && lowServers == servers.size();
        });
        addBallast(mount, (int) (servers.size() * reserveBytes / 4));
        for (ServerProcess server : servers) {
            Await.until(server, () -> {
                if (!hasMeasured(server, mount)) {
                    return false;
                }
                boolean isLow = metric(server, "zk_disk_low") == 1;
                if (!isLow) {
                    // It recovered just before the ballast, and it takes less to stay low than to become low again.
                    addBallast(mount, 1 << 20);
                }
                return isLow;
            });
        }
    }

    private static boolean hasMeasured(ServerProcess server, Path mount) throws IOException {
        return metric(server, "zk_disk_free_bytes") == mount.toFile().getUsableSpace();
    }

    private static void addBallast(Path mount, int bytes) throws IOException {
        Files.write(mount.resolve("ballast"), new byte[bytes], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    static long metric(ServerProcess server, String name) throws IOException {
        return Long.parseLong(FourLetterWord.monitor(server.host(), server.port(), MONITOR_TIMEOUT_MILLIS)
                .get(name));
    }

    /**
     * Creates znodes until the full disk refuses a checkpoint or the log. Then it kills the server, runs {@code
     * freeSpace}, and requires that the next start has them all.
     */
    static void runFullAndRestart(ServerProcess server, Executable freeSpace) throws Throwable {
        byte[] value = new byte[50_000];
        new Random(1).nextBytes(value);
        AtomicInteger created = new AtomicInteger();
        ZooKeeper writer = new ZooKeeper(server.connectString(), 30_000, _ -> {});
        assertThrows(KeeperException.class, () -> {
            while (true) {
                writer.create("/full" + created, value, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                created.incrementAndGet();
            }
        });
        Await.until("the cause", () -> server.errors().toString().matches("(?s).*(no space left|out of space).*"));
        server.kill();
        writer.close();

        freeSpace.execute();
        server.start();
        ZooKeeper reader = new ZooKeeper(server.connectString(), 30_000, _ -> {});
        for (int i = 0; i < created.get(); i++) {
            assertArrayEquals(value, reader.getData("/full" + i, false, null));
        }
        reader.close();
    }

    static void run(String... command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        try {
            assertEquals(0, process.waitFor(), () -> String.join(" ", command) + ": " + output);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException(String.join(" ", command));
        }
    }

    @Override
    public void close() throws IOException {
        run("umount", mount.toString());
    }
}

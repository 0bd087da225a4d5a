package org.lockstep.compat.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.files.ReserveFile;

/** The default settings on real volumes of 100 MiB. Needs root. */
@Tag("slow")
@Tag("root")
class SmallVolumeTest {
    private static final int ZNODES = 20_000;
    private static final int BATCH = 500;
    private static final byte[] DATA = new byte[200];

    private final SmallDiskServers servers = new SmallDiskServers();

    @TempDir
    Path scratch;

    @AfterEach
    void stop() throws Exception {
        servers.close();
    }

    @Tag("release")
    @Test
    void aSmallTreeFitsAndDeletesFreeAFullVolume() throws Exception {
        fillAndFree(1);
    }

    @Tag("release")
    @Test
    void theSameHoldsForAnEnsemble() throws Exception {
        fillAndFree(3);
    }

    private void fillAndFree(int serverCount) throws Exception {
        servers.start(scratch, serverCount, 100, SmallDiskServers.DEFAULT_RESERVE);
        ServerProcess first = servers.servers.get(0);
        ServerProcess last = servers.servers.get(serverCount - 1);
        write(0, ZNODES, SmallVolumeTest::create);
        for (int pass = 0; pass < 10; pass++) {
            if (pass == 5 && last != first) {
                last.stop(); // the others now keep a log for it too
            }
            write(0, ZNODES, i -> Op.setData("/s" + i, DATA, -1));
        }
        if (last != first) {
            last.start();
        }

        int count = ZNODES;
        long highestPercent = 0;
        for (; tryCreateBatch(count); count += BATCH) {
            for (ServerProcess server : servers.servers) {
                long percent = SmallDisk.metric(server, "zk_disk_budget_used_percent");
                highestPercent = percent < 100 ? Math.max(highestPercent, percent) : highestPercent;
            }
        }
        assertTrue(highestPercent > 80, "no alert before the refusal, at " + highestPercent + "%");
        servers.create(Integer.MAX_VALUE); // large values take what merges free

        for (String path : servers.paths) {
            servers.client().delete(path, -1);
        }
        write(BATCH, count, i -> Op.delete("/s" + i, -1));
        Await.until(first, () -> tryCreateBatch(BATCH));
        servers.assertAllAlive();
        ZooKeeper reader = servers.connect(serverCount - 1);
        try {
            assertEquals(10, reader.exists("/s0", false).getVersion());
        } finally {
            reader.close();
        }
    }

    /** btrfs reports the space of new data as free until its next commit. */
    @Test
    void twoReserveFilesOnOneDiskAllowForEachOther() throws Exception {
        try (SmallDisk disk = new SmallDisk(scratch, 400, SmallDisk.FileSystem.BTRFS)) {
            List<Path> directories =
                    List.of(disk.mount(), Files.createDirectory(disk.mount().resolve("log")));
            List<ReserveFile> files = directories.stream().map(ReserveFile::new).toList();
            long spareBytes = 12 << 20;
            long keptBytes = disk.freeBytes() - spareBytes;

            Await.until("complete reserve files", () -> !ReserveFile.adjustAll(files, 64 << 20, any -> keptBytes));

            long takenBytes = 0;
            for (Path directory : directories) {
                takenBytes += Files.size(directory.resolve("lockstep.reserve"));
            }
            assertTrue(takenBytes > spareBytes / 2 && takenBytes <= spareBytes, takenBytes + " bytes");
        }
    }

    private boolean tryCreateBatch(int from) throws Exception {
        try {
            write(from, from + BATCH, SmallVolumeTest::create);
            return true;
        } catch (KeeperException.SystemErrorException e) {
            return false;
        }
    }

    private static Op create(int number) {
        return Op.create("/s" + number, DATA, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }

    private void write(int from, int to, IntFunction<Op> operation) throws Exception {
        for (int i = from; i < to; i += BATCH) {
            servers.client()
                    .multi(IntStream.range(i, i + BATCH).mapToObj(operation).toList());
        }
    }
}

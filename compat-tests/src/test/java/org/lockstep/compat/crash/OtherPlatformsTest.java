package org.lockstep.compat.crash;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.compat.crash.SmallDiskServers.VALUE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.crash.SmallDisk.FileSystem;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.files.FreeBytes;
import org.lockstep.files.ReserveFile;

/** Runs a server on XFS, btrfs, FUSE and arm64. Needs root, and what {@code .ci/install-other-platforms} installs. */
@Tag("slow")
@Tag("root")
@Tag("release")
class OtherPlatformsTest {
    private static final Path ARM64_ROOT = Path.of("../target/tools/arm64").toAbsolutePath();
    private static final int DISK_MEGABYTES = 512;
    private static final int RESERVE_MEGABYTES = 32;
    private static final int CLIENTS = 4;

    @TempDir
    Path scratch;

    private final Workload workload = new Workload(CLIENTS, 1, new WorkloadClient.Options(8, 0, true, 10_000));

    @ParameterizedTest
    @EnumSource(names = {"XFS", "BTRFS"})
    void aDiskThatRunsFullUnderLoadLosesNothing(FileSystem type) throws Throwable {
        try (SmallDisk disk = new SmallDisk(scratch, DISK_MEGABYTES, type);
                LockstepProcess server = new LockstepProcess(disk.use(new ServerOptions(scratch))
                        .set("checkpointBytes", "1m")
                        .set("diskReserveBytes", "0"))) {
            loadKillAndCheck(server);

            Path filler = disk.fillCompletely();
            SmallDisk.runFullAndRestart(server, () -> {
                Files.delete(filler);
                SmallDisk.run("sync", "-f", disk.mount().toString());
            });
            workload.connect(server.port());
            AckCheck.check(server.port(), workload, 0, 0);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"XFS", "BTRFS"})
    void aServerRefusesCreatesInTimeAndStartsOnAFullDisk(FileSystem type) throws Exception {
        try (SmallDiskServers servers = new SmallDiskServers(type)) {
            servers.start(scratch, 1, DISK_MEGABYTES, RESERVE_MEGABYTES);
            ServerProcess server = servers.servers.get(0);
            Await.until(
                    server,
                    () -> servers.create(Integer.MAX_VALUE) == 0 && SmallDisk.metric(server, "zk_disk_low") == 1);
            assertTrue(servers.paths.size() > 1000, servers.paths.size() + " znodes");

            server.kill();
            servers.disks.get(0).fillCompletely();
            servers.restart();
            assertHasExactlyTheCreatedZnodes(servers);
            // On btrfs, the start frees the whole reserve file, which is a tenth of the disk and exceeds the reserve.
            int spareBytes = type == FileSystem.BTRFS ? (DISK_MEGABYTES / 10 - RESERVE_MEGABYTES) << 20 : 0;
            int created = servers.create(Integer.MAX_VALUE);
            assertTrue(created <= spareBytes / VALUE.length, created + " creates after the start");
            Path mount = servers.disks.get(0).mount();
            SmallDisk.run("sync", "-f", mount.toString());
            assertTrue(FreeBytes.at(mount) > 4 << 20, "the reserve file has taken its space back");

            while (servers.paths.size() > 100) {
                servers.client().delete(servers.paths.remove(0), -1);
            }
            Await.until(server, () -> servers.create(1) == 1);
            server.kill();
            servers.restart();
            assertHasExactlyTheCreatedZnodes(servers);
        }
    }

    @Test
    void releasingAReserveThatASnapshotSharesTakesNoSpace() throws Exception {
        try (SmallDisk disk = new SmallDisk(scratch, DISK_MEGABYTES, FileSystem.XFS)) {
            Path reserve = Files.write(disk.mount().resolve("lockstep.reserve"), new byte[128 << 20]);
            Path spare = Files.write(disk.mount().resolve("spare"), new byte[28 << 20]);
            SmallDisk.run("cp", "--reflink=always", reserve.toString(), reserve + ".copy");
            disk.fillCompletely();
            Files.write(spare, new byte[0]);

            new ReserveFile(disk.mount()).releaseIfNeeded();

            assertTrue(FreeBytes.at(disk.mount()) > 24 << 20);
        }
    }

    private static void assertHasExactlyTheCreatedZnodes(SmallDiskServers servers) throws Exception {
        ZooKeeper client = servers.client();
        Set<String> expected = new TreeSet<>(Set.of("zookeeper"));
        for (String path : servers.paths) {
            assertArrayEquals(VALUE, client.getData(path, false, null), path);
            expected.add(path.substring(1));
        }
        assertEquals(expected, new TreeSet<>(client.getChildren("/", false)));
    }

    @Test
    void aMountWithoutSharedMapsIsNamed() throws Exception {
        Path source = Files.createDirectory(scratch.resolve("source"));
        Path mount = Files.createDirectory(scratch.resolve("mount"));
        SmallDisk.run("bindfs", "-o", "direct_io", source.toString(), mount.toString());
        try {
            ServerOptions options = new ServerOptions(scratch).set("dataDir", mount.toString());
            DeniedFacilitiesTest.assertRefusesToStart(options, 3, "needs shared memory maps");
        } finally {
            SmallDisk.run("umount", mount.toString());
        }
    }

    @Test
    void aServerRunsOnArm64() throws Exception {
        String replaceJava =
                "shift; exec qemu-aarch64 -L \"$0\" \"$0\"/usr/lib/jvm/java-25-openjdk-arm64/bin/java \"$@\"";
        ServerOptions options = new ServerOptions(scratch)
                .set("checkpointBytes", "1m")
                .commandPrefix(List.of("sh", "-c", replaceJava, ARM64_ROOT.toString()));
        try (LockstepProcess server = new LockstepProcess(options)) {
            loadKillAndCheck(server);

            String environment = server.word("envi");
            assertTrue(environment.contains("os.arch=aarch64"), environment);
            assertTrue(
                    Files.readString(Path.of("/proc/" + server.pid() + "/maps")).contains("epoll_aarch_64"));
            assertFalse(server.log().contains("Cannot use"), server::logTail);
        }
    }

    private void loadKillAndCheck(ServerProcess server) throws Exception {
        server.start();
        workload.start(server.port());
        Await.until(server, () -> {
            assertEquals(0, workload.run(100), server::logTail);
            return SmallDisk.metric(server, "zk_state_merges") >= 2;
        });
        server.kill();
        restartAndCheck(server);
        assertEquals(List.of(), server.errors());
    }

    private void restartAndCheck(ServerProcess server) throws IOException {
        server.start();
        workload.connect(server.port());
        AckCheck.check(server.port(), workload, 0, 0);
    }
}

package org.lockstep.compat.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.compat.crash.SmallDisk.run;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.compat.admin.ScriptRunner;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.EnsembleProcesses.Kind;
import org.lockstep.compat.servers.EnsembleProcesses.Place;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.files.ReserveFile;
import org.lockstep.fsync.FsyncPolicy;

/** A disk that runs full, for real: the data directory lies on a small file system. Needs root, as mounting does. */
@Tag("slow")
@Tag("root")
class DiskFullTest {
    private static final int DATA_BYTES = 50_000;
    private static final int TIMEOUT_MILLIS = 30_000;
    private static final long RESERVE_BYTES = 64 << 20;

    @TempDir Path scratch;
    private Path mount;
    private int created;

    @BeforeEach
    void mountSmallDisk() throws Exception {
        mount = Files.createDirectory(scratch.resolve("disk"));
        run("mount", "-t", "tmpfs", "-o", "size=192m", "lockstep-test", mount.toString());
    }

    @AfterEach
    void unmount() throws Exception {
        run("umount", mount.toString());
    }

    @ParameterizedTest
    @EnumSource(FsyncPolicy.class)
    void aFullDiskLosesNothing(FsyncPolicy policy) throws Throwable {
        run("mount", "-o", "remount,size=96m", mount.toString());
        ServerOptions options = new ServerOptions(scratch).set("dataDir", mount.resolve("data").toString())
                .set("diskReserveBytes", "0");
        Recording.config(policy).forEach(options::set);
        try (LockstepProcess server = new LockstepProcess(options)) {
            SmallDisk.runFullAndRestart(server.start(), () -> run("mount", "-o", "remount,size=600m", mount.toString()));
        }
    }

    /** It goes on with what needs no room, and with everything once there is some. */
    @Test
    void aDiskThatIsNearlyFullRefusesWhatGrows() throws Exception {
        ServerOptions options = new ServerOptions(scratch).set("dataDir", mount.resolve("data").toString())
                .set("diskReserveBytes", Long.toString(RESERVE_BYTES));
        try (LockstepProcess server = new LockstepProcess(options)) {
            server.start();
            ZooKeeper client = new ZooKeeper(server.connectString(), TIMEOUT_MILLIS, event -> { });
            fill(client, List.of(server));
            int count = created;
            Await.until(server, () -> server.logTail().contains("The disk is nearly full"));

            assertEquals(DATA_BYTES, client.getData("/n0", false, null).length);
            assertThrows(KeeperException.SystemErrorException.class, () -> client.setData("/n0", new byte[DATA_BYTES + 1], -1));
            assertThrows(KeeperException.SystemErrorException.class, () -> client.multi(List.of(Op.delete("/n1", -1),
                    Op.create("/more", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT))));
            client.setData("/n0", new byte[1], -1);
            for (int i = 0; i < count; i++) {
                client.delete("/n" + i, -1);
            }
            Files.delete(mount.resolve("ballast"));
            Await.until(server, () -> SmallDisk.metric(server, "zk_disk_low") == 0);
            fill(client, List.of(server));
            assertTrue(created - count > count / 4);
            client.close();
        }
    }

    /** ZFS reports a smaller size as other datasets fill the pool, which is when the reserve is needed. */
    @Test
    void theReserveFileShrinksWithItsSettingButNotWithTheDisk() throws Exception {
        ReserveFile reserve = new ReserveFile(mount);
        Path file = mount.resolve("lockstep.reserve");
        Await.until("a complete reserve file", () -> !reserve.adjust(4 << 20, 0));
        assertEquals(8 << 20, Files.size(file));

        run("mount", "-o", "remount,size=10m", mount.toString());
        reserve.adjust(4 << 20, 0);
        assertEquals(8 << 20, Files.size(file));

        reserve.adjust(1 << 20, 0);
        assertEquals(2 << 20, Files.size(file));
    }

    /** What the others keep for it, and what clients write over meanwhile, would take the rest of their disks. */
    @Tag("release")
    @Test
    void anEnsembleWithLittleRoomOutlastsAServerThatIsAway() throws Exception {
        run("mount", "-o", "remount,size=400m", mount.toString());
        try (EnsembleProcesses ensemble = new EnsembleProcesses(Kind.LOCKSTEP, 3, Place.LOOPBACK, mount,
                options -> options.heapMegabytes(128).set("checkpointBytes", "1m").set("failureTimeout", "10000")
                        .set("diskReserveBytes", Long.toString(RESERVE_BYTES))
                        .set("slowTimeout", "30000").set("lagTimeout", "off")).start()) {
            ServerProcess first = ensemble.server(0);
            ensemble.server(2).kill();
            ZooKeeper client = new ZooKeeper(first.connectString(), TIMEOUT_MILLIS, event -> { });
            byte[] data = new byte[5 * DATA_BYTES];
            client.create("/again", data, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            for (int i = 0; i < 800; i++) { // on two servers as much as the disk has
                client.setData("/again", data, -1);
            }
            fill(client, List.of(first, ensemble.server(1)));
            assertThrows(KeeperException.SystemErrorException.class, () -> {
                for (int i = 0; i < 800; i++) {
                    client.setData("/again", data, -1);
                }
            });
            ScriptRunner script = new ScriptRunner(scratch, "zkStatus.sh");
            String status = script.run(ensemble.connectString()).out();
            assertTrue(status.contains("A disk is nearly full"), status);
            client.delete("/again", -1);
            client.close();

            run("mount", "-o", "remount,size=700m", mount.toString());
            ensemble.server(2).start();
            ZooKeeper back = new ZooKeeper(ensemble.server(2).connectString(), TIMEOUT_MILLIS, event -> { });
            assertEquals(DATA_BYTES, back.getData("/n0", false, null).length);
            back.close();
        }
    }

    private void fill(ZooKeeper client, List<ServerProcess> servers) throws Exception {
        SmallDisk.fillForGood(mount, servers, RESERVE_BYTES, () -> {
            int before = created;
            try {
                while (true) {
                    client.create("/n" + created, new byte[DATA_BYTES], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                    created++;
                }
            } catch (KeeperException.SystemErrorException e) {
                return created - before;
            }
        });
    }
}

package org.lockstep.compat.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.clients.Cleanup;
import org.lockstep.compat.clients.JavaClients;
import org.lockstep.compat.clients.ServersInOrder;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.ServerProcess;

/** One server's volume blocks all writes, as it does during some snapshots. Needs root. */
@Tag("slow")
@Tag("root")
@Tag("release")
class FrozenVolumeTest {
    private static final int SESSION_MILLIS = 30_000;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path scratch;

    @RegisterExtension
    final Cleanup cleanup = new Cleanup();

    @Test
    void itsClientsMoveAndKeepTheirSessions() throws Exception {
        SmallDisk disk = cleanup.closeLater(new SmallDisk(scratch.resolve("volume"), 1000));
        EnsembleProcesses ensemble = cleanup.closeLater(new EnsembleProcesses(3, scratch, options -> {
            options.set("maxSessionTimeout", Integer.toString(SESSION_MILLIS));
            if (options.serverId() == 1) {
                disk.use(options);
            }
        }));
        ensemble.start();
        ServerProcess frozen = ensemble.server(0);
        ZooKeeper owner = cleanup.closeLater(JavaClients.connect(
                ensemble.connectString(),
                watcher -> new ZooKeeper(
                        ensemble.connectString(),
                        SESSION_MILLIS,
                        watcher,
                        false,
                        new ServersInOrder(ensemble.addresses()))));
        owner.create("/lock", new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);

        int version;
        SmallDisk.run("fsfreeze", "--freeze", disk.mount().toString());
        try {
            Await.until(ensemble.server(1), () -> tryWrite(owner));
            version = owner.setData("/lock", new byte[1], -1).getVersion();
        } finally {
            SmallDisk.run("fsfreeze", "--unfreeze", disk.mount().toString());
        }

        ZooKeeper reader = cleanup.closeLater(JavaClients.connect(frozen.connectString(), SESSION_MILLIS));
        assertEquals(owner.getSessionId(), reader.exists("/lock", false).getEphemeralOwner());
        assertEquals(version, reader.exists("/lock", false).getVersion(), "the stuck write is applied late");
    }

    private static boolean tryWrite(ZooKeeper client) throws Exception {
        try {
            client.setData("/lock", new byte[1], -1);
            return true;
        } catch (KeeperException.ConnectionLossException e) {
            return false;
        }
    }
}

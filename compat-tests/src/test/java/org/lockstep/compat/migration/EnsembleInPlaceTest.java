package org.lockstep.compat.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.compat.servers.ServerProcess.PATIENCE;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.clients.InProcessServer;
import org.lockstep.compat.clients.JavaClients;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.EnsembleProcesses.Kind;
import org.lockstep.compat.servers.EnsembleProcesses.Place;

/** Three servers of ZooKeeper end at different places, and Lockstep starts in their directories. */
@Tag("slow")
@Tag("release")
class EnsembleInPlaceTest {
    private static final int SERVERS = 3;
    /** The session has to outlast the start of three servers, however slow. */
    private static final int TIMEOUT_MILLIS = 180_000;

    @TempDir
    private Path directory;

    private EnsembleProcesses ensemble(Kind kind) throws Exception {
        return new EnsembleProcesses(kind, SERVERS, Place.LOOPBACK, directory, options -> options.patient().heapMegabytes(192)
                .set("maxSessionTimeout", Integer.toString(TIMEOUT_MILLIS))
                .jvmFlag("-XX:TieredStopAtLevel=1").jvmFlag("-XX:+UseSerialGC").jvmFlag("-Dzookeeper.extendedTypesEnabled=true"));
    }

    @Test
    void theNewestDataOfAllServersIsTakenOver() throws Exception {
        ZooKeeper client;
        Map<String, String> before;
        try (EnsembleProcesses apache = ensemble(Kind.APACHE).start()) {
            int leader = apache.leader(PATIENCE);
            client = JavaClients.connect(apache.server(leader).connectString(), TIMEOUT_MILLIS);
            EveryKind.make(client, "/early", true);
            // One server misses what comes now, and comes back to ZooKeeper no more.
            apache.server(leader == SERVERS - 1 ? 0 : SERVERS - 1).kill();
            client.create("/late", "acknowledged".getBytes(StandardCharsets.UTF_8), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            before = TreeText.of(client);
            apache.killAll();
        }
        EnsembleProcesses lockstep = ensemble(Kind.LOCKSTEP);
        try (lockstep) {
            lockstep.start();
            ZooKeeper again = JavaClients.connect(lockstep.connectString(), watcher ->
                    new ZooKeeper(lockstep.connectString(), TIMEOUT_MILLIS, watcher, client.getSessionId(), client.getSessionPasswd()));
            assertEquals(client.getSessionId(), again.getSessionId());
            TreeText.assertSame(before, TreeText.of(again));
            again.create("/after", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            lockstep.killAll();
            lockstep.options().forEach(InProcessServer::embed);

            lockstep.start();
            TwoEnsembles.until("the client is back", () -> again.getState().isConnected());
            assertEquals("acknowledged", new String(again.getData("/late", false, null), StandardCharsets.UTF_8));
            assertTrue(again.exists("/after", false) != null);
            again.close();
        } finally {
            client.close();
        }
    }
}

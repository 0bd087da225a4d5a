package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;

/** A client whose list of servers has one of another ensemble in it. */
@Tag("slow")
class EnsembleNameTest {
    @Test
    void whoWantsAnotherEnsembleChangesNothingAndGoesOnLooking(@TempDir Path directory) throws Exception {
        try (ServerProcess server = new LockstepProcess(InProcessServer.embed(new ServerOptions(directory)).set("ensembleAuthName", "shop, old-shop")
                .set("authProvider.1", "org.apache.zookeeper.server.auth.EnsembleAuthenticationProvider")).start()) {
            assertThrows(KeeperException.ConnectionLossException.class, () -> createIn("bank", server));
            assertEquals("/once", createIn("old-shop", server));
        }
    }

    private static String createIn(String ensemble, ServerProcess server) throws Exception {
        ZooKeeper client = new ZooKeeper(server.connectString(), ServerExtension.SESSION_TIMEOUT_MILLIS, event -> { });
        try {
            client.addAuthInfo("ensemble", ensemble.getBytes(StandardCharsets.UTF_8));
            return client.create("/once", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        } finally {
            client.close();
        }
    }
}

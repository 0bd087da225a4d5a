package org.lockstep.compat.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.clients.InProcessServer;
import org.lockstep.server.LockstepServer;

/** ZooKeeper's sample {@code KeyAuthenticationProvider}, which Lockstep serves without any jar. */
@Tag("slow")
class KeyProviderTest {
    private static final Map<String, String> SETTINGS =
            Map.of("authProvider.1", "org.apache.zookeeper.server.auth.KeyAuthenticationProvider");

    @Test
    void behavesAsInZooKeeper(@TempDir Path directory) throws Exception {
        List<String> expected = List.of("[31,s{'key,'}\n]", "read", "denied", "denied", "denied");
        try (EmbeddedZooKeeper apache = new EmbeddedZooKeeper(directory, SETTINGS)) {
            assertEquals(expected, observe(apache.startStandalone(false)));
        }
        try (LockstepServer server =
                LockstepServer.start(InProcessServer.config(directory.resolve("lockstep"), SETTINGS))) {
            assertEquals(expected, observe(server.clientPort()));
        }
    }

    private static List<String> observe(int port) throws Exception {
        List<String> seen = new ArrayList<>();
        ZooKeeper owner = connect(port, "anything while there is no key");
        try {
            owner.create(
                    "/key", "5".getBytes(StandardCharsets.UTF_8), ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
            seen.add(owner.getACL("/key", null).toString());
        } finally {
            owner.close();
        }
        for (String proof : new String[] {"25", "7", "no number", null}) {
            ZooKeeper client = connect(port, proof);
            try {
                client.getData("/key", false, null);
                seen.add("read");
            } catch (KeeperException e) {
                seen.add("denied");
            } finally {
                client.close();
            }
        }
        return seen;
    }

    private static ZooKeeper connect(int port, String proof) throws Exception {
        ZooKeeper client = new ZooKeeper("127.0.0.1:" + port, 40_000, event -> {});
        if (proof != null) {
            client.addAuthInfo("key", proof.getBytes(StandardCharsets.UTF_8));
        }
        return client;
    }
}

package org.lockstep.bench.scenarios;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.bench.EmbeddedServer;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.server.LockstepServer;

class OverloadTest {
    @Tag("slow")
    @Tag("bench")
    @Test
    void onlyAnExpiredSessionCountsAsLost(@TempDir Path directory) throws Exception {
        int timeoutMillis = (int) ServerProcess.PATIENCE.toMillis();
        try (LockstepServer server = EmbeddedServer.start(directory)) {
            String address = ServerProcess.HOST + ":" + server.clientPort();
            ZooKeeper healthy = new ZooKeeper(address, timeoutMillis, event -> {});
            ZooKeeper victim = new ZooKeeper(address, timeoutMillis, event -> {});
            try {
                assertEquals(0, Overload.countExpired(List.of(healthy, victim)));
                victim.getTestable().injectSessionExpiration();
                assertEquals(1, Overload.countExpired(List.of(healthy, victim)));
            } finally {
                healthy.close();
                victim.close();
            }
        }
    }
}

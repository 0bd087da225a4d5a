package org.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.epoll.Epoll;
import io.netty.handler.ssl.OpenSsl;
import io.netty.util.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.lockstep.testing.LockstepEnsemble;
import org.lockstep.testing.LockstepExtension;
import org.lockstep.testing.LockstepServer;

@ExtendWith(LockstepExtension.class)
@Timeout(120)
class ZooKeeperClientTest {
    @Test
    void aServerKeepsItsDataAcrossARestart(LockstepServer server) throws Exception {
        create(server.connectString(), "/kept");
        server.restart();
        assertExists(server.connectString(), "/kept");
    }

    @Test
    void anEnsembleSurvivesTheLossOfAServer(LockstepEnsemble ensemble) throws Exception {
        ensemble.kill(1);
        ensemble.awaitServing();
        create(ensemble.connectString(2), "/without-one");
        ensemble.restart(1);
        assertExists(ensemble.connectString(1), "/without-one");
    }

    @Test
    void theServerLogsThroughTheProjectsSlf4j(LockstepServer server) throws Exception {
        try (ZooKeeper client = new ZooKeeper(server.connectString(), 30_000, event -> {})) {
            client.addAuthInfo("no-such-scheme", new byte[0]);
            assertThrows(KeeperException.AuthFailedException.class, () -> client.exists("/", false));
        }
        String log = Files.readString(Path.of(System.getProperty("org.slf4j.simpleLogger.logFile")));
        assertTrue(log.lines().anyMatch(line -> line.matches(".* WARN org.lockstep.*no-such-scheme.*")), log);
    }

    @Test
    void theProjectKeepsItsOwnNetty() {
        String version = Version.identify().get("netty-common").artifactVersion();
        assertTrue(version.startsWith(System.getProperty("netty.expected")), version);
    }

    @Test
    void bothNettysLoadTheirNativeLibraries() {
        org.lockstep.shaded.io.netty.channel.epoll.Epoll.ensureAvailability();
        org.lockstep.shaded.io.netty.handler.ssl.OpenSsl.ensureAvailability();
        assertEquals("BoringSSL", org.lockstep.shaded.io.netty.handler.ssl.OpenSsl.versionString());
        // ZooKeeper brings Netty's epoll library for this architecture only.
        assertEquals(System.getProperty("os.arch").equals("amd64"), Epoll.isAvailable());
        assertEquals("BoringSSL", OpenSsl.versionString());
    }

    @Test
    void zooKeepersMainClassIsNotShadowed() {
        assertEquals(
                ZooKeeper.class.getProtectionDomain().getCodeSource(),
                QuorumPeerMain.class.getProtectionDomain().getCodeSource());
    }

    private static void create(String connectString, String path) throws Exception {
        try (ZooKeeper client = new ZooKeeper(connectString, 30_000, event -> {})) {
            client.create(path, new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
    }

    private static void assertExists(String connectString, String path) throws Exception {
        try (ZooKeeper client = new ZooKeeper(connectString, 30_000, event -> {})) {
            assertNotNull(client.exists(path, false));
        }
    }
}

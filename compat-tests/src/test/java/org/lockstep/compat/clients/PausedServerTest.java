package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.NodeExistsException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.EnsembleProcesses.Kind;
import org.lockstep.compat.servers.ServerProcess;

/**
 * Every server gets SIGSTOP for so long that Curator gives its session up. ZooKeeper usually passes this too, but
 * sometimes still has the old session's znode, so it cannot serve as a reference.
 */
@Tag("slow")
@Tag("release")
class PausedServerTest {
    private static final int SESSION_MILLIS = 3_000;
    private static final String PATH = "/instance";

    /** New sessions wait only a second, which a busy machine can miss. {@code SessionOutagesTest} allows no miss. */
    private static final int ATTEMPTS = 5;

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aClientThatGaveItsSessionUpCanRegisterAgain(int size, @TempDir Path directory) throws Exception {
        // Demoting the server that thaws last could give the old session more time.
        try (EnsembleProcesses servers = EnsembleProcesses.standaloneOrEnsemble(
                        Kind.LOCKSTEP,
                        size,
                        directory,
                        options -> options.tickTimeMillis(500).patient().withoutDemotions());
                CuratorFramework client = CuratorFrameworkFactory.newClient(
                        servers.connectString(), SESSION_MILLIS, SESSION_MILLIS, new RetryNTimes(100, 100))) {
            AtomicReference<ConnectionState> state = new AtomicReference<>();
            client.getConnectionStateListenable().addListener((source, next) -> state.set(next));
            servers.start();
            client.start();
            register(client);
            for (int attempt = 1; ; attempt++) {
                long oldSession = client.checkExists().forPath(PATH).getEphemeralOwner();
                pause(servers, state);
                try {
                    long newSession = register(client);
                    assertNotEquals(oldSession, newSession);
                    assertEquals(client.getZookeeperClient().getZooKeeper().getSessionId(), newSession);
                    return;
                } catch (NodeExistsException e) {
                    assertTrue(attempt < ATTEMPTS, "the old session's znode was in the way after every pause");
                    Await.until(
                            "the old session expires",
                            () -> client.checkExists().forPath(PATH) == null);
                    register(client);
                }
            }
        }
    }

    private static void pause(EnsembleProcesses servers, AtomicReference<ConnectionState> state) throws Exception {
        if (servers.servers().size() > 1) {
            Thread.sleep(SESSION_MILLIS); // a server that has only just begun to serve may have kept clients out
        }
        for (ServerProcess server : servers.servers()) {
            server.freeze();
        }
        Thread.sleep(2 * SESSION_MILLIS);
        Await.until("Curator gives the session up", () -> state.get() == ConnectionState.LOST);
        for (ServerProcess server : servers.servers()) {
            server.thaw();
        }
        Await.until("Curator has a new session", () -> state.get() == ConnectionState.RECONNECTED);
    }

    /** Returns the session that owns the znode. */
    private static long register(CuratorFramework client) throws Exception {
        client.create().withMode(CreateMode.EPHEMERAL).forPath(PATH);
        return client.checkExists().forPath(PATH).getEphemeralOwner();
    }
}

package org.lockstep.compat.migration;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.ensemble.core.SharedSettings.LEVEL_MAX;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.clients.Cleanup;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.files.FeatureLevelMark;

/** The procedures of docs/tasks/upgrading.md for three servers, with the real last release. */
@Tag("slow")
class EnsembleUpgradeTest {
    private static final int SERVERS = 3;
    private static final String FEATURE_LEVEL = "zk_feature_level";
    /** Enough to fill several checkpoints. */
    private static final int BURST_WRITES = 1500;

    private enum Build {
        OLD,
        NEW
    }

    private enum Stop {
        CLEAN,
        KILL,
        WIPE
    }

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @RegisterExtension
    final Cleanup cleanup = new Cleanup();

    private final List<ServerOptions> options = new ArrayList<>();
    private Release old;
    private EnsembleProcesses ensemble;
    private ZooKeeper owner;
    private Map<String, String> app;
    private LiveClients writers;
    private LockHolders locks;

    private void start(String featureLevel) throws Exception {
        old = Release.latest();
        ensemble = new EnsembleProcesses(
                SERVERS,
                directory,
                each -> options.add(old.install(each)
                        .patient()
                        .withoutDemotions() // each killed server must return to the view
                        .heapMegabytes(192)
                        .set("maxSessionTimeout", Integer.toString(LiveClients.TIMEOUT_MILLIS))
                        .set("featureLevel", featureLevel)
                        .set("extendedTypesEnabled", "true")
                        .set("checkpointMillis", "200")
                        .set("logKeptBytes", "64k")));
        cleanup.closeLater(ensemble).start();
    }

    private void startClients() throws Exception {
        String servers = ensemble.connectString();
        owner = cleanup.closeLater(TwoEnsembles.connect(servers));
        writers = cleanup.closeLater(new LiveClients(servers, 3));
        locks = cleanup.closeLater(new LockHolders(servers, 2));
        EveryKind.make(owner, "/app", true);
        app = TreeText.of(owner, "/app");
    }

    @Test
    void aRollingUpgradeFromTheLastReleaseAndTheWayBackLoseNothing() throws Exception {
        upgradeAndGoBack("auto", 8);
        replace(1, Stop.CLEAN, Build.OLD);
        replace(2, Stop.WIPE, Build.OLD);
        assertNothingLost();
    }

    @Tag("release")
    @Test
    void aRollingUpgradeAtLevel7AndTheWayBackLoseNothing() throws Exception {
        upgradeAndGoBack("7", 7);
        options.forEach(each -> each.set("featureLevel", Integer.toString(LEVEL_MAX)));
        for (int index = 0; index < SERVERS; index++) {
            replace(index, Stop.CLEAN, Build.NEW);
        }
        awaitFeatureLevel(LEVEL_MAX);
        assertWorking();
        assertNothingLost();
        options.get(2).set("featureLevel", "auto");
        assertOldReleaseIsShutOut(LEVEL_MAX);
    }

    @Test
    void anEnsembleBelowLevel7IsToldBothWaysAndSurvivesTheFullStop() throws Exception {
        start("2");
        awaitFeatureLevel(2);
        ZooKeeper client = cleanup.closeLater(TwoEnsembles.connect(ensemble.connectString()));
        client.create("/kept", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        ServerProcess first = ensemble.server(0);
        first.kill();
        Release.installThisBuild(options.get(0));
        assertRefusesStart(first, "the lowest that this release serves");
        options.forEach(each -> each.set("featureLevel", "auto"));
        assertRefusesStart(first, "runs below feature level 7");
        assertEquals(2, FeatureLevelMark.read(first.dataDir()));
        assertTrue(Files.exists(first.dataDir().resolve("lockstep-3/state.mdb")));

        ensemble.server(1).kill();
        ensemble.server(2).kill();
        options.forEach(Release::installThisBuild);
        ensemble.start();
        awaitFeatureLevel(7);
        cleanup.closeLater(TwoEnsembles.connect(first.connectString())).delete("/kept", 0);
    }

    private static void assertRefusesStart(ServerProcess server, String cause) throws Exception {
        int logged = server.log().length();
        server.launch();
        assertNotEquals(0, server.awaitExit(ServerProcess.PATIENCE));
        String log = server.log().substring(logged);
        assertTrue(log.contains(cause) && log.contains(SharedSettings.UPGRADE_ADVICE), log);
    }

    /** Upgrades all servers, and takes the first one back. */
    private void upgradeAndGoBack(String configuredLevel, int oldLevel) throws Exception {
        start(configuredLevel);
        awaitFeatureLevel(oldLevel);
        startClients();
        replace(0, Stop.WIPE, Build.NEW);
        replace(1, Stop.KILL, Build.NEW);
        writeThroughEveryServer();
        replace(2, Stop.CLEAN, Build.NEW);
        replace(0, Stop.KILL, Build.OLD);
        for (ServerProcess server : ensemble.servers()) {
            assertEquals(oldLevel, FeatureLevelMark.read(server.dataDir()), "activated too early");
        }
    }

    private void assertNothingLost() throws Exception {
        writers.stop();
        locks.stop();
        assertEqualTreesWithoutRepair();
        assertEquals(0, writers.expired());
        assertEquals(0, writers.backwards());
        TwoEnsembles.until("the reader is connected", () -> owner.getState().isConnected());
        assertEquals(Set.of(), writers.missing(owner));
        TreeText.assertSame(app, TreeText.of(owner, "/app"));
        System.out.printf(
                "%s writes and %s lock acquisitions; longest pause %s ms%n",
                writers.count(), locks.acquisitions(), writers.takeLongestGapMillis());
    }

    private void replace(int index, Stop how, Build build) throws Exception {
        ServerProcess server = ensemble.server(index);
        assertTrue(server.isAlive(), server::logTail);
        if (how == Stop.KILL) {
            server.kill();
        } else {
            server.stop();
        }
        // Writes resume once the two others have a view of their own.
        assertWorking();
        if (build == Build.OLD) {
            old.install(options.get(index));
        } else {
            Release.installThisBuild(options.get(index));
        }
        if (how == Stop.WIPE) {
            startWithStateCopy(server);
        } else {
            server.start();
        }
        awaitFullView();
        assertWorking();
    }

    /** A blank server copies a state only once its peers have deleted the start of their logs. */
    private void startWithStateCopy(ServerProcess server) throws Exception {
        int logged = server.log().length();
        TwoEnsembles.until("a state is copied", () -> {
            server.kill();
            server.wipe();
            write(ensemble.server(1), 200, 50_000);
            return server.start().log().indexOf("Copying the state of server", logged) >= 0;
        });
    }

    private void awaitFullView() throws Exception {
        for (ServerProcess server : ensemble.servers()) {
            TwoEnsembles.until("all servers are in the view", () -> {
                assertTrue(server.isAlive(), server::logTail);
                return Release.metric(server, "zk_lockstep_view_members") == SERVERS;
            });
        }
    }

    private void awaitFeatureLevel(int level) throws Exception {
        for (ServerProcess server : ensemble.servers()) {
            TwoEnsembles.until("the feature level is active", () -> Release.metric(server, FEATURE_LEVEL) == level);
        }
    }

    private void assertWorking() throws Exception {
        TwoEnsembles.requireWrites("clients write", writers);
        locks.assertWorking();
    }

    private void writeThroughEveryServer() throws Exception {
        for (int index = 0; index < SERVERS; index++) {
            write(ensemble.server(index), BURST_WRITES, 1);
        }
    }

    private static void write(ServerProcess server, int count, int bytes) throws Exception {
        ZooKeeper client = TwoEnsembles.connect(server.connectString());
        try {
            String path = client.create("/burst-", null, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL_SEQUENTIAL);
            for (int i = 1; i < count; i++) {
                client.setData(path, new byte[bytes], -1, null, null);
            }
            assertEquals(count, client.setData(path, null, -1).getVersion());
        } finally {
            client.close();
        }
    }

    /** Returns the tree that all servers have. None may have exited, or found its state to differ on the way. */
    private Map<String, String> assertEqualTreesWithoutRepair() throws Exception {
        List<Map<String, String>> trees = new ArrayList<>();
        for (int index = 0; index < SERVERS; index++) {
            ServerProcess server = ensemble.server(index);
            assertTrue(server.isAlive(), server::logTail);
            assertEquals(List.of(), server.errors());
            ZooKeeper client = TwoEnsembles.connect(server.connectString());
            try {
                client.sync("/");
                trees.add(TreeText.of(client));
            } finally {
                client.close();
            }
            // Empty containers are deleted at any time.
            trees.get(index).keySet().removeAll(List.of("/", "/lock"));
            TreeText.assertSame(trees.get(0), trees.get(index));
        }
        return trees.get(0);
    }

    private void assertOldReleaseIsShutOut(int level) throws Exception {
        ServerProcess server = ensemble.server(2);
        server.stop();
        old.assertRefusesDirectory(server, options.get(2));

        server.wipe();
        server.launch();
        String refusal = "too old for feature level " + level + ": upgrade the older server";
        TwoEnsembles.until(
                "the old server is told why it is refused", () -> server.log().contains(refusal));
        assertFalse(server.isServing());
        write(ensemble.server(0), 1, 1);
    }
}

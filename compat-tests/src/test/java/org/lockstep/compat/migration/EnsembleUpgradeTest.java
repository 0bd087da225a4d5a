package org.lockstep.compat.migration;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.ensemble.core.SharedSettings.LEVEL_MAX;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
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
import org.lockstep.files.FeatureLevelMark;

/** The procedures of docs/tasks/upgrading.md for three servers, with the real earlier releases. */
@Tag("slow")
class EnsembleUpgradeTest {
    private static final int SERVERS = 3;
    private static final String FEATURE_LEVEL = "zk_feature_level";
    /** Enough for earlier releases to compare their digests. */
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
    private final List<Build> builds = new ArrayList<>(List.of(Build.OLD, Build.OLD, Build.OLD));
    private final Set<Build> coordinatorsOfMixedViews = EnumSet.noneOf(Build.class);
    private Release old;
    private EnsembleProcesses ensemble;
    private ZooKeeper owner;
    private Map<String, String> app;
    private LiveClients writers;
    private LockHolders locks;

    private void start(Release release) throws Exception {
        old = release;
        ensemble = new EnsembleProcesses(
                SERVERS,
                directory,
                each -> options.add(old.install(each)
                        .patient()
                        .withoutDemotions() // each killed server must return to the view
                        .heapMegabytes(192)
                        .set("maxSessionTimeout", Integer.toString(LiveClients.TIMEOUT_MILLIS))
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

    @Tag("release")
    @Test
    void aRollingUpgradeAndTheWayBackLoseNothingAndActivationShutsTheOldReleaseOut() throws Exception {
        start(Release.lastOfLevel1());
        startClients();
        for (Build target : List.of(Build.NEW, Build.OLD)) {
            // Both peers of the first server run the other build, so its state is copied across releases.
            replace(0, Stop.WIPE, target);
            writeThroughEveryServer();
            replace(1, Stop.KILL, target);
            replace(2, Stop.CLEAN, target);
        }
        assertEquals(EnumSet.allOf(Build.class), coordinatorsOfMixedViews);

        options.get(0).set("featureLevel", "2");
        for (int index = 0; index < SERVERS; index++) {
            assertFalse(Files.exists(ensemble.server(0).dataDir().resolve("lockstep-4")), "activated too early");
            replace(index, Stop.CLEAN, Build.NEW);
        }
        awaitFeatureLevel(2);
        assertWorking();

        assertNothingLost();
        assertOldReleaseIsShutOut(2);
    }

    @Tag("release")
    @Test
    void aRollingUpgradeAtLevel2TheWayBackAndTheMigrationLoseNothing() throws Exception {
        start(Release.lastOfLevel2());
        awaitFeatureLevel(2);
        startClients();
        replace(0, Stop.WIPE, Build.NEW);
        for (int index = 0; index < SERVERS; index++) {
            write(ensemble.server(index), 10, 900_000);
        }
        replace(1, Stop.KILL, Build.NEW);
        replace(2, Stop.CLEAN, Build.NEW);
        write(ensemble.server(0), 10, 900_000);
        replace(0, Stop.KILL, Build.OLD);

        options.get(1).set("featureLevel", "3");
        replace(1, Stop.CLEAN, Build.NEW);
        for (int index = 0; index < SERVERS; index++) {
            assertFalse(Files.exists(ensemble.server(index).dataDir().resolve("lockstep-5")), "activated too early");
        }
        replace(0, Stop.CLEAN, Build.NEW);
        awaitTables();
        assertWorking();

        assertNothingLost();
        assertOldReleaseIsShutOut(3);
    }

    @Tag("release")
    @Test
    void aRollingUpgradeAtLevel3AndTheWayBackLoseNothing() throws Exception {
        start(Release.lastOfLevel3());
        awaitTables();
        startClients();
        replace(0, Stop.WIPE, Build.NEW);
        options.get(1).set("featureLevel", "4");
        replace(1, Stop.KILL, Build.NEW);
        writeThroughEveryServer();
        replace(0, Stop.KILL, Build.OLD);
        replace(2, Stop.CLEAN, Build.NEW);
        assertFalse(Files.exists(ensemble.server(1).dataDir().resolve("lockstep-6")), "activated too early");
        replace(0, Stop.CLEAN, Build.NEW);
        awaitFeatureLevel(4);
        assertWorking();

        assertNothingLost();
        assertOldReleaseIsShutOut(4);
    }

    @Test
    void aRollingUpgradeFromTheLastReleaseAndTheWayBackLoseNothing() throws Exception {
        upgradeAndGoBack(Release.latest(), 8);
        replace(1, Stop.CLEAN, Build.OLD);
        replace(2, Stop.WIPE, Build.OLD);
        assertNothingLost();
    }

    @Tag("release")
    @Test
    void aRollingUpgradeAtLevel7AndTheWayBackLoseNothing() throws Exception {
        upgradeGoBackAndActivate(Release.lastOfLevel7(), 7);
    }

    @Tag("release")
    @Test
    void aRollingUpgradeAtLevel6AndTheWayBackLoseNothing() throws Exception {
        upgradeGoBackAndActivate(Release.lastOfLevel6(), 6);
    }

    @Tag("release")
    @Test
    void aRollingUpgradeAtLevel5AndTheWayBackLoseNothing() throws Exception {
        upgradeGoBackAndActivate(Release.lastOfLevel5(), 5);
    }

    @Tag("release")
    @Test
    void aRollingUpgradeAtLevel4AndTheWayBackLoseNothing() throws Exception {
        upgradeGoBackAndActivate(Release.lastOfLevel4(), 4);
    }

    /** Upgrades all servers, and takes the first one back. */
    private void upgradeAndGoBack(Release release, int oldLevel) throws Exception {
        start(release);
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

    private void upgradeGoBackAndActivate(Release release, int oldLevel) throws Exception {
        upgradeAndGoBack(release, oldLevel);
        options.get(0).set("featureLevel", Integer.toString(LEVEL_MAX));
        replace(0, Stop.CLEAN, Build.NEW);
        awaitFeatureLevel(LEVEL_MAX);
        assertWorking();
        assertNothingLost();
        assertOldReleaseIsShutOut(LEVEL_MAX);
    }

    /** The releases feed a session's end into the rolling digest in different orders, and server 1 applies it late. */
    @Tag("release")
    @Test
    void aServerThatMissedTheEndOfASessionSurvivesTheFullStopUpgradeFromTheFirstRelease() throws Exception {
        start(Release.first());
        ZooKeeper client = TwoEnsembles.connect(ensemble.server(1).connectString());
        client.create("/ephemeral", null, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        ensemble.server(0).stop();
        client.close();
        ensemble.server(1).stop();
        ensemble.server(2).stop();

        options.forEach(Release::installThisBuild);
        options.get(0).set("featureLevel", "3");
        ensemble.start();
        awaitTables();
        writeThroughEveryServer();
        for (ServerProcess server : ensemble.servers()) {
            TwoEnsembles.until("states are compared", () -> Release.metric(server, "zk_state_digests_compared") > 0);
        }
        assertNull(assertEqualTreesWithoutRepair().get("/ephemeral"));

        ensemble.server(0).stop();
        old.assertRefusesDirectory(ensemble.server(0), options.get(0));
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
        // Writes resume once the two others have a view of their own, whose first member coordinates the next one.
        assertWorking();
        builds.set(index, build);
        if (builds.contains(Build.OLD) && builds.contains(Build.NEW)) {
            coordinatorsOfMixedViews.add(builds.get(ensemble.leader(ServerProcess.PATIENCE)));
        }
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

    private void awaitTables() throws Exception {
        awaitFeatureLevel(3);
        for (int index = 0; index < SERVERS; index++) {
            Release.awaitTables(ensemble.server(index));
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

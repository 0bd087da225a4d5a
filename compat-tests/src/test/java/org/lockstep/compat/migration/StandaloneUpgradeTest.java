package org.lockstep.compat.migration;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.ensemble.core.SharedSettings.LEVEL_MAX;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.compat.admin.ScriptRunner;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.wire.door.FreePorts;

/** What the last release has stored opens whole. A standalone server has no peer that could hide a loss. */
@Tag("slow")
class StandaloneUpgradeTest {
    private static final int LONG_ACL_ENTRIES = 1200;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private ServerOptions options;
    private ServerProcess server;
    private ZooKeeper client;

    private ServerOptions options(String name) throws IOException {
        return new ServerOptions(Files.createDirectories(directory.resolve(name)))
                .heapMegabytes(192)
                .set("maxSessionTimeout", Integer.toString(LiveClients.TIMEOUT_MILLIS))
                .set("extendedTypesEnabled", "true");
    }

    private void start(ServerOptions given) throws Exception {
        options = given;
        server = new LockstepProcess(options).start();
        client = TwoEnsembles.connect(server.connectString());
    }

    @AfterEach
    void killServer() throws InterruptedException {
        if (client != null) {
            client.close();
        }
        if (server != null) {
            server.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"durable", "no-sync", "write-barrier"})
    void dataAndSessionsSurviveKillAndUpgradeFromTheLastRelease(String policy) throws Exception {
        start(Release.latest().install(options("server")).set("fsyncPolicy", policy));
        EveryKind.make(client, "/checkpointed", true);
        TwoEnsembles.until("the large znode is in a checkpoint", () -> stateBytes() > 300_000);
        EveryKind.make(client, "/logged", true);

        Release.installThisBuild(options);
        assertSurvivesRestart(true);
        createWithLongAcl("/new-acl");
        if (policy.equals("durable")) {
            assertSurvivesTheNewLevel();
        }
    }

    private long stateBytes() throws IOException {
        long bytes = 0;
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(server.dataDir().resolve("lockstep-3"), "state.*")) {
            for (Path file : files) {
                bytes += file.toFile().length(); // 0 if a merge has just deleted it
            }
        }
        return bytes;
    }

    /** The last start reads every znode from the tables, because the cache is empty. */
    private void assertSurvivesTheNewLevel() throws Exception {
        Map<String, String> before = TreeText.of(client);
        options.set("featureLevelDelay", "0").set("checkpointMillis", "200");
        restart(true);
        TwoEnsembles.until("the newest level is active", () -> Release.metric(server, "zk_feature_level") == LEVEL_MAX);
        restart(true);
        TreeText.assertSame(before, TreeText.of(client));
        assertEquals(LEVEL_MAX, Release.metric(server, "zk_feature_level"));
    }

    private void createWithLongAcl(String path) throws Exception {
        List<ACL> acl = new ArrayList<>(OPEN_ACL_UNSAFE);
        while (acl.size() < LONG_ACL_ENTRIES) {
            acl.add(new ACL(ZooDefs.Perms.READ, new Id("digest", "user" + acl.size() + ":hash")));
        }
        client.create(path, null, acl, CreateMode.PERSISTENT);
        assertEquals(acl, client.getACL(path, null));
    }

    @Tag("release")
    @Test
    void aServerCanGoBackUntilTheNewFeatureLevelIsActive() throws Exception {
        Release old = Release.latest();
        start(old.install(options("server")).set("checkpointMillis", "3600000"));
        EveryKind.make(client, "/old", true);
        createLargeValues("/old-large");
        Release.installThisBuild(options);
        assertSurvivesRestart(true);

        EveryKind.make(client, "/new", true);
        createLargeValues("/new-large");
        old.install(options);
        assertSurvivesRestart(true);

        EveryKind.make(client, "/old-again", true);
        Release.installThisBuild(options);
        assertSurvivesTheNewLevel();
        assertEquals(List.of(), server.errors());
        client.close();
        server.stop();
        old.assertRefusesDirectory(server, options);
    }

    /** Writes until the log keeps values in segments, which it does only with 2 GiB of free disk space. */
    private void createLargeValues(String parent) throws Exception {
        client.create(parent, null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        Random random = new Random(parent.hashCode());
        TwoEnsembles.until("a segment holds a value", () -> {
            byte[] value = {};
            for (int bytes : new int[] {100, 5_000, 70_000, 900_000}) {
                value = new byte[bytes];
                random.nextBytes(value);
                client.create(parent + "/", value, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL);
            }
            return isInSegment(new String(value, 0, 32, StandardCharsets.ISO_8859_1));
        });
    }

    private boolean isInSegment(String bytes) throws IOException {
        try (DirectoryStream<Path> segments =
                Files.newDirectoryStream(server.dataDir().resolve("lockstep-3"), "tail.segment.*")) {
            for (Path segment : segments) {
                if (Files.readString(segment, StandardCharsets.ISO_8859_1).contains(bytes)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** The tree includes the client's ephemerals, and is read with the same session. */
    private void assertSurvivesRestart(boolean kill) throws Exception {
        Map<String, String> before = TreeText.of(client);
        restart(kill);
        TreeText.assertSame(before, TreeText.of(client));
    }

    private void restart(boolean kill) throws Exception {
        if (kill) {
            server.kill();
        } else {
            server.stop();
        }
        server.start();
        TwoEnsembles.until("the session resumes", () -> {
            try {
                return client.exists("/", false) != null;
            } catch (KeeperException.ConnectionLossException e) {
                return false;
            }
        });
    }

    @Test
    void backupsOfTheLastReleaseAreRestored() throws Exception {
        Release old = Release.latest();
        String admin = startWithAdminServer(old.install(options("server")));
        EveryKind.make(client, "/before", true);

        Path output = directory.resolve("backup.log");
        Path followed = directory.resolve("followed");
        Process follow =
                old.startScript(output, "zkBackup.sh", "--follow", "--server", admin, "--to", followed.toString());
        try {
            TwoEnsembles.until("the backup has a state", () -> {
                assertTrue(follow.isAlive(), Files.readString(output));
                return find(followed, "order.") != null;
            });
            EveryKind.make(client, "/after", true);
            client.create("/large", new byte[900_000], OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            String zxid =
                    "0x" + Long.toHexString(client.setData("/after", null, -1).getMzxid());
            String state = find(followed, "state.").toString();
            TwoEnsembles.until(
                    "the backup has the last write",
                    () -> restore("point-in-time", "--to-zxid", zxid, state).code() == 0);
        } finally {
            follow.destroyForcibly().waitFor();
        }

        Path snapshots = directory.resolve("snapshots");
        assertEquals(
                0,
                old.runScript(output, "zkBackup.sh", "--server", admin, "--to", snapshots.toString()),
                Files.readString(output));
        ScriptRunner.Run restored =
                restore("snapshot", find(snapshots, "snapshot.").toString());
        assertEquals(0, restored.code(), restored::toString);

        Map<String, String> expected = TreeText.of(client);
        for (String name : List.of("point-in-time", "snapshot")) {
            killServer();
            start(options(name));
            TreeText.assertRestored(expected, TreeText.of(client));
            assertEquals(LEVEL_MAX, Release.metric(server, "zk_feature_level"));
        }
    }

    /** Returns the admin server's address. */
    private String startWithAdminServer(ServerOptions given) throws Exception {
        String adminPort = Integer.toString(FreePorts.next());
        start(given.set("admin.enableServer", "true")
                .set("admin.serverAddress", ServerProcess.HOST)
                .set("admin.snapshot.ignoreAcls", "true")
                .set("admin.serverPort", adminPort));
        return ServerProcess.HOST + ":" + adminPort;
    }

    /** Restores with this build's script, into the data directory of the server {@code name}. */
    private ScriptRunner.Run restore(String name, String... arguments) throws Exception {
        Path home = Files.createDirectories(directory.resolve(name));
        String[] rest = Stream.concat(
                        Stream.of(arguments).skip(1),
                        Stream.of(home.resolve("data").toString()))
                .toArray(String[]::new);
        return new ScriptRunner(home, "zkRestore.sh").run(arguments[0], rest);
    }

    private static Path find(Path backups, String prefix) throws IOException {
        if (!Files.isDirectory(backups)) {
            return null;
        }
        try (Stream<Path> files = Files.list(backups)) {
            return files.filter(file -> file.getFileName().toString().matches("\\Q" + prefix + "\\E[0-9a-f]+"))
                    .findFirst()
                    .orElse(null);
        }
    }
}

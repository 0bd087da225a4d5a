package org.lockstep.compat.migration;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.compat.migration.FrozenRelease.section;
import static org.lockstep.ensemble.core.SharedSettings.LEVEL_MAX;
import static org.lockstep.ensemble.core.SharedSettings.LEVEL_OLDEST_SERVED;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.lockstep.backup.Restore;
import org.lockstep.compat.clients.InProcessServer;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.directory.StoppedDirectory;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.files.FeatureLevelMark;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.state.StateOptions;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.store.common.StateSnapshot;
import org.lockstep.zkfiles.io.Progress;
import org.lockstep.zkfiles.recovery.Exporter;
import org.lockstep.zkfiles.recovery.Recovery;
import org.lockstep.zkfiles.recovery.Survivor;

/**
 * The data directories and backups of every release open whole. {@code -Dreleases.freeze=NAME} first adds those of the
 * last release in docs/reference/releases.md.
 */
@Tag("slow")
class FrozenReleasesTest {
    /** The settings of the frozen servers. Logs of feature level 1 do not record them. */
    private static final Survivor.Settings SETTINGS = new Survivor.Settings(
            new SharedSettings(LEVEL_MAX, FsyncPolicy.DURABLE, List.of(), false, false, true, true, false), List.of());

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final List<ZooKeeper> clients = new ArrayList<>();
    private EnsembleProcesses servers;
    private Properties expected;

    @BeforeAll
    static void freezeIfAsked(@TempDir Path work) throws Exception {
        String name = System.getProperty("releases.freeze");
        if (name != null) {
            ReleaseFreezer.freeze(Release.latest(), name, Map.of(), work);
        }
    }

    static List<FrozenRelease> releases() throws IOException {
        return FrozenRelease.all();
    }

    static Stream<FrozenRelease> releasesWithBackups() throws IOException {
        return releases().stream().filter(release -> !release.name().equals("0.1"));
    }

    @AfterEach
    void stopServers() throws InterruptedException {
        for (ZooKeeper client : clients) {
            client.close();
        }
        clients.clear();
        if (servers != null) {
            servers.close();
        }
    }

    private void start(Path home, int size, Consumer<ServerOptions> settings) throws IOException {
        servers = EnsembleProcesses.standaloneOrEnsemble(
                EnsembleProcesses.Kind.LOCKSTEP,
                size,
                home,
                options -> settings.accept(InProcessServer.embed(options)
                        .set("maxSessionTimeout", Integer.toString(LiveClients.TIMEOUT_MILLIS))
                        .set("extendedTypesEnabled", "true")));
        servers.start();
    }

    /** Resumes each session, and reads the tree with it. The last one goes on writing. */
    private void assertServesEverything(ServerProcess server) throws Exception {
        for (Map.Entry<String, String> session :
                section(expected, FrozenRelease.SESSION).entrySet()) {
            long id = Long.parseUnsignedLong(session.getKey(), 16);
            byte[] password = HexFormat.of().parseHex(session.getValue());
            ZooKeeper client = new ZooKeeper(server.connectString(), LiveClients.TIMEOUT_MILLIS, null, id, password);
            clients.add(client);
            TreeText.assertSame(section(expected, FrozenRelease.ZNODE), TreeText.of(client));
            assertEquals(id, client.getSessionId());
        }
        clients.getLast().create("/new", null, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        for (ServerProcess each : servers.servers()) {
            assertHasCurrentFormat(each.dataDir());
            assertEquals(List.of(), each.errors());
        }
    }

    private static void assertHasCurrentFormat(Path dataDir) {
        assertTrue(FeatureLevelMark.read(dataDir) >= FeatureLevelMark.TABLES);
        assertTrue(Files.exists(dataDir.resolve("lockstep-3/state.manifest")));
        assertFalse(Files.exists(dataDir.resolve("lockstep-3/state.mdb")));
    }

    /** No client connects during the first start, because that would change the digests. */
    private void assertStandaloneServerOpens(Consumer<ServerOptions> settings) throws Exception {
        start(directory, 1, settings);
        ServerProcess server = servers.server(0);
        server.stop();
        Map<String, String> reported = section(expected, FrozenRelease.STATE);
        Map<String, String> found = FrozenRelease.checkpointIn(server.dataDir());
        found.keySet().retainAll(reported.keySet());
        assertEquals(reported, found);
        assertServesEverything(server.start());
    }

    @ParameterizedTest
    @MethodSource("releases")
    void aKilledServerStartsWithTheSameZnodesSessionsAndDigests(FrozenRelease release) throws Exception {
        expected = release.unpack("standalone", directory);
        assertStandaloneServerOpens(options -> {});
    }

    /** Its last writes are only in the write-ahead files, which count while the machine has not rebooted. */
    @Tag("release")
    @ParameterizedTest
    @MethodSource("releases")
    void soDoesOneThatRanWithoutFsyncs(FrozenRelease release) throws Exception {
        expected = release.unpack("no-sync", directory);
        assertStandaloneServerOpens(options ->
                options.set("fsyncPolicy", "no-sync").jvmFlag("-Dlockstep.bootId=" + ReleaseFreezer.BOOT_ID));
    }

    /** The servers have other ports now, which changes the digests. So an offline replay checks those first. */
    @ParameterizedTest
    @MethodSource("releases")
    void aKilledEnsembleStartsWithTheSameZnodesSessionsAndDigest(FrozenRelease release) throws Exception {
        expected = release.unpack("ensemble", directory);
        Path first = directory.resolve("server-1/data");
        try (StoppedDirectory stopped = StoppedDirectory.lock(first, first);
                Survivor survivor = Survivor.replay(stopped, directory.resolve("scratch"), SETTINGS);
                StateSnapshot replayed = survivor.snapshot()) {
            assertTrue(survivor.findings().replayedSlots() > 0, "the checkpoint has everything");
            // The end of a session counted in another order in 0.1. Only its ensemble has one in the log.
            if (!release.name().equals("0.1")) {
                assertEquals(
                        expected.getProperty(FrozenRelease.STATE + "digest"),
                        Long.toHexString(new StateMachine(replayed, StateOptions.DEFAULTS).digest()));
            }
        }

        start(directory, 3, options -> {});
        for (ServerProcess server : servers.servers().subList(0, 2)) {
            clients.add(TwoEnsembles.connect(server.connectString()));
            TreeText.assertSame(section(expected, FrozenRelease.ZNODE), TreeText.of(clients.getLast()));
        }
        assertServesEverything(servers.server(2));
    }

    @ParameterizedTest
    @MethodSource("releasesWithBackups")
    void bothKindsOfBackupAreRestored(FrozenRelease release) throws Exception {
        expected = release.unpack("standalone", directory);
        for (String kind : List.of("plain", "continuous")) {
            Path home = directory.resolve("from-" + kind);
            Restore.from(directory.resolve(kind), Restore.Point.LATEST, Progress.silent(), remark -> {})
                    .toDirectory(home.resolve("data"));
            start(home, 1, options -> {});
            clients.add(TwoEnsembles.connect(servers.connectString()));
            TreeText.assertRestored(section(expected, FrozenRelease.ZNODE), TreeText.of(clients.getLast()));
            stopServers();
        }
    }

    /** Releases up to 0.3 have {@code state.mdb}, and the others tables. */
    static Stream<FrozenRelease> oneOfEachFormat() {
        return Stream.of("0.1", "0.3", "0.4.0").map(FrozenRelease::new);
    }

    @ParameterizedTest
    @MethodSource("oneOfEachFormat")
    void recoverWritesTheCurrentFormat(FrozenRelease release) throws Exception {
        expected = release.unpack("ensemble", directory);
        Path dataDir = directory.resolve("server-1/data");
        try (Recovery recovery = Recovery.open(dataDir, dataDir)) {
            recovery.prepareFromSurvivor(1, null, SETTINGS, Instant.now());
            recovery.commit();
        }
        assertHasCurrentFormat(dataDir);
        assertTrue(FeatureLevelMark.read(dataDir) >= LEVEL_OLDEST_SERVED);

        start(dataDir.getParent(), 1, options -> {});
        clients.add(TwoEnsembles.connect(servers.connectString()));
        TreeText.assertSame(section(expected, FrozenRelease.ZNODE), TreeText.of(clients.getLast()));
    }

    @Test
    void anExportLeavesTheOldFormatInPlace() throws Exception {
        expected = new FrozenRelease("0.3").unpack("standalone", directory);
        Path dataDir = directory.resolve("data");
        byte[] state = Files.readAllBytes(dataDir.resolve("lockstep-3/state.mdb"));
        Path home = directory.resolve("exported");
        Exporter.write(dataDir, dataDir, home.resolve("data"), () -> null, Progress.silent());

        assertArrayEquals(state, Files.readAllBytes(dataDir.resolve("lockstep-3/state.mdb")));
        assertEquals(2, FeatureLevelMark.read(dataDir));
        start(home, 1, options -> {});
        clients.add(TwoEnsembles.connect(servers.connectString()));
        TreeText.assertSame(section(expected, FrozenRelease.ZNODE), TreeText.of(clients.getLast()));
    }

    @Test
    void aMemberWithADamagedOldStateCopiesThatOfAnother() throws Exception {
        expected = new FrozenRelease("0.3").unpack("ensemble", directory);
        Path dataDir = directory.resolve("server-3/data");
        Path file = dataDir.resolve("lockstep-3/state.mdb");
        Files.write(file, Arrays.copyOf(Files.readAllBytes(file), 100_000));

        start(directory, 3, options -> {});
        clients.add(TwoEnsembles.connect(servers.server(2).connectString()));
        TreeText.assertSame(section(expected, FrozenRelease.ZNODE), TreeText.of(clients.getLast()));
        assertHasCurrentFormat(dataDir);
        Path quarantine = ReleaseFreezer.filesIn(dataDir, "damaged-.*").getFirst();
        assertEquals(100_000, Files.size(quarantine.resolve("state.mdb")));
    }
}

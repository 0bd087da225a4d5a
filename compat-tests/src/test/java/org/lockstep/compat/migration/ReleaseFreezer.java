package org.lockstep.compat.migration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooKeeper;
import org.lockstep.backup.Restore;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.directory.DirectoryReplacement;
import org.lockstep.wire.door.FreePorts;
import org.lockstep.zkfiles.ZooKeeperDataException;
import org.lockstep.zkfiles.io.Progress;

/** Runs a release, and keeps what it has written as a {@link FrozenRelease}. */
final class ReleaseFreezer {
    /** Keeps this machine's boot id out of the files. */
    static final String BOOT_ID = "00000000-0000-0000-0000-00000000b007";

    /** Only the first half of the writes exceeds this, so the second half stays in the log. */
    private static final int CHECKPOINT_BYTES = 1 << 20;

    /** Thirty years. */
    private static final long TTL_MILLIS = 30L * 365 * 86_400_000;

    private final Release release;
    private final Path work;
    private final Path frozen;

    private ReleaseFreezer(Release release, Path work) {
        this.release = release;
        this.work = work;
        frozen = work.resolve("frozen");
    }

    /** @param settings added to each server's configuration */
    static void freeze(Release release, String name, Map<String, String> settings, Path work) throws Exception {
        ReleaseFreezer freezer = new ReleaseFreezer(release, work);
        Consumer<ServerOptions> given = options -> settings.forEach(options::set);
        freezer.freeze("standalone", 1, given);
        freezer.freeze(
                "no-sync",
                1,
                given.andThen(options -> options.set("fsyncPolicy", "no-sync").set("maxUnsyncedMillis", "60000")));
        freezer.freeze("ensemble", 3, given);
        new FrozenRelease(name).pack(freezer.frozen);
    }

    private void freeze(String name, int size, Consumer<ServerOptions> settings) throws Exception {
        Path target = Files.createDirectories(frozen.resolve(name));
        boolean takesBackups =
                name.equals("standalone") && Files.exists(release.home().resolve("bin/zkBackup.sh"));
        String admin = ServerProcess.HOST + ":" + FreePorts.next();
        Properties expected = new Properties();
        try (EnsembleProcesses servers = EnsembleProcesses.standaloneOrEnsemble(
                EnsembleProcesses.Kind.LOCKSTEP,
                size,
                Files.createDirectories(work.resolve(name)),
                options -> settings.accept(configure(options, takesBackups ? admin : null)))) {
            ServerProcess first = servers.start().server(0);
            ZooKeeper client = TwoEnsembles.connect(first.connectString());
            ZooKeeper other = TwoEnsembles.connect(first.connectString());
            writeCheckpointed(client, other, servers);
            Process follow = takesBackups ? follow(admin, target.resolve("continuous")) : null;
            try {
                long lastZxid = writeLogged(client, other, first);
                TreeText.of(client).forEach((path, text) -> expected.put(FrozenRelease.ZNODE + path, text));
                copyAsIfKilled(servers, target);
                servers.servers().subList(1, size).forEach(ServerProcess::kill); // their reports change the digest
                first.thaw();
                if (takesBackups) {
                    finishBackups(admin, target, lastZxid);
                }
            } finally {
                if (follow != null) {
                    follow.destroyForcibly().waitFor();
                }
            }
            first.stop(); // its last checkpoint has the digests as the release has computed them
            FrozenRelease.checkpointIn(first.dataDir())
                    .forEach((key, value) -> expected.put(FrozenRelease.STATE + key, value));
            for (ZooKeeper each : List.of(client, other)) {
                expected.put(
                        FrozenRelease.SESSION + Long.toHexString(each.getSessionId()),
                        HexFormat.of().formatHex(each.getSessionPasswd()));
                each.close(1);
            }
        }
        try (Writer out = Files.newBufferedWriter(target.resolve(FrozenRelease.EXPECTED), UTF_8)) {
            expected.store(out, null);
        }
    }

    /** @param admin the address of the admin server; null for none */
    private ServerOptions configure(ServerOptions options, String admin) {
        if (admin != null) {
            options.set("admin.enableServer", "true")
                    .set("admin.serverAddress", ServerProcess.HOST)
                    .set("admin.snapshot.ignoreAcls", "true")
                    .set("admin.serverPort", admin.substring(admin.indexOf(':') + 1));
        }
        return release.install(options)
                .heapMegabytes(256)
                .jvmFlag("-Dlockstep.bootId=" + BOOT_ID)
                .set("maxSessionTimeout", Integer.toString(LiveClients.TIMEOUT_MILLIS))
                .set("extendedTypesEnabled", "true")
                .set("checkpointMillis", "3600000")
                .set("checkpointBytes", Integer.toString(CHECKPOINT_BYTES));
    }

    private static void writeCheckpointed(ZooKeeper client, ZooKeeper other, EnsembleProcesses servers)
            throws Exception {
        EveryKind.make(client, "/checkpointed", TTL_MILLIS);
        client.create("/" + "long-name".repeat(70), null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        client.create("/deleted-later", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        other.create("/other-session", null, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        client.create("/largest", new byte[1_000_000], OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        for (int i = 0; i < 40; i++) { // large values count too little towards a checkpoint
            client.create("/filler-" + i, new byte[30_000], OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
        for (ServerProcess server : servers.servers()) {
            TwoEnsembles.until("a checkpoint is written", () -> stateBytes(server) > CHECKPOINT_BYTES);
        }
    }

    private static long stateBytes(ServerProcess server) throws IOException {
        return filesIn(server.dataDir().resolve("lockstep-3"), "state\\..*").stream()
                .mapToLong(file -> file.toFile().length())
                .sum();
    }

    /** Returns the zxid of the last write. */
    private static long writeLogged(ZooKeeper client, ZooKeeper other, ServerProcess server) throws Exception {
        EveryKind.make(client, "/logged", TTL_MILLIS);
        ZooKeeper closed = TwoEnsembles.connect(server.connectString());
        closed.create("/closed-session", null, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        closed.close();
        other.delete("/deleted-later", -1);
        other.create("/checkpointed/limited/second", new byte[7], OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        return client.setData("/checkpointed/empty", null, -1).getMzxid();
    }

    /** Freezes the processes. Their files are then those that {@code kill -9} would leave. */
    private static void copyAsIfKilled(EnsembleProcesses servers, Path target) throws IOException {
        for (ServerProcess server : servers.servers()) {
            server.freeze();
        }
        for (int i = 0; i < servers.size(); i++) {
            Path from = servers.server(i).dataDir();
            Path to = target.resolve(servers.size() == 1 ? "data" : "server-" + (i + 1) + "/data");
            try (Stream<Path> files = Files.walk(from)) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    // These name a process or an inode, or only take space.
                    if (!file.getFileName().toString().matches("lockstep\\.(lock|reserve.*)|tail\\.keep\\..*")) {
                        Path copy = to.resolve(from.relativize(file));
                        Files.createDirectories(copy.getParent());
                        Files.copy(file, copy);
                    }
                }
            }
        }
    }

    private Process follow(String admin, Path to) throws Exception {
        Path output = work.resolve("follow.log");
        Process follow =
                release.startScript(output, "zkBackup.sh", "--follow", "--server", admin, "--to", to.toString());
        TwoEnsembles.until("the backup has a state", () -> {
            assertTrue(follow.isAlive(), Files.readString(output));
            return !filesIn(to, "order\\.[0-9a-f]+").isEmpty();
        });
        return follow;
    }

    private void finishBackups(String admin, Path target, long lastZxid) throws Exception {
        Path state = filesIn(target.resolve("continuous"), "state\\.[0-9a-f]+").getFirst();
        TwoEnsembles.until("the backup has the last write", () -> {
            Path trial = work.resolve("trial");
            DirectoryReplacement.deleteTree(trial);
            try {
                new Restore(state, new Restore.Point(lastZxid, Long.MAX_VALUE), Progress.silent(), remark -> {})
                        .toDirectory(trial);
                return true;
            } catch (ZooKeeperDataException | IOException notYet) {
                return false;
            }
        });
        Path output = work.resolve("backup.log");
        String plain = target.resolve("plain").toString();
        assertEquals(
                0,
                release.runScript(output, "zkBackup.sh", "--server", admin, "--to", plain),
                Files.readString(output));
    }

    static List<Path> filesIn(Path directory, String pattern) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.getFileName().toString().matches(pattern))
                    .toList();
        }
    }
}

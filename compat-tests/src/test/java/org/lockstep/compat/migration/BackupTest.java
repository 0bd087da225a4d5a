package org.lockstep.compat.migration;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.backup.ContinuousBackup;
import org.lockstep.backup.KeptOrder;
import org.lockstep.backup.SnapshotSource;
import org.lockstep.compat.admin.AdminHttp;
import org.lockstep.compat.admin.ScriptRunner;
import org.lockstep.compat.clients.InProcessServer;
import org.lockstep.compat.servers.Command;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.EnsembleProcesses.Kind;
import org.lockstep.compat.servers.EnsembleProcesses.Place;
import org.lockstep.compat.servers.FourLetterWord;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.directory.DataDirectory;
import org.lockstep.files.StorageOptions;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.log.order.LmdbLog;
import org.lockstep.wire.door.FreePorts;

/** Backups that are taken by the script while clients write, and brought back whole and in part. */
@Tag("slow")
class BackupTest {
    /** A session has to outlast a restore and the start behind it, however slow. */
    private static final int TIMEOUT_MILLIS = 300_000;
    private static final String SUPER = "super:secret";
    private static final int ORDER_HEADER_BYTES = 36;
    private static final int BULK = 5000;
    private static final List<org.apache.zookeeper.data.ACL> OPEN = ZooDefs.Ids.OPEN_ACL_UNSAFE;

    @TempDir
    private Path directory;

    private final int port = FreePorts.next();
    private final int adminPort = FreePorts.next();
    /** Whom the scripts authenticate as. */
    private String user = "backup:";

    private LockstepProcess server(String name, boolean givesSnapshots) throws Exception {
        return new LockstepProcess(new ServerOptions(Files.createDirectories(directory.resolve(name))).port(port).heapMegabytes(192)
                .jvmFlag("-Dzookeeper.extendedTypesEnabled=true").jvmFlag("-XX:TieredStopAtLevel=1").adminPort(adminPort)
                .set("maxSessionTimeout", Integer.toString(TIMEOUT_MILLIS))
                .set("DigestAuthenticationProvider.superDigest", TwoEnsembles.SUPER_DIGEST)
                .set("admin.snapshot.enabled", Boolean.toString(givesSnapshots)));
    }

    private String run(String script, int code, String... arguments) throws Exception {
        ScriptRunner.Run run = new ScriptRunner(Files.createDirectories(directory.resolve("scripts")), script).environment("ZK_AUTH", user)
                .run(arguments[0], List.of(arguments).subList(1, arguments.length).toArray(new String[0]));
        assertEquals(code, run.code(), run::toString);
        return run.out() + run.err();
    }

    private Path backUp(String... more) throws Exception {
        Path to = directory.resolve("backups");
        String[] arguments = Stream.concat(Stream.of("--server", "127.0.0.1:" + adminPort, "--to", to.toString()), Stream.of(more))
                .toArray(String[]::new);
        run("zkBackup.sh", 0, arguments);
        try (Stream<Path> files = Files.list(to)) {
            List<Path> found = files.toList();
            assertEquals(1, found.size(), found::toString);
            return found.get(0);
        }
    }

    /** One write after the other: {@code /log/N}, and then N into {@code /last}. */
    private static CompletableFuture<Void> write(ZooKeeper client, AtomicInteger acknowledged, AtomicBoolean enough) {
        return CompletableFuture.runAsync(() -> {
            try {
                for (int i = 0; !enough.get(); i++) {
                    client.create("/log/" + i, null, OPEN, CreateMode.PERSISTENT);
                    client.setData("/last", Integer.toString(i).getBytes(StandardCharsets.UTF_8), -1);
                    acknowledged.set(i + 1);
                    Thread.sleep(5); // leaves CPU time for the scripts
                }
            } catch (KeeperException | InterruptedException e) {
                throw new AssertionError(e);
            }
        });
    }

    private static void fill(ZooKeeper client) throws Exception {
        EveryKind.make(client, "/every", true);
        client.create("/log", null, OPEN, CreateMode.PERSISTENT);
        client.create("/last", null, OPEN, CreateMode.PERSISTENT);
        client.create("/bulk", null, OPEN, CreateMode.PERSISTENT);
        CountDownLatch made = new CountDownLatch(BULK);
        for (int i = 0; i < BULK; i++) {
            client.create("/bulk/" + i, new byte[200], OPEN, CreateMode.PERSISTENT, (code, path, context, name) -> made.countDown(), null);
        }
        made.await();
    }

    private static Map<String, String> unchanging(ZooKeeper client) throws Exception {
        Map<String, String> tree = TreeText.of(client);
        tree.keySet().removeIf(path -> path.startsWith("/log") || path.equals("/last"));
        return tree;
    }

    private static void awaitConnection(ZooKeeper client) throws InterruptedException {
        while (!client.getState().isConnected() && client.getState().isAlive()) {
            Thread.sleep(10);
        }
    }

    private static ZooKeeper replaceExpired(ZooKeeper client, ServerProcess restored) throws Exception {
        awaitConnection(client);
        assertThrows(KeeperException.SessionExpiredException.class, () -> client.exists("/", false));
        client.close();
        return TwoEnsembles.connect(restored.connectString());
    }

    private long lastZxid() throws Exception {
        Matcher zxid = Pattern.compile("Zxid: 0x([0-9a-f]+)").matcher(FourLetterWord.ask("127.0.0.1", port, "srvr", TIMEOUT_MILLIS));
        assertTrue(zxid.find());
        return Long.parseLong(zxid.group(1), 16);
    }

    @Test
    void aBackupUnderLoadIsOfOneMomentAndComesBackWithStatsButNoSessions() throws Exception {
        ZooKeeper client;
        Map<String, String> before;
        Path backup;
        AtomicInteger acknowledged = new AtomicInteger();
        int already;
        long seen;
        try (LockstepProcess first = server("first", true)) {
            first.start();
            AdminHttp.awaitListening(first, adminPort);
            client = new ZooKeeper(first.connectString(), TIMEOUT_MILLIS, event -> { });
            fill(client);
            before = unchanging(client);
            AtomicBoolean enough = new AtomicBoolean();
            CompletableFuture<Void> load = write(client, acknowledged, enough);
            while (acknowledged.get() < 50 && !load.isDone()) {
                Thread.sleep(1);
            }
            already = acknowledged.get();
            String denied = run("zkBackup.sh", 1, "--server", "127.0.0.1:" + adminPort, "--to", "-");
            assertTrue(denied.contains("ZK_AUTH=super:PASSWORD") && !denied.contains("ZKSN"), denied);
            user = SUPER;
            backup = backUp("--rate", "1");
            int beyond = acknowledged.get() + 2; // the backup may have the one that is under way
            TwoEnsembles.until("a write that the backup lacks", () -> acknowledged.get() >= beyond || load.isDone());
            enough.set(true);
            load.join();
            first.kill(); // each start begins a view, and its zxids are higher
            first.start();
            awaitConnection(client);
            client.delete("/every/session", -1); // one lock is released after the backup, and another is taken
            client.create("/lock", null, OPEN, CreateMode.EPHEMERAL);
            seen = client.setData("/last", null, -1).getMzxid();
            first.kill();
        }
        try (LockstepProcess second = server("second", false)) {
            run("zkRestore.sh", 0, backup.toString(), second.dataDir().toString());
            assertTrue(run("zkRestore.sh", 1, backup.toString(), second.dataDir().toString()).contains("already contains data"));
            second.start();
            assertTrue(lastZxid() > seen, Long.toHexString(lastZxid()) + " after " + Long.toHexString(seen));
            client = replaceExpired(client, second);
            TreeText.assertRestored(before, unchanging(client));
            int count = client.getChildren("/log", false).size();
            assertTrue(count >= already && count < acknowledged.get(), already + " <= " + count + " < " + acknowledged);
            for (int i = 0; i < count; i++) {
                assertTrue(client.exists("/log/" + i, false) != null, "/log/" + i + " of " + count);
            }
            int last = Integer.parseInt(new String(client.getData("/last", false, null), StandardCharsets.UTF_8));
            assertTrue(last == count - 1 || last == count - 2, last + " with " + count);
            assertEquals(503, askForSnapshot());
        } finally {
            client.close();
        }
    }

    @Tag("release")
    @Test
    void eachRestoreOfABackupToStandardOutputIsAnotherEnsemble() throws Exception {
        Path restored = directory.resolve("restored");
        try (LockstepProcess first = server("first", true); LockstepProcess second = server("second", false)) {
            first.start();
            AdminHttp.awaitListening(first, adminPort);
            ZooKeeper client = TwoEnsembles.connect(first.connectString());
            client.create("/kept", new byte[] {7}, OPEN, CreateMode.PERSISTENT);
            client.close();
            try (ScriptRunner.Running backup = new ScriptRunner(Files.createDirectories(directory.resolve("piped")), "zkBackup.sh")
                    .start("backup", "--server", "127.0.0.1:" + adminPort, "--to", "-")) {
                assertEquals(0, backup.process().waitFor());
                run("zkRestore.sh", 0, backup.out().toString(), restored.toString());
            }
            first.stop();
            run("zkImport.sh", 0, restored.toString(), second.dataDir().toString());
            second.start();
            client = TwoEnsembles.connect(second.connectString());
            assertArrayEquals(new byte[] {7}, client.getData("/kept", false, null));
            client.close();
            second.stop();
            assertNotEquals(ensembleId(first.dataDir()), ensembleId(second.dataDir()));
        }
        assertNotEquals(idOfEnsembleFrom(restored, "once"), idOfEnsembleFrom(restored, "again"));
    }

    /** A server that is left of an earlier restore of the same backup must not be taken for one of these. */
    private UUID idOfEnsembleFrom(Path restored, String name) throws IOException {
        try (EnsembleProcesses ensemble = new EnsembleProcesses(Kind.LOCKSTEP, TwoEnsembles.SERVERS, Place.LOOPBACK,
                Files.createDirectory(directory.resolve(name)), InProcessServer::embed)) {
            TwoEnsembles.layOut(restored.resolve("version-2"), ensemble);
            ensemble.start().servers().forEach(ServerProcess::close);
            return ensembleId(ensemble.server(TwoEnsembles.SERVERS - 1).dataDir());
        }
    }

    private static UUID ensembleId(Path dataDir) {
        try (DataDirectory data = DataDirectory.open(dataDir, StorageOptions.DEFAULT);
                LmdbLog log = LmdbLog.open(data, FsyncPolicy.DURABLE, StorageOptions.DEFAULT, new MetricRegistry())) {
            return log.recovered().decided().ensembleId();
        }
    }

    /** The last zxid that is kept in {@code order.*}; 0 when there is none yet. */
    private static long keptZxid(Path kept) throws IOException {
        long zxid = 0;
        try (Stream<Path> files = Files.isDirectory(kept) ? Files.list(kept) : Stream.empty()) {
            for (Path file : files.filter(each -> each.getFileName().toString().startsWith("order.")).toList()) {
                try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
                    in.skipNBytes(ORDER_HEADER_BYTES);
                    for (KeptOrder part = KeptOrder.read(in); part != null; part = KeptOrder.read(in)) {
                        zxid = part.isWhole() ? part.zxid() : zxid;
                    }
                }
            }
        }
        return zxid;
    }

    private void awaitKept(Path kept, CompletableFuture<Void> backup) throws Exception {
        long wanted = lastZxid();
        while (keptZxid(kept) < wanted) {
            assertFalse(backup.isDone(), () -> "the backup has ended: " + backup);
            Thread.sleep(20);
        }
    }

    @Test
    void aMomentSinceABackupBeganComesBack() throws Exception {
        Path kept = directory.resolve("kept");
        AtomicBoolean enough = new AtomicBoolean();
        Map<String, String> then;
        long zxid;
        Instant time;
        ZooKeeper client;
        CompletableFuture<Void> backup;
        try (LockstepProcess first = server("first", true)) {
            first.start();
            AdminHttp.awaitListening(first, adminPort);
            client = new ZooKeeper(first.connectString(), TIMEOUT_MILLIS, event -> { });
            EveryKind.make(client, "/before", true);
            backup = CompletableFuture.runAsync(() -> {
                try {
                    SnapshotSource source = new SnapshotSource("127.0.0.1:" + adminPort, SUPER, Duration.ofMinutes(2));
                    new ContinuousBackup(List.of(source), kept, Long.MAX_VALUE, System.err::println).run(enough::get);
                } catch (IOException | InterruptedException e) {
                    throw new CompletionException(e);
                }
            });
            awaitKept(kept, backup);
            first.kill(); // what follows is of another view
            first.start();
            awaitConnection(client);
            EveryKind.make(client, "/since", true);
            then = TreeText.of(client);
            zxid = lastZxid();
            time = Instant.now();
            while (!Instant.now().isAfter(time.plusMillis(1))) {
                Thread.onSpinWait();
            }
            ZKUtil.deleteRecursive(client, "/before");
            AdminHttp.awaitListening(first, adminPort);
            awaitKept(kept, backup);
            enough.set(true);
            backup.join();
            first.kill();
        }
        Path state;
        try (Stream<Path> files = Files.list(kept)) {
            state = files.filter(each -> each.getFileName().toString().startsWith("state.")).findFirst().orElseThrow();
        }
        try (LockstepProcess second = server("second", true)) {
            String upTo = "up to zxid 0x" + Long.toHexString(zxid) + ",";
            assertTrue(run("zkRestore.sh", 0, "--to-time", time.toString(), state.toString(), second.dataDir().toString()).contains(upTo));
            second.start();
            client = replaceExpired(client, second);
            TreeText.assertRestored(then, TreeText.of(client));
        } finally {
            client.close();
        }
        Path other = directory.resolve("other");
        assertTrue(run("zkRestore.sh", 1, "--to-zxid", "0x7fffffffffff", state.toString(), other.toString()).contains("choose an earlier point"));
        String upTo = "up to zxid 0x" + Long.toHexString(zxid - 1) + ",";
        assertTrue(run("zkRestore.sh", 0, "--to-zxid", "0x" + Long.toHexString(zxid - 1), state.toString(), other.toString()).contains(upTo));
        Path alone = Files.copy(state, directory.resolve(state.getFileName()));
        String missing = run("zkRestore.sh", 1, "--to-zxid", "0x" + Long.toHexString(zxid), alone.toString(), other + "-alone");
        assertTrue(missing.contains("is missing, so nothing after zxid"), missing);
        assertTrue(run("zkRestore.sh", 17, "--verify", alone.toString()).contains("The last restorable moment is"));
        assertTrue(run("zkRestore.sh", 0, "--verify", kept.toString()).contains("intact, restorable from zxid"));
    }

    @Tag("release")
    @Test
    @Tag("root")
    void aFullDiskEndsTheBackupAndLeavesItUsable() throws Exception {
        Path small = Files.createDirectory(directory.resolve("small"));
        Command.run("mount", "-t", "tmpfs", "-o", "size=256k", "lockstep-test", small.toString());
        try (LockstepProcess server = server("one", true)) {
            server.start();
            AdminHttp.awaitListening(server, adminPort);
            ZooKeeper client = TwoEnsembles.connect(server.connectString());
            String servers = "127.0.0.1:" + FreePorts.next() + ",127.0.0.1:" + adminPort; // the first is down
            try (ScriptRunner.Running backup = new ScriptRunner(Files.createDirectories(directory.resolve("full")), "zkBackup.sh")
                    .start("backup", "--follow", "--server", servers, "--to", small.toString())) {
                client.create("/fits", null, OPEN, CreateMode.PERSISTENT);
                long fits = lastZxid();
                TwoEnsembles.until("the backup has the write", () -> keptZxid(small) >= fits);
                client.create("/large", new byte[500_000], OPEN, CreateMode.PERSISTENT);
                ScriptRunner.Run ended = backup.await();
                assertEquals(17, ended.code(), ended::toString);
                assertTrue(ended.err().contains("cannot write to " + small + ": No space left on device"), ended::toString);
                assertTrue(run("zkRestore.sh", 0, "--verify", small.toString()).contains("to zxid 0x" + Long.toHexString(fits)));
            } finally {
                client.close();
            }
        } finally {
            Command.run("umount", small.toString());
        }
    }

    @Test
    void aSecondBackupOfTheSameStateLeavesTheFirstAlone() throws Exception {
        Path kept = directory.resolve("kept");
        String server = "127.0.0.1:" + adminPort;
        try (LockstepProcess first = server("first", true)) {
            first.start();
            AdminHttp.awaitListening(first, adminPort);
            new ContinuousBackup(server, kept, Long.MAX_VALUE).run(() -> keptBytes(kept, "order.") > ORDER_HEADER_BYTES);
            long order = keptBytes(kept, "order.");
            long state = keptBytes(kept, "state.");
            IOException refused = assertThrows(IOException.class, () -> new ContinuousBackup(server, kept, Long.MAX_VALUE).run(() -> true));
            assertTrue(refused.getMessage().contains("belongs to another backup"), refused::toString);
            assertEquals(order, keptBytes(kept, "order."));
            assertEquals(state, keptBytes(kept, "state."));
        }
    }

    private static long keptBytes(Path kept, String prefix) {
        long bytes = 0;
        for (File file : kept.toFile().listFiles((in, name) -> name.startsWith(prefix))) {
            bytes += file.length();
        }
        return bytes;
    }

    private int askForSnapshot() throws Exception {
        return AdminHttp.get(adminPort, "/commands/snapshot", "Authorization", "digest a:b").statusCode();
    }

    /** Each keeps room on the disk from being used again. */
    private void requireOneAtATime(ZooKeeper client) throws Exception {
        for (int i = 0; i < 20; i++) { // more than sockets take in for a client that does not read
            client.create("/large" + i, new byte[900_000], OPEN, CreateMode.PERSISTENT);
        }
        try (Socket idle = new Socket()) {
            idle.setReceiveBufferSize(4096);
            idle.connect(new InetSocketAddress("127.0.0.1", adminPort));
            idle.getOutputStream().write("GET /commands/snapshot HTTP/1.1\r\nAuthorization: digest a:b\r\n\r\n"
                    .getBytes(StandardCharsets.US_ASCII));
            assertEquals('H', idle.getInputStream().read());
            assertEquals(429, askForSnapshot());
        }
        while (askForSnapshot() == 429) {
            Thread.sleep(10);
        }
    }

    @Tag("release")
    @Test
    void aSubtreeIsComparedAndWrittenBack() throws Exception {
        try (LockstepProcess server = server("one", true)) {
            server.start();
            AdminHttp.awaitListening(server, adminPort);
            ZooKeeper client = new ZooKeeper(server.connectString(), TIMEOUT_MILLIS, event -> { });
            for (String path : List.of("/app", "/app/a", "/app/a/b", "/app/c", "/app/d", "/other")) {
                client.create(path, path.getBytes(StandardCharsets.UTF_8), OPEN, CreateMode.PERSISTENT);
            }
            requireOneAtATime(client);
            Path backup = backUp();
            client.delete("/app/a/b", -1);
            client.delete("/app/a", -1);
            client.setData("/app/c", null, -1);
            client.setACL("/app/d", ZooDefs.Ids.READ_ACL_UNSAFE, -1);
            client.create("/app/new", null, OPEN, CreateMode.PERSISTENT);
            client.create("/app/mine", null, OPEN, CreateMode.EPHEMERAL);
            client.create("/app/locks", null, OPEN, CreateMode.PERSISTENT);
            client.create("/app/locks/held", null, OPEN, CreateMode.EPHEMERAL);
            client.setData("/other", null, -1);
            Map<String, String> changed = TreeText.of(client);
            String[] restore = {"--subtree", "/app", "--server", server.connectString(), "--delete", backup.toString(), "--dry-run"};

            String listed = run("zkRestore.sh", 1, restore);
            assertTrue(listed.contains("NoAuth for /app/d"), listed);
            assertTrue(listed.contains("- /app/new\n+ /app/a\n+ /app/a/b\n~ /app/c (data)\n~ /app/d (ACL)\n5 znodes differ"), listed);
            TreeText.assertSame(changed, TreeText.of(client));

            // Nobody may give /app/d another ACL now: what can be written is, and the script says what cannot.
            restore[6] = "--delete";
            assertTrue(run("zkRestore.sh", 1, restore).contains("NoAuth for /app/d"));
            assertEquals(List.of("a", "c", "d", "locks", "mine"), client.getChildren("/app", false).stream().sorted().toList());
            assertEquals("/app/a/b", new String(client.getData("/app/a/b", false, null), StandardCharsets.UTF_8));
            assertEquals("/app/c", new String(client.getData("/app/c", false, null), StandardCharsets.UTF_8));
            assertEquals(null, client.getData("/other", false, null));

            user = SUPER;
            run("zkRestore.sh", 0, restore);
            assertEquals(2, client.exists("/app/c", false).getVersion(), "a version never goes back in a subtree");

            restore[1] = "/";
            run("zkRestore.sh", 0, restore);
            assertEquals(0, client.exists("/app/c", false).getVersion());
            assertEquals(0, client.exists("/app/d", false).getAversion());
            client.close();
        }
    }
}

package org.lockstep.compat.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.admin.AdminHttp;
import org.lockstep.compat.admin.ScriptRunner;
import org.lockstep.compat.admin.ScriptRunner.Run;
import org.lockstep.compat.admin.ScriptRunner.Running;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.EnsembleProcesses.Kind;
import org.lockstep.compat.servers.EnsembleProcesses.Place;
import org.lockstep.wire.door.FreePorts;

/**
 * The steps of docs/tasks/migration.md and back-up.md, by the scripts of {@code bin/}, while clients write: from ZooKeeper to Lockstep, a backup, a
 * mistake and its remedy, a rolling restart, and back to ZooKeeper.
 */
@Tag("slow")
@Tag("release")
class OperatorsDayTest {
    private static final int CLIENTS = 3;
    private static final int SERVERS = 3;
    /** On the way back nobody serves while three exports are made and three servers start. */
    private static final String SESSION_MILLIS = Integer.toString(LiveClients.TIMEOUT_MILLIS);
    private static final String SOURCE = "Migration: follows ZooKeeper at ";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final int port = FreePorts.next();
    private final String young = String.join(",", "127.0.0.1:" + port, "127.0.0.1:" + (port + 1), "127.0.0.1:" + (port + 2));
    private final List<Running> running = new ArrayList<>();
    private Path lockstep;
    private Path scripts;
    private Path password;
    private EnsembleProcesses apache;

    @BeforeEach
    void prepare() throws Exception {
        lockstep = directory.resolve("lockstep");
        scripts = Files.createDirectories(directory.resolve("scripts"));
        password = TwoEnsembles.passwordFile(directory);
        apache = apache("apache");
    }

    private EnsembleProcesses apache(String name) throws IOException {
        return new EnsembleProcesses(Kind.APACHE, SERVERS, Place.LOOPBACK, Files.createDirectories(directory.resolve(name)), options -> {
            options.heapMegabytes(192).jvmFlag("-XX:TieredStopAtLevel=1").jvmFlag("-XX:+UseSerialGC")
                    .jvmFlag("-Dzookeeper.extendedTypesEnabled=true").set("maxSessionTimeout", SESSION_MILLIS);
            if (apache != null) { // clients look for it where they knew it
                options.port(apache.server(options.serverId() - 1).port());
            }
        });
    }

    @AfterEach
    void endAll() throws Exception {
        running.forEach(Running::close);
        if (Files.exists(lockstep.resolve("1"))) {
            script("zkEnsemble.sh").run("stop", lockstep.toString());
        }
        apache.close();
    }

    private ScriptRunner script(String name) throws IOException {
        return new ScriptRunner(scripts, name).jvmFlags("-XX:+UseSerialGC")
                .environment("ZK_ENSEMBLE_WAIT_TENTHS", "1800").environment("ZK_MIGRATE_PASSWORD_FILE", password.toString());
    }

    /** Runs a script that must succeed; returns what it said. */
    private String run(String name, String... arguments) throws Exception {
        Run run = script(name).run(arguments[0], List.of(arguments).subList(1, arguments.length).toArray(new String[0]));
        assertEquals(0, run.code(), () -> name + " " + String.join(" ", arguments) + ": " + run);
        return run.out() + run.err();
    }

    private void begin(String name, String... arguments) throws Exception {
        running.add(script(name).start(name, arguments[0], List.of(arguments).subList(1, arguments.length).toArray(new String[0])));
    }

    private void requireRunning() {
        running.forEach(each -> assertTrue(each.process().isAlive(),
                () -> each.name() + " has ended with exit code " + each.process().exitValue() + ": " + each.said()));
    }

    private Path config(int server) {
        return lockstep.resolve(server + "/zoo.cfg");
    }

    private int adminPort(int server) throws IOException {
        Properties config = new Properties();
        try (InputStream in = Files.newInputStream(config(server))) {
            config.load(in);
        }
        return Integer.parseInt(config.getProperty("admin.serverPort"));
    }

    @Test
    void aDayFromZooKeeperAndBack() throws Exception {
        apache.start();
        ZooKeeper client = TwoEnsembles.connect(apache.connectString() + "," + young);
        EveryKind.make(client, "/app", true);
        try (LiveClients clients = new LiveClients(apache.connectString() + "," + young, CLIENTS)) {
            List<Long> sessions = clients.sessionIds();
            moveToLockstep(clients);
            restoreWhatWasDeleted(client);
            restartOneByOne(clients);
            clients.stop();
            Map<String, String> before = TreeText.of(client);
            moveBack();
            TwoEnsembles.until("the client is back at ZooKeeper", () -> client.getState().isConnected());
            TreeText.assertSame(before, TreeText.of(client));
            assertEquals(Set.of(), clients.missing(client));
            assertEquals(0, clients.expired());
            assertEquals(sessions, clients.sessionIds());
            client.create("/app/after", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
        client.close();
    }

    private void moveToLockstep(LiveClients clients) throws Exception {
        // The backup follows server 1 only, which must therefore stay a member.
        run("zkEnsemble.sh", "start", "-p", Integer.toString(port), "-s", "maxSessionTimeout=" + SESSION_MILLIS,
                "-s", "failureTimeout=6000", "-s", "slowTimeout=30000", "-s", "lagTimeout=off", "-s", "heartbeatMillis=125", "-s",
                "DigestAuthenticationProvider.superDigest=" + TwoEnsembles.SUPER_DIGEST, "-s", "extendedTypesEnabled=true", lockstep.toString());
        begin("zkMigrate.sh", "--from", apache.connectString(), "--to", young);
        TwoEnsembles.until("the copy is whole, and equal", () -> {
            requireRunning();
            return script("zkMigrate.sh").run("status", "--to", young).code() == 0;
        });
        requireToldOverHttp();
        String said = run("zkMigrate.sh", "cutover", "--to", young, "--stop", TwoEnsembles.stopCommand(apache),
                "--logs", TwoEnsembles.logs(apache));
        assertTrue(said.contains("Cutover completed at zxid"), said);
        TwoEnsembles.requireWrites("clients write", clients);
        assertEquals(0, running.remove(0).await().code());
    }

    /** The page, Prometheus and the commands say what srvr says. */
    private void requireToldOverHttp() throws Exception {
        assertTrue(run("zkStatus.sh", young).contains("3 of 3 voters"));
        String text = SOURCE.substring(SOURCE.indexOf(' ') + 1) + apache.connectString();
        for (int server = 1; server <= SERVERS; server++) {
            for (String path : List.of("/commands/server_stats", "/commands/stats", "/page/status")) {
                String answer = AdminHttp.get(adminPort(server), path).body();
                assertTrue(answer.contains(text), () -> path + ": " + answer);
            }
            String figures = AdminHttp.get(adminPort(server), "/commands/monitor").body();
            assertTrue(figures.contains("lockstep_follow_lag_ms"), figures);
        }
    }

    private void restoreWhatWasDeleted(ZooKeeper client) throws Exception {
        Path backups = directory.resolve("backups");
        running.add(script("zkBackup.sh").environment("ZK_AUTH", "super:secret")
                .start("zkBackup.sh", "--follow", "--server", "127.0.0.1:" + adminPort(1), "--to", backups.toString()));
        TwoEnsembles.until("the backup has begun", () -> {
            requireRunning();
            return running.get(0).said().contains("later transactions go to");
        });
        client.create("/app/late", "today's".getBytes(StandardCharsets.UTF_8), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        String then = Instant.now().plusMillis(1).toString();
        Thread.sleep(2);
        ZKUtil.deleteRecursive(client, "/app");

        Path state;
        try (Stream<Path> files = Files.list(backups)) {
            state = files.filter(each -> each.getFileName().toString().startsWith("state.")).findFirst().orElseThrow();
        }
        String[] restore = {"--subtree", "/app", "--server", young, "--to-time", then, state.toString(), "--dry-run"};
        Run[] dry = new Run[1];
        TwoEnsembles.until("the backup has that moment", () -> {
            requireRunning();
            dry[0] = script("zkRestore.sh").run("--subtree", List.of(restore).subList(1, restore.length).toArray(new String[0]));
            return dry[0].code() == 0;
        });
        assertTrue(dry[0].out().contains("+ /app/late\n") && dry[0].out().contains("nothing was written"), dry[0]::toString);
        assertNull(client.exists("/app", false));
        restore[restore.length - 1] = "--delete";
        run("zkRestore.sh", restore);
        assertEquals("today's", new String(client.getData("/app/late", false, null), StandardCharsets.UTF_8));
        assertEquals("value 3", new String(client.getData("/app/empty", false, null), StandardCharsets.UTF_8));
        String again = run("zkRestore.sh", "--subtree", "/app", "--server", young, "--to-time", then, "--dry-run", state.toString());
        assertTrue(again.contains("0 znodes differ below /app"), again);
    }

    /** One server after the other; the backup goes on as well. */
    private void restartOneByOne(LiveClients clients) throws Exception {
        for (int server = 1; server <= SERVERS; server++) {
            run("zkServer.sh", "stop", config(server).toString());
            TwoEnsembles.requireWrites("clients write", clients);
            run("zkServer.sh", "start", config(server).toString());
            TwoEnsembles.until("one server may be restarted", () ->
                    script("zkStatus.sh").run(config(1).toString()).out().contains("one server may be restarted"));
        }
        TwoEnsembles.requireWrites("clients write", clients);
        requireRunning();
        running.remove(0).close();
    }

    private void moveBack() throws Exception {
        run("zkEnsemble.sh", "stop", lockstep.toString());
        List<Path> exports = new ArrayList<>();
        for (int server = 1; server <= SERVERS; server++) {
            Path to = directory.resolve("export-" + server);
            run("zkExport.sh", "--yes", lockstep.resolve(server + "/data").toString(), to.toString());
            exports.add(to.resolve("version-2"));
        }
        Path newest = exports.stream().max(Comparator.comparingLong(OperatorsDayTest::zxid)).orElseThrow();
        apache.close();
        apache = apache("apache-again");
        TwoEnsembles.layOut(newest, apache);
        apache.start();
    }

    private static long zxid(Path exported) {
        try (Stream<Path> files = Files.list(exported)) {
            return files.map(file -> file.getFileName().toString()).filter(name -> name.startsWith("snapshot."))
                    .mapToLong(name -> Long.parseLong(name.substring("snapshot.".length()), 16)).max().orElseThrow();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}

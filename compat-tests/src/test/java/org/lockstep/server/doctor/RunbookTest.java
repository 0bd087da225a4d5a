package org.lockstep.server.doctor;

import static org.apache.zookeeper.CreateMode.EPHEMERAL_SEQUENTIAL;
import static org.apache.zookeeper.CreateMode.PERSISTENT;
import static org.apache.zookeeper.ZooDefs.Ids.CREATOR_ALL_ACL;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.compat.admin.ScriptRunner;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.clients.Cleanup;
import org.lockstep.compat.clients.InProcessServer;
import org.lockstep.compat.clients.JavaClients;
import org.lockstep.compat.clients.RawClient;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.server.doctor.Runbook.Entry;
import org.lockstep.wire.door.FreePorts;

/**
 * Causes the symptom of each runbook entry, and checks that the first command on the page names the cause. Also runs
 * every command on a plain and on a secured ensemble. All commands follow the page's opening block.
 */
@Tag("slow")
@Tag("release")
class RunbookTest {
    private static final int SESSION_MILLIS = 40_000;
    private static final String MEMORY = "admin HOST monitor | grep -e '\"memory_' -e '\"error'";
    private static final String BACKUP = "zk backup --follow --rotate=24h --keep=7 --to=DIR";

    /** A standalone process that chooses its own admin port, so the commands have to ask for it. */
    private static ServerProcess shared;

    @RegisterExtension
    final Cleanup cleanup = new Cleanup();

    @TempDir
    Path directory;

    private List<String> commands;

    @BeforeAll
    static void startSharedServer(@TempDir Path home) throws Exception {
        shared = new LockstepProcess(new ServerOptions(home).adminPort(0).set("ephemeralBytes", "64k"));
        shared.start();
        Await.until(shared, () -> shared.word("admn").startsWith("http"));
    }

    @AfterAll
    static void stopSharedServer() {
        shared.close();
    }

    @BeforeEach
    void readEntry(TestInfo test) throws IOException {
        Entry entry = test.getTestMethod().orElseThrow().getAnnotation(Entry.class);
        commands = entry == null ? List.of() : Runbook.commands().get(entry.value());
    }

    @ParameterizedTest(name = "secured: {0}")
    @ValueSource(booleans = {false, true})
    void everyCommandWorksAfterTheOpeningBlock(boolean secured) throws Exception {
        RunbookEnsemble ensemble = cleanup.closeLater(new RunbookEnsemble(directory, secured));
        RunbookShell shell = ensemble.start();
        Set<String> untested = Runbook.toolCalls();
        Check check = (command, patterns) -> {
            assertTrue(untested.remove(command), "The page lacks " + command);
            shell.sees(command, patterns);
        };
        check.sees("lockstep status", "3 of 3 voters are serving: one server may be restarted");

        // Only the password reveals these znodes, because the operator's certificate is not the application's.
        List<ACL> acl = secured ? CREATOR_ALL_ACL : OPEN_ACL_UNSAFE;
        ZooKeeper app = cleanup.closeLater(ensemble.connect(SESSION_MILLIS));
        for (String path : List.of("/locks", "/locks/a", "/app", "/app/a", "/app/b")) {
            app.create(path, null, acl, PERSISTENT);
        }
        app.exists(app.create("/locks/a/holder-", null, acl, EPHEMERAL_SEQUENTIAL), true);
        shell.with("ID", session(app)).with("IP", "127.0.0.1").with("ADDRESS", "127.0.0.1");
        shell.with("PATH", "/app").with("DIR", backups());
        ScriptRunner.Running backup = cleanup.closeLater(shell.start(BACKUP));

        check.sees("zk status", "3 of 3 voters are serving");
        check.sees("lockstep status -o roles", "\n3 .* member");
        check.sees("lockstep doctor", "ok +role");
        check.sees("lockstep server reload", "exit code 0", "Configuration read again");
        check.sees("zk events", "begins: servers");
        check.sees("zk events --since 1h", "begins: servers");
        check.sees("zk sessions --id ID", "State +connected", "/locks/a/holder-");
        check.sees("zk sessions --client IP", session(app) + " +connected");
        check.sees("zk sessions --client ADDRESS", session(app) + " +connected");
        check.sees("zk sessions --path /locks/a", session(app) + " .*/locks/a/holder-");
        check.sees("zk history /locks/a", "created .*/locks/a/holder-");
        check.sees("admin HOST monitor", "\"znode_count\"");
        check.sees(MEMORY, "memory_watches_limit_bytes");
        check.sees("admin HOST connections", "\"session_id\" : " + app.getSessionId());
        check.sees("admin HOST watches", "/locks/a/holder-");
        check.sees("admin HOST dump", "/locks/a/holder-");

        Await.until("the first backup", () -> backup.said().contains("Verified"));
        check.sees("zkcli getAllChildrenNumber PATH", "(?m)^2$");
        check.sees("zkcli deleteall PATH", "exit code 0");
        check.sees("zk history PATH", "deleted .* /app/a");
        check.sees("zk restore --undelete PATH --dry-run DIR", "3 znodes differ below /app; nothing was written");
        check.sees("zk restore --undelete PATH DIR", "\\+ /app/a");
        assertEquals(2, app.getAllChildrenNumber("/app"));
        check.sees("lockstep restore --verify DIR", "intact, restorable from zxid");

        keepWriting(app, "/app/a");
        check.sees("zk top", "sessions.*\n.*" + session(app));
        check.sees("admin HOST top", "/app/a");
        assertEquals(Set.of(), untested, "These commands of the page were not run");

        // During an outage, each command must still print the cause.
        ensemble.stopOtherServers();
        shell.sees("lockstep status", "\n2 .* down", "writes have stopped");
        shell.sees("zk status", "servers \\[2, 3] cannot be reached");
        shell.sees("zk events", "begins: servers");
        shell.sees(MEMORY, "not currently serving");
        shell.set("ADMIN_PORT", FreePorts.next()).sees(MEMORY, "curl: \\(7\\)");
    }

    private interface Check {
        void sees(String command, String... patterns) throws Exception;
    }

    @Entry("Writes fail or hang")
    void twoOfThreeVotersAreDown() throws Exception {
        EnsembleProcesses ensemble = ensemble().start();
        ensemble.server(1).stop();
        ensemble.server(2).stop();

        shell(ensemble.server(0))
                .sees(
                        first(),
                        "\n2 .* down",
                        "\n3 .* down",
                        "servers \\[2, 3] cannot be reached",
                        "writes have stopped");
    }

    @Entry("Writes are slow")
    void oneClientKeepsWriting() throws Exception {
        ZooKeeper writer = client(shared);
        create(writer, "/hot");
        keepWriting(writer, "/hot");

        shell(shared).sees(first(), "busiest znodes.*\n +[0-9.]+ +/hot", "sessions.*\n.*" + session(writer));
    }

    @Entry("Sessions expire")
    void aClientFallsSilent() throws Exception {
        RawClient silent = cleanup.closeLater(RawClient.withSession(shared.port(), 4000));

        shell(shared)
                .with("ID", "0x" + Long.toHexString(silent.sessionId()))
                .sees(first(), "expired at .*no contact", "Address +127.0.0.1:", "Timeout +4000 ms");
    }

    @Entry("A lock is stuck")
    void theHolderHangsButStaysConnected() throws Exception {
        ZooKeeper holder = client(shared);
        create(holder, "/locks", "/locks/a");
        holder.create("/locks/a/holder-", null, OPEN_ACL_UNSAFE, EPHEMERAL_SEQUENTIAL);
        client(shared).create("/locks/a/waiter-", null, OPEN_ACL_UNSAFE, EPHEMERAL_SEQUENTIAL);

        shell(shared).sees(first(), session(holder) + " +connected +127.0.0.1:.*/holder-0+\n.*/waiter-0+1\n");
    }

    @Entry("A disk is full")
    void lessThanTheReserveIsFree() throws Exception {
        long reserveBytes = 2 * Files.getFileStore(directory).getUsableSpace();
        ServerProcess server = embedded(options -> options.set("diskReserveBytes", Long.toString(reserveBytes)))
                .start();

        shell(server).sees(first(), "A disk is nearly full: writes that add data are refused");
        ZooKeeper client = client(server);
        assertThrows(KeeperException.SystemErrorException.class, () -> create(client, "/more"));
    }

    @Entry("A server does not return")
    void aServerHasAnotherHostsMyid() throws Exception {
        // The server's own address is only bound, never dialed.
        ServerProcess server = embedded(options -> options.serverId(2)
                .set("server.1", "127.0.0.1:" + FreePorts.next() + ":1")
                .set("server.2", "192.0.2.1:2888:3888"));
        assertThrows(IOException.class, server::start);

        shell(server)
                .sees(
                        first(),
                        "FAIL .*192.0.2.1 is not an address of this machine; correct .*myid if this is not server 2");
    }

    @Entry("A server runs but does not answer")
    void aProcessIsFrozen() throws Exception {
        EnsembleProcesses ensemble = ensemble();
        ensemble.options().get(2).launcher(null);
        ServerProcess frozen = ensemble.start().server(2);
        frozen.freeze();

        shell(frozen).sees(first(), "FAIL +role .* is suspended .* kill -CONT " + frozen.pid(), "1 error,");
        shell(frozen)
                .sees(
                        "lockstep status -o roles",
                        "\n3 .* not answering",
                        "Server 3 .* accepts connections, .* lockstep doctor",
                        "2 of 3 voters are serving:");

        shell(frozen).with("PID", frozen.pid()).run(commands.get(1));
        shell(frozen).sees(first(), "ok +role");
    }

    @Entry("Connections are refused")
    void aClientLeaksConnections() throws Exception {
        ServerProcess server =
                embedded(options -> options.set("maxClientCnxns", "60")).start();
        assertThrows(IOException.class, () -> {
            for (int i = 0; i <= 60; i++) {
                cleanup.closeLater(RawClient.withSession(server.port(), SESSION_MILLIS));
            }
        });

        shell(server)
                .with("ADDRESS", "127.0.0.1")
                .sees(first(), "maxClientCnxns=60 connections from that address are open");
    }

    @Entry("Memory is running out")
    void clientsLeakEphemerals() throws Exception {
        for (ZooKeeper leaker : List.of(client(shared), client(shared))) {
            assertThrows(KeeperException.BadArgumentsException.class, () -> {
                for (int i = 0; i < 1000; i++) {
                    leaker.create("/" + "x".repeat(500), null, OPEN_ACL_UNSAFE, EPHEMERAL_SEQUENTIAL);
                }
            });
        }

        String output = shell(shared)
                .set("ADMIN_PORT", shared.word("admn").split(" ")[1])
                .run(first());
        assertTrue(
                metric(output, "memory_ephemerals_bytes") > 0.9 * metric(output, "memory_ephemerals_limit_bytes"),
                output);
        assertTrue(metric(output, "memory_watches_bytes") < 0.1 * metric(output, "memory_watches_limit_bytes"), output);
    }

    @Entry("Znodes were deleted")
    void aClientDeletesTheWrongSubtree() throws Exception {
        ZooKeeper client = client(shared);
        create(client, "/app", "/app/a", "/app/b");
        ScriptRunner.Running backup = startBackup(shared);
        Await.until("the first backup", () -> backup.said().contains("Verified"));
        ZKUtil.deleteRecursive(client, "/app");

        RunbookShell shell =
                shell(shared).with("PATH", "/app").with("ID", session(client)).with("DIR", backups());
        shell.sees(first(), "deleted +session " + session(client) + " +/app\n");
        shell.sees(commands.get(1), "Address +127.0.0.1:");
        shell.sees(commands.get(2), "by session " + session(client), "3 znodes differ below /app; nothing was written");
        String output = shell.run(commands.get(3));
        assertEquals(2, client.getAllChildrenNumber("/app"), output);
    }

    @Entry("The backup is too old")
    void theAdminServerIsTurnedOff() throws Exception {
        ServerProcess server =
                embedded(options -> options.set("admin.enableServer", "false")).start();

        shell(server)
                .with("LOG", "'" + startBackup(server).err() + "'")
                .sees(first(), "Cannot start a new backup .* check admin.enableServer");
    }

    @Entry("Data is damaged or lost")
    void dataFilesAreOverwritten() throws Exception {
        EnsembleProcesses ensemble = ensemble();
        ensemble.options()
                .forEach(options -> options.set("checkpointMillis", "50").set("logKeptBytes", "64k"));
        ServerProcess damaged = ensemble.start().server(2);
        RawClient.create(damaged, "/kept", new byte[1]);
        damaged.stop();
        overwrite(damaged.dataDir().resolve("lockstep-3"), "{log.mdb,state.*}");
        writeUntilTheLogIsTrimmed(ensemble.server(0));
        writeUntilTheLogIsTrimmed(ensemble.server(1));
        damaged.start();

        shell(damaged).sees(first(), "warn +data .* found its data damaged, .*/damaged-[0-9]+", "ok +role");
        shell(ensemble.server(0)).sees("lockstep status", "Server 3 has quarantined data", "3 of 3 voters");
        shell(ensemble.server(0)).sees("lockstep status -o json", "\"id\": 3, .*\"quarantined_directories\": 1");
        assertEquals(1, client(damaged).getData("/kept", false, null).length);
        String[] aroundCopy = damaged.log().split("Now using the state copied from another server", 2);
        assertEquals(2, aroundCopy.length, damaged.log());
        assertTrue(aroundCopy[0].contains("This data directory is empty"), aroundCopy[0]);
        assertFalse(aroundCopy[1].contains("directory is empty"), aroundCopy[1]);
    }

    @Entry("Files were deleted")
    void aCleanupJobDeletesTheLog() throws Exception {
        ServerProcess server = embedded(options -> {}).start();
        Files.delete(server.dataDir().resolve("lockstep-3/log.mdb"));

        shell(server).sees(first(), "log.mdb.* Stop any cleanup job");
    }

    @Entry("The snapshot is behind")
    void aFileIsInPlaceOfTheSnapshotDirectory() throws Exception {
        ServerProcess server = embedded(options -> options.set("snapshotIntervalMillis", "20"));
        Files.createFile(Files.createDirectories(server.dataDir()).resolve("version-2"));
        server.start();
        Await.until(
                server, () -> !server.mntr().get("zk_snapshot_overdue_seconds").equals("0"));

        shell(server).sees(first(), "warn .*[Ss]napshot");
    }

    @Entry("Writes are not fsynced")
    void forceSyncWasKeptFromZooKeeper() throws Exception {
        ServerProcess server =
                embedded(options -> options.set("forceSync", "no")).start();
        assertEquals("1", server.mntr().get("zk_unsafe_fsync_policy"));

        shell(server).sees(first(), "warn .*no-sync: a power loss can lose acknowledged writes", "forceSync");
    }

    @Entry("A server list is not in force")
    void onlyOneVoterHasTheEditedList() throws Exception {
        EnsembleProcesses ensemble = ensemble().start();
        ensemble.server(2).stop();
        ensemble.options().get(2).set("server.4", "127.0.0.1:" + FreePorts.next() + ":1:observer");
        ensemble.server(2).start();

        shell(ensemble.server(0)).sees(first(), "is not in force: 1 of the voters .* Restart ");
    }

    @Entry("A clock is wrong")
    void oneClockIsAnHourAhead() throws Exception {
        EnsembleProcesses ensemble = ensemble();
        ensemble.options()
                .get(2)
                .launcher(null)
                .environment(Map.of(
                        "LD_PRELOAD", "/usr/$LIB/faketime/libfaketimeMT.so.1",
                        "FAKETIME", "+1h",
                        "FAKETIME_DONT_FAKE_MONOTONIC", "1",
                        "FAKETIME_FORCE_MONOTONIC_FIX", "0",
                        "NO_FAKE_STAT", "1"));

        shell(ensemble.start().server(0)).sees(first(), "The clock of server 3 is 3[56][0-9.]+ s ahead");
    }

    @Entry("A certificate expires")
    void theServersCertificateEndsTomorrow() throws Exception {
        X509Bundle key = new CertificateBuilder()
                .subject("CN=zk1")
                .ecp256()
                .setIsCertificateAuthority(true)
                .notBefore(Instant.now().minus(Duration.ofDays(365)))
                .notAfter(Instant.now().plus(Duration.ofDays(1)))
                .buildSelfSigned();
        Path file = Files.writeString(directory.resolve("key.pem"), key.getPrivateKeyPEM() + key.getCertificatePEM());
        ServerProcess server = embedded(options -> options.set("client.portUnification", "true")
                        .set("ssl.clientAuth", "none")
                        .set("ssl.keyStore.location", file.toString()))
                .start();

        shell(server)
                .sees(
                        first(),
                        "CN=zk1 in .*key.pem expires at "
                                + key.getCertificate().getNotAfter().toInstant(),
                        "0 errors");
    }

    private String first() {
        return commands.get(0);
    }

    private RunbookShell shell(ServerProcess server) throws IOException {
        return new RunbookShell(directory, server).unsecured();
    }

    private ServerProcess embedded(Consumer<ServerOptions> settings) {
        ServerOptions options = InProcessServer.embed(new ServerOptions(directory));
        settings.accept(options);
        return cleanup.closeLater(new LockstepProcess(options));
    }

    /** Three embedded voters. Their client ports differ, so the server lines name them. */
    private EnsembleProcesses ensemble() throws IOException {
        EnsembleProcesses ensemble = cleanup.closeLater(new EnsembleProcesses(3, directory, InProcessServer::embed));
        for (ServerOptions options : ensemble.options()) {
            options.set("4lw.commands.whitelist", "mntr");
            for (int i = 0; i < ensemble.size(); i++) {
                String key = "server." + (i + 1);
                options.set(
                        key,
                        options.config().getProperty(key) + ";"
                                + ensemble.server(i).connectString());
            }
        }
        return ensemble;
    }

    private Path backups() {
        return directory.resolve("backups");
    }

    private ScriptRunner.Running startBackup(ServerProcess server) throws Exception {
        return cleanup.closeLater(shell(server).with("DIR", backups()).start(BACKUP));
    }

    private ZooKeeper client(ServerProcess server) throws Exception {
        return cleanup.closeLater(JavaClients.connect(server.connectString(), SESSION_MILLIS));
    }

    private static String session(ZooKeeper client) {
        return "0x" + Long.toHexString(client.getSessionId());
    }

    private static void create(ZooKeeper client, String... paths) throws Exception {
        for (String path : paths) {
            client.create(path, null, OPEN_ACL_UNSAFE, PERSISTENT);
        }
    }

    /** Ends when the client is closed. */
    private static void keepWriting(ZooKeeper client, String path) {
        client.setData(
                path,
                new byte[1000],
                -1,
                (code, written, context, stat) -> {
                    if (code == KeeperException.Code.OK.intValue()) {
                        keepWriting(client, path);
                    }
                },
                null);
    }

    /** An empty server must then copy the state, as in any ensemble that has run for a while. */
    private void writeUntilTheLogIsTrimmed(ServerProcess server) throws Exception {
        ZooKeeper writer = client(server);
        Await.until(server, () -> {
            writer.setData("/", new byte[100_000], -1);
            return Long.parseLong(server.mntr().get("zk_cnt_state_checkpoint_us")) >= 20;
        });
    }

    private static void overwrite(Path parent, String glob) throws IOException {
        byte[] noise = new byte[64 << 10];
        new Random(1).nextBytes(noise);
        try (DirectoryStream<Path> files = Files.newDirectoryStream(parent, glob)) {
            for (Path file : files) {
                Files.write(file, noise, StandardOpenOption.WRITE);
            }
        }
    }

    private static long metric(String output, String name) {
        Matcher value = Pattern.compile("\"" + name + "\" *: *([0-9]+)").matcher(output);
        assertTrue(value.find(), name + " is not in " + output);
        return Long.parseLong(value.group(1));
    }
}

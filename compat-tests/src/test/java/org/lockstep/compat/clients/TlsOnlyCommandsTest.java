package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.cli.Lockstep;
import org.lockstep.compat.admin.ScriptRunner;
import org.lockstep.compat.admin.ScriptRunner.Run;
import org.lockstep.compat.servers.ApacheProcess;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.server.tls.ServerStores;
import org.lockstep.server.tls.ToolTls;
import org.lockstep.wire.door.FreePorts;

/** Every command against an ensemble that accepts only TLS. Commands run in this JVM unless a script is the subject. */
@Tag("slow")
class TlsOnlyCommandsTest {
    /** These open no client port or admin port, or only those of the trial ensemble. */
    private static final Set<String> OFFLINE =
            Set.of("ensemble", "rdma-test", "recover", "import", "export", "version", "help");

    private final Set<String> succeeded = new TreeSet<>();
    /** Collected, so that one run shows every command that is broken. */
    private final List<String> failures = new ArrayList<>();

    @TempDir
    private Path directory;

    private TlsOnlyEnsemble ensemble;
    private ZooKeeper client;
    private String server;

    /** One way to run a command line. */
    private interface Operator {
        Run run(String... words) throws Exception;
    }

    @BeforeEach
    void prepare() throws Exception {
        ensemble = new TlsOnlyEnsemble(directory);
        server = " --server " + ensemble.address(1);
    }

    @AfterEach
    void stop() throws Exception {
        if (client != null) {
            client.close();
        }
        if (Files.exists(ensemble.conf.resolve("zoo.cfg"))) {
            ensemble.stop();
        }
        assertEquals("", String.join("\n", failures));
    }

    @Tag("release")
    @Test
    void withClientCertificates() throws Exception {
        Map<String, String> settings = settings(ensemble.trustStore, ensemble.clientKey);
        start("need", settings);
        createSecret();
        runRemoteCommands(inThisJvm(settings), server);
        runShell(settings);
        useTheAdminPort(settings);
        explainsWrongSettings();

        // An operator on the server's host has only zoo.cfg and the password.
        ScriptRunner lockstep =
                ensemble.onServerHost("lockstep").environment("ZK_SUPER_PASSWORD_FILE", "" + ensemble.passwordFile);
        Operator local = words -> lockstep.run(words[0], Arrays.copyOfRange(words, 1, words.length));
        runRemoteCommands(local, "");
        expect(1, "Insufficient permission", local, "cli" + server + " get /secret");
        expect(0, "hidden", local, "cli" + server + " --password-file " + ensemble.passwordFile + " get /secret");
        expect(0, "Mode: ", local, "server status");
        expect(0, "Configuration read again", local, "server reload");
        Run doctor = local.run("doctor");
        check(doctor.out().matches("(?s).*\\bok +role.*This server.*"), doctor.toString());
        succeeded.add("doctor");
        followWithBackup();
        renewTheTrustStoreOfABackup();
        expect(0, "STARTED", local, "server restart --when-safe");

        succeeded.addAll(OFFLINE);
        assertEquals(
                new TreeSet<>(Lockstep.commandLine().getSubcommands().keySet()),
                succeeded,
                "run a new command here, or list it as offline");
    }

    @Tag("release")
    @Test
    void withoutClientCertificates() throws Exception {
        Map<String, String> settings = settings(ensemble.trustStore, null);
        start("none", settings);
        migrateFromZooKeeper(settings);
        createSecret();
        runRemoteCommands(inThisJvm(settings), server);
        runShell(settings);

        // The settings of earlier releases.
        ScriptRunner top = ensemble.elsewhere("zkTop.sh")
                .environment("CLIENT_JVMFLAGS", "-Djavax.net.ssl.trustStore=" + ensemble.keys.trustFile("jks"));
        assertRun(0, "busiest znodes", top.run("-n", "1", "https://127.0.0.1:" + ensemble.adminPort));
        String unchecked = "-Dzookeeper.ssl.trustStore.location=" + ensemble.trustStore;
        ScriptRunner status = ensemble.elsewhere("zkStatus.sh").environment("CLIENT_JVMFLAGS", unchecked);
        assertRun(0, "3 of 3 voters", status.run("--server", ensemble.address(1).replace("127.0.0.1", "localhost")));
        top.environment(
                "CLIENT_JVMFLAGS",
                "-Djavax.net.ssl.trustStore=" + ensemble.keys.trustFile("jks")
                        + " -Dzookeeper.ssl.hostnameVerification=false");
        Run wrongName = top.run("-n", "1", "https://localhost:" + ensemble.adminPort);
        check(wrongName.code() != 0 && wrongName.toString().contains("not for localhost"), wrongName.toString());
        ScriptRunner members = ensemble.elsewhere("zkMembers.sh")
                .environment("CLIENT_JVMFLAGS", "-Dzookeeper.ssl.trustStore.location=" + ensemble.trustStore);
        assertRun(0, "server.3=", members.run("--server", ensemble.address(1)));
    }

    @Test
    void noPasswordGoesToAPlaintextPort() throws Exception {
        int adminPort = FreePorts.next();
        ServerOptions options = new ServerOptions(Files.createDirectory(directory.resolve("plain")));
        try (ServerProcess plain = new LockstepProcess(options.adminPort(adminPort)).start()) {
            Operator operator = inThisJvm(settings(ensemble.trustStore, null));
            String address = " --server 127.0.0.1:" + plain.port();
            Await.until(
                    "the admin server",
                    () -> run(operator, "top -n 1" + address).code() == 0);
            expect(0, "standalone", operator, "status" + address);
            expect(0, "standalone", operator, "members" + address);

            String refusal = "does not speak TLS, which ZK_CLIENT_CONFIG requires";
            expect(17, refusal, operator, "members remove 1" + address);
            expect(17, refusal, operator, "migrate status" + address);
            expect(1, refusal, operator, "restore --subtree /app backup" + address);
            expect(1, refusal, operator, "history /" + address);
            expect(1, refusal, operator, "backup --to " + directory + " --server 127.0.0.1:" + adminPort);
            expect(0, "journal", operator, "history / --server http://127.0.0.1:" + adminPort);
        }
    }

    private void start(String clientAuth, Map<String, String> settings) throws Exception {
        ensemble.start(clientAuth);
        Operator operator = inThisJvm(settings);
        Await.until(
                "three servers and the admin server",
                () -> run(operator, "status" + server).code() == 0
                        && run(operator, "top -n 1" + server).code() == 0);
    }

    private void createSecret() throws Exception {
        client = ensemble.connect();
        List<ACL> onlyBob = Arrays.asList(new ACL(ZooDefs.Perms.ALL, new Id("digest", "bob:hash")));
        client.create("/secret", "hidden".getBytes(), onlyBob, CreateMode.PERSISTENT);
    }

    /** @param target the option that names the server, or nothing where zoo.cfg can */
    private void runRemoteCommands(Operator operator, String target) throws Exception {
        expect(0, "3 of 3 voters are serving", operator, "status" + target);
        expect(0, "busiest znodes", operator, "top -n 1" + target);
        expect(0, "begins: servers", operator, "events" + server);
        expect(0, "connected", operator, "sessions" + server);
        expect(0, "created", operator, "history /secret" + target);

        String observer = "server.9=127.0.0.1:" + FreePorts.next() + ":" + FreePorts.next() + ":observer;;127.0.0.1:"
                + FreePorts.next();
        expect(0, "server.9=", operator, "members add " + observer + target);
        Run removed = expect(0, "server.3=", operator, "members remove 9 --wait" + target);
        assertFalse(removed.out().contains("server.9="), removed.toString());

        Path backups = Files.createTempDirectory(directory, "backups");
        expect(0, "Saved", operator, "backup --to " + backups + target);
        client.delete("/secret", -1);
        expect(0, "/secret", operator, "restore --subtree /secret " + fileIn(backups, "snapshot.") + server);
        assertNotNull(client.exists("/secret", false));

        expect(6, "", operator, "migrate status" + server);
        succeeded.add("migrate");
    }

    /** Without a server, the shell takes the secureClientPort of zoo.cfg. It ignores the password variable. */
    private void runShell(Map<String, String> settings) throws Exception {
        ScriptRunner shell = ensemble.onServerHost("zkCli.sh");
        settings.forEach(shell::environment);
        assertRun(1, "Insufficient permission", shell.run("get", "/secret"));
        assertRun(0, "hidden", shell.run("--password-file", ensemble.passwordFile.toString(), "get", "/secret"));
    }

    private void useTheAdminPort(Map<String, String> settings) throws Exception {
        String admin = "127.0.0.1:" + ensemble.adminPort;
        Operator operator = inThisJvm(settings);
        expect(0, "3 of 3 voters are serving", operator, "status --server https://" + admin);
        expect(17, "is an admin port", operator, "members --server " + admin);
        expect(1, "give https://" + admin, operator, "history / --server http://" + admin);
        Path backups = Files.createTempDirectory(directory, "backups");
        expect(0, "Saved", operator, "backup --to " + backups + " --server " + admin);

        HttpClient http = HttpClient.newBuilder()
                .sslContext(ToolTls.of(settings, ServerStores.NONE).context(true))
                .build();
        HttpRequest.Builder znode = HttpRequest.newBuilder(URI.create("https://" + admin + "/page/znode?path=/secret"));
        assertTrue(send(http, znode, 403).contains("sign in as the super user"));
        send(http, znode.header("Authorization", "digest " + TlsOnlyEnsemble.SUPER), 200);
        String page = send(http, HttpRequest.newBuilder(URI.create("https://" + admin + "/commands/ensemble")), 200);
        String port = ensemble.address(1).split(":")[1];
        check(page.matches("(?s).*\"secure_client_port\" ?: ?" + port + "\\b.*"), page);

        client.delete("/secret", -1);
        send(
                http,
                HttpRequest.newBuilder(URI.create("https://" + admin + "/commands/restore"))
                        .header("Authorization", "digest " + TlsOnlyEnsemble.SUPER)
                        .POST(HttpRequest.BodyPublishers.ofFile(fileIn(backups, "snapshot."))),
                200);
        assertNotNull(client.exists("/secret", false));
    }

    private void explainsWrongSettings() throws Exception {
        TlsKeys strangers = new TlsKeys(directory.resolve("strangers"));
        Path strangersKey = strangers.keyFile("stranger", strangers.client("CN=stranger"), "pem");
        Map<String, String> noKey = settings(ensemble.trustStore, null);
        Operator correct = inThisJvm(settings(ensemble.trustStore, ensemble.clientKey));
        for (String command : List.of(
                "status",
                "top -n 1",
                "history /",
                "members",
                "backup --to -",
                "restore --subtree /a b",
                "migrate status")) {
            String line = command + server;
            expectFailure("it accepts only TLS", inThisJvm(Map.of("ZK_AUTH", TlsOnlyEnsemble.SUPER)), line);
            expectFailure(
                    "set zookeeper.ssl.trustStore.location",
                    inThisJvm(settings(strangers.trustFile("pem"), ensemble.clientKey)),
                    line);
            expectFailure("set zookeeper.ssl.keyStore.location", inThisJvm(noKey), line);
            expectFailure("is for 127.0.0.1, not for localhost", correct, line.replace("127.0.0.1", "localhost"));
        }
        String https = " --server https://localhost:" + ensemble.adminPort;
        expectFailure("not for localhost", correct, "history /" + https);
        expectFailure("not for localhost", correct, "backup --to -" + https);
        expectFailure(
                "it ended the TLS connection",
                inThisJvm(settings(ensemble.trustStore, strangersKey)),
                "members" + server);
        expectFailure(
                "missing.pem cannot be read",
                inThisJvm(settings(directory.resolve("missing.pem"), null)),
                "members" + server);
        expectFailure(
                "cannot read ZK_CLIENT_CONFIG",
                inThisJvm(Map.of("ZK_CLIENT_CONFIG", directory + "/missing")),
                "members" + server);

        ScriptRunner shell = ensemble.elsewhere("zkCli.sh");
        noKey.forEach(shell::environment);
        assertRun(1, "no client certificate was presented", shell.run("-server", ensemble.address(1), "ls", "/"));
    }

    private void followWithBackup() throws Exception {
        Path backups = Files.createDirectory(directory.resolve("continuous"));
        ScriptRunner script = ensemble.onServerHost("zkBackup.sh").environment("ZK_AUTH", TlsOnlyEnsemble.SUPER);
        try (ScriptRunner.Running backup = script.start("follow", "--follow", "--to", backups.toString())) {
            Await.until("the backup's first state", () -> {
                assertTrue(backup.process().isAlive(), backup::said);
                return fileIn(backups, "order.") != null;
            });
            client.create("/later", new byte[10_000], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            Await.until("the write in the backup", () -> Files.size(fileIn(backups, "order.")) > 10_000);
        }
    }

    private void renewTheTrustStoreOfABackup() throws Exception {
        Path trustStore = new TlsKeys(directory.resolve("outdated")).trustFile("pem");
        ScriptRunner script = ensemble.elsewhere("lockstep");
        settings(trustStore, ensemble.clientKey).forEach(script::environment);
        String options = "--follow --rotate=24h --keep=1 --server=https://127.0.0.1:" + ensemble.adminPort;
        String[] arguments = Stream.concat(
                        Stream.of(options.split(" ")), Stream.of("--to=" + directory.resolve("renewed")))
                .toArray(String[]::new);
        try (ScriptRunner.Running backup = script.start("renewal", "backup", arguments)) {
            Await.until("the backup rejects the server", () -> backup.said().contains("Cannot start a new backup"));
            Files.copy(ensemble.trustStore, trustStore, StandardCopyOption.REPLACE_EXISTING);
            Await.until("the backup starts", () -> backup.said().contains("Saved the state"));
        }
    }

    /** The tool is given only ZooKeeper's port for TLS. */
    private void migrateFromZooKeeper(Map<String, String> settings) throws Exception {
        int securePort = FreePorts.next();
        ServerOptions options = new ServerOptions(Files.createDirectory(directory.resolve("apache")))
                .serverId(1)
                .heapMegabytes(128)
                .jvmFlag("-XX:TieredStopAtLevel=1")
                .set("initLimit", "10")
                .set("syncLimit", "5")
                .set("standaloneEnabled", "false")
                .set("server.1", "127.0.0.1:" + FreePorts.next() + ":" + FreePorts.next())
                .set("serverCnxnFactory", "org.apache.zookeeper.server.NettyServerCnxnFactory")
                .set("secureClientPort", Integer.toString(securePort))
                .set("secureClientPortAddress", ServerProcess.HOST)
                .set("ssl.clientAuth", "none")
                .set("ssl.keyStore.location", ensemble.serverKey.toString())
                .set("ssl.trustStore.location", ensemble.trustStore.toString());
        try (ServerProcess apache = new ApacheProcess(options).start()) {
            // ZooKeeper sets up TLS for its first connection, which can take longer than a command waits.
            ToolTls.of(settings, ServerStores.NONE)
                    .ask(new InetSocketAddress(apache.host(), securePort), false, "srvr", 1, (int)
                            Await.LIMIT.toMillis());
            Operator operator = inThisJvm(settings);
            String from = " --from " + apache.host() + ":" + securePort;
            CompletableFuture<Run> following = CompletableFuture.supplyAsync(
                    () -> execute(settings, ("migrate" + from + server).split(" ")), task -> new Thread(task).start());
            Await.until("the copy", () -> {
                assertFalse(following.isDone(), () -> following.join().toString());
                return run(operator, "migrate status" + server).out().contains("transactions behind");
            });
            expect(0, "cancelled", operator, "migrate cancel" + server);
            assertRun(17, "Stopped following", following.get(Await.LIMIT.toSeconds(), TimeUnit.SECONDS));
        }
    }

    /** The environment of an operator with these stores and the super user's password. */
    private Map<String, String> settings(Path trustStore, Path keyStore) throws IOException {
        Path file = Files.writeString(
                Files.createTempFile(directory, "client", ".properties"),
                "zookeeper.ssl.trustStore.location=" + trustStore + "\n"
                        + (keyStore == null ? "" : "zookeeper.ssl.keyStore.location=" + keyStore + "\n"));
        return Map.of("ZK_CLIENT_CONFIG", file.toString(), "ZK_SUPER_PASSWORD_FILE", ensemble.passwordFile.toString());
    }

    private static Operator inThisJvm(Map<String, String> environment) {
        return words -> execute(environment, words);
    }

    private static Run execute(Map<String, String> environment, String... words) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = Lockstep.commandLine(environment)
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(words);
        return new Run(code, out.toString(), err.toString());
    }

    private static Run run(Operator operator, String line) throws Exception {
        return operator.run(line.split(" "));
    }

    private Run expect(int code, String output, Operator operator, String line) throws Exception {
        Run run = run(operator, line);
        assertRun(code, output, run);
        if (code == 0) {
            succeeded.add(line.split(" ")[0]);
        }
        return run;
    }

    private void expectFailure(String message, Operator operator, String line) throws Exception {
        Run run = run(operator, line);
        check(run.code() != 0 && run.err().contains(message), line + " should report '" + message + "': " + run);
    }

    private void assertRun(int code, String output, Run run) {
        check(
                run.code() == code && run.toString().contains(output),
                "expected " + code + " and '" + output + "': " + run);
    }

    private void check(boolean holds, String failure) {
        if (!holds) {
            failures.add(failure);
        }
    }

    private static String send(HttpClient http, HttpRequest.Builder request, int status) throws Exception {
        HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertEquals(status, response.statusCode(), response.body());
        return response.body();
    }

    /** Null if there is none. */
    private static Path fileIn(Path backups, String prefix) throws IOException {
        try (Stream<Path> files = Files.list(backups)) {
            return files.filter(file -> file.getFileName().toString().startsWith(prefix))
                    .findAny()
                    .orElse(null);
        }
    }
}

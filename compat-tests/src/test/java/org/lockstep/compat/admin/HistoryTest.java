package org.lockstep.compat.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Transaction;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.cli.Lockstep;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.clients.RawClient;
import org.lockstep.compat.servers.ApacheProcess;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.wire.door.FreePorts;

/** {@code lockstep history} against running servers. */
@Tag("slow")
class HistoryTest {
    private static final int SESSION_TIMEOUT_MILLIS = 60_000;

    @TempDir
    static Path directory;

    private static int port;
    private static ServerProcess server;
    private static ZooKeeper client;

    private record Result(int code, String out, String err) {}

    @BeforeAll
    static void start() throws Exception {
        port = FreePorts.next();
        server = launch(
                port,
                options -> new LockstepProcess(options.tickTimeMillis(100)
                        .set("maxSessionTimeout", Integer.toString(SESSION_TIMEOUT_MILLIS))
                        .jvmFlag("-Dznode.container.checkIntervalMs=100")));
        client = connect();
    }

    @AfterAll
    static void stop() throws Exception {
        client.close();
        server.close();
    }

    @Test
    void itNamesTheSessionThatDeletedAZnode() throws Exception {
        Stat created = new Stat();
        String path = "/größe & 100%+;";
        client.create(path, null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT, created);
        create(path + "-neighbor", Ids.OPEN_ACL_UNSAFE);
        client.setData(path, null, -1);
        ZooKeeper other = connect();
        other.delete(path, -1);
        other.close();

        Result result = history(port, path);
        List<List<String>> rows =
                result.out().lines().map(line -> List.of(line.split("  +"))).toList();
        assertEquals(
                List.of(
                        List.of("CHANGE", "BY", "PATH"),
                        List.of("deleted", session(other), path),
                        List.of("changed", session(client), path),
                        List.of("created", session(client), path)),
                rows.stream().map(row -> row.subList(2, 5)).toList(),
                result.toString());
        assertEquals(
                created.getCtime(),
                OffsetDateTime.parse(rows.get(3).get(0)).toInstant().toEpochMilli());
        assertEquals(created.getCzxid(), Long.decode(rows.get(3).get(1)));
        assertTrue(result.err().matches("The journal has all changes after zxid 0x.*back to .*\n"), result.err());
    }

    @Test
    void itSaysWhenASessionsEndOrTheServerDeletedAZnode() throws Exception {
        client.create("/container", null, Ids.OPEN_ACL_UNSAFE, CreateMode.CONTAINER);
        ZooKeeper closing = connect();
        ZooKeeper expiring = connect();
        closing.create("/container/closed", null, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        expiring.create("/container/expired", null, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        closing.close();
        abandon(expiring);
        Await.until(server, () -> client.exists("/container", false) == null);

        JsonNode changes = json("/container", "--limit", "3").get("changes");
        assertEquals(List.of("server", "session_expired", "session_closed"), changes.findValuesAsText("cause"));
        assertEquals(
                List.of(
                        "container or TTL cleanup, or migration",
                        "expiry of " + session(expiring),
                        "close of " + session(closing)),
                changes.findValuesAsText("by"));
        assertTrue(changes.get(0).get("session").isNull());
    }

    @Test
    void aclsHideChangesAndTheNamesBelowAProtectedZnode(@TempDir Path home) throws Exception {
        Id bob = new Id("digest", DigestAuthenticationProvider.generateDigest("bob:geheimnis"));
        List<ACL> onlyBobReads =
                Arrays.asList(new ACL(Perms.READ, bob), new ACL(Perms.ALL & ~Perms.READ, Ids.ANYONE_ID_UNSAFE));
        create("/acl", Ids.OPEN_ACL_UNSAFE);
        for (String parent : List.of("/acl/kept", "/acl/deleted")) {
            create(parent, onlyBobReads);
            create(parent + "/open", Ids.OPEN_ACL_UNSAFE);
            create(parent + "/open/deep", Ids.OPEN_ACL_UNSAFE);
            client.setData(parent + "/open", null, -1);
        }
        for (String path : List.of("/acl/deleted/open/deep", "/acl/deleted/open", "/acl/deleted")) {
            client.delete(path, -1);
        }
        // Whoever reuses the name does not inherit its past.
        create("/acl/deleted", Ids.OPEN_ACL_UNSAFE);

        assertEquals(List.of("/acl/deleted", "/acl"), paths(json("/acl")));
        String notes = history(port, "/acl").err();
        assertTrue(notes.startsWith("ACLs hide changes from you: no password was given; set ZK_AUTH"), notes);
        assertFalse(notes.contains("all changes"), notes);
        // Otherwise the flag would confirm a guessed name.
        assertTrue(json("/acl/kept/guess").get("hidden").isNull());
        // As for a client, whoever knows a name needs no permission above it.
        assertEquals(3, paths(json("/acl/kept/open")).size());

        Path config = Files.writeString(home.resolve("zoo.cfg"), "admin.serverPort=" + port + "\n");
        ScriptRunner.Run run = new ScriptRunner(home, "lockstep")
                .environment("ZK_AUTH", "bob:geheimnis")
                .run("history", "/acl", config.toString(), "-o", "json");
        assertEquals(13, paths(AdminHttp.JSON.readTree(run.out())).size(), run.toString());
        run = new ScriptRunner(home, "lockstep")
                .environment("ZK_AUTH", "bob:wrong")
                .run("history", "/acl", config.toString());
        assertTrue(run.err().contains("the password of bob is wrong"), run.toString());
    }

    @Tag("release")
    @Test
    void aLongHistoryIsCutAtTheLimitAndSearchedToItsEnd() throws Exception {
        create("/long", Ids.OPEN_ACL_UNSAFE);
        create("/long/first", Ids.OPEN_ACL_UNSAFE);
        Transaction many = client.transaction();
        for (int i = 0; i < 12_000; i++) {
            many.setData("/long", null, -1);
        }
        many.commit();

        JsonNode longest = json("/long", "-n", "10000");
        assertEquals(10_000, longest.get("changes").size());
        assertTrue(longest.get("truncated").booleanValue());
        Result cut = history(port, "/long");
        assertEquals(1 + 100, cut.out().lines().count());
        assertTrue(cut.err().startsWith("Older changes are left out."), cut.err());
        JsonNode exact = json("/long/first", "-n", "1");
        assertEquals(List.of("/long/first"), paths(exact));
        assertFalse(exact.get("truncated").booleanValue());
        for (String parameters : List.of("limit=10001", "limit=0", "limit=x", "path=long", "path=")) {
            assertEquals(400, AdminHttp.get(port, "/page/history?" + parameters).statusCode(), parameters);
        }
    }

    @Tag("release")
    @Test
    void aServerWithoutAHistorySaysWhy() throws Exception {
        assertRefuses("set eventJournalBytes above 0", options -> lockstep(options, "eventJournalBytes", "0"));
        assertRefuses(
                "ZK_AUTH",
                options -> lockstep(options.set("enforce.auth.enabled", "true"), "enforce.auth.schemes", "digest"));
        assertRefuses("it is Apache ZooKeeper, or not", ApacheProcess::new);
    }

    private static ServerProcess lockstep(ServerOptions options, String key, String value) {
        return new LockstepProcess(options.set(key, value));
    }

    private static void assertRefuses(String reason, Function<ServerOptions, ServerProcess> kind) throws Exception {
        int otherPort = FreePorts.next();
        try (ServerProcess other = launch(otherPort, kind)) {
            Result result = history(otherPort, "/");
            assertEquals(new Result(1, "", result.err()), result);
            assertTrue(result.err().contains(reason), result.err() + other.logTail());
        }
    }

    private static ServerProcess launch(int adminPort, Function<ServerOptions, ServerProcess> kind) throws Exception {
        ServerProcess process = kind.apply(new ServerOptions(Files.createTempDirectory(directory, "server"))
                .heapMegabytes(192)
                .adminPort(adminPort));
        process.start();
        AdminHttp.awaitListening(process, adminPort);
        return process;
    }

    private static ZooKeeper connect() throws Exception {
        return new ZooKeeper(server.connectString(), SESSION_TIMEOUT_MILLIS, event -> {});
    }

    /** Ends the client without closing its session, and resumes that once with the shortest timeout. */
    private static void abandon(ZooKeeper zk) throws Exception {
        zk.getTestable().injectSessionExpiration();
        try (RawClient client = new RawClient(server)) {
            client.handshake(0, 1, zk.getSessionId(), zk.getSessionPasswd());
        }
    }

    private static void create(String path, List<ACL> acl) throws Exception {
        client.create(path, path.getBytes(UTF_8), acl, CreateMode.PERSISTENT);
    }

    private static String session(ZooKeeper zk) {
        return "session 0x" + Long.toHexString(zk.getSessionId());
    }

    private static List<String> paths(JsonNode history) {
        return history.get("changes").findValuesAsText("path");
    }

    private static JsonNode json(String... arguments) throws Exception {
        Result result = history(
                port,
                Stream.concat(Stream.of(arguments), Stream.of("-o", "json")).toArray(String[]::new));
        assertEquals(new Result(0, result.out(), ""), result);
        return AdminHttp.JSON.readTree(result.out());
    }

    private static Result history(int adminPort, String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = Lockstep.commandLine()
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(Stream.concat(Stream.of("history", "--server", "127.0.0.1:" + adminPort), Stream.of(arguments))
                        .toArray(String[]::new));
        return new Result(code, out.toString(), err.toString());
    }
}

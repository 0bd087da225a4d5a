package org.lockstep.compat.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.compat.servers.ServerProcess.PATIENCE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.providers.HomeProvider;
import org.lockstep.compat.providers.TeamProvider;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;

/** Authentication providers that were written for ZooKeeper, in a server of its own, and ZooKeeper's client. */
@Tag("slow")
class AuthProviderTest {
    /** A provider is waited for during half of a session's timeout. */
    private static final int SHORT_TIMEOUT_MILLIS = 6_000;
    /** With the password {@code secret}. */
    private static final String SUPER = "super:lK75jTNcA+U9vtVEw5vB51mj/w4=";

    @TempDir
    static Path directory;
    private static ServerProcess server;

    @RegisterExtension
    final Cleanup cleanup = new Cleanup();

    @BeforeAll
    static void start() throws Exception {
        server = new LockstepProcess(options("server", ProviderJars.directory(directory.resolve("lib-ext"), "3.9.7"))).start();
    }

    private static ServerOptions options(String name, Path jars) throws IOException {
        return new ServerOptions(Files.createDirectories(directory.resolve(name))).heapMegabytes(256)
                .set("authProviderPath", jars.toString()).set("authProvider.1", TeamProvider.class.getName())
                .set("authProvider.home", HomeProvider.class.getName())
                .set("DigestAuthenticationProvider.superDigest", SUPER);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private ZooKeeper client(String scheme, String proof) throws Exception {
        return client(server, scheme, proof);
    }

    private ZooKeeper client(ServerProcess of, String scheme, String proof) throws Exception {
        return client(of, scheme, proof, ServerExtension.SESSION_TIMEOUT_MILLIS);
    }

    private ZooKeeper client(ServerProcess of, String scheme, String proof, int timeoutMillis) throws Exception {
        ZooKeeper client = JavaClients.connect(of.connectString(), timeoutMillis);
        cleanup.closeLater(client);
        if (proof != null) {
            client.addAuthInfo(scheme, proof.getBytes(UTF_8));
        }
        return client;
    }

    /** A list that can be asked whether it has null, as the client does. */
    private static List<ACL> of(String scheme, String expression) {
        return new ArrayList<>(List.of(new ACL(ZooDefs.Perms.ALL, new Id(scheme, expression))));
    }

    private static List<ACL> team(String name) {
        return of("team", name);
    }

    private static String make(ZooKeeper client, String path, List<ACL> acl) throws Exception {
        return client.create(path, "d".getBytes(UTF_8), new ArrayList<>(acl), CreateMode.PERSISTENT);
    }

    @Test
    void aclsMeanWhomTheProviderSaysTheyMean() throws Exception {
        ZooKeeper ann = client("team", "ann:red,blue");
        make(ann, "/red", team("red"));
        make(ann, "/red/below", ZooDefs.Ids.OPEN_ACL_UNSAFE);
        assertEquals(team("red"), ann.getACL("/red", null));
        assertEquals(1, ann.setData("/red", "x".getBytes(UTF_8), 0).getVersion());
        ZooKeeper bob = client("team", "bob:blue");
        ZooKeeper nobody = client(null, null);
        for (ZooKeeper other : List.of(bob, nobody)) {
            assertThrows(KeeperException.NoAuthException.class, () -> other.getData("/red", false, null));
            assertThrows(KeeperException.NoAuthException.class, () -> other.setData("/red", null, -1));
            assertThrows(KeeperException.NoAuthException.class, () -> other.delete("/red/below", -1));
        }
        ann.setACL("/red", team("blue"), -1);
        assertEquals("x", new String(bob.getData("/red", false, null), UTF_8));
        bob.delete("/red/below", -1);
        assertThrows(KeeperException.InvalidACLException.class, () -> make(ann, "/n", team(" ")));
        assertThrows(KeeperException.InvalidACLException.class, () -> make(ann, "/n", of("nosuch", "x")));
        make(nobody, "/forRed", team("red"));
        assertEquals("d", new String(ann.getData("/forRed", false, null), UTF_8));
    }

    @Test
    void whoAmIAndAuthKnowIt() throws Exception {
        ZooKeeper ann = client("team", "ann:red");
        make(ann, "/mine", ZooDefs.Ids.CREATOR_ALL_ACL);
        ZooKeeper root = client("digest", "super:secret");
        assertEquals(team("ann:red"), root.getACL("/mine", null));
        assertTrue(ann.whoAmI().stream().anyMatch(info -> info.getAuthScheme().equals("team") && info.getUser().equals("ann")));
    }

    @Test
    void aMultiIsAllowedAsAWhole() throws Exception {
        ZooKeeper ann = client("team", "ann:red,blue");
        ann.multi(List.of(Op.create("/multi", null, team("red"), CreateMode.PERSISTENT),
                Op.create("/multi/a", null, team("blue"), CreateMode.PERSISTENT),
                Op.create("/multi/a/b", null, team("green"), CreateMode.PERSISTENT)));
        ZooKeeper bob = client("team", "bob:red");
        assertThrows(KeeperException.NoAuthException.class, () -> bob.multi(
                List.of(Op.setData("/multi", "x".getBytes(UTF_8), -1), Op.setData("/multi/a", "x".getBytes(UTF_8), -1))));
        assertEquals(0, ann.exists("/multi", false).getVersion());
    }

    @Test
    void itIsTheAclOfWhenTheRequestHasItsTurnThatCounts() throws Exception {
        Path gate = directory.resolve("gate");
        ZooKeeper admin = client("team", "admin:blue");
        make(admin, "/gated", List.of(new ACL(ZooDefs.Perms.ALL, new Id("team", "red@" + gate)),
                new ACL(ZooDefs.Perms.ADMIN, new Id("world", "anyone"))));
        ZooKeeper ann = client("team", "ann:red,blue");
        ZooKeeper carl = client("team", "carl:red");
        CompletableFuture<Integer> annSets = set(ann, "/gated");
        CompletableFuture<Integer> carlSets = set(carl, "/gated");
        Await.until("the provider is asked", () -> Files.exists(Path.of(gate + ".asked")));
        admin.setACL("/gated", team("blue"), -1);
        Files.writeString(gate, "");
        assertEquals(KeeperException.Code.OK.intValue(), Await.value(annSets), "she is in both teams");
        assertEquals(KeeperException.Code.NOAUTH.intValue(), Await.value(carlSets), "red has no right any more");
    }

    private static CompletableFuture<Integer> set(ZooKeeper client, String path) {
        CompletableFuture<Integer> result = new CompletableFuture<>();
        client.setData(path, null, -1, (code, where, context, stat) -> result.complete(code), null);
        return result;
    }

    @Test
    void whatAClientSendsAtOnceKeepsItsOrder() throws Exception {
        ZooKeeper ann = client("team", "ann:red");
        make(ann, "/order", team("red"));
        List<String> answers = new ArrayList<>();
        CountDownLatch all = new CountDownLatch(300);
        for (int i = 0; i < 100; i++) {
            ann.setData("/order", Integer.toString(i).getBytes(UTF_8), i, (code, path, context, stat) -> {
                answers.add(code + " " + (stat == null ? null : stat.getVersion()));
                all.countDown();
            }, null);
            ann.sync("/order", (code, path, context) -> all.countDown(), null);
            ann.getData("/order", false, (code, path, context, data, stat) -> {
                answers.add(code + " " + new String(data, UTF_8));
                all.countDown();
            }, null);
        }
        Await.open("all answers", all);
        for (int i = 0; i < 100; i++) {
            assertEquals(List.of("0 " + (i + 1), "0 " + i), answers.subList(2 * i, 2 * i + 2));
        }
    }

    @Test
    void eventsReachWhoMayReadInTheirOrder() throws Exception {
        ZooKeeper ann = client("team", "ann:red");
        ZooKeeper bob = client("team", "bob:blue");
        Events annSees = new Events();
        Events bobSees = new Events();
        make(ann, "/watched", ZooDefs.Ids.OPEN_ACL_UNSAFE);
        ann.addWatch("/watched", annSees, AddWatchMode.PERSISTENT_RECURSIVE);
        bob.addWatch("/watched", bobSees, AddWatchMode.PERSISTENT_RECURSIVE);
        ZooKeeper other = client(null, null);
        for (int i = 0; i < 50; i++) {
            make(other, "/watched/red" + i, team("red"));
            make(other, "/watched/blue" + i, team("blue"));
        }
        make(other, "/watched/end", ZooDefs.Ids.OPEN_ACL_UNSAFE);
        for (int i = 0; i < 50; i++) {
            annSees.expect(EventType.NodeCreated, "/watched/red" + i);
            bobSees.expect(EventType.NodeCreated, "/watched/blue" + i);
        }
        annSees.expect(EventType.NodeCreated, "/watched/end");
        bobSees.expect(EventType.NodeCreated, "/watched/end");
    }

    @Test
    void aProviderOfTheOtherKindSeesTheRequest() throws Exception {
        ZooKeeper ann = client("home", "ann");
        make(client(null, null), "/home", of("home", "owner"));
        make(ann, "/home/ann", of("home", "owner"));
        assertThrows(KeeperException.NoAuthException.class, () -> make(ann, "/home/bob", of("home", "owner")));
        ann.multi(List.of(Op.create("/home/ann/a", null, of("home", "owner"), CreateMode.PERSISTENT),
                Op.setData("/home/ann", null, -1)));
        ZooKeeper bob = client("home", "bob");
        assertEquals(List.of("a"), bob.getChildren("/home/ann", false));
        assertThrows(KeeperException.NoAuthException.class, () -> bob.setData("/home/ann", null, -1));
    }

    @Test
    void aProviderThatFailsHasNotSaidYes() throws Exception {
        ZooKeeper ann = client("team", "ann:red,broken");
        make(ann, "/broken", List.of(team("broken").get(0), new ACL(ZooDefs.Perms.READ, new Id("team", "red"))));
        assertEquals("d", new String(ann.getData("/broken", false, null), UTF_8), "another entry lets her read");
        assertThrows(KeeperException.NoAuthException.class, () -> ann.setData("/broken", null, -1));
        assertThrows(KeeperException.class, () -> client("team", "broken").exists("/", false));
        assertThrows(KeeperException.class, () -> client("team", "no name").exists("/", false));
        assertTrue(Files.readString(server.logFile()).contains("failed while checking an ACL"));
    }

    @Test
    void aProviderThatHangsHoldsUpNobodyElse() throws Exception {
        ZooKeeper other = client("team", "other:red");
        make(other, "/stuck", team("stuck"));
        make(other, "/fine", team("red"));
        ZooKeeper ann = client(server, "team", "ann:stuck", SHORT_TIMEOUT_MILLIS);
        CompletableFuture<Integer> held = set(ann, "/stuck");
        for (int i = 0; i < 20; i++) {
            other.setData("/fine", null, i);
        }
        assertEquals(KeeperException.Code.CONNECTIONLOSS.intValue(), Await.value(held), "she is to try another server");
        other.setData("/fine", null, 20);
        assertTrue(client(null, null).getChildren("/", false).contains("fine"));
    }

    /** The log holds what the provider said, so applying it again needs none. */
    @Tag("release")
    @Test
    void aRestartWithoutTheProviderFindsWhatWasThere() throws Exception {
        ServerOptions options = options("restarted", directory.resolve("lib-ext")).set("checkpointMillis", "3600000");
        try (ServerProcess restarted = new LockstepProcess(options).start()) {
            ZooKeeper ann = client(restarted, "team", "ann:red");
            make(ann, "/red", team("red"));
            make(ann, "/red/a", ZooDefs.Ids.CREATOR_ALL_ACL);
            assertEquals(1, ann.setData("/red", "x".getBytes(UTF_8), 0).getVersion());
            restarted.kill();
            options.set("authProvider.1", "org.apache.zookeeper.server.auth.DigestAuthenticationProvider");
            restarted.start();
            ZooKeeper root = client(restarted, "digest", "super:secret");
            assertEquals("x", new String(root.getData("/red", false, null), UTF_8));
            assertEquals(team("ann:red"), root.getACL("/red/a", null));
            assertThrows(KeeperException.NoAuthException.class, () -> client(restarted, null, null).getData("/red", false, null));
            cleanup.closeAll();
        }
    }

    @Tag("release")
    @Test
    void aProviderSeesTheClientsCertificate() throws Exception {
        try (TlsServer secure = new TlsServer(directory.resolve("tls"), "pem", options -> InProcessServer.embed(options)
                .set("authProviderPath", directory.resolve("lib-ext").toString())
                .set("authProvider.1", TeamProvider.class.getName()))) {
            ZooKeeper ann = secure.client(secure.keys.client("CN=ann"));
            ann.addAuthInfo("team", "certificate".getBytes(UTF_8));
            make(ann, "/red", team("red"));
            assertEquals("d", new String(ann.getData("/red", false, null), UTF_8));
            assertTrue(ann.whoAmI().stream().anyMatch(info -> info.getAuthScheme().equals("team")
                    && info.getUser().equals("CN=ann")));
        }
    }

    @Test
    void whatIsMissingIsNamedAtTheStart() throws Exception {
        assertWarned(options("none", directory.resolve("nowhere")), "authProvider.1=" + TeamProvider.class.getName(), "nowhere",
                "zookeeper-jute-N.jar");
        Path alone = ProviderJars.directory(directory.resolve("alone"), null);
        assertWarned(options("without-zookeeper", alone), "ZooKeeper's classes", alone.toString(), "authProviderPath");
        Path whole = directory.resolve("lib-ext");
        assertWarned(options("misspelt", whole).set("authProvider.2", "org.example.Lost").set("authProvider.3", "java.lang.Object"),
                "authProvider.2=org.example.Lost", whole.toString(), "does not implement org.apache.zookeeper",
                "scheme team enabled");
        assertRefused(options("twice", whole).set("authProvider.2", TeamProvider.class.getName()), "'team'", "remove one");
    }

    private static void assertWarned(ServerOptions options, String... words) throws IOException {
        try (ServerProcess started = new LockstepProcess(InProcessServer.embed(options)).start()) {
            String log = started.log();
            for (String word : words) {
                assertTrue(log.contains(word), word + " is not in " + log);
            }
        }
    }

    private static void assertRefused(ServerOptions options, String... words) throws IOException {
        try (ServerProcess refused = new LockstepProcess(options)) {
            refused.launch();
            assertEquals(2, refused.awaitExit(PATIENCE));
            String log = Files.readString(refused.logFile());
            for (String word : words) {
                assertTrue(log.contains(word), word + " is not in " + log);
            }
        }
    }

    @Tag("release")
    @Test
    void jarsOfOlderZooKeepersDo() throws Exception {
        for (String version : List.of("3.6.4", "3.7.2", "3.8.4")) {
            Path jars = ProviderJars.directory(directory.resolve("jars-" + version), version);
            try (ServerProcess older = new LockstepProcess(InProcessServer.embed(options("server-" + version, jars))).start()) {
                ZooKeeper ann = client(older, "team", "ann:red");
                make(ann, "/red", team("red"));
                assertThrows(KeeperException.NoAuthException.class,
                        () -> client(older, "team", "bob:blue").getData("/red", false, null));
                cleanup.closeAll();
            }
        }
    }
}

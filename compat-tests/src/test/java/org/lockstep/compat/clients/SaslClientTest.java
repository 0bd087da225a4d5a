package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.RealmCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.wire.JuteWriter;

/** ZooKeeper's own client proves who it is: by a password, and to a real Kerberos. */
@Tag("slow")
class SaslClientTest {
    private static final String DIGEST_MODULE = "org.apache.zookeeper.server.auth.DigestLoginModule";
    private static final String KERBEROS_MODULE = "com.sun.security.auth.module.Krb5LoginModule";
    private static final Duration TICKET_LIFE = Duration.ofSeconds(3);

    @TempDir
    static Path directory;
    private static JaasClients sections;
    private static ServerProcess server;

    @RegisterExtension
    final Cleanup cleanup = new Cleanup();

    @BeforeAll
    static void start() throws Exception {
        sections = new JaasClients();
        for (String[] user : new String[][] {{"bob", "bobs"}, {"alice", "hers"}, {"mallory", "guessed"}, {"super", "secret"}}) {
            sections.add(user[0], DIGEST_MODULE, Map.of("username", user[0], "password", user[1]));
        }
        server = server("digest", """
            Server {
              %s required user_bob="bobs" user_alice="hers" user_mallory="another";
            };
            """.formatted(DIGEST_MODULE), List.of("-Dzookeeper.SASLAuthenticationProvider.superPassword=secret"), Map.of());
    }

    private static ServerProcess server(String name, String jaas, List<String> flags, Map<String, String> settings) throws Exception {
        Path own = Files.createDirectories(directory.resolve(name));
        ServerOptions options = new ServerOptions(own).heapMegabytes(256)
                .set("authProvider.1", "org.apache.zookeeper.server.auth.SASLAuthenticationProvider")
                .jvmFlag("-Djava.security.auth.login.config=" + Files.writeString(own.resolve("jaas.conf"), jaas));
        flags.forEach(options::jvmFlag);
        settings.forEach(options::set);
        return new LockstepProcess(options).start();
    }

    @AfterAll
    static void stop() {
        sections.close();
        server.close();
    }

    /** A client with that section; without one when it is null. Returns when {@code state} has come. */
    private ZooKeeper client(ServerProcess of, String section, KeeperState state) throws Exception {
        ZKClientConfig config = new ZKClientConfig();
        config.setProperty("zookeeper.fips-mode", "false");
        config.setProperty("zookeeper.sasl.client", Boolean.toString(section != null));
        config.setProperty("zookeeper.sasl.clientconfig", String.valueOf(section));
        config.setProperty("zookeeper.server.principal", "zookeeper/localhost");
        CountDownLatch reached = new CountDownLatch(1);
        ZooKeeper client = new ZooKeeper(of.connectString(), ServerExtension.SESSION_TIMEOUT_MILLIS, event -> {
            if (event.getState() == state) {
                reached.countDown();
            }
        }, config);
        cleanup.closeLater(client);
        Await.open(state + " of " + section, reached);
        return client;
    }

    private static List<ACL> only(String name) {
        return List.of(new ACL(ZooDefs.Perms.ALL, new Id("sasl", name)));
    }

    @Test
    void aUserWithAPasswordIsAnIdentity() throws Exception {
        ZooKeeper bob = client(server, "bob", KeeperState.SaslAuthenticated);
        bob.create("/bobs", new byte[0], ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
        assertEquals(only("bob"), bob.getACL("/bobs", null));
        ZooKeeper alice = client(server, "alice", KeeperState.SaslAuthenticated);
        assertThrows(KeeperException.NoAuthException.class, () -> alice.getData("/bobs", false, null));
        ZooKeeper nobody = client(server, null, KeeperState.SyncConnected);
        assertThrows(KeeperException.NoAuthException.class, () -> nobody.getData("/bobs", false, null));
        assertEquals(0, client(server, "super", KeeperState.SaslAuthenticated).getData("/bobs", false, null).length);
    }

    /** CVE-2026-100252. ZooKeeper's client cannot ask for another identity, so this uses the JDK's. */
    @Test
    void aRequestedAuthorizationIdGrantsNothing() throws Exception {
        client(server, "alice", KeeperState.SaslAuthenticated).create("/alices", null, ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
        for (String requested : List.of("alice", "super")) {
            try (RawClient bob = RawClient.withSession(server.port(), ServerExtension.SESSION_TIMEOUT_MILLIS)) {
                logInAsBob(bob, requested);
                bob.call(ZooDefs.OpCode.getData, new GetDataRequest("/alices", false), KeeperException.Code.NOAUTH.intValue());
                String own = "/bob-as-" + requested;
                bob.call(ZooDefs.OpCode.create, new CreateRequest(own, null, ZooDefs.Ids.CREATOR_ALL_ACL, 0));
                assertEquals(only("bob"), client(server, "bob", KeeperState.SaslAuthenticated).getACL(own, null));
            }
        }
    }

    private static void logInAsBob(RawClient client, String authorizationId) throws Exception {
        SaslClient sasl = Sasl.createSaslClient(new String[] {"DIGEST-MD5"}, authorizationId, "zookeeper", "zk-sasl-md5", null, callbacks -> {
            for (Callback callback : callbacks) {
                if (callback instanceof NameCallback name) {
                    name.setName("bob");
                } else if (callback instanceof PasswordCallback password) {
                    password.setPassword("bobs".toCharArray());
                } else if (callback instanceof RealmCallback realm) {
                    realm.setText(realm.getDefaultText());
                }
            }
        });
        for (byte[] token = new byte[0]; !sasl.isComplete(); ) {
            RawClient.Reply reply = client.call(ZooDefs.OpCode.sasl, new JuteWriter().writeBuffer(token));
            assertEquals(0, reply.error());
            token = sasl.evaluateChallenge(reply.body().readBuffer());
        }
    }

    @Test
    void whoDoesNotKnowThePasswordIsNotLetIn() throws Exception {
        ZooKeeper mallory = client(server, "mallory", KeeperState.AuthFailed);
        assertThrows(KeeperException.AuthFailedException.class, () -> mallory.getChildren("/", false));
        assertFalse(Files.readString(server.logFile()).contains("guessed"));
    }

    @Test
    void whereItIsDemandedNobodyDoesAnythingWithout() throws Exception {
        try (ServerProcess strict = server("strict", "Server { " + DIGEST_MODULE + " required user_bob=\"bobs\"; };", List.of(),
                Map.of("sessionRequireClientSASLAuth", "true"))) {
            assertEquals(List.of("zookeeper"), client(strict, "bob", KeeperState.SaslAuthenticated).getChildren("/", false));
            ZooKeeper nobody = client(strict, null, KeeperState.SyncConnected);
            assertThrows(KeeperException.class, () -> nobody.getChildren("/", false));
            cleanup.closeAll();
        }
    }

    @Test
    void aPrincipalOfKerberosIsAnIdentity() throws Exception {
        try (Kdc kdc = new Kdc(directory.resolve("kdc"))) {
            System.setProperty("java.security.krb5.conf", kdc.clientConfig.toString());
            for (String name : List.of("carol", "dave/admin")) {
                sections.add(name, KERBEROS_MODULE, Map.of("useKeyTab", "true", "storeKey", "true", "refreshKrb5Config", "true",
                        "keyTab", kdc.keyTab(name).toString(), "principal", name + "@" + Kdc.REALM));
            }
            String jaas = """
                Server {
                  %s required useKeyTab=true storeKey=true keyTab="%s" principal="zookeeper/localhost@%s";
                };
                """.formatted(KERBEROS_MODULE, kdc.keyTab("zookeeper/localhost"), Kdc.REALM);
            kdc.limitTickets("zookeeper/localhost", TICKET_LIFE);
            try (ServerProcess kerberized = server("kerberos", jaas, List.of("-Djava.security.krb5.conf=" + kdc.clientConfig),
                    Map.of("kerberos.removeRealmFromPrincipal", "true", "superUser", "dave/admin"))) {
                ZooKeeper carol = client(kerberized, "carol", KeeperState.SaslAuthenticated);
                carol.create("/hers", new byte[0], ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
                assertEquals(only("carol"), carol.getACL("/hers", null));
                ZooKeeper nobody = client(kerberized, null, KeeperState.SyncConnected);
                assertThrows(KeeperException.NoAuthException.class, () -> nobody.getData("/hers", false, null));
                assertEquals(0, client(kerberized, "dave/admin", KeeperState.SaslAuthenticated).getData("/hers", false, null).length);

                Thread.sleep(TICKET_LIFE.plusSeconds(1).toMillis()); // all tickets of the server and for it run out
                assertEquals(only("carol"), carol.getACL("/hers", null));
                assertEquals(only("carol"), client(kerberized, "carol", KeeperState.SaslAuthenticated).getACL("/hers", null));
                cleanup.closeAll();
            }
            Path otherDefault = Files.writeString(directory.resolve("other-default.conf"),
                    Files.readString(kdc.clientConfig).replace("default_realm = " + Kdc.REALM, "default_realm = STAFF.EXAMPLE")
                            + "[domain_realm]\nlocalhost = " + Kdc.REALM + "\n");
            try (ServerProcess hostless = server("hostless", jaas, List.of("-Djava.security.krb5.conf=" + otherDefault,
                    "-Dzookeeper.security.auth_to_local=RULE:[2:$1@$0](.*@EXAMPLE.COM)s/@.*/-mapped/DEFAULT"),
                    Map.of("kerberos.removeHostFromPrincipal", "true", "kerberos.removeRealmFromPrincipal", "true"))) {
                ZooKeeper dave = client(hostless, "dave/admin", KeeperState.SaslAuthenticated);
                dave.create("/his", new byte[0], ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
                assertEquals(only("dave-mapped"), dave.getACL("/his", null));

                // The name "carol" belongs to carol@STAFF.EXAMPLE.
                ZooKeeper carol = client(hostless, "carol", KeeperState.SaslAuthenticated);
                carol.create("/hers", new byte[0], ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
                assertEquals(only("carol@" + Kdc.REALM), carol.getACL("/hers", null));
                cleanup.closeAll();
            }
        } finally {
            System.clearProperty("java.security.krb5.conf");
        }
    }
}

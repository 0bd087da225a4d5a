package org.lockstep.compat.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.lockstep.compat.providers.TeamProvider;
import org.lockstep.compat.servers.ServerOptions;

/** Three servers, of which the last lacks the authentication provider that the others have: all hold the same, whoever asks. */
@Tag("slow")
class AuthProviderEnsembleTest {
    private static final int LACKS_IT = 2;
    private static final int WRITES = 400;
    private static final int TEAMS = 6;

    @RegisterExtension
    static final EnsembleExtension ENSEMBLE = new EnsembleExtension(0, AuthProviderEnsembleTest::settings);

    private static void settings(ServerOptions options) {
        InProcessServer.embed(options).patient();
        if (options.serverId() - 1 == LACKS_IT) {
            return;
        }
        try {
            Path jars = ProviderJars.directory(Files.createTempDirectory(Path.of("target").toAbsolutePath(), "lib-ext"), "3.9.7");
            options.set("authProviderPath", jars.toString()).set("authProvider.1", TeamProvider.class.getName());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ZooKeeper member(int server, String proof) throws Exception {
        ZooKeeper client = ENSEMBLE.client(server);
        client.addAuthInfo("team", proof.getBytes(UTF_8));
        return client;
    }

    private static List<ACL> team(String name) {
        return new ArrayList<>(List.of(new ACL(ZooDefs.Perms.ALL, new Id("team", name))));
    }

    @Test
    void clientsOfAllServersMeetTheSameAcl() throws Exception {
        ZooKeeper ann = member(0, "ann:red");
        ann.create("/red", "x".getBytes(UTF_8), team("red"), CreateMode.PERSISTENT);
        assertEquals("x", new String(member(1, "carl:red").getData("/red", false, null), UTF_8));
        assertThrows(KeeperException.NoAuthException.class, () -> member(1, "bob:blue").getData("/red", false, null));
        ZooKeeper elsewhere = ENSEMBLE.client(LACKS_IT);
        assertThrows(KeeperException.NoAuthException.class, () -> elsewhere.setData("/red", null, -1));
        assertThrows(KeeperException.InvalidACLException.class,
                () -> elsewhere.create("/blue", null, team("blue"), CreateMode.PERSISTENT));
        assertThrows(KeeperException.class, () -> member(LACKS_IT, "ann:red").getData("/red", false, null));
    }

    /**
     * Each change of the ACL may come between what ann's server has asked and her request's turn. What she has sent behind it,
     * to a node that is open to all, must not overtake it.
     */
    @Test
    void whoIsMeantByEveryAclIsNeverRefusedNorOvertaken() throws Exception {
        ZooKeeper admin = member(1, "admin:t0");
        admin.create("/changing", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        admin.create("/open", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        ZooKeeper ann = member(0, "ann:t0,t1,t2,t3,t4,t5");
        Queue<String> refused = new ConcurrentLinkedQueue<>();
        CountDownLatch answered = new CountDownLatch(2 * WRITES);
        AtomicLong lastZxid = new AtomicLong();
        for (int i = 0; i < WRITES; i++) {
            int version = i;
            for (String node : List.of("/changing", "/open")) {
                ann.setData(node, null, version, (code, path, context, stat) -> {
                    if (code != 0 || stat.getVersion() != version + 1 || lastZxid.getAndSet(stat.getMzxid()) >= stat.getMzxid()) {
                        refused.add(path + " " + version + ": " + KeeperException.Code.get(code));
                    }
                    answered.countDown();
                }, null);
            }
        }
        int changes = 0;
        while (answered.getCount() > 0) {
            List<ACL> next = team("t" + changes++ % TEAMS);
            next.add(new ACL(ZooDefs.Perms.ADMIN, new Id("world", "anyone")));
            admin.setACL("/changing", next, -1);
        }
        assertEquals(List.of(), List.copyOf(refused), "with " + changes + " changes");
    }
}

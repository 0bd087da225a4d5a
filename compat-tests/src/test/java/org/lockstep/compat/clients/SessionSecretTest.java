package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.ServerProcess;

/** Nobody can take a session over with a computed password, and no session is lost on the way there. */
@Tag("slow")
@SuppressWarnings("try")
class SessionSecretTest {
    private static final int TIMEOUT_MILLIS = 120_000;
    @TempDir
    Path directory;

    /** What everybody can compute, as ZooKeeper does. */
    private static byte[] guess(long sessionId) {
        byte[] password = new byte[16];
        new Random(sessionId ^ 0xB3415C00L).nextBytes(password);
        return password;
    }

    private static int timeoutGranted(ServerProcess server, long sessionId, byte[] password) throws Exception {
        try (RawClient client = new RawClient(server)) {
            return client.handshake(0, TIMEOUT_MILLIS, sessionId, password).getTimeOut();
        }
    }

    @Test
    void newSessionsAreProtectedAndOlderOnesKeepTheirPasswords() throws Exception {
        EnsembleProcesses made = new EnsembleProcesses(3, directory, each -> {
            InProcessServer.embed(each).patient().set("maxSessionTimeout", "" + TIMEOUT_MILLIS).set("featureLevel", "8");
        });
        try (EnsembleProcesses ensemble = made.start();
                AcknowledgedWrites writes = new AcknowledgedWrites(ensemble.connectString());
                ZooKeeper older = JavaClients.connect(ensemble.connectString(), TIMEOUT_MILLIS)) {
            writes.acrossRestarts(ensemble, Map.of("featureLevel", "9"), 0, 1, 2);
            for (int i = 0; i < 3; i++) {
                ServerProcess server = ensemble.server(i);
                Await.until("the new level", () -> "9".equals(server.mntr().get("zk_feature_level")));
            }
            try (ZooKeeper newer = JavaClients.connect(ensemble.connectString(), TIMEOUT_MILLIS)) {
                writes.acrossRestarts(ensemble, Map.of(), 0, 1, 2);
                for (int i = 0; i < 3; i++) {
                    assertEquals(0, timeoutGranted(ensemble.server(i), newer.getSessionId(), guess(newer.getSessionId())));
                }
                assertArrayEquals(guess(older.getSessionId()), older.getSessionPasswd());
                for (ZooKeeper client : List.of(older, newer)) {
                    assertNotEquals(0, timeoutGranted(ensemble.server(1), client.getSessionId(), client.getSessionPasswd()));
                }
            }
        }
    }

    @Test
    void aNewServerProtectsItsFirstSession() throws Exception {
        try (EnsembleProcesses ensemble = new EnsembleProcesses(1, directory, InProcessServer::embed).start();
                ZooKeeper owner = JavaClients.connect(ensemble.connectString(), TIMEOUT_MILLIS)) {
            assertEquals(0, timeoutGranted(ensemble.server(0), owner.getSessionId(), guess(owner.getSessionId())));
            owner.create("/lock", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        }
    }

    @Tag("release")
    @Test
    void aSecretFileProtectsSessionsBelowLevel9() throws Exception {
        Path secret = Files.writeString(directory.resolve("secret"), "x7Vd0p3m9sLq2aTz\n");
        EnsembleProcesses made = new EnsembleProcesses(3, directory, each -> {
            InProcessServer.embed(each).patient().set("featureLevel", "8")
                    .set("maxSessionTimeout", "" + TIMEOUT_MILLIS);
        });
        try (EnsembleProcesses ensemble = made.start();
                AcknowledgedWrites writes = new AcknowledgedWrites(ensemble.connectString())) {
            ZooKeeper owner = JavaClients.connect(ensemble.connectString(), TIMEOUT_MILLIS);
            long session = owner.getSessionId();
            owner.create("/lock", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            writes.acrossRestarts(ensemble, Map.of("sessionSecretFile", secret.toString()), 0, 1, 2);
            writes.acrossRestarts(ensemble, Map.of("sessionSecretUse", "given"), 0, 1, 2);
            // Embedded servers can all restart before a client has reconnected once.
            Await.until("the owner has its new password", () -> !Arrays.equals(guess(session), owner.getSessionPasswd()));
            writes.acrossRestarts(ensemble, Map.of("sessionSecretUse", "required"), 0, 1, 2);
            Await.until("the owner is back", () -> owner.getState().isConnected());
            for (int i = 0; i < 3; i++) {
                assertEquals(0, timeoutGranted(ensemble.server(i), session, guess(session)));
            }
            assertEquals(session, owner.exists("/lock", false).getEphemeralOwner());
            assertEquals(session, owner.getSessionId());
            assertNotEquals(0, timeoutGranted(ensemble.server(1), session, owner.getSessionPasswd()),
                    "whoever has it may go on elsewhere");
            owner.close();
            writes.stop();
            assertEquals(List.of(), writes.missing(writes.client()), "acknowledged and not there");
        }
    }
}

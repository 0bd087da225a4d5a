package org.lockstep.compat.clients;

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

/**
 * An ensemble gets a secret for its session passwords while it serves, as docs/reference/security.md has it: no session is lost, none
 * can be stolen.
 */
@Tag("slow")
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
    void noSessionIsLostOnTheWayAndNoneCanBeTakenOverAtTheEnd() throws Exception {
        Path secret = Files.writeString(directory.resolve("secret"), "x7Vd0p3m9sLq2aTz\n");
        EnsembleProcesses made = new EnsembleProcesses(3, directory, each -> {
            InProcessServer.embed(each).patient()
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

package org.lockstep.server.ensemble;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.serving.TestClient;
import org.lockstep.server.storage.ServerRecovery;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.OpCode;
import org.lockstep.zkfiles.OwnSnapshot;
import org.lockstep.zkfiles.recovery.Recovery;

/** ZooKeeper may elect a server whose peer stopped after it, so its snapshot needs that peer's last writes. */
@Tag("slow")
class LastSnapshotTest {
    private static final int ROUNDS = 2;

    private final AtomicLong acknowledgedZxid = new AtomicLong();

    /** Until the server closes the connection. */
    private void write(TestClient client) {
        try (client) {
            for (int i = 0; i < 20; i++) {
                client.gather(OpCode.SET_DATA, TestClient.setBody("/data", "x"));
            }
            while (true) {
                client.flush();
                TestClient.Frame reply = client.read();
                if (reply.err() == ErrorCode.OK) {
                    acknowledgedZxid.set(reply.zxid());
                }
                client.gather(OpCode.SET_DATA, TestClient.setBody("/data", "x"));
            }
        } catch (IOException closed) {
            // the round is over
        }
    }

    @Test
    void aMemberThatCannotLeaveTheViewHasEveryAcknowledgedWrite(@TempDir Path temp) throws Exception {
        try (EmbeddedEnsemble ensemble = new EmbeddedEnsemble(temp, "durable", 2).patient()) {
            ensemble.startAll();
            ensemble.create(1, "/data");
            for (int round = 0; round < ROUNDS; round++) {
                ensemble.awaitView(1, 1, 2);
                TestClient client = ensemble.client(2);
                long before = ensemble.server(2).lastZxid();
                Thread load = Thread.ofPlatform().start(() -> write(client));
                ensemble.await("writes are acknowledged", () -> acknowledgedZxid.get() > before + 100);
                ensemble.stop(1);
                long snapshotZxid = OwnSnapshot.newestIn(ensemble.dataDir(1)).zxid();
                long zxid = acknowledgedZxid.get();
                client.close();
                load.join();
                assertTrue(snapshotZxid >= zxid, "the snapshot lacks " + (zxid - snapshotZxid) + " writes");
                ServerConfig config = ensemble.config(1);
                try (Recovery dryRun = Recovery.open(config.dataDir(), config.dataLogDir())) {
                    // Whether the peer has acknowledged these last writes depends on timing.
                    assertEquals(ServerRecovery.prepare(dryRun, config).lastZxid(), snapshotZxid, "the whole log");
                }
                assertTrue(Files.notExists(ensemble.dataDir(1).resolve("next-snapshot.replay")));
                ensemble.start(1);
            }
            assertEquals(List.of(), ensemble.failures);
        }
    }
}

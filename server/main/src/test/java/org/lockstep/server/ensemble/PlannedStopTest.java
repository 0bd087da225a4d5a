package org.lockstep.server.ensemble;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.server.serving.TestClient;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

/** A server is stopped while a client pipelines writes to it. Every write that was applied must have been answered. */
class PlannedStopTest {
    private static final int IN_FLIGHT = 50;

    @TempDir
    Path dir;

    @Tag("slow")
    @Test
    void aMemberLeavesTheViewAndAnswersWhatItApplied() throws Exception {
        try (EmbeddedEnsemble ensemble =
                new EmbeddedEnsemble(dir, "durable", 3).patient().withoutDemotions()) {
            ensemble.form();

            int answered = stopUnderLoad(ensemble, 1, "/n");

            assertEquals(answered, versionOf(ensemble, 2, "/n"));
            assertEquals(List.of(2, 3), ensemble.server(2).memberIds());
            assertEquals(List.of(), ensemble.failures);
        }
    }

    @Test
    @Tag("slow")
    void aMemberThatTheViewNeedsAnswersWhatItApplied() throws Exception {
        try (EmbeddedEnsemble ensemble = new EmbeddedEnsemble(dir, "durable", 3).patient()) {
            ensemble.form();
            ensemble.stop(3);

            int answered = stopUnderLoad(ensemble, 1, "/n");

            ensemble.start(1);
            assertEquals(answered, versionOf(ensemble, 1, "/n"));
            assertEquals(List.of(), ensemble.failures);
        }
    }

    /** Returns how many writes were answered. */
    private static int stopUnderLoad(EmbeddedEnsemble ensemble, int id, String path) throws Exception {
        TestClient client = ensemble.client(id);
        client.create(path, "");
        AtomicInteger answered = new AtomicInteger();
        Callable<Void> writer = () -> {
            try (client) {
                for (int i = 1; i < IN_FLIGHT; i++) {
                    client.gather(OpCode.SET_DATA, TestClient.setBody(path, ""));
                }
                while (true) {
                    client.gather(OpCode.SET_DATA, TestClient.setBody(path, ""));
                    client.flush();
                    assertEquals(ErrorCode.OK, client.read().err());
                    answered.incrementAndGet();
                }
            } catch (IOException closedByServer) {
                return null;
            }
        };
        FutureTask<Void> writing = new FutureTask<>(writer);
        new Thread(writing).start();
        ensemble.await("the first answers", () -> answered.get() > IN_FLIGHT || writing.isDone());
        ensemble.stop(id);
        writing.get();
        assertTrue(answered.get() > IN_FLIGHT);
        return answered.get();
    }

    private static int versionOf(EmbeddedEnsemble ensemble, int id, String path) throws Exception {
        try (TestClient client = ensemble.client(id)) {
            TestClient.Frame stat = client.call(
                    OpCode.EXISTS, new JuteWriter().writeString(path).writeBoolean(false));
            for (int field = 0; field < 4; field++) {
                stat.body().readLong(); // czxid, mzxid, ctime and mtime
            }
            return stat.body().readInt();
        }
    }
}

package org.lockstep.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.server.ensemble.EmbeddedEnsemble;
import org.lockstep.server.serving.TestClient;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.OpCode;

/** What the members tell an operator while their only standby is far behind. */
class LaggingStandbyTest {
    private static final List<Integer> MEMBERS = List.of(1, 2);
    private static final int FAR_BEHIND_MEGABYTES = 30;

    @Tag("slow")
    @Test
    void noMemberMayStopUntilTheStandbyHasCaughtUp(@TempDir Path dir) throws Exception {
        try (EmbeddedEnsemble ensemble = new EmbeddedEnsemble(dir, "no-sync", 3)
                .patient()
                .withoutDemotions()
                .with(3, "standby", "true")) {
            MonitoredServer first = new MonitoredServer(ensemble, 1);
            ensemble.startAll();
            ensemble.awaitView(2, 1, 2);
            awaitSpare(ensemble, first);

            CompletableFuture<Void> thawed = new CompletableFuture<>();
            try {
                freeze(ensemble.server(3), thawed);
                write(ensemble);

                // On a busy machine the failure timeout may have passed, and the members then count server 3 as gone.
                for (int member : MEMBERS) {
                    String srvr = ensemble.word(member, "srvr");
                    assertTrue(srvr.matches("(?s).*; rank \\d((; standby 3 pinned)?; catching up 3)?\\).*"), srvr);
                }
                MonitoredServer.Response refusal = first.health("stoppable");
                assertEquals(409, refusal.status());
                String why = (String) refusal.fields().get("why");
                assertTrue(why.matches("(Server 3 is catching up|Writes would stop).*"), why);
            } finally {
                thawed.complete(null);
            }

            awaitSpare(ensemble, first);
            assertEquals(List.of(), ensemble.failures);
        }
    }

    private static void awaitSpare(EmbeddedEnsemble ensemble, MonitoredServer first) throws Exception {
        for (int member : MEMBERS) {
            ensemble.await("a spare", () -> ensemble.word(member, "srvr").contains("; standby 3 pinned)"));
        }
        ensemble.await("a stop is allowed", () -> first.health("stoppable").status() == 200);
    }

    private static void freeze(LockstepServer server, CompletableFuture<Void> until) {
        CompletableFuture<Void> frozen = new CompletableFuture<>();
        new Thread(() -> server.onLoop(() -> {
                    frozen.complete(null);
                    return until.join();
                }))
                .start();
        frozen.join();
    }

    private static void write(EmbeddedEnsemble ensemble) throws Exception {
        String value = "x".repeat(1_000_000);
        try (TestClient client = ensemble.client(1)) {
            client.create("/n", "");
            for (int i = 0; i < FAR_BEHIND_MEGABYTES; i++) {
                assertEquals(
                        ErrorCode.OK,
                        client.call(OpCode.SET_DATA, TestClient.setBody("/n", value))
                                .err());
            }
        }
        ensemble.create(2, "/delivered");
    }
}

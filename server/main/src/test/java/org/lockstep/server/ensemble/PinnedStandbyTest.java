package org.lockstep.server.ensemble;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.server.serving.TestClient;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

/** A server with {@code standby=true} joins the view only while it is needed. */
class PinnedStandbyTest {
    private static final int PIPELINE = 20;

    @TempDir
    Path dir;

    private EmbeddedEnsemble withThirdPinned(String policy) {
        return new EmbeddedEnsemble(dir, policy, 3).with(3, "standby", "true").withoutDemotions();
    }

    /** Each set expects the version that the one before has left, so a repeated, lost or late one fails. */
    private static int setInOrder(TestClient client, AtomicBoolean stop) {
        try {
            int version = 0;
            while (!stop.get()) {
                for (int i = 0; i < PIPELINE; i++) {
                    client.gather(
                            OpCode.SET_DATA,
                            new JuteWriter().writeString("/n").writeString("").writeInt(version + i));
                }
                client.flush();
                for (int i = 0; i < PIPELINE; i++, version++) {
                    assertEquals(ErrorCode.OK, client.read().err(), "set " + version);
                }
            }
            return version;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Tag("slow")
    @Test
    void itsClientsNoticeNeitherJoiningNorLeaving() throws Exception {
        try (EmbeddedEnsemble ensemble = withThirdPinned("durable")) {
            ensemble.startAll();
            ensemble.awaitView(2, 1, 2);
            try (TestClient client = ensemble.client(3)) {
                client.create("/n", "");
                AtomicBoolean stop = new AtomicBoolean();
                CompletableFuture<Integer> sets =
                        CompletableFuture.supplyAsync(() -> setInOrder(client, stop), task -> new Thread(task).start());

                ensemble.stop(1);
                ensemble.awaitView(3, 2, 3);
                ensemble.start(1);
                ensemble.awaitView(5, 1, 2);
                ensemble.create(3, "/after");
                stop.set(true);

                assertTrue(sets.get() >= PIPELINE);
            }
            assertEquals(List.of(), ensemble.failures);
        }
    }

    @Test
    @Tag("slow")
    void aNewDiskJoinsTheViewOnceToGetItsVote() throws Exception {
        try (EmbeddedEnsemble ensemble = withThirdPinned("durable")) {
            ensemble.startAll();
            ensemble.awaitView(2, 1, 2);
            ensemble.stop(3);
            ensemble.wipe(3);
            ensemble.start(3);
            ensemble.await("the standby", () -> ensemble.word(3, "srvr").contains("standby 3 pinned"));

            ensemble.stop(2);

            ensemble.awaitView(3, 1, 3);
            ensemble.create(3, "/after");
            assertEquals(List.of(), ensemble.failures);
        }
    }

    @Tag("release")
    @Test
    @Tag("slow")
    void itsLogStaysSmallAndIsEnoughToJoin() throws Exception {
        try (EmbeddedEnsemble ensemble = withThirdPinned("no-sync")
                .with("logKeptBytes", "4m")
                .with("checkpointBytes", "1m")
                .with("checkpointMillis", "50")) {
            ensemble.startAll();
            ensemble.awaitView(2, 1, 2);
            String value = "x".repeat(100_000);
            try (TestClient client = ensemble.client(3)) {
                client.create("/n", "");
                for (int i = 0; i < 1500; i++) {
                    assertEquals(
                            ErrorCode.OK,
                            client.call(OpCode.SET_DATA, TestClient.setBody("/n", value))
                                    .err());
                }
                client.create("/last", "");
            }
            long logBytes = Files.size(ensemble.dataDir(3).resolve("lockstep-3").resolve("log.mdb"));
            assertTrue(logBytes < 75_000_000, logBytes + " bytes of log after 150 MB of writes");

            ensemble.restart(3);
            ensemble.stop(1);
            ensemble.awaitView(3, 2, 3);
            ensemble.restart(3);

            assertTrue(ensemble.has(3, "/last"));
            assertEquals(List.of(), ensemble.failures);
        }
    }
}

package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.servers.FourLetterWord;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.compat.wire.BulkSession;

/** One session has more ephemerals than the server could delete in one step. */
@Tag("slow")
class LargeSessionTest {
    private static final int BATCH = 1000;

    @Test
    void itsEndFitsTheHeapAndSurvivesACrash(@TempDir Path directory) throws Exception {
        ServerOptions options = new ServerOptions(directory)
                .heapMegabytes(64)
                .set("ephemeralBytes", "28m")
                .set("maxSessionTimeout", String.valueOf(BulkSession.TIMEOUT_MILLIS))
                .jvmFlag("-Dio.netty.leakDetection.level=simple")
                .jvmFlag("-XX:+ExitOnOutOfMemoryError");
        try (ServerProcess server = new LockstepProcess(options).start();
                BulkSession owner = new BulkSession(addressOf(server))) {
            long next = 0;
            while (owner.createEphemerals(BulkSession.paths(next, BATCH))) {
                next += BATCH;
            }
            long created = ephemerals(server);
            assertTrue(created > 160_000, created + " ephemerals");

            owner.end();
            Await.until("a third is deleted", ServerProcess.PATIENCE, () -> ephemerals(server) < created / 3 * 2);
            server.kill();
            server.start();

            assertThrows(IOException.class, () -> owner.moveTo(addressOf(server)));
            Await.until("the rest is deleted", ServerProcess.PATIENCE, () -> ephemerals(server) == 0);
        }
    }

    private static InetSocketAddress addressOf(ServerProcess server) {
        return new InetSocketAddress(server.host(), server.port());
    }

    private static long ephemerals(ServerProcess server) throws IOException {
        assertTrue(server.isAlive(), server::logTail);
        return Long.parseLong(FourLetterWord.monitor(server.host(), server.port(), BulkSession.TIMEOUT_MILLIS)
                .get("zk_ephemerals_count"));
    }
}

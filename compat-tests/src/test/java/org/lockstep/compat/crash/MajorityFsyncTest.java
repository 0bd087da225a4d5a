package org.lockstep.compat.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.lockstep.compat.servers.ServerProcess.PATIENCE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.bench.client.BenchClient;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.ServerOptions;

/** A durable write waits for the fsync of a majority, and for no other disk. Needs gcc for the shim. */
@Tag("slow")
class MajorityFsyncTest {
    private static final int SERVERS = 3;
    private static final int WRITES = 20;
    private static final int HANG_MICROS = 1_000_000_000;
    private static final int TIMEOUT_MILLIS = (int) PATIENCE.toMillis();
    /** Longer than the clients wait, so removing the slow server from the view cannot make the test pass. */
    private static final String EVICTION_MILLIS = "600000";

    @TempDir
    Path directory;

    @Test
    void oneHangingDiskOfThreeDelaysNoWriteAndTwoDo() throws Exception {
        List<ServerOptions> options = new ArrayList<>();
        try (EnsembleProcesses ensemble = new EnsembleProcesses(SERVERS, directory, options::add)) {
            for (int i = 0; i < SERVERS; i++) {
                NativeShim.Options shim = new NativeShim.Options(
                        Files.createDirectories(ensemble.server(i).dataDir()));
                options.get(i)
                        .heapMegabytes(128)
                        .patient()
                        .withoutDemotions()
                        .set("slowTimeout", EVICTION_MILLIS)
                        .environment(shim.delayFlush(HANG_MICROS, hangs(i)).environment());
            }
            ensemble.start();
            try (BenchClient atHealthy = connect(ensemble, 0);
                    BenchClient atHanging = connect(ensemble, 2)) {
                Files.createFile(hangs(2));
                for (int i = 0; i < WRITES; i++) {
                    atHealthy.createPath("/healthy/" + i);
                    atHanging.createPath("/hanging/" + i);
                }
                assertEquals(WRITES, atHanging.countChildren("/healthy"));
                assertEquals(WRITES, atHealthy.countChildren("/hanging"));

                Files.createFile(hangs(1));
                FutureTask<Boolean> write = new FutureTask<>(() -> {
                    atHealthy.createPath("/blocked");
                    return true;
                });
                new Thread(write, "writer").start();
                assertThrows(TimeoutException.class, () -> write.get(1, TimeUnit.SECONDS));
                Files.delete(hangs(1));
                write.get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
            }
        }
    }

    /** While this file exists, the server's fsync calls do not return. */
    private Path hangs(int server) {
        return directory.resolve("hangs-" + server);
    }

    private static BenchClient connect(EnsembleProcesses ensemble, int server) throws IOException {
        return new BenchClient(ensemble.addresses().get(server), TIMEOUT_MILLIS);
    }
}

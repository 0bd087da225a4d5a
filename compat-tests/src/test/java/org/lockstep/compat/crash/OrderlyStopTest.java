package org.lockstep.compat.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.bench.client.BenchClient;
import org.lockstep.compat.clients.InProcessServer;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.ServerProcess;

/** Servers 3, 2 and 1 stop in that order and reboot. Only 1 and 3 return. */
@Tag("slow")
class OrderlyStopTest {
    private static final int ZNODES = 100;
    private static final int PATIENCE_MILLIS = (int) ServerProcess.PATIENCE.toMillis();

    @TempDir
    Path directory;

    @Test
    void aMajorityKeepsEveryWrite() throws Exception {
        try (EnsembleProcesses ensemble = new EnsembleProcesses(
                3,
                directory,
                options -> options.set("forceSync", "no")
                        .set("restartGrace", "1000")
                        .jvmFlag("-Dlockstep.bootId=before"))) {
            ensemble.start();
            ensemble.server(2).stop();
            try (BenchClient client = new BenchClient(ensemble.addresses().get(1), PATIENCE_MILLIS)) {
                client.putAll("/n", ZNODES, new byte[10]);
            }
            ensemble.server(1).stop();
            ensemble.server(0).stop();
            ensemble.options().forEach(options -> InProcessServer.embed(options).jvmFlag("-Dlockstep.bootId=after"));

            ensemble.server(0).launch();
            ensemble.server(2).start();

            try (BenchClient client = new BenchClient(ensemble.addresses().get(2), PATIENCE_MILLIS)) {
                assertEquals(ZNODES + 1, client.countChildren("/"));
            }
        }
    }
}

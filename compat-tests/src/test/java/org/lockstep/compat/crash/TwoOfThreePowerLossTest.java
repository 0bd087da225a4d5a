package org.lockstep.compat.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.bench.client.BenchClient;
import org.lockstep.compat.clients.InProcessServer;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.ServerOptions;

/**
 * A lazy policy, and all machines have lost their power: two servers of three are back. One has a state so old that the log of the
 * other does not reach back to it any more. They serve nevertheless, with everything that was on the better disk.
 */
@Tag("slow")
class TwoOfThreePowerLossTest {
    private static final int NODES = 12_000;
    private static final int DATA_BYTES = 4000;
    private static final int OLD_STATE = 2;
    private static final Duration PATIENCE = Duration.ofSeconds(120);

    @TempDir
    Path directory;
    private String bootId = "before";

    private static void set(ServerOptions options) {
        options.heapMegabytes(400).jvmFlag("-XX:+UseSerialGC").jvmFlag("-XX:TieredStopAtLevel=1").set("fsyncPolicy", "no-sync")
                .set("failureTimeout", "10000").set("slowTimeout", "30000").withoutDemotions() // both must be in the last view
                .set("logKeptBytes", "1m").set("checkpointMillis", "100");
        if (options.serverId() == OLD_STATE) {
            options.set("checkpointMillis", "3600000").set("checkpointBytes", "1g").set("maxUnsyncedMillis", "3000");
        }
    }

    @Test
    void theyServeWithoutTheThird() throws Exception {
        try (EnsembleProcesses ensemble = new EnsembleProcesses(3, directory,
                options -> set(options.jvmFlag("-Dlockstep.bootId=" + bootId)))) {
            ensemble.start();
            write(ensemble.addresses().get(0));
            Checkpoints.awaitCurrent(ensemble.server(0), PATIENCE); // they never get ahead of what the log has flushed
            ensemble.killAll();
            bootId = "after";
        }
        try (EnsembleProcesses ensemble = new EnsembleProcesses(3, directory,
                options -> set(options.jvmFlag("-Dlockstep.bootId=" + bootId)))) {
            InProcessServer.embedAll(ensemble).server(0).launch();
            ensemble.server(1).launch();
            for (int i = 0; i < 2; i++) {
                ensemble.server(i).awaitServing(PATIENCE);
                try (BenchClient client = new BenchClient(ensemble.addresses().get(i), (int) PATIENCE.toMillis())) {
                    assertEquals(NODES + 1, client.countChildren("/"), "flushed before the power went");
                }
            }
        }
    }

    private static void write(InetSocketAddress server) throws Exception {
        try (BenchClient client = new BenchClient(server, (int) PATIENCE.toMillis())) {
            client.putAll("/n", NODES, new byte[DATA_BYTES]);
        }
    }
}

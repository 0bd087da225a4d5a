package org.lockstep.compat.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.bench.client.BenchClient;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.clients.InProcessServer;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;

/**
 * Under {@code no-sync}, one member of a view of two is frozen and the other loses its unsynced writes. The ensemble
 * continues from the standby's copy.
 */
@Tag("slow")
class StandbyPowerLossTest {
    private static final int ZNODES = 1000;
    private static final int PATIENCE_MILLIS = (int) ServerProcess.PATIENCE.toMillis();

    @TempDir
    Path directory;

    /** With a short copy, the member has to fetch the standby's state first. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void writesThatTheStandbyAcknowledgedSurvive(boolean hasShortCopy) throws Exception {
        Path bootId = Files.writeString(directory.resolve("boot-id"), "-Dlockstep.bootId=before");
        try (EnsembleProcesses ensemble =
                new EnsembleProcesses(3, directory, options -> configure(options, bootId, hasShortCopy))) {
            ensemble.start();
            Await.logged(ensemble.server(2), "is standby from view");
            for (int i = 0; i < ZNODES; i += 100) {
                String stem = "/n" + i + "-";
                withClient(ensemble, 2, client -> {
                    client.putAll(stem, 100, new byte[hasShortCopy ? 10_000 : 10]);
                    return 0;
                });
                Thread.sleep(hasShortCopy ? 100 : 0); // lets the standby checkpoint and shorten its copy
            }

            ensemble.server(0).freeze();
            ensemble.server(1).freeze();
            ensemble.server(0).kill();
            Files.writeString(bootId, "-Dlockstep.bootId=after");
            ensemble.server(0).start();

            assertEquals(ZNODES + 1, countChildren(ensemble, 0), ensemble.server(0)::logTail);
            ensemble.server(1).thaw();
            for (int server = 1; server < 3; server++) {
                assertEquals(ZNODES + 1, countChildren(ensemble, server));
            }
        }
    }

    private static void configure(ServerOptions options, Path bootId, boolean hasShortCopy) {
        options.set("forceSync", "no")
                .set("maxUnsyncedMillis", "60000")
                .set("maxUnsyncedBytes", "64m")
                .set("restartGrace", "2000")
                .set("checkpointMillis", "3600000")
                .set("checkpointBytes", "1g");
        if (options.serverId() == 1) {
            options.jvmFlag("@" + bootId);
        } else if (options.serverId() == 3) {
            InProcessServer.embed(options).set("standby", "true");
            if (hasShortCopy) {
                options.set("logKeptBytes", "1m").set("checkpointMillis", "100");
            }
        }
    }

    private static int countChildren(EnsembleProcesses ensemble, int server) throws Exception {
        return withClient(ensemble, server, client -> client.countChildren("/"));
    }

    private interface Call {
        int run(BenchClient client) throws IOException;
    }

    /** Retries, because a server drops its clients when it learns of the cut, or lags as a standby. */
    private static int withClient(EnsembleProcesses ensemble, int server, Call call) throws Exception {
        long deadline = System.nanoTime() + ServerProcess.PATIENCE.toNanos();
        while (true) {
            try (BenchClient client = new BenchClient(ensemble.addresses().get(server), PATIENCE_MILLIS)) {
                return call.run(client);
            } catch (IOException e) {
                assertTrue(System.nanoTime() < deadline, ensemble.server(server)::logTail);
                Thread.sleep(100);
            }
        }
    }
}

package org.lockstep.compat.consistency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.lockstep.compat.servers.ServerProcess.PATIENCE;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.clients.InProcessServer;
import org.lockstep.compat.consistency.Operation.Status;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.EnsembleProcesses.Kind;
import org.lockstep.compat.servers.EnsembleProcesses.Place;
import org.lockstep.compat.servers.ServerOptions;

/**
 * kill -9 of all three servers at once, under load, and all started again: under no policy may an acknowledged write be missing,
 * and the ensemble takes writes again soon. The time counts from the start of the processes; after the last kill the servers
 * are embedded. {@code -Dconsistency.kills=N} makes it longer; {@code -Dcompat.server=apache} runs it on Apache ZooKeeper,
 * whose time is only shown.
 */
@Tag("slow")
class TotalKillTest {
    private static final Kind KIND = Kind.fromSystemProperty();
    private static final int KILLS = Integer.getInteger("consistency.kills", 2);
    private static final long SEED = Long.getLong("consistency.seed", 1);
    private static final int LOAD_MILLIS = 2000;
    private static final int SESSION_TIMEOUT_MILLIS = 8000;

    @TempDir
    Path directory;

    @Test
    void durableLosesNothing() throws Exception {
        killAll("durable");
    }

    @Test
    void noSyncLosesNothing() throws Exception {
        killAll("no-sync");
    }

    @Test
    void writeBarrierLosesNothing() throws Exception {
        assumeTrue(KIND == Kind.LOCKSTEP, "Apache ZooKeeper has no such policy");
        killAll("write-barrier");
    }

    private static void settings(ServerOptions options, String policy) {
        options.tickTimeMillis(500).set("initLimit", "20").set("syncLimit", "4").heapMegabytes(128);
        options.jvmFlag("-XX:+UseSerialGC").jvmFlag("-XX:TieredStopAtLevel=1");
        if (KIND == Kind.LOCKSTEP) {
            options.set("fsyncPolicy", policy);
        } else if (!policy.equals("durable")) {
            options.set("forceSync", "no");
        }
    }

    private void killAll(String policy) throws Exception {
        try (EnsembleProcesses ensemble =
                new EnsembleProcesses(KIND, 3, Place.LOOPBACK, directory, options -> settings(options, policy))) {
            ensemble.start();
            try (ConsistencyRun run = new ConsistencyRun(ensemble.addresses(), SEED)) {
                run.start();
                for (int kill = 0; kill < KILLS; kill++) {
                    long acknowledged = run.history().count(Status.OK);
                    Thread.sleep(LOAD_MILLIS);
                    Await.until("load before the kill", PATIENCE, () -> run.history().count(Status.OK) != acknowledged);
                    ensemble.killAll();
                    if (kill == KILLS - 1) {
                        InProcessServer.embedAll(ensemble);
                    }
                    Duration serving = restart(ensemble, run.history());
                    System.out.println(policy + ", kill " + kill + ": writes after " + serving.toMillis() + " ms");
                    ensemble.awaitServing(PATIENCE);
                    run.awaitProgress();
                }
                run.stop();
                assertEquals(List.of(), run.judge(KIND == Kind.LOCKSTEP), ensemble::logTails);
            }
        }
    }

    /** Starts all servers and returns how long it took until a write was acknowledged. */
    private static Duration restart(EnsembleProcesses ensemble, History history) throws Exception {
        long begin = System.nanoTime();
        ensemble.launch();
        try (RawNodeClient client = new RawNodeClient(ensemble.addresses(), 0, SESSION_TIMEOUT_MILLIS)) {
            Operation write;
            do {
                String value = "serving" + System.nanoTime();
                assertTrue(System.nanoTime() - begin < PATIENCE.toNanos(), ensemble::logTails);
                write = history.ask(client, ConsistencyRun.OBSERVER, Part.create(RegisterWorker.LOG + "/" + value, value));
            } while (write.status() != Status.OK);
            Duration serving = Duration.ofNanos(System.nanoTime() - begin);
            client.closeSession();
            return serving;
        }
    }
}

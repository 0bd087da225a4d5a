package org.lockstep.compat.consistency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.bench.load.Bench;
import org.lockstep.bench.load.BenchOptions;
import org.lockstep.bench.load.BenchResult;
import org.lockstep.bench.load.Op;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.clients.CountingClient;
import org.lockstep.compat.clients.InProcessServer;
import org.lockstep.compat.consistency.Operation.Status;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.EnsembleProcesses.Kind;
import org.lockstep.compat.servers.EnsembleProcesses.Place;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;

/**
 * A server that has lost its disk gets everything from the others while clients go on. What they see is judged as ever; and those
 * who write at the other servers keep their connections. The benchmark's row
 * {@code rejoin} measures their latency. {@code consistency.znodes} there are before (50 000); {@code -Dcompat.server=apache} runs
 * it on Apache ZooKeeper.
 */
@Tag("slow")
class RejoinTest {
    private static final Kind KIND = Kind.fromSystemProperty();
    private static final int ZNODES = Integer.getInteger("consistency.znodes", 50_000);
    private static final long SEED = Long.getLong("consistency.seed", 1);
    private static final int WIPED = 1;
    private static final int LOAD_SECONDS_MAX = 600;

    @TempDir
    Path directory;

    private static void settings(ServerOptions options) {
        options.tickTimeMillis(500).set("initLimit", "120").set("syncLimit", "4").heapMegabytes(256);
        options.jvmFlag("-XX:+UseSerialGC").jvmFlag("-XX:TieredStopAtLevel=1");
        if (options.serverId() != WIPED + 1) {
            InProcessServer.embed(options);
        }
        if (KIND == Kind.LOCKSTEP) {
            // On a busy machine a server may say nothing for seconds; the one that dies is known to be dead at once.
            options.set("fsyncPolicy", "no-sync").set("failureTimeout", "10000").set("slowTimeout", "30000");
        } else {
            options.set("forceSync", "no");
        }
    }

    @Test
    void aWipedServerGetsEverythingWhileWritesGoOn() throws Exception {
        try (EnsembleProcesses ensemble = new EnsembleProcesses(KIND, 3, Place.LOOPBACK, directory, RejoinTest::settings)) {
            ensemble.start();
            load(ensemble);
            try (ConsistencyRun run = new ConsistencyRun(ensemble.addresses(), SEED)) {
                run.start();
                run.awaitProgress();
                try (CountingClient first = new CountingClient(ensemble.server(0).port(), "/first");
                        CountingClient third = new CountingClient(ensemble.server(2).port(), "/third")) {
                    ServerProcess wiped = ensemble.server(WIPED);
                    wiped.kill();
                    wiped.wipe();
                    if (KIND == Kind.LOCKSTEP) {
                        Await.view(ensemble.server(0), "1,3");
                    }
                    InProcessServer.embedAll(ensemble);
                    wiped.start();
                    if (KIND == Kind.LOCKSTEP) {
                        first.finishAndCompareWith(wiped);
                        third.finishAndCompareWith(wiped);
                    }
                }
                run.awaitProgress();
                run.stop();
                assertEquals(List.of(), run.judge(KIND == Kind.LOCKSTEP), ensemble::logTails);
                assertTrue(run.history().count(Status.OK) > 0, "no load");
            }
            for (int server = 0; server < ensemble.size(); server++) {
                String count = ensemble.server(server).mntr().get("zk_znode_count");
                assertTrue(Long.parseLong(count) > ZNODES, "server " + server + " has " + count + " znodes");
            }
        }
    }

    private static void load(EnsembleProcesses ensemble) throws IOException {
        BenchResult loaded = Bench.run(BenchOptions.of(ensemble.addresses(), Op.CREATE).withTimes(LOAD_SECONDS_MAX, 0)
                .withCount(ZNODES).withQuiet(true), System.out);
        assertEquals(ZNODES, loaded.requests() - loaded.errors());
    }
}

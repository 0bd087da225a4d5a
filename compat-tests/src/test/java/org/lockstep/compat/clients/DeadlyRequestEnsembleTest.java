package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;

/** A request that needs more memory than servers have: three servers make the same of it, whichever of them can bear it. */
@Tag("slow")
@Tag("release")
class DeadlyRequestEnsembleTest {
    private static final int SMALL_MEGABYTES = 100;
    private static final int REQUEST_BYTES = 12 << 20;
    private static final int LARGE_MEGABYTES = 1000;
    private static final Duration PATIENCE = Duration.ofSeconds(240);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private EnsembleProcesses prepare(int largeCount) throws IOException {
        return new EnsembleProcesses(3, directory, options -> set(options, largeCount));
    }

    private static void set(ServerOptions options, int largeCount) {
        options.heapMegabytes(options.serverId() <= largeCount ? LARGE_MEGABYTES : SMALL_MEGABYTES)
                .jvmFlag("-XX:+ExitOnOutOfMemoryError").jvmFlag("-XX:+UseSerialGC").jvmFlag("-XX:TieredStopAtLevel=1")
                .jvmFlag("-XX:MaxDirectMemorySize=256m") // it must be applying that fails, and not sending
                .set("failureTimeout", "10000").withoutDemotions() // a server that crashes twice must return to the view
                .set("jute.maxbuffer", Integer.toString(REQUEST_BYTES + 1024));
    }

    @Test
    void whatNoServerCanBearIsLeftOutByAll() throws Exception {
        try (EnsembleProcesses ensemble = prepare(0)) {
            outlive(ensemble, ensemble.server(0));
            RawClient.create(ensemble.server(1), "/after", new byte[0]);
            for (int i = 0; i < ensemble.size(); i++) {
                ServerProcess server = ensemble.server(i);
                // In so small a heap, even holding the request can fail. That server then copies a state without it.
                assertTrue(server.log().contains("is skipped: multi that begins with /0 of session 0x")
                        || server.log().contains("Now using the state copied"), server::logTail);
                assertEquals(3, childrenOfRoot(server), "/zookeeper, /before, /after");
            }
        }
    }

    @Test
    void whoCannotBearWhatTheOthersAppliedCopiesTheirState() throws Exception {
        try (EnsembleProcesses ensemble = prepare(2)) {
            outlive(ensemble, ensemble.server(2));
            RawClient.create(ensemble.server(2), "/after", new byte[0]);
            int children = childrenOfRoot(ensemble.server(0));
            assertTrue(children > 1000, "applied: " + children);
            assertEquals(children, childrenOfRoot(ensemble.server(1)));
            assertEquals(children, childrenOfRoot(ensemble.server(2)));
        }
    }

    /** As whatever starts servers again that have died. */
    private static void superviseUntilAllServe(EnsembleProcesses ensemble) throws Exception {
        long end = System.nanoTime() + PATIENCE.toNanos();
        while (!IntStream.range(0, ensemble.size()).allMatch(i -> ensemble.server(i).isServing())) {
            assertTrue(System.nanoTime() < end, ensemble::logTails);
            ensemble.launch();
            Thread.sleep(200);
        }
    }

    /** Sends the request, which {@code victim} cannot bear. */
    private static void outlive(EnsembleProcesses ensemble, ServerProcess victim) throws Exception {
        ensemble.start();
        ServerProcess first = ensemble.server(0);
        RawClient.create(first, "/before", new byte[0]);
        try (RawClient client = new RawClient(first)) {
            client.handshake(10_000);
            client.write(RawClient.framed(DeadlyRequestRestartTest.multi(REQUEST_BYTES)));
            victim.awaitExit(PATIENCE);
        }
        superviseUntilAllServe(ensemble);
    }

    private static int childrenOfRoot(ServerProcess server) throws Exception {
        ZooKeeper zk = new ZooKeeper(server.connectString(), ServerExtension.SESSION_TIMEOUT_MILLIS, event -> {});
        assertNotNull(zk.exists("/before", false));
        int children = zk.exists("/", false).getNumChildren();
        zk.close();
        return children;
    }
}

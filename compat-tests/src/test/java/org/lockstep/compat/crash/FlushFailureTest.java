package org.lockstep.compat.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.compat.servers.ServerProcess.PATIENCE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.clients.InProcessServer;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.fsync.FsyncPolicy;

/**
 * A medium that fails stops the server: it says so in one line, acknowledges nothing more, and has everything when it starts
 * again.
 */
@Tag("slow")
class FlushFailureTest {
    private static final int CLIENTS = 4;
    private static final int REPLIES_BEFORE_FAULT = 200;
    private static final int NO_END = 1_000_000;

    @TempDir Path scratch;
    private Path data;
    private Path arm;
    private Path trace;

    /** 5 is EIO, 28 is ENOSPC, 122 is EDQUOT, which the reported free space does not foretell; see iotrace.c for the rest. */
    @ParameterizedTest
    @CsvSource({
        "durable, flush:5:3", "durable, dsync:5:2", "durable, write:28:4+",
        "durable, write:122:4+",
        "no-sync, flush:5:2", "write-barrier, flush:5:3", "write-barrier, write:28:20+",
        "durable, flush:5:2:.table", "no-sync, write:5:2:state.manifest", "durable, flush:28:2:state.manifest",
    })
    void aFailedFlushOrWriteStopsTheServer(String policy, String fault) throws Exception {
        Workload workload = new Workload(CLIENTS, 1, new WorkloadClient.Options(8, 200, true));
        ServerOptions options = options(policy);
        options.environment(new NativeShim.Options(data).fail(fault, arm).environment());
        try (LockstepProcess server = new LockstepProcess(options)) {
            runUntilItStops(server, workload);
            assertTrue(!fault.contains(":122:") || server.errors().getLast().contains("disk quota"), server::logTail);
            InProcessServer.embed(options);
            server.start();
            workload.connect(server.port());
            AckCheck.check(server.port(), workload, 0, 0);
        }
    }

    /** The log would be next to exceed the quota, so writes are refused without waiting for memory to fill. */
    @Test
    void aCheckpointOverAQuotaIsTriedAgain() throws Exception {
        ServerOptions options = options(FsyncPolicy.DURABLE.key());
        options.environment(new NativeShim.Options(data).fail("write:122:1+:state.", arm).environment());
        try (LockstepProcess server = new LockstepProcess(options)) {
            ZooKeeper client = new ZooKeeper(server.start().connectString(), 30_000, _ -> {});
            Files.createFile(arm);
            client.create("/before", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            Await.until(server, () -> server.word("srvr").matches("(?s).*Disk: nearly full.*Out of: disk quota.*"));
            assertThrows(KeeperException.SystemErrorException.class, () -> client.setData("/before", new byte[1], -1));
            assertNotNull(client.exists("/before", false));

            Files.delete(arm);
            Await.until(server, () -> !server.word("srvr").contains("Disk: "));
            client.setData("/before", new byte[1], -1);
            client.close();
        }
    }

    /** The flush fails once, the process stops, then the power goes: what was acknowledged had been flushed by an earlier one. */
    @Test
    void aFailedFlushAcknowledgesNothingUnderDurable() throws Exception {
        Workload workload = new Workload(CLIENTS, 2, new WorkloadClient.Options(8, 200, false));
        ServerOptions options = options(FsyncPolicy.DURABLE.key());
        options.environment(new NativeShim.Options(data).trace(trace).fail("flush:5:10", arm).environment());
        try (LockstepProcess server = new LockstepProcess(options)) {
            runUntilItStops(server, workload);
        }
        DiskImages images = new DiskImages(IoEvent.readTrace(trace));
        assertTrue(images.events().stream().anyMatch(event -> event.type() == IoEvent.Type.FLUSH && event.failed()));
        for (Loss.Kind kind : List.of(Loss.Kind.DROP_ALL, Loss.Kind.RANDOM, Loss.Kind.RANDOM_TORN)) {
            Path image = Files.createDirectory(scratch.resolve(kind.name()));
            images.write(images.end() + 1, new Loss(kind, 1), image);
            ServerOptions afterwards = options(FsyncPolicy.DURABLE.key()).set("dataDir", image.toString())
                    .jvmFlag("-Dlockstep.bootId=after-power-loss");
            try (LockstepProcess server = new LockstepProcess(InProcessServer.embed(afterwards))) {
                server.start();
                AckCheck.check(server.port(), workload, 0, 0);
            }
        }
    }

    private ServerOptions options(String policy) throws IOException {
        data = Files.createDirectories(scratch.resolve("data"));
        arm = scratch.resolve("armed");
        trace = scratch.resolve("trace");
        ServerOptions options = new ServerOptions(scratch);
        Recording.config(FsyncPolicy.ofKey(policy)).forEach(options::set);
        Recording.shortLived(options);
        return options;
    }

    private void runUntilItStops(LockstepProcess server, Workload workload) throws Exception {
        server.start();
        workload.start(server.port());
        CompletableFuture<Integer> load = CompletableFuture.supplyAsync(() -> {
            try {
                return workload.run(NO_END);
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
        });
        workload.awaitReplies(REPLIES_BEFORE_FAULT);
        Files.createFile(arm);
        assertNotEquals(0, server.awaitExit(PATIENCE), server::logTail);
        assertEquals(CLIENTS, load.get());
        oneLineTellsWhy(server);
    }

    static void oneLineTellsWhy(LockstepProcess server) throws IOException {
        oneLineTellsWhy(server.logFile());
    }

    static void oneLineTellsWhy(Path log) throws IOException {
        List<String> errors = Files.readAllLines(log).stream().filter(line -> line.contains("ERROR"))
                .filter(line -> !line.contains("has run out of")).toList(); // a checkpoint may fail before the log does
        assertEquals(1, errors.size(), () -> "one line must say why it stopped: " + errors);
        assertTrue(errors.get(0).contains("lockstep-3"), "the line names the place: " + errors.get(0));
    }
}

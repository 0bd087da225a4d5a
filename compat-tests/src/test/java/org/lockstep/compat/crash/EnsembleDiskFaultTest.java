package org.lockstep.compat.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.compat.clients.InProcessServer;
import org.lockstep.compat.clients.RawClient;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

/** The disk of one server of three fails while clients write at all of them: it stops, the others go on, and it comes back. */
@Tag("slow")
class EnsembleDiskFaultTest {
    private static final int VICTIM = 1;
    private static final int WRITES = 200;
    private static final Duration PATIENCE = Duration.ofSeconds(120);

    @TempDir
    Path scratch;

    /** 5 is EIO, 28 is ENOSPC; see iotrace.c for the rest. */
    @ParameterizedTest
    @ValueSource(strings = {"flush:5:3", "write:28:4+"})
    void aFailingDiskStopsItsServerOnly(String fault) throws Exception {
        Path arm = scratch.resolve("armed");
        try (EnsembleProcesses servers = new EnsembleProcesses(3, scratch, each -> {
                    KilledEnsemble.configure(each.patient().withoutDemotions(), FsyncPolicy.DURABLE); // the victim must fail as a member
            if (each.serverId() != VICTIM + 1) {
                InProcessServer.embed(each);
            }
                })) {
            Path data = Files.createDirectories(servers.server(VICTIM).dataDir());
            servers.options().get(VICTIM).environment(new NativeShim.Options(data).fail(fault, arm).environment());
            servers.start();
            AtomicInteger count = new AtomicInteger();
            AtomicInteger enough = new AtomicInteger(Integer.MAX_VALUE);
            List<CompletableFuture<Map<String, Long>>> clients = new ArrayList<>();
            for (int i = 0; i < servers.size(); i++) {
                int port = servers.server(i).port();
                String stem = WorkloadClient.ROOT + "/" + i + "-";
                clients.add(CompletableFuture.supplyAsync(() -> KilledEnsemble.create(port, stem, count, enough::get)));
            }
            awaitMore(count, clients);
            Files.createFile(arm);
            assertNotEquals(0, servers.server(VICTIM).awaitExit(PATIENCE));
            FlushFailureTest.oneLineTellsWhy(servers.server(VICTIM).logFile());
            awaitMore(count, clients);
            enough.set(0);
            Map<String, Long> acknowledged = new TreeMap<>();
            for (CompletableFuture<Map<String, Long>> client : clients) {
                acknowledged.putAll(client.get());
            }
            InProcessServer.embedAll(servers);
            servers.server(VICTIM).start(PATIENCE);
            for (int i = 0; i < servers.size(); i++) {
                check(servers.server(i).port(), acknowledged);
            }
        }
    }

    private static void awaitMore(AtomicInteger count, List<CompletableFuture<Map<String, Long>>> clients) throws Exception {
        int wanted = count.get() + WRITES;
        while (count.get() < wanted) {
            assertTrue(clients.stream().anyMatch(client -> !client.isDone()), "all clients were lost");
            Thread.sleep(5);
        }
    }

    private static void check(int port, Map<String, Long> acknowledged) throws Exception {
        try (RawClient client = RawClient.withSession(port, 20_000)) {
            assertEquals(0, client.call(OpCode.SYNC, new JuteWriter().writeString("/")).error());
            Map<String, NodeView> tree = NodeView.readTree(client);
            acknowledged.forEach((path, zxid) -> {
                assertNotNull(tree.get(path), () -> "lost: " + path);
                assertEquals(zxid, tree.get(path).czxid());
            });
        }
    }
}

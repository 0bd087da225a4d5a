package org.lockstep.compat.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.bench.client.BenchClient;
import org.lockstep.compat.clients.InProcessServer;
import org.lockstep.compat.clients.RawClient;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Perms;

/**
 * Servers, some of which have a disk that is slow, or hangs, while the file {@code slow} exists. The others go on, and
 * no heap is filled by what waits for a disk.
 */
@Tag("slow")
class SlowDiskTest {
    private static final int SLOW = 2;
    private static final int HANGS_MICROS = 1_000_000_000;
    private static final int SLOW_MICROS = 1_500_000;
    private static final int HARD_DISK_MICROS = 5000;
    private static final int SESSION_TIMEOUT_MILLIS = 30_000;
    private static final int WRITERS = 4;
    private static final int LARGE_BYTES = 100_000;
    private static final int LARGE_WRITES = 500;
    private static final int SMALL_BYTES = 1000;
    private static final int PIPELINED = 64;
    private static final Duration BACK_MAX = Duration.ofSeconds(170);

    @TempDir Path scratch;
    private volatile boolean stopping;

    private Path slow() {
        return scratch.resolve("slow");
    }

    private EnsembleProcesses ensemble(String policy, int heapMegabytes, int delayMicros, IntPredicate isSlow) throws IOException {
        return new EnsembleProcesses(3, scratch, options -> {
            Recording.shortLived(options);
            options.set("fsyncPolicy", policy).set("slowTimeout", "2000").heapMegabytes(heapMegabytes);
            options.set("failureTimeout", "6000").set("heartbeatMillis", "125");
            if (isSlow.test(options.serverId() - 1)) {
                slowDown(options, delayMicros);
            }
        });
    }

    private void slowDown(ServerOptions options, int delayMicros) {
        try {
            Path directory = Files.createDirectories(scratch.resolve("server-" + options.serverId()));
            options.environment(new NativeShim.Options(directory).delayFlush(delayMicros, slow()).environment());
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void call(RawClient client, int opcode, JuteWriter body) throws IOException {
        assertEquals(0, client.call(opcode, body).error());
    }

    private static JuteWriter create(String path, int bytes) {
        return new JuteWriter().writeString(path).writeBuffer(new byte[bytes]).writeInt(1).writeInt(Perms.ALL).writeString("world")
                .writeString("anyone").writeInt(0);
    }

    /** Writes go on without its flushes; a sync waits for them until the server is left out. */
    @Test
    void syncsGoOnWithoutADiskThatHangs() throws Exception {
        try (EnsembleProcesses ensemble = ensemble("write-barrier", 128, HANGS_MICROS, server -> server == SLOW)) {
            ensemble.options().subList(0, SLOW).forEach(InProcessServer::embed);
            ensemble.start();
            try (RawClient client = RawClient.withSession(ensemble.server(0).port(), SESSION_TIMEOUT_MILLIS)) {
                call(client, OpCode.SYNC, new JuteWriter().writeString("/"));
                Files.createFile(slow());
                for (int i = 0; i < 3; i++) {
                    call(client, OpCode.CREATE, create("/n" + i, 0));
                    call(client, OpCode.SYNC, new JuteWriter().writeString("/"));
                }
            }
            Files.delete(slow());
            ensemble.awaitServing(BACK_MAX);
        }
    }

    /** Nobody can stand in for it: it answers no write meanwhile, and says why. */
    @Test
    void aServerAloneSaysThatItsDiskHangs() throws Exception {
        ServerOptions options = new ServerOptions(scratch).heapMegabytes(128).set("fsync.warningthresholdms", "100");
        try (ServerProcess server = new LockstepProcess(options)) {
            options.environment(new NativeShim.Options(Files.createDirectories(server.dataDir())).delayFlush(HANGS_MICROS, slow())
                    .environment());
            try (RawClient client = RawClient.withSession(server.start().port(), SESSION_TIMEOUT_MILLIS)) {
                call(client, OpCode.CREATE, create("/before", 0));
                long logBytes = Files.size(server.logFile());
                Files.createFile(slow());
                CompletableFuture<Void> write = CompletableFuture.runAsync(() -> createOne(client, "/meanwhile"));
                long end = System.nanoTime() + BACK_MAX.toNanos();
                while (Files.readString(server.logFile()).indexOf("fsync of the log has not finished", (int) logBytes) < 0) {
                    assertTrue(System.nanoTime() < end && !write.isDone(), server.logTail());
                    Thread.sleep(20);
                }
                assertFalse(write.isDone());
                Files.delete(slow());
                write.join();
            }
            server.kill();
            InProcessServer.embed(options);
            try (BenchClient client = new BenchClient(new InetSocketAddress(server.host(), server.start().port()),
                    SESSION_TIMEOUT_MILLIS)) {
                assertEquals(3, client.countChildren("/"));
            }
        }
    }

    private static void createOne(RawClient client, String path) {
        try {
            call(client, OpCode.CREATE, create(path, 0));
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /** More is written than a heap holds, and nothing of it waits there for a disk; neither does it at the next start. */
    @Tag("release")
    @Test
    void aSlowDiskFillsNoHeap() throws Exception {
        try (EnsembleProcesses ensemble = ensemble("no-sync", 128, SLOW_MICROS, server -> server == SLOW)) {
            ensemble.options().forEach(ServerOptions::withoutDemotions); // the slow server must stay a member
            ensemble.start();
            Files.createFile(slow());
            List<CompletableFuture<Void>> writers = new ArrayList<>();
            for (int i = 0; i < WRITERS; i++) {
                String stem = "/w" + i + "-";
                writers.add(CompletableFuture.runAsync(() -> writeLarge(ensemble.server(0).port(), stem)));
            }
            writers.forEach(CompletableFuture::join);
            ensemble.killAll();
            Files.delete(slow());
            ensemble.start();
            String log = Files.readString(ensemble.server(SLOW).logFile());
            assertFalse(log.contains("OutOfMemoryError"), log);
        }
    }

    private static void writeLarge(int port, String stem) {
        try (RawClient client = RawClient.withSession(port, SESSION_TIMEOUT_MILLIS)) {
            for (int i = 0; i < LARGE_WRITES; i++) {
                call(client, OpCode.CREATE, create(stem + i, LARGE_BYTES));
            }
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Its disk must take what it has missed and what goes on, and no queue of small commits keeps it out. */
    @Tag("release")
    @Test
    void aServerGetsBackInUnderLoadOnSlowDisks() throws Exception {
        try (EnsembleProcesses ensemble = ensemble("durable", 128, HARD_DISK_MICROS, server -> true)) {
            ensemble.start();
            Files.createFile(slow());
            List<CompletableFuture<Void>> writers = new ArrayList<>();
            for (int i = 0; i < WRITERS; i++) {
                int port = ensemble.server(i % SLOW).port();
                String stem = "/w" + i + "-";
                writers.add(CompletableFuture.runAsync(() -> writeOn(port, stem)));
            }
            ensemble.server(SLOW).kill();
            ensemble.server(SLOW).start(BACK_MAX);
            stopping = true;
            writers.forEach(CompletableFuture::join);
        }
    }

    private void writeOn(int port, String stem) {
        try (RawClient client = RawClient.withSession(port, SESSION_TIMEOUT_MILLIS)) {
            for (int i = 0; !stopping; i++) {
                client.gather(OpCode.CREATE, create(stem + i, SMALL_BYTES));
                client.flush();
                if (i >= PIPELINED) {
                    assertEquals(0, client.receive().error());
                }
            }
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }
}

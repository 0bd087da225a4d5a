package org.lockstep.compat.crash;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.lockstep.compat.clients.RawClient;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.wire.Acl;
import org.lockstep.wire.Id;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Perms;

/**
 * What real servers leave behind that were killed by SIGKILL under load, all at once: their data directories, those of an
 * earlier kill, and what clients at all of them had been told is done. Made once, for many damages of copies of it.
 *
 * @param directory holds {@code now/N}, {@code older/N} for each server's id N, and {@code acknowledged}
 */
record KilledEnsemble(Path directory, int size, FsyncPolicy policy) {
    private static final Duration PATIENCE = Duration.ofSeconds(120);
    private static final String PARENT = WorkloadClient.ROOT;
    private static final int DEPTH = 8;
    private static final int SESSION_MILLIS = 20_000;

    /**
     * Lets servers run, twice, and kills them.
     *
     * @param writes how many acknowledged writes each run waits for
     * @param rests whether the kill comes when nothing has been written for so long that the state on the medium has it all
     */
    static KilledEnsemble make(Path directory, int size, FsyncPolicy policy, int writes, boolean rests) throws Exception {
        KilledEnsemble made = new KilledEnsemble(Files.createDirectories(directory), size, policy);
        Map<String, Long> acknowledged = new TreeMap<>();
        try (EnsembleProcesses servers = new EnsembleProcesses(size, Files.createDirectories(directory.resolve("servers")),
                options -> configure(options.patient(), policy))) {
            for (String run : List.of("older", "now")) {
                servers.launch();
                servers.awaitServing(PATIENCE);
                made.load(servers, run, writes, rests && run.equals("now"), acknowledged);
                for (int i = 0; i < size; i++) {
                    copy(servers.server(i).dataDir(), directory.resolve(run).resolve(String.valueOf(i + 1)));
                }
            }
        }
        List<String> lines = acknowledged.entrySet().stream().map(each -> each.getKey() + " " + each.getValue()).toList();
        Files.write(directory.resolve("acknowledged"), lines);
        return made;
    }

    /** Short checkpoints, a small heap, a quick start. */
    static void configure(ServerOptions options, FsyncPolicy policy) {
        options.heapMegabytes(128).tickTimeMillis(500).set("fsyncPolicy", policy.key()).set("checkpointMillis", "300");
        Recording.shortLived(options);
    }

    private void load(EnsembleProcesses servers, String run, int writes, boolean rests, Map<String, Long> acknowledged)
            throws Exception {
        AtomicInteger count = new AtomicInteger();
        List<CompletableFuture<Map<String, Long>>> clients = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            int port = servers.server(i).port();
            String stem = PARENT + "/" + run + "-" + (i + 1) + "-";
            clients.add(CompletableFuture.supplyAsync(() -> create(port, stem, count, () -> rests ? writes : Integer.MAX_VALUE)));
        }
        while (count.get() < writes && clients.stream().noneMatch(CompletableFuture::isDone)) {
            Thread.sleep(5);
        }
        if (rests) {
            CompletableFuture.allOf(clients.toArray(new CompletableFuture<?>[0])).join();
            awaitRest(servers);
        }
        servers.killAll();
        for (CompletableFuture<Map<String, Long>> client : clients) {
            acknowledged.putAll(client.get());
        }
        if (count.get() < writes) {
            throw new IOException("only " + count + " writes were acknowledged: " + servers.logTails());
        }
    }

    /** Waits until no server's manifest has changed for several checkpoints. */
    private static void awaitRest(EnsembleProcesses servers) throws Exception {
        long stood = 0;
        List<Object> before = List.of();
        while (stood < 10) {
            Thread.sleep(200);
            List<Object> now = new ArrayList<>();
            for (int i = 0; i < servers.size(); i++) {
                now.add(Files.getLastModifiedTime(servers.server(i).dataDir().resolve("lockstep-3/state.manifest")));
            }
            stood = now.equals(before) ? stood + 1 : 0;
            before = now;
        }
    }

    /** Creates nodes until {@code count} has reached {@code enough} or the connection breaks; returns zxids by path. */
    static Map<String, Long> create(int port, String stem, AtomicInteger count, IntSupplier enough) {
        Map<String, Long> done = new TreeMap<>();
        Deque<String> underWay = new ArrayDeque<>();
        try (RawClient client = RawClient.withSession(port, SESSION_MILLIS)) {
            client.call(OpCode.CREATE, body(PARENT));
            for (int i = 0; count.get() < enough.getAsInt() || !underWay.isEmpty(); i++) {
                if (count.get() < enough.getAsInt()) {
                    underWay.add(stem + i);
                    client.gather(OpCode.CREATE, body(stem + i));
                    client.flush();
                }
                if (underWay.size() >= DEPTH || count.get() >= enough.getAsInt()) {
                    RawClient.Reply reply = client.receive();
                    if (reply.error() != 0) {
                        throw new IllegalStateException("create " + underWay.peek() + ": " + reply.error());
                    }
                    done.put(underWay.poll(), reply.zxid());
                    count.incrementAndGet();
                }
            }
        } catch (IOException killed) {
            return done;
        }
        return done;
    }

    /** A node whose data is its path. */
    static JuteWriter body(String path) {
        return new JuteWriter().writeString(path).writeBuffer(path.getBytes(UTF_8))
                .writeAcls(List.of(new Acl(Perms.ALL, new Id("world", "anyone")))).writeInt(0);
    }

    /** By path the zxid of each create that was acknowledged. */
    Map<String, Long> acknowledged() throws IOException {
        Map<String, Long> all = new TreeMap<>();
        for (String line : Files.readAllLines(directory.resolve("acknowledged"))) {
            all.put(line.substring(0, line.indexOf(' ')), Long.parseLong(line.substring(line.indexOf(' ') + 1)));
        }
        return all;
    }

    Path now(int id) {
        return directory.resolve("now").resolve(String.valueOf(id));
    }

    Path older(int id) {
        return directory.resolve("older").resolve(String.valueOf(id));
    }

    /** Copies a directory, keeping times. */
    static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> all = Files.walk(from)) {
            for (Path each : all.sorted().toList()) {
                Path target = to.resolve(from.relativize(each).toString());
                if (Files.isDirectory(each)) {
                    Files.createDirectories(target);
                } else if (Files.isRegularFile(each)) { // a killed server leaves a socket behind
                    copyFile(each, target);
                    DiskImages.passForTheOriginal(target);
                }
            }
        }
    }

    private static void copyFile(Path from, Path to) throws IOException {
        try (var in = FileChannel.open(from);
                var out = FileChannel.open(to, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            for (long at = 0; at < in.size();) {
                at += in.transferTo(at, in.size() - at, out);
            }
        }
        Files.setLastModifiedTime(to, Files.getLastModifiedTime(from));
    }
}

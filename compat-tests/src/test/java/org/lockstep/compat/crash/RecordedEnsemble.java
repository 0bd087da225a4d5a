package org.lockstep.compat.crash;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.lockstep.compat.clients.RawClient;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.wire.Acl;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.Id;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Perms;

/**
 * Real servers of one ensemble under load, until all are killed. Every write and flush of each is recorded, so that what a power
 * cut at any moment leaves of their disks can be made from it; and when clients were told of which node.
 */
final class RecordedEnsemble {
    static final int SIZE = 3;
    /** With an {@link Operator}, one more client for each server creates nodes below this path. */
    static final String LOCKS = WorkloadClient.ROOT + "/locks";
    private static final Duration PATIENCE = Duration.ofSeconds(120);
    private static final long RECONNECT_NANOS = 20_000_000;
    private static final int SESSION_MILLIS = 20_000;
    private static final int DEPTH = 8;
    private static final int KNOWN_AT_FIRST = 50;
    private static final int HANGS_MICROS = 1_000_000_000;

    /** What happens to one of the servers meanwhile. */
    enum Trouble {
        /** Its process dies between two calls, maybe while it starts, and another one goes on. */
        DIES,
        FROZEN,
        /** Its disk does not end a flush any more. */
        DISK_HANGS,
        NONE
    }

    /** What an operator does to the servers while they are under load. */
    interface Operator {
        void configure(ServerOptions options);

        /** The servers are killed when this returns. */
        void operate(EnsembleProcesses servers) throws Exception;
    }

    private final Path directory;
    private final Random random;
    private final Trouble trouble;
    private final Map<String, Long> before;
    private final Map<String, Known> known = new ConcurrentHashMap<>();
    private final String[] newest = new String[SIZE];
    private final List<ServerOptions> options = new ArrayList<>();
    private volatile boolean over;
    private Operator operator;

    /** A node's zxid, and when a client was told. */
    private record Known(long zxid, long nanos) {}

    private RecordedEnsemble(Path directory, long seed, Trouble trouble, Map<String, Long> before) {
        this.directory = directory;
        this.random = new Random(seed * 7919);
        this.trouble = trouble;
        this.before = before;
    }

    /**
     * Lets the servers run for a few seconds.
     *
     * @param base what their disks hold at first, in folders 1, 2, ...; null for blank ones
     * @param before what clients knew of that: zxids by path
     */
    static RecordedEnsemble make(Path directory, long seed, Trouble trouble, Path base, Map<String, Long> before)
            throws Exception {
        return new RecordedEnsemble(Files.createDirectories(directory), seed, trouble, before).record(base, seed);
    }

    /** Lets blank servers run for as long as {@code operator} works on them. */
    static RecordedEnsemble make(Path directory, long seed, Operator operator) throws Exception {
        RecordedEnsemble made = new RecordedEnsemble(Files.createDirectories(directory), seed, Trouble.NONE, Map.of());
        made.operator = operator;
        return made.record(null, seed);
    }

    private RecordedEnsemble record(Path base, long seed) throws Exception {
        try (EnsembleProcesses servers = new EnsembleProcesses(SIZE, directory, each -> configure(each, seed))) {
            run(servers, base, seed);
        } finally {
            over = true;
        }
        return this;
    }

    private void configure(ServerOptions each, long seed) {
        KilledEnsemble.configure(each, FsyncPolicy.DURABLE);
        each.jvmFlag("-Dlockstep.bootId=recorded-" + seed);
        if (operator != null) {
            operator.configure(each);
        }
        options.add(each);
    }

    private Path trace(int id) {
        return directory.resolve("trace-" + id);
    }

    private Path base(int id) {
        return directory.resolve("base-" + id);
    }

    private void run(EnsembleProcesses servers, Path base, long seed) throws Exception {
        Path arm = directory.resolve("armed");
        int victim = random.nextInt(SIZE);
        for (int i = 0; i < SIZE; i++) {
            prepare(servers.server(i), i + 1, base);
            options.get(i).environment(shim(servers.server(i), i + 1, i == victim ? arm : null).environment());
        }
        boolean atStart = trouble == Trouble.DIES && base != null && random.nextBoolean();
        if (atStart) {
            Files.createFile(arm);
        }
        servers.launch();
        ExecutorService clients = Executors.newCachedThreadPool();
        for (int i = 0; i < SIZE; i++) {
            int own = i;
            int port = servers.server(i).port();
            clients.execute(() -> stayConnected(port, client -> write(client, own, seed)));
            clients.execute(() -> stayConnected(port, this::look));
            if (operator != null) {
                clients.execute(() -> stayConnected(port, this::writeLocks));
            }
        }
        awaitFirst(servers);
        if (!atStart) {
            Files.createFile(arm);
        }
        if (operator != null) {
            operator.operate(servers);
        } else {
            makeTrouble(servers.server(victim), victim + 1);
            Thread.sleep(500 + random.nextInt(1500));
        }
        servers.killAll();
        over = true;
        clients.shutdown();
        clients.awaitTermination(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    private void prepare(ServerProcess server, int id, Path base) throws IOException {
        Path data = Files.createDirectories(server.dataDir());
        if (base != null) {
            KilledEnsemble.copy(base.resolve(String.valueOf(id)), data);
            KilledEnsemble.copy(base.resolve(String.valueOf(id)), base(id));
        }
        Files.writeString(Files.createDirectories(base(id)).resolve("myid"), String.valueOf(id));
    }

    /** @param arm of the one that gets into trouble; null for the others, whose disks are not equally fast */
    private NativeShim.Options shim(ServerProcess server, int id, Path arm) throws IOException {
        NativeShim.Options shim = new NativeShim.Options(server.dataDir()).trace(trace(id));
        if (arm != null && trouble == Trouble.DIES) {
            return shim.killAfter(1 + random.nextInt(300), arm);
        }
        return arm != null && trouble == Trouble.DISK_HANGS ? shim.delayFlush(HANGS_MICROS, arm)
                : shim.delayFlush(random.nextInt(random.nextInt(3) == 0 ? 20_000 : 2000));
    }

    private void awaitFirst(EnsembleProcesses servers) throws Exception {
        long begin = System.nanoTime();
        while (known.size() < KNOWN_AT_FIRST) {
            if (System.nanoTime() - begin > PATIENCE.toNanos()) {
                throw new IOException("nobody serves: " + servers.logTails());
            }
            Thread.sleep(5);
        }
    }

    private void makeTrouble(ServerProcess victim, int id) throws Exception {
        Thread.sleep(1000 + random.nextInt(1000));
        if (trouble == Trouble.FROZEN) {
            victim.freeze();
            Thread.sleep(500 + random.nextInt(2000));
            victim.thaw();
        } else if (trouble == Trouble.DIES && !victim.isAlive()) {
            options.get(id - 1).environment(new NativeShim.Options(victim.dataDir()).trace(trace(id)).environment());
            victim.launch();
        }
    }

    private interface Work {
        void goOn(RawClient client) throws IOException, InterruptedException;
    }

    private void stayConnected(int port, Work work) {
        while (!over) {
            try (RawClient client = RawClient.withSession(port, SESSION_MILLIS)) {
                work.goOn(client);
            } catch (IOException | InterruptedException e) {
                LockSupport.parkNanos(RECONNECT_NANOS); // killed, or out of the view: it comes back, or all is over
            }
        }
    }

    private void write(RawClient client, int own, long seed) throws IOException, InterruptedException {
        String stem = WorkloadClient.ROOT + "/" + seed + "-" + client.sessionId() + "-";
        client.call(OpCode.CREATE, KilledEnsemble.body(WorkloadClient.ROOT));
        Deque<String> underWay = new ArrayDeque<>();
        for (int i = 0; !over; i++) {
            underWay.add(stem + i);
            client.gather(OpCode.CREATE, body(stem + i, i % 8 == 0 ? i * 31 % 9000 : 0));
            client.flush();
            newest[own] = stem + i;
            if (underWay.size() >= DEPTH) {
                RawClient.Reply reply = client.receive();
                if (reply.error() != 0) {
                    throw new IOException("create: " + reply.error());
                }
                known.putIfAbsent(underWay.poll(), new Known(reply.zxid(), reply.receivedNanos()));
            }
            Thread.sleep(operator != null ? 3 : i % 4 == 0 ? 1 : 0);
        }
    }

    /** Rarely, so that most other writes are not fsynced for a while. */
    private void writeLocks(RawClient client) throws IOException, InterruptedException {
        for (int i = 0; !over; i++) {
            String path = i == 0 ? LOCKS : LOCKS + "/" + client.sessionId() + "-" + i;
            RawClient.Reply reply = client.call(OpCode.CREATE, body(path, 0));
            if (reply.error() == 0) {
                known.put(path, new Known(reply.zxid(), reply.receivedNanos()));
            } else if (reply.error() == ErrorCode.NO_NODE) {
                i = -1; // no writer has created the root yet
            }
            Thread.sleep(150);
        }
    }

    /** Who sees a node was told of it, too, whether its writer was or not. */
    private void look(RawClient client) throws IOException, InterruptedException {
        for (int i = 0; !over; i++) {
            Thread.sleep(1);
            String path = newest[i % SIZE];
            if (path != null) {
                RawClient.Reply reply = client.call(OpCode.EXISTS, new JuteWriter().writeString(path).writeBoolean(false));
                if (reply.error() == 0) {
                    known.putIfAbsent(path, new Known(czxid(reply), reply.receivedNanos()));
                }
            }
        }
    }

    private static long czxid(RawClient.Reply exists) throws IOException {
        try {
            return exists.body().readLong();
        } catch (MalformedRecordException e) {
            throw new IOException(e);
        }
    }

    /** A node whose data begins with its path. */
    private static JuteWriter body(String path, int more) {
        byte[] data = Arrays.copyOf(path.getBytes(UTF_8), path.length() + more);
        return new JuteWriter().writeString(path).writeBuffer(data)
                .writeAcls(List.of(new Acl(Perms.ALL, new Id("world", "anyone")))).writeInt(0);
    }

    /** The disk of server {@code id}. */
    DiskImages disk(int id) throws IOException {
        return new DiskImages(Prelude.of(base(id), IoEvent.readTrace(trace(id))));
    }

    /** What clients had been told of by then: zxids by path. */
    Map<String, Long> knownAt(long nanos) {
        Map<String, Long> told = new HashMap<>(before);
        known.forEach((path, what) -> {
            if (what.nanos() < nanos) {
                told.put(path, what.zxid());
            }
        });
        return told;
    }

    /** When a client was first told of this node. */
    long timeOf(String path) {
        return known.get(path).nanos();
    }

    /** When clients were told of a node, in order. */
    long[] times() {
        return known.values().stream().mapToLong(Known::nanos).sorted().toArray();
    }
}

package org.lockstep.compat.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.SyncRequest;
import org.lockstep.compat.admin.ScriptRunner;
import org.lockstep.compat.admin.ScriptRunner.Run;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.clients.InProcessServer;
import org.lockstep.compat.clients.RawClient;
import org.lockstep.compat.servers.Command;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.EnsembleProcesses.Kind;
import org.lockstep.compat.servers.EnsembleProcesses.Place;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.directory.DirectoryReplacement;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

/** Server processes whose disks an operator copies and restores. Servers are named by their ids, from 1. */
final class CopiedEnsemble implements AutoCloseable {
    static final int SESSION_MILLIS = 600_000;
    static final String COPY = ".copy";

    private static final Duration RESTART_LIMIT = Duration.ofSeconds(30);
    private static final int BATCH_ZNODES = 20;
    private static final int ZNODE_BYTES = 10_000;

    private final Kind kind;
    private final int voters;
    private final Path directory;
    private final EnsembleProcesses processes;

    /** What a disconnected client remembers. */
    record Client(long sessionId, byte[] password, long lastZxid) {}

    CopiedEnsemble(Kind kind, int voters, int observers, Path directory, Consumer<ServerOptions> settings)
            throws IOException {
        this.kind = kind;
        this.voters = voters;
        this.directory = directory;
        processes = new EnsembleProcesses(kind, voters + observers, observers, Place.LOOPBACK, directory, each -> {
            each.heapMegabytes(128).set("maxSessionTimeout", Integer.toString(SESSION_MILLIS));
            // A batch outgrows the kept log, so older copies need a state transfer, as they would after hours.
            settings.accept(each.set("logKeptBytes", "64k"));
        });
        reboot(all());
    }

    static void separateLog(ServerOptions options) {
        options.set("dataLogDir", options.config().getProperty("dataDir") + "-log");
    }

    int[] all() {
        return IntStream.rangeClosed(1, processes.size()).toArray();
    }

    ServerProcess server(int id) {
        return processes.server(id - 1);
    }

    ServerOptions options(int id) {
        return processes.options().get(id - 1);
    }

    /** Returns once these servers listen, whether or not they serve. */
    void launch(int... ids) throws Exception {
        for (int id : ids) {
            server(id).launch();
        }
        for (int id : ids) {
            retry(id, () -> server(id).word("ruok"));
        }
    }

    /** Starts these servers, and waits for all that run. The time limit leaves out the start of the JVMs. */
    void start(int... ids) throws Exception {
        launch(ids);
        long deadlineNanos = System.nanoTime() + RESTART_LIMIT.toNanos();
        for (int id : running()) {
            server(id).awaitServing(Duration.ofNanos(deadlineNanos - System.nanoTime()));
        }
        if (kind == Kind.LOCKSTEP) {
            awaitFullView();
        }
    }

    private void awaitFullView() throws Exception {
        int[] members = IntStream.of(running()).filter(id -> id <= voters).toArray();
        for (int id : members) {
            Await.view(
                    server(id),
                    IntStream.of(members).mapToObj(Integer::toString).collect(Collectors.joining(",")));
        }
    }

    int[] running() {
        return IntStream.of(all()).filter(id -> server(id).isAlive()).toArray();
    }

    void stop(int... ids) throws IOException {
        for (int id : ids) {
            server(id).stop();
        }
    }

    /** Freezes them first, so that none sees another die and begins a view. */
    void kill(int... ids) throws IOException {
        for (int id : ids) {
            server(id).freeze();
        }
        IntStream.of(ids).forEach(id -> server(id).kill());
    }

    /** From their next start the servers run in this JVM. They can then be neither killed nor rebooted one by one. */
    void embed(int... ids) {
        IntStream.of(ids).forEach(id -> InProcessServer.embed(options(id)));
    }

    void reboot(int... ids) {
        UUID bootId = UUID.randomUUID();
        for (int id : ids) {
            options(id).jvmFlags().removeIf(flag -> flag.startsWith("-Dlockstep.bootId="));
            options(id).jvmFlag("-Dlockstep.bootId=" + bootId);
        }
    }

    /** Its dataDir, and its dataLogDir if it has one. */
    List<Path> volumes(int id) {
        String log = options(id).config().getProperty("dataLogDir");
        return log == null ? List.of(server(id).dataDir()) : List.of(server(id).dataDir(), Path.of(log));
    }

    void copy(int... ids) throws IOException {
        copyAs(COPY, ids);
    }

    /** Copies each volume to a sibling whose name ends with {@code suffix}. */
    void copyAs(String suffix, int... ids) throws IOException {
        for (int id : ids) {
            for (Path volume : volumes(id)) {
                Command.runSlow("cp", "-a", "--sparse=always", volume.toString(), volume + suffix);
            }
        }
    }

    /** SIGSTOP stands in for an atomic snapshot. */
    void snapshot(int... ids) throws IOException {
        for (int id : ids) {
            server(id).freeze();
            copy(id);
            server(id).thaw();
        }
    }

    /** Stops, copies and starts each server in turn. The batch {@code beforeN} precedes the copy of server N. */
    void copyInTurn(int... ids) throws Exception {
        for (int id : ids) {
            write(id, "before" + id);
            stop(id);
            copy(id);
            start(id);
        }
    }

    void wipe(int... ids) throws IOException {
        for (int id : ids) {
            for (Path volume : volumes(id)) {
                DirectoryReplacement.deleteTree(volume);
            }
        }
    }

    /** Gives stopped servers their copies back, on machines that have rebooted. */
    void restore(int... ids) throws IOException {
        putBack(COPY, ids);
        reboot(ids);
    }

    /** Gives stopped servers the copies that {@link #copyAs} made, without a reboot. */
    void putBack(String suffix, int... ids) throws IOException {
        wipe(ids);
        for (int id : ids) {
            for (Path volume : volumes(id)) {
                Command.runSlow("cp", "-a", volume + suffix, volume.toString());
            }
        }
    }

    static List<Path> otherHistories(Path volume) throws IOException {
        try (Stream<Path> files = Files.list(volume)) {
            return files.filter(file -> file.getFileName().toString().startsWith("other-history-"))
                    .toList();
        }
    }

    /** Checks that these servers, and no others, have moved their data aside once. ZooKeeper keeps nothing. */
    void assertMovedAside(Integer... ids) throws IOException {
        for (int id : all()) {
            int expected = kind == Kind.LOCKSTEP && List.of(ids).contains(id) ? 1 : 0;
            for (Path volume : volumes(id)) {
                assertEquals(
                        expected,
                        otherHistories(volume).size(),
                        volume + "\n" + server(id).logTail());
            }
        }
    }

    /** Creates a batch of znodes through this server. */
    void write(int id, String batch) throws Exception {
        retry(id, () -> {
            try (RawClient client = RawClient.withSession(server(id).port(), SESSION_MILLIS)) {
                for (String name : znodes(batch)) {
                    int error = client.call(OpCode.CREATE, createRequest("/" + name))
                            .error();
                    assertTrue(error == ErrorCode.OK || error == ErrorCode.NODE_EXISTS, "error " + error);
                }
                return batch;
            }
        });
    }

    static JuteWriter createRequest(String path) {
        JuteWriter request = new JuteWriter().writeString(path).writeBuffer(new byte[ZNODE_BYTES]);
        request.writeInt(1).writeInt(ZooDefs.Perms.ALL).writeString("world").writeString("anyone");
        return request.writeInt(0);
    }

    private static Set<String> znodes(String... batches) {
        return Stream.of(batches)
                .flatMap(batch -> IntStream.range(0, BATCH_ZNODES).mapToObj(i -> batch + "-" + i))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The znodes that this server shows after a sync. */
    Set<String> read(int id) throws Exception {
        return retry(id, () -> {
            try (RawClient client = RawClient.withSession(server(id).port(), SESSION_MILLIS)) {
                client.call(OpCode.SYNC, new SyncRequest("/"));
                JuteReader reply = client.call(
                                OpCode.GET_CHILDREN,
                                new JuteWriter().writeString("/").writeBoolean(false))
                        .body();
                Set<String> names = new TreeSet<>();
                for (int left = reply.readInt(); left > 0; left--) {
                    names.add(reply.readString());
                }
                names.remove("zookeeper");
                return names;
            }
        });
    }

    /** Checks the first answer that this server gives. */
    void assertHas(int id, String... batches) throws Exception {
        assertEquals(znodes(batches), read(id), "server " + id + " in " + directory);
    }

    /** Checks that every running server has exactly these batches. */
    void assertAllHave(String... batches) throws Exception {
        for (int id : running()) {
            assertHas(id, batches);
        }
    }

    /** Checks that all running servers have the same znodes, and these batches among them. */
    void assertAllInclude(String... batches) throws Exception {
        Set<String> first = read(running()[0]);
        assertTrue(first.containsAll(znodes(batches)), first::toString);
        for (int id : running()) {
            assertEquals(first, read(id), "server " + id + " in " + directory);
        }
    }

    /** Opens a session, reads and disconnects. */
    Client newClient(int id) throws Exception {
        return readAgain(id, new Client(0, new byte[16], 0));
    }

    /** Reconnects, sees the newest zxid and disconnects. */
    Client readAgain(int id, Client client) throws Exception {
        return retry(id, () -> {
            try (RawClient raw =
                    RawClient.withSession(server(id).port(), SESSION_MILLIS, client.sessionId(), client.password())) {
                long zxid = raw.call(OpCode.EXISTS, new ExistsRequest("/", false));
                return new Client(raw.sessionId(), raw.password(), zxid);
            }
        });
    }

    /** Reconnects, and returns whether the server says that the session has expired. */
    boolean isExpired(int id, Client client) throws Exception {
        return retry(id, () -> {
            try (RawClient raw = new RawClient(server(id))) {
                return raw.handshake(client.lastZxid(), SESSION_MILLIS, client.sessionId(), client.password())
                                .getTimeOut()
                        <= 0;
            }
        });
    }

    /** A server closes connections while it starts or rejoins. */
    private <T> T retry(int id, Callable<T> request) throws Exception {
        AtomicReference<T> result = new AtomicReference<>();
        Await.until(server(id), () -> {
            try {
                result.set(request.call());
                return true;
            } catch (IOException disconnected) {
                return false;
            }
        });
        return result.get();
    }

    Run status() throws Exception {
        return new ScriptRunner(directory, "lockstep").run("status", "--server", processes.connectString());
    }

    Run zkServer(int id, String command, String... arguments) throws Exception {
        List<String> line = new ArrayList<>(List.of(arguments));
        line.add(server(id).logFile().resolveSibling("zoo.cfg").toString());
        return new ScriptRunner(directory, "zkServer.sh")
                .jvmFlags(options(id).jvmFlags().toArray(String[]::new))
                .run(command, line.toArray(String[]::new));
    }

    /** The steps of docs/tasks/recovery.md. */
    void recoverFrom(int survivor) throws Exception {
        stop(running());
        Run report = zkServer(survivor, "recover", "--yes");
        assertEquals(0, report.code(), report::toString);
        String ensembleId = report.out().replaceFirst("(?s).*--join (\\S+).*", "$1");
        for (int id : all()) {
            if (id != survivor && Files.exists(server(id).dataDir())) {
                Run joined = zkServer(id, "recover", "--yes", "--join", ensembleId);
                assertEquals(0, joined.code(), joined::toString);
            }
        }
        launch(survivor);
        start(IntStream.of(all()).filter(id -> id != survivor).toArray());
    }

    /** The same for a stopped ensemble, but the survivor is the only listed server, and a voter, for this one start. */
    void recoverAlone(int survivor) throws Exception {
        Path zooCfg = server(survivor).logFile().resolveSibling("zoo.cfg");
        String key = "server." + survivor;
        Properties before = options(survivor).config();
        IntStream.of(all()).forEach(id -> options(survivor).unset("server." + id));
        options(survivor)
                .set(key, before.getProperty(key).replace(":observer", ""))
                .set("standaloneEnabled", "false");
        try {
            try (Writer out = Files.newBufferedWriter(zooCfg)) {
                options(survivor).config().store(out, null);
            }
            Run report = zkServer(survivor, "recover", "--yes");
            assertEquals(0, report.code(), report::toString);
            start(survivor);
        } finally {
            options(survivor).unset("standaloneEnabled");
            for (int id : all()) {
                options(survivor).set("server." + id, before.getProperty("server." + id));
            }
        }
    }

    @Override
    public void close() {
        processes.close();
    }
}

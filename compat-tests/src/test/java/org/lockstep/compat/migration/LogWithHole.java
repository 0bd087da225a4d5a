package org.lockstep.compat.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.clients.RawClient;
import org.lockstep.compat.clients.RawClient.Reply;
import org.lockstep.compat.servers.EnsembleProcesses.Kind;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.OpCode;

/**
 * Makes a disk snapshot whose log has a hole. Servers 1 and 2 are the members, server 3 is a standby, and any others
 * are observers. After {@link #OLD}, the log has {@link #FIRST} from server 1, and ends with {@link #SECOND} from
 * server 2. Both writes are acknowledged, and every server has applied them.
 *
 * <p>The snapshot of server 1 has neither write. That of server 2 has only the second, so its log ends at the same slot
 * as the standby's state.
 */
final class LogWithHole implements AutoCloseable {
    static final String OLD = "before-the-snapshots";
    static final String FIRST = "sent-by-server-1";
    static final String SECOND = "sent-by-server-2";

    private static final String PROXY_HOST = "127.0.0.2";
    private static final String APPENDED_SLOTS = "zk_sum_log_commit_slots";

    /** The view must outlast the pause of its link, and nobody may add a slot by changing its feeder. */
    private static final Map<String, String> PATIENT =
            Map.of("failureTimeout", "20000", "slowTimeout", "60000", "lagTimeout", "off");

    private final PausableLink link = new PausableLink();
    private final CopiedEnsemble ensemble;
    private final Path directory;

    LogWithHole(int observers, Path directory) throws IOException {
        this.directory = directory;
        ensemble = new CopiedEnsemble(Kind.LOCKSTEP, 3, observers, directory, each -> PATIENT.forEach(each::set));
    }

    CopiedEnsemble ensemble() {
        return ensemble;
    }

    /**
     * Takes the snapshots, and kills these servers right after the second write. The others run on. From its next
     * start, each server has the default timeouts and no proxy, and none is pinned to standby.
     */
    void snapshotAndKill(int... ids) throws Exception {
        startWithProxies();
        // The clients stay connected until the kill, because a disconnection could add a slot.
        try (RawClient first = connect(1);
                RawClient second = connect(2)) {
            // Whoever has sent the last slot is ordered last when both send at once.
            assertEquals(
                    ErrorCode.OK,
                    second.call(OpCode.CREATE, CopiedEnsemble.createRequest("/" + OLD))
                            .error());
            awaitAppliedEverywhere(lastZxid(2));
            ensemble.snapshot(1);
            writeAtOnce(first, second);
            ensemble.kill(ids);
        }
        assertSnapshot(1, List.of(OLD), List.of(FIRST, SECOND));
        assertSnapshot(2, List.of(OLD, SECOND), List.of(FIRST));
        for (int id : ensemble.all()) {
            ensemble.options(id).unset("standby");
            PATIENT.keySet().forEach(ensemble.options(id)::unset);
            writeHostsFile(id, 0);
        }
    }

    /** All servers need the same list, so it has names, and each member resolves the other's name to a proxy. */
    private void startWithProxies() throws Exception {
        for (int id : ensemble.all()) {
            ServerOptions options = ensemble.options(id);
            for (int peer : ensemble.all()) {
                String line = options.config().getProperty("server." + peer);
                options.set("server." + peer, line.replace(ServerProcess.HOST, hostName(peer)));
            }
            int otherMember = id <= 2 ? 3 - id : 0;
            options.jvmFlag("-Djdk.net.hosts.file=" + writeHostsFile(id, otherMember));
            if (otherMember != 0) {
                int port = Integer.parseInt(
                        options.config().getProperty("server." + id).split(":")[1]);
                link.forward(new InetSocketAddress(PROXY_HOST, port), new InetSocketAddress(ServerProcess.HOST, port));
            }
        }
        ensemble.options(3).set("standby", "true");
        ensemble.launch(ensemble.all());
        for (int id : ensemble.all()) {
            Await.view(ensemble.server(id), "1,2");
            ensemble.server(id).awaitServing(ServerProcess.PATIENCE);
        }
    }

    private static String hostName(int id) {
        return "server" + id + ".test";
    }

    /** @param proxiedId the server that {@code id} reaches through a proxy, or 0 */
    private Path writeHostsFile(int id, int proxiedId) throws IOException {
        Stream<String> servers = IntStream.of(ensemble.all())
                .mapToObj(peer -> (peer == proxiedId ? PROXY_HOST : ServerProcess.HOST) + " " + hostName(peer));
        return Files.write(
                directory.resolve("hosts-" + id),
                Stream.concat(Stream.of(ServerProcess.HOST + " localhost"), servers)
                        .toList());
    }

    private RawClient connect(int id) throws IOException {
        return RawClient.withSession(ensemble.server(id).port(), CopiedEnsemble.SESSION_MILLIS);
    }

    private void writeAtOnce(RawClient first, RawClient second) throws Exception {
        long slotsBefore = metric(2, APPENDED_SLOTS);
        link.pause();
        createUntilAppended(1, first, FIRST);
        createUntilAppended(2, second, SECOND);
        ensemble.snapshot(2);
        link.resume();

        Reply firstReply = first.receive();
        Reply secondReply = second.receive();
        assertEquals(List.of(ErrorCode.OK, ErrorCode.OK), List.of(firstReply.error(), secondReply.error()));
        assertTrue(firstReply.zxid() < secondReply.zxid(), "the missing write must be ordered first");
        awaitAppliedEverywhere(secondReply.zxid());
        for (int id : ensemble.all()) {
            if (id > 2) {
                Await.until(ensemble.server(id), () -> metric(id, "zk_memory_changes_bytes") == 0); // checkpointed
            }
        }
        assertEquals(2, metric(2, APPENDED_SLOTS) - slotsBefore, "a third slot would show that the snapshot is old");
    }

    private void createUntilAppended(int id, RawClient client, String name) throws Exception {
        long before = metric(id, APPENDED_SLOTS);
        client.gather(OpCode.CREATE, CopiedEnsemble.createRequest("/" + name));
        client.flush();
        Await.until(ensemble.server(id), () -> metric(id, APPENDED_SLOTS) > before);
    }

    /** Polls srvr, because a client's read outside the view would add a slot. */
    private void awaitAppliedEverywhere(long zxid) throws Exception {
        for (int id : ensemble.all()) {
            Await.until(ensemble.server(id), () -> lastZxid(id) >= zxid);
        }
    }

    private long lastZxid(int id) throws IOException {
        return Long.decode(ensemble.server(id).word("srvr").replaceFirst("(?s).*Zxid: (\\S+).*", "$1"));
    }

    private long metric(int id, String name) throws IOException {
        return Release.metric(ensemble.server(id), name);
    }

    private void assertSnapshot(int id, List<String> present, List<String> absent) throws IOException {
        Path snapshot = Path.of(ensemble.server(id).dataDir() + CopiedEnsemble.COPY);
        for (String name : present) {
            assertTrue(mentions(snapshot, name), snapshot + " lacks " + name);
        }
        for (String name : absent) {
            assertFalse(mentions(snapshot, name), snapshot + " has " + name);
        }
    }

    private static boolean mentions(Path directory, String name) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(name)) {
                    return true;
                }
            }
        }
        return false;
    }

    @Override
    public void close() throws IOException {
        ensemble.close();
        link.close();
    }
}

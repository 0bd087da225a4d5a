package org.lockstep.compat.crash;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.lockstep.compat.servers.ServerProcess.PATIENCE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.lockstep.compat.clients.InProcessServer;
import org.lockstep.compat.clients.RawClient;
import org.lockstep.directory.DirectoryReplacement;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.server.LockstepServer;
import org.lockstep.server.StartException;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.door.FreePorts;

/**
 * Starts all servers of an ensemble in this JVM, on what is in their data directories, and checks that every one of them serves
 * everything that was acknowledged, and that they agree. Ends them, and deletes the directories. For one round after the other.
 */
final class RestartedEnsemble {
    private static final long PATIENCE_NANOS = Long.getLong("damage.patienceSeconds", PATIENCE.toSeconds()) * 1_000_000_000;
    private static final int SESSION_MILLIS = 20_000;

    private final int size;
    private final FsyncPolicy policy;
    private final Path scratch;
    private final int[] ports;
    private final LockstepServer[] servers;
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final Map<Integer, Map<String, String>> settings = new HashMap<>();
    private boolean lostAnEnd;

    RestartedEnsemble(int size, FsyncPolicy policy, Path scratch) {
        this.size = size;
        this.policy = policy;
        this.scratch = scratch;
        this.servers = new LockstepServer[size + 1];
        this.ports = new int[2 * size + 2];
        for (int i = 2; i < ports.length; i++) {
            ports[i] = FreePorts.next();
        }
    }

    /** Where server {@code id} is to find its data. */
    Path dataDir(int id) {
        return scratch.resolve("server-" + id);
    }

    /** Whether what was lost in the last round was the newest of what was acknowledged, and nothing else. */
    boolean lostAnEnd() {
        return lostAnEnd;
    }

    /** What is wrong, or null. {@code acknowledged}: zxids by path. */
    String check(Map<String, Long> acknowledged) throws Exception {
        failures.clear();
        try {
            List<Integer> all = IntStream.rangeClosed(1, size).boxed().toList();
            start(all);
            String wrong = awaitView(all);
            for (int id = 1; id <= size && wrong == null; id++) {
                wrong = check(id, acknowledged);
            }
            return wrong == null ? awaitEqualStates() : wrong;
        } catch (StartException e) {
            return e.getMessage();
        } finally {
            endRound();
        }
    }

    /** More keys for the configuration of server {@code id}. */
    void configure(int id, Map<String, String> keys) {
        settings.put(id, keys);
    }

    /** Starts all servers but {@code late}, and that one once they serve. Returns the paths on which all of them agree. */
    Set<String> pathsAfterRestart(int late) throws Exception {
        failures.clear();
        try {
            List<Integer> early = IntStream.rangeClosed(1, size).filter(id -> id != late).boxed().toList();
            start(early);
            assertNull(awaitView(early));
            start(List.of(late));
            assertNull(awaitView(IntStream.rangeClosed(1, size).boxed().toList()));
            try (RawClient client = RawClient.withSession(ports[2 * early.get(0)], SESSION_MILLIS)) {
                Set<String> paths = NodeView.readTree(client).keySet();
                assertNull(awaitEqualStates());
                return paths;
            }
        } finally {
            endRound();
        }
    }

    private void endRound() throws IOException {
        for (int id = 1; id <= size; id++) {
            if (servers[id] != null) {
                servers[id].close();
                servers[id] = null;
            }
            DirectoryReplacement.deleteTree(dataDir(id));
        }
    }

    private void start(List<Integer> ids) throws Exception {
        ExecutorService starters = Executors.newFixedThreadPool(size);
        try {
            List<Future<LockstepServer>> starting = new ArrayList<>();
            for (int id : ids) {
                starting.add(starters.submit(() -> servers[id] = start(id)));
            }
            for (Future<LockstepServer> each : starting) {
                each.get();
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof StartException refused ? refused : e;
        } finally {
            starters.shutdown();
            starters.awaitTermination(1, TimeUnit.MINUTES);
        }
    }

    private LockstepServer start(int id) throws Exception {
        Files.createDirectories(dataDir(id));
        Files.writeString(dataDir(id).resolve("myid"), id + "\n");
        Map<String, String> config = new HashMap<>();
        config.put("clientPort", String.valueOf(ports[2 * id]));
        config.put("tickTime", "500");
        config.put("initLimit", "10");
        config.put("syncLimit", "5");
        config.put("fsyncPolicy", policy.key());
        config.putAll(settings.getOrDefault(id, Map.of()));
        for (int peer = 1; peer <= size && size > 1; peer++) {
            config.put("server." + peer, "127.0.0.1:" + ports[2 * peer + 1] + ":1");
        }
        return LockstepServer.start(InProcessServer.config(dataDir(id), config),
                (what, cause) -> failures.add("server " + id + " ended: " + what + ": " + cause));
    }

    /** Waits for a view of these servers, as long as there is something new. */
    private String awaitView(List<Integer> ids) throws InterruptedException {
        long lastNews = System.nanoTime();
        long known = -1;
        while (true) {
            if (!failures.isEmpty()) {
                return failures.toString();
            }
            StringBuilder where = new StringBuilder();
            int serving = 0;
            long applied = 0;
            for (int id : ids) {
                try {
                    serving += servers[id].memberIds().size() == ids.size() ? 1 : 0;
                    applied += servers[id].nodeCount();
                    where.append(" server ").append(id).append(" in view ").append(servers[id].viewId()).append(" of ")
                            .append(servers[id].memberIds()).append(", began anew ").append(servers[id].startOverCount());
                } catch (RuntimeException e) {
                    where.append(" server ").append(id).append(" starts over"); // its event loop is just being replaced
                }
            }
            if (serving == ids.size()) {
                return null;
            }
            long now = serving * 1_000_000L + applied;
            if (now > known) {
                known = now;
                lastNews = System.nanoTime();
            }
            if (System.nanoTime() - lastNews > PATIENCE_NANOS) {
                return "no view of all:" + where;
            }
            Thread.sleep(10);
        }
    }

    private String check(int id, Map<String, Long> acknowledged) throws InterruptedException {
        try (RawClient client = RawClient.withSession(ports[2 * id], SESSION_MILLIS)) {
            client.call(OpCode.SYNC, new JuteWriter().writeString("/"));
            Map<String, NodeView> tree = NodeView.readTree(client);
            List<String> lost = new ArrayList<>();
            long lastKept = 0;
            long firstLost = Long.MAX_VALUE;
            for (Map.Entry<String, Long> each : acknowledged.entrySet()) {
                NodeView node = tree.get(each.getKey());
                if (node == null || node.czxid() != each.getValue() || !node.data().startsWith(each.getKey())) {
                    lost.add(each.getKey());
                    firstLost = Math.min(firstLost, each.getValue());
                } else {
                    lastKept = Math.max(lastKept, each.getValue());
                }
            }
            lostAnEnd = lastKept < firstLost;
            if (!lost.isEmpty()) {
                return "server " + id + " has lost " + lost.size() + " of " + acknowledged.size() + ": "
                        + lost.subList(0, Math.min(3, lost.size()));
            }
            int error = client.call(OpCode.CREATE, KilledEnsemble.body("/after-" + id)).error();
            return error == 0 ? null : "server " + id + " answers a create with " + error;
        } catch (IOException e) {
            // A server reports damage only once it has seen that nobody is overwriting its files.
            long startNanos = System.nanoTime();
            while (size == 1 && failures.isEmpty() && System.nanoTime() - startNanos < PATIENCE_NANOS) {
                Thread.sleep(10);
            }
            return "server " + id + " does not serve: " + e + " " + failures;
        }
    }

    private String awaitEqualStates() throws InterruptedException {
        long deadline = System.nanoTime() + PATIENCE_NANOS;
        while (true) {
            long different = IntStream.rangeClosed(1, size)
                    .mapToObj(id -> List.of(servers[id].lastZxid(), servers[id].digest())).distinct().count();
            if (different == 1) {
                return null;
            }
            if (System.nanoTime() > deadline) {
                return "the servers' states differ";
            }
            Thread.sleep(10);
        }
    }
}

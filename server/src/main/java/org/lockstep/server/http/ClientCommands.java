package org.lockstep.server.http;

import static org.lockstep.server.http.Command.Need.ADMINISTRATOR;
import static org.lockstep.server.http.Command.Need.SERVING;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.lockstep.frontend.stats.ConnectionFacts;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.wire.door.ConnectionStats;

/** The commands that tell of clients: connections, sessions, watches. Fields and their order are ZooKeeper's. */
final class ClientCommands {
    /** Lines of an answer that names every watch or ephemeral; it is gathered on the main event loop, in the heap. */
    private static final int ENTRIES_MAX = 100_000;

    static final List<Command> ALL = List.of(
            command(SERVING, server -> connections(server, true), "connections", "cons"),
            command(ADMINISTRATOR, server -> {
                server.resetConnectionStats();
                return Map.of();
            }, "connection_stat_reset", "crst"),
            new Command(List.of("shed_connections", "shed"), Command.Need.ALL_PERMISSIONS, new ShedConnectionsCommand()),
            new Command(List.of("dump"), SERVING, ClientCommands::dump),
            new Command(List.of("watches", "wchc"), SERVING, (facts, query) -> watches(facts, query, "session_id_to_watched_paths", false)),
            new Command(List.of("watches_by_path", "wchp"), SERVING, (facts, query) -> watches(facts, query, "path_to_session_ids", true)),
            new Command(List.of("top"), SERVING, Busiest::answer),
            command(SERVING, ClientCommands::watchSummary, "watch_summary", "wchs"));

    private ClientCommands() {}

    private interface Look {
        Map<String, Object> at(ServerFacts server);
    }

    private static Command command(Command.Need needs, Look look, String... names) {
        return new Command(List.of(names), needs, (facts, query) -> facts.ask(look::at));
    }

    static Map<String, Object> connections(ServerFacts server, boolean whole) {
        List<Object> plain = new ArrayList<>(server.connectionCount());
        List<Object> secure = new ArrayList<>();
        server.forEachConnection(connection -> (connection.secure() ? secure : plain).add(connection(connection, whole)));
        Map<String, Object> data = new LinkedHashMap<>();
        data.put("connections", plain);
        data.put("secure_connections", secure);
        return data;
    }

    private static Map<String, Object> connection(ConnectionFacts connection, boolean whole) {
        ConnectionStats stats = connection.stats();
        Map<String, Object> data = new LinkedHashMap<>();
        data.put("remote_socket_address", connection.remote().getAddress().getHostAddress() + ":" + connection.remote().getPort());
        data.put("interest_ops", connection.reading() ? 1 : 0);
        data.put("outstanding_requests", stats.queuedCount);
        data.put("packets_received", stats.receivedCount);
        data.put("packets_sent", stats.sentCount);
        if (whole && connection.sessionId() != 0) {
            data.put("session_id", connection.sessionId());
            data.put("last_operation", stats.lastOperation());
            data.put("established", stats.establishedMillis);
            data.put("session_timeout", connection.timeoutMillis());
            data.put("last_cxid", stats.lastCxid);
            data.put("last_zxid", stats.lastZxid);
            data.put("last_response_time", stats.lastResponseMillis);
            data.put("last_latency", stats.lastLatencyMillis);
            data.put("min_latency", stats.minLatencyMillis == Long.MAX_VALUE ? 0 : stats.minLatencyMillis);
            data.put("avg_latency", stats.averageLatencyMillis());
            data.put("max_latency", stats.maxLatencyMillis);
        }
        return data;
    }

    private record Sessions(Map<Long, List<Long>> expiries, Map<Long, List<String>> ephemerals) {}

    private static Map<String, Object> dump(Facts facts, Query query) {
        Sessions sessions = facts.ask(ClientCommands::sessions);
        UnaryOperator<String> mask = sessions == null ? null
                : MaskedPaths.of(facts, query, sessions.ephemerals().values().stream().flatMap(List::stream).toList());
        if (mask == null) {
            return null;
        }
        sessions.ephemerals().replaceAll((id, paths) -> paths.stream().map(mask).toList());
        Map<String, Object> data = new LinkedHashMap<>();
        data.put("expiry_time_to_session_ids", sessions.expiries());
        data.put("session_id_to_ephemeral_paths", sessions.ephemerals());
        return data;
    }

    private static Sessions sessions(ServerFacts server) {
        Map<Long, List<Long>> expiries = new TreeMap<>();
        Map<Long, List<String>> ephemerals = new TreeMap<>();
        int[] left = {ENTRIES_MAX};
        server.forEachSession((id, expireAtMillis) -> {
            expiries.computeIfAbsent(expireAtMillis, at -> new ArrayList<>()).add(id);
            if (left[0] > 0) {
                List<String> paths = server.ephemeralsOf(id);
                left[0] -= paths.size();
                if (!paths.isEmpty()) {
                    ephemerals.put(id, paths);
                }
            }
        });
        return new Sessions(expiries, ephemerals);
    }

    private record Watch(String path, long session) {}

    private static Map<String, Object> watches(Facts facts, Query query, String field, boolean byPath) {
        List<Watch> watches = facts.ask(server -> {
            List<Watch> found = new ArrayList<>();
            server.forEachDataWatch((path, session) -> {
                if (found.size() < ENTRIES_MAX) {
                    found.add(new Watch(path, session));
                }
            });
            return found;
        });
        UnaryOperator<String> mask = watches == null ? null : MaskedPaths.of(facts, query, watches.stream().map(Watch::path).toList());
        if (mask == null) {
            return null;
        }
        Map<Object, List<Object>> groups = new LinkedHashMap<>();
        for (Watch watch : watches) {
            String path = mask.apply(watch.path());
            groups.computeIfAbsent(byPath ? path : watch.session(), key -> new ArrayList<>()).add(byPath ? watch.session() : path);
        }
        return Map.of(field, groups);
    }

    private static Map<String, Object> watchSummary(ServerFacts server) {
        ServerFacts.WatchCounts counts = server.dataWatchCounts();
        Map<String, Object> data = new LinkedHashMap<>();
        data.put("num_connections", counts.connections());
        data.put("num_paths", counts.paths());
        data.put("num_total_watches", counts.watches());
        return data;
    }
}

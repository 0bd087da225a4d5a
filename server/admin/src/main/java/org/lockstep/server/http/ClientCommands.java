package org.lockstep.server.http;

import static org.lockstep.server.http.Command.Need.ADMINISTRATOR;
import static org.lockstep.server.http.Command.Need.SERVING;

import io.netty.util.NetUtil;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.lockstep.frontend.stats.ConnectionFacts;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.wire.door.ConnectionStats;

/** The commands that tell of clients: connections, sessions, watches. Fields and their order are ZooKeeper's. */
final class ClientCommands {
    static final List<Command> ALL = List.of(
            Command.of(SERVING, server -> connections(server, true), "connections", "cons"),
            Command.of(ADMINISTRATOR, server -> {
                server.resetConnectionStats();
                return Map.of();
            }, "connection_stat_reset", "crst"),
            new Command(List.of("shed_connections", "shed"), Command.Need.ALL_PERMISSIONS, new ShedConnectionsCommand()),
            ListingCommand.of(PathListings::dump, "dump"),
            ListingCommand.of(PathListings::watchesBySession, "watches", "wchc"),
            ListingCommand.of(PathListings::watchesByPath, "watches_by_path", "wchp"),
            new Command(List.of("top"), SERVING, Busiest::answer),
            Command.of(SERVING, ClientCommands::watchSummary, "watch_summary", "wchs"));

    private ClientCommands() {}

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
        data.put("remote_socket_address",
                NetUtil.toSocketAddressString(connection.remote().getAddress().getHostAddress(), connection.remote().getPort()));
        data.put("interest_ops", connection.reading() ? 1 : 0);
        data.put("outstanding_requests", stats.queuedCount);
        data.put("packets_received", stats.receivedCount);
        data.put("packets_sent", stats.sentCount);
        if (whole) {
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

    private static Map<String, Object> watchSummary(ServerFacts server) {
        ServerFacts.WatchCounts counts = server.dataWatchCounts();
        Map<String, Object> data = new LinkedHashMap<>();
        data.put("num_connections", counts.connections());
        data.put("num_paths", counts.paths());
        data.put("num_total_watches", counts.watches());
        return data;
    }
}

package org.lockstep.server.http;

import static org.lockstep.server.http.Command.Need.ADMINISTRATOR;
import static org.lockstep.server.http.Command.Need.ADMISSION;
import static org.lockstep.server.http.Command.Need.NOTHING;
import static org.lockstep.server.http.Command.Need.SERVING;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.lockstep.frontend.stats.ServerStats;
import org.lockstep.server.admin.EnsembleStatus;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.Figures;
import org.lockstep.server.admin.Figures.Reading;
import org.lockstep.server.admin.MntrText;
import org.lockstep.server.admin.ProposalSizes;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.server.admin.SettingsText;
import org.lockstep.server.admin.Version;
import org.lockstep.server.config.ServerConfig;

/** The commands that tell of the server itself. Fields and their order are ZooKeeper's. */
final class ServerCommands {
    /** Client requests, server packets, sessions, warnings: ZooKeeper's default. Nothing is traced here. */
    private static final int TRACE_MASK = 306;

    private final String initialConfiguration;

    /** @param initialConfiguration the settings at the start, without secrets */
    ServerCommands(String initialConfiguration) {
        this.initialConfiguration = initialConfiguration;
    }

    List<Command> all(Supplier<Map<Integer, Long>> freeBytesOfOthers, BackupToken token) {
        RestoreCommand restore = new RestoreCommand(freeBytesOfOthers);
        return List.of(
                command(SERVING, (facts, query) -> Map.of(), "ruok"),
                command(SERVING, (facts, query) -> facts.ask(ServerCommands::configuration), "configuration", "conf", "config"),
                command(SERVING, ServerCommands::monitor, "monitor", "mntr"),
                command(SERVING, (facts, query) -> serverStats(facts, false), "server_stats", "srvr"),
                command(SERVING, (facts, query) -> serverStats(facts, true), "stats", "stat"),
                command(SERVING, ServerCommands::directories, "dirs"),
                command(ADMISSION, (facts, query) -> Map.of("initial_configuration", initialConfiguration),
                        "initial_configuration", "icfg"),
                command(SERVING, (facts, query) -> facts.ask(server -> Map.of("read_only", server.mode().equals("read-only"))),
                        "is_read_only", "isro"),
                command(SERVING, ServerCommands::lastSnapshot, "last_snapshot", "lsnp"),
                command(SERVING, (facts, query) -> Map.of("digests", List.of()), "hash"),
                command(NOTHING, (facts, query) -> new LinkedHashMap<>(SettingsText.environment()), "environment", "env", "envi"),
                command(ADMISSION, (facts, query) -> properties(), "system_properties", "sysp"),
                command(NOTHING, (facts, query) -> Map.of("tracemask", TRACE_MASK), "get_trace_mask", "gtmk"),
                command(NOTHING, (facts, query) -> setTraceMask(query), "set_trace_mask", "stmk"),
                command(ADMINISTRATOR, (facts, query) -> facts.ask(server -> {
                    server.stats().reset();
                    return Map.of();
                }), "stat_reset", "srst"),
                command(SERVING, new SnapshotCommand(restore::isRunning, token), "snapshot", "snap"),
                command(ADMINISTRATOR, restore, "restore", "rest"));
    }

    private static Command command(Command.Need needs, Command.Work work, String... names) {
        return new Command(List.of(names), needs, work);
    }

    private static Map<String, Object> configuration(ServerFacts server) {
        ServerConfig config = server.config();
        Map<String, Object> data = new LinkedHashMap<>();
        data.put("client_port", server.clientPort());
        if (config.secureClientPort() != ServerConfig.NO_PORT) {
            data.put("secure_client_port", config.secureClientPort());
        }
        data.put("data_dir", server.stateDirectory());
        data.put("data_log_dir", server.logDirectory());
        data.put("tick_time", config.tickTimeMillis());
        data.put("max_client_cnxns", config.maxClientCnxns());
        data.put("min_session_timeout", config.minSessionTimeoutMillis());
        data.put("max_session_timeout", config.maxSessionTimeoutMillis());
        data.put("server_id", server.ensemble() == null ? 0 : config.configuredServerId());
        data.put("client_port_listen_backlog", config.listenBacklog());
        return data;
    }

    private static Map<String, Object> monitor(Facts facts, Query query) {
        List<Reading> readings = facts.ask(Figures::asked);
        MetricRegistry meters = readings == null ? null : facts.ask(ServerFacts::metrics);
        ServerConfig config = meters == null ? null : facts.ask(ServerFacts::config);
        if (config == null) {
            return null;
        }
        List<Reading> all = new ArrayList<>(readings);
        all.addAll(Figures.metered(meters));
        return MntrText.lines(all, config.admin());
    }

    private static Map<String, Object> directories(Facts facts, Query query) {
        return facts.ask(server -> Map.of("datadir_size", server.stateDirectoryBytes(),
                "logdir_size", server.logDirectoryBytes()));
    }

    /** Checkpoints are what snapshots were: the state on the medium is never far behind. */
    private static Map<String, Object> lastSnapshot(Facts facts, Query query) {
        return facts.ask(server -> {
            Map<String, Object> data = new LinkedHashMap<>();
            data.put("zxid", Long.toHexString(server.lastZxid()));
            data.put("timestamp", System.currentTimeMillis() / 1000);
            return data;
        });
    }

    /** Rejects what ZooKeeper rejects. The mask stays as it is. */
    private static Map<String, Object> setTraceMask(Query query) {
        String mask = query.parameters().get("traceMask");
        try {
            Long.parseLong(mask);
            return Map.of("tracemask", TRACE_MASK);
        } catch (NumberFormatException e) {
            return Map.of("error", "setTraceMask requires long traceMask argument" + (mask == null ? "" : ", got " + mask));
        }
    }

    /** An unknown key of zoo.cfg becomes a property, and may be the second half of a password. */
    private static Map<String, Object> properties() {
        Map<String, Object> data = new TreeMap<>();
        System.getProperties().stringPropertyNames().forEach(name -> data.put(name, Secrets.isSecret(name) ? Secrets.MASK
                : System.getProperty(name)));
        data.keySet().removeAll(ServerConfig.exportedProperties());
        return data;
    }

    private static Map<String, Object> serverStats(Facts facts, boolean withConnections) {
        Map<String, Object> sizes = directories(facts, null);
        return sizes == null ? null : facts.ask(server -> {
            Map<String, Object> data = new LinkedHashMap<>();
            Map<String, Object> replies = sizes(server.stats().lastReplyBytes(), server.stats().minReplyBytes(),
                    server.stats().maxReplyBytes());
            data.put("version", Version.full());
            data.put("read_only", server.mode().equals("read-only"));
            data.put("server_stats", stats(server, sizes, replies));
            data.put("client_response", replies);
            EnsembleStatus status = server.ensemble();
            if (status != null && status.rank() == 0) {
                ProposalSizes proposals = ProposalSizes.of(server);
                data.put("proposal_stats", sizes(proposals.last(), proposals.min(), proposals.max()));
            }
            data.put("node_count", server.nodeCount());
            if (server.following() != null) {
                data.put("migration", server.following().fields());
            }
            if (withConnections) {
                data.putAll(ClientCommands.connections(server, false));
            }
            return data;
        });
    }

    private static Map<String, Object> stats(ServerFacts server, Map<String, Object> directories, Map<String, Object> replies) {
        ServerStats stats = server.stats();
        Map<String, Object> data = new LinkedHashMap<>();
        data.put("packets_sent", stats.sentCount());
        data.put("packets_received", stats.receivedCount());
        Counter slow = server.metrics().getCounters().get("fsync.threshold.exceed.count");
        data.put("fsync_threshold_exceed_count", slow == null ? 0 : slow.getCount());
        data.put("client_response_stats", replies);
        data.put("provider_null", false);
        data.put("data_dir_size", directories.get("datadir_size"));
        data.put("log_dir_size", directories.get("logdir_size"));
        data.put("last_processed_zxid", server.lastZxid());
        data.put("outstanding_requests", server.outstandingRequests());
        data.put("server_state", server.mode());
        data.put("avg_latency", stats.averageLatencyMillis());
        data.put("max_latency", stats.maxLatencyMillis());
        data.put("min_latency", stats.minLatencyMillis());
        data.put("num_alive_client_connections", server.connectionCount());
        data.put("auth_failed_count", stats.authFailedCount());
        // Clients without TLS on a port that takes both: they are in `connections`, and not counted.
        data.put("non_mtlsremote_conn_count", 0);
        data.put("non_mtlslocal_conn_count", 0);
        data.put("uptime", server.uptimeMillis());
        return data;
    }

    private static Map<String, Object> sizes(long last, long min, long max) {
        Map<String, Object> data = new LinkedHashMap<>();
        data.put("last_buffer_size", last);
        data.put("min_buffer_size", min);
        data.put("max_buffer_size", max);
        return data;
    }
}

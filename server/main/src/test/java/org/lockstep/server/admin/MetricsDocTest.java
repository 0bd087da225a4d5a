package org.lockstep.server.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.server.LockstepServer;
import org.lockstep.server.serving.TestServer;

/** docs/reference/metrics.md has the catalogue's tables; run with {@code -Dmetrics.doc=write} to have them written. */
class MetricsDocTest {
    private static final Path FILE = Path.of("../..", "docs", "reference", "metrics.md");
    private static final String HEADER = "| Name | Type, unit | Description |\n|---|---|---|\n";

    /** One table of the page. A metric goes into the first table whose pattern matches its name. */
    private record Topic(String title, String pattern) {}

    private static final List<Topic> TOPICS = List.of(
            new Topic(
                    "Server and znodes",
                    "version|(server|peer)_state|uptime|znode_count|ephemerals_count|approximate_data_size"
                            + "|ttl_.*|.*file_descriptor.*|feature_level|clock_.*|tls_(cert|first).*"),
            new Topic(
                    "Ensemble",
                    "quorum_size|learners|.*followers|synced_.*|pending_syncs|observer_.*|settings_.*|view_.*"
                            + "|election_time|lockstep_(view|suspected|standby|follow|server|rdma|transport).*"
                            + "|looking_count|follower_sync_time|leader_uptime|(diff|snap)_count"),
            new Topic(
                    "Requests and sessions",
                    "(avg|min|max)_latency|(read|update)latency|packets_.*|num_alive.*"
                            + "|outstanding_(requests|tls.*)|.*_sessions|.*auth_.*|.*client_response.*|bytes_.*"
                            + "|(connection_)?revalidate_count|tls_.*|connection_(request|token|drop_prob).*"
                            + "|stale_(sessions_expired|requests|replies)|request_throttle.*|.*_per_namespace"
                            + "|op_count_.*|slow_.*"),
            new Topic(
                    "Refused clients",
                    "lockstep_refused_.*|connection_.*|cnxn_.*|sessionless_.*|unsuccessful_handshake"
                            + "|throttled_ops|stale_requests_dropped|large_requests_rejected"),
            new Topic("Watches", "watch_count|node_.*|dead_watchers_.*|journal_.*"),
            new Topic("Write stages", "write_.*_us|write_batch_(size|bytes)"),
            new Topic(
                    "Storage",
                    "(disk|log|state|storage|io|startup|digest)_.*|.*fsync.*|lockstep_unsynced.*|snapshottime"
                            + "|dbinittime|snapshot_overdue_.*"),
            new Topic("Memory", "memory_.*"),
            new Topic("Other metrics of ZooKeeper", ".*"));

    @Test
    void theDocumentHasTheCatalogue() throws IOException {
        String text = Files.readString(FILE);
        int begin = text.indexOf("\n### ");
        int end = text.indexOf("\n## ", begin);
        String tables = TOPICS.stream()
                .map(topic -> "\n### " + topic.title() + "\n\n" + HEADER + rows(topic))
                .collect(Collectors.joining());
        if ("write".equals(System.getProperty("metrics.doc"))) {
            Files.writeString(FILE, text.substring(0, begin) + tables + text.substring(end));
        } else {
            assertEquals(tables, text.substring(begin, end));
        }
    }

    private static Topic topicOf(Figure figure) {
        return TOPICS.stream().filter(topic -> figure.name().matches(topic.pattern())).findFirst().orElseThrow();
    }

    /** Metrics of the same type and description share a row. */
    private static String rows(Topic topic) {
        Stream<Figure> figures = Figures.all().stream().filter(figure -> topicOf(figure).equals(topic));
        Map<String, String> namesByCells = figures.collect(Collectors.groupingBy(
                figure -> type(figure) + " | " + description(figure),
                LinkedHashMap::new,
                Collectors.mapping(MetricsDocTest::names, Collectors.joining(", "))));
        return namesByCells.entrySet().stream()
                .map(row -> "| " + row.getValue() + " | " + row.getKey() + " |\n")
                .collect(Collectors.joining());
    }

    private static String names(Figure figure) {
        String prometheus = figure.prometheusName().equals(figure.name()) ? "" : "<br>`" + figure.prometheusName() + "`";
        return "`" + figure.name() + "`" + prometheus;
    }

    /** An alias refers to Lockstep's own name for the measurement, if there is one. The budgets share a row. */
    private static String description(Figure figure) {
        if (figure.name().matches("memory_.*_limit_bytes")) {
            return "Budgets for the gauges without `_limit`, less any reserve for small clients";
        }
        return Figures.all().stream()
                .filter(own -> figure.isAlias() && !own.isAlias() && figure.metric().equals(own.metric()))
                .map(own -> "See `" + own.name() + "`")
                .findFirst()
                .orElse(figure.meaning());
    }

    /** The unit is left out if the name or the description has it. */
    private static String type(Figure figure) {
        String kind = switch (figure.kind()) {
            case WORD -> "text";
            case GAUGE -> "gauge";
            case COUNTER -> "counter";
            case SUMMARY -> "summary";
            case DETAILED_SUMMARY -> "summary+";
            case DISTRIBUTION -> "distribution";
            case PER_NAMESPACE -> "per namespace";
        };
        String words = (figure.name() + " " + description(figure).replaceAll("`.*?`", "")).toLowerCase(Locale.ROOT);
        boolean isStated = List.of(words.split("[^a-z]+")).contains(figure.unit().replace('µ', 'u'));
        return figure.unit().isEmpty() || isStated ? kind : kind + ", " + figure.unit();
    }

    @Test
    void everyMeterOfAServerIsInTheCatalogue(@TempDir Path directory) throws Exception {
        try (LockstepServer server = LockstepServer.start(TestServer.config(directory))) {
            Set<String> known = Figures.all().stream().map(Figure::metric).collect(Collectors.toSet());
            List<String> strange = server.metrics().getNames().stream().filter(name -> !known.contains(name)).toList();
            assertEquals(List.of(), strange, "add them to Figures");
            assertTrue(server.metrics().getNames().size() > 15);
        }
    }
}

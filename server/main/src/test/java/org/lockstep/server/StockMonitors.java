package org.lockstep.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** What the stock ZooKeeper integrations read, and in which syntax. The fields are in src/test/resources/monitors. */
final class StockMonitors {
    /** Datadog parses these lines by their position. */
    private static final Pattern STAT = Pattern.compile("""
            Zookeeper version: 3\\.\\d+\\.\\d+[^,\\n]*, .*
            Clients:
            ( /.*\\n)*
            Latency min/avg/max: \\d+/[\\d.E-]+/\\d+
            Received: \\d+
            Sent: \\d+
            Connections: \\d+
            Outstanding: \\d+
            Zxid: 0x[0-9a-f]+
            Mode: (standalone|leader|follower|observer)
            Node count: \\d+
            """);

    /** As in ZooKeeper, only the leader has these. */
    private static final Set<String> OF_LEADER = Set.of(
            "learners",
            "followers",
            "synced_followers",
            "synced_non_voting_followers",
            "synced_observers",
            "pending_syncs",
            "leader_uptime");

    private final MonitoredServer server;
    private final String mode;

    private StockMonitors(MonitoredServer server) {
        this.server = server;
        this.mode = server.mntr().get("server_state");
    }

    /** The server must have a client, and must not change its role meanwhile. */
    static void assertAllCanRead(MonitoredServer server) throws IOException {
        StockMonitors monitors = new StockMonitors(server);
        monitors.zabbix();
        monitors.datadog();
        monitors.assertNumbers("telegraf", server.mntr());
        monitors.grafana();
        ZooKeeperScrape.assertIsPartOf(server.scrape(), monitors.mode);
    }

    private void zabbix() throws IOException {
        Map<?, ?> monitor = server.command("monitor");
        assertNumbers("zabbix", monitor);
        fieldsOf("zabbix").forEach(field -> assertInstanceOf(Number.class, monitor.get(field), field));
        assertEquals(mode, monitor.get("server_state"));
        assertTrue(monitor.get("version").toString().matches("[0-9.]+.*"));

        Map<?, ?> connections = server.command("connections");
        assertInstanceOf(List.class, connections.get("secure_connections"));
        Map<?, ?> client = ((List<?>) connections.get("connections"))
                .stream()
                        .map(each -> (Map<?, ?>) each)
                        .filter(each -> each.containsKey("session_id"))
                        .findFirst()
                        .orElseThrow();
        assertTrue(client.get("remote_socket_address").toString().matches("127\\.0\\.0\\.1:\\d+"));
        for (String field : List.of(
                "avg_latency",
                "min_latency",
                "max_latency",
                "outstanding_requests",
                "packets_received",
                "packets_sent")) {
            assertInstanceOf(Number.class, client.get(field), field);
        }
    }

    private void datadog() throws IOException {
        assertEquals("imok", server.word("ruok"));
        String stat = server.word("stat");
        assertTrue(STAT.matcher(stat).lookingAt(), stat);
        assertNumbers("datadog", server.mntr());
    }

    private void grafana() throws IOException {
        Set<String> series = server.prometheus().keySet().stream()
                .map(sample -> sample.replaceFirst("\\{.*", ""))
                .collect(Collectors.toSet());
        assertNoneMissing("grafana", series);
    }

    private void assertNumbers(String monitor, Map<?, ?> values) throws IOException {
        assertNoneMissing(monitor, values.keySet());
        for (String field : fieldsOf(monitor)) {
            assertTrue(Double.isFinite(Double.parseDouble(values.get(field).toString())), field);
        }
    }

    private void assertNoneMissing(String monitor, Set<?> present) throws IOException {
        List<String> missing = fieldsOf(monitor);
        missing.removeAll(present);
        assertEquals(List.of(), missing, "missing for " + monitor + " on a " + mode);
    }

    private List<String> fieldsOf(String monitor) throws IOException {
        String text = Files.readString(Path.of("src", "test", "resources", "monitors", monitor + ".txt"));
        List<String> fields = new ArrayList<>();
        for (String word : text.replaceAll("#.*", "").trim().split("\\s+")) {
            String name = word.replace("*", "");
            fields.addAll(word.endsWith("*") ? List.of(name, name + "_count", name + "_sum") : List.of(name));
        }
        if (!mode.equals("leader")) {
            fields.removeAll(OF_LEADER);
        }
        if (mode.equals("standalone")) {
            fields.remove("quorum_size");
        }
        if (!Files.exists(Path.of("/proc/self/status"))) {
            fields.removeIf(field -> field.matches("process_.*_memory_bytes"));
        }
        return fields;
    }
}

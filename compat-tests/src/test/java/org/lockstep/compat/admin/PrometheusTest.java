package org.lockstep.compat.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.wire.door.FreePorts;

/** A real Prometheus scrapes an ensemble under load: every rule of conf/alerts.yml and every panel's query must have a value. */
@Tag("slow")
class PrometheusTest {
    private static final Path CONF = Path.of("..", "conf").toAbsolutePath().normalize();
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final int WAIT_SECONDS_MAX = 180;
    /** A metric's name and labels; not a function's name. */
    private static final Pattern SELECTOR = Pattern.compile("\\b[a-z][\\w:]*+(?!\\()(\\{.*?})?");
    /** What ZooKeeper's own alert rules ask for. */
    private static final List<String> OF_ZOOKEEPERS_RULES = List.of("znode_count", "num_alive_connections", "approximate_data_size",
            "watch_count", "increase(election_time_count[5m])", "open_file_descriptor_count", "rate(fsynctime_sum[1m])",
            "rate(snapshottime_sum[5m])", "avg_latency", "jvm_memory_bytes_used / jvm_memory_bytes_max", "up",
            "jvm_memory_used_bytes / jvm_memory_max_bytes", "rate(commit_count_total[1m]) + rate(commit_count[1m])");

    @TempDir
    static Path directory;

    private static EnsembleProcesses ensemble;
    private static Process prometheus;
    private static ScriptRunner.Running backup;
    private static int port;
    private static Thread load;
    private static volatile boolean ended;

    @BeforeAll
    static void startAll() throws Exception {
        List<Integer> ports = new ArrayList<>();
        int adminPort = FreePorts.next();
        ensemble = new EnsembleProcesses(EnsembleProcesses.Kind.LOCKSTEP, 3, EnsembleProcesses.Place.LOOPBACK, directory, options -> {
            ports.add(FreePorts.next());
            if (options.serverId() == 1) {
                options.adminPort(adminPort);
            }
            options.patient().heapMegabytes(128)
                    .set("metricsProvider.className", "org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider")
                    .set("metricsProvider.httpHost", "127.0.0.1")
                    .set("metricsProvider.httpPort", Integer.toString(ports.get(ports.size() - 1)));
        }).start();
        ZooKeeper client = FourLetterShapeTest.use(ensemble.server(0));
        load = new Thread(() -> work(client), "load");
        load.start();
        String backupMetrics = "127.0.0.1:" + FreePorts.next();
        backup = new ScriptRunner(directory, "lockstep").start("backup", "backup", "--follow", "--server=127.0.0.1:" + adminPort,
                "--to=" + directory.resolve("backups"), "--rotate=24h", "--keep=7", "--metrics=" + backupMetrics);
        port = FreePorts.next();
        prometheus = new ProcessBuilder("prometheus", "--config.file=" + configuration(ports, backupMetrics), "--storage.tsdb.path="
                + directory.resolve("prometheus"), "--web.listen-address=127.0.0.1:" + port)
                .redirectErrorStream(true).redirectOutput(directory.resolve("prometheus.log").toFile()).start();
    }

    private static Path configuration(List<Integer> ports, String backupMetrics) throws IOException {
        String targets = ports.stream().map(each -> "\"127.0.0.1:" + each + "\"").collect(Collectors.joining(", "));
        return Files.writeString(directory.resolve("prometheus.yml"), """
                global: {scrape_interval: 1s, evaluation_interval: 1s}
                rule_files: ["%s"]
                scrape_configs:
                  - job_name: zk
                    static_configs: [{targets: [%s]}]
                  - job_name: lockstep-backup
                    static_configs: [{targets: ["%s"]}]
                """.formatted(CONF.resolve("alerts.yml"), targets, backupMetrics));
    }

    private static void work(ZooKeeper client) {
        try {
            while (!ended) {
                client.setData("/p", new byte[100], -1);
                client.getData("/p", false, null);
                Thread.sleep(5);
            }
            client.close();
        } catch (Exception e) {
            throw new IllegalStateException("the load has ended", e);
        }
    }

    @AfterAll
    static void stopAll() throws Exception {
        ended = true;
        if (load != null) {
            load.join();
        }
        if (backup != null) {
            backup.close();
        }
        if (prometheus != null) {
            prometheus.destroyForcibly().waitFor();
        }
        if (ensemble != null) {
            ensemble.close();
        }
    }

    private static JsonNode ask(String path) throws Exception {
        HttpResponse<String> response = HTTP.send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path)).build(),
                HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() == 503) {
            throw new IOException("it listens, and is not ready yet: " + response.body());
        }
        assertEquals(200, response.statusCode(), response.body());
        return JSON.readTree(response.body()).get("data");
    }

    /** Waits until the query has a number for one server at least, which takes a few scrapes. */
    private static void assertHasValue(String query) throws Exception {
        String path = "/api/v1/query?query=" + URLEncoder.encode(query, StandardCharsets.UTF_8);
        JsonNode result = null;
        for (int second = 0; second < WAIT_SECONDS_MAX; second++) {
            try {
                result = ask(path).get("result");
                for (JsonNode series : result) {
                    if (!series.get("value").get(1).textValue().equals("NaN")) {
                        return;
                    }
                }
            } catch (IOException notListeningYet) {
                assertTrue(prometheus.isAlive(), () -> "Prometheus has ended: " + read(directory.resolve("prometheus.log")));
            }
            Thread.sleep(1000);
        }
        throw new AssertionError("no value of " + query + ": " + result);
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            return e.toString();
        }
    }

    @Test
    void everyRuleHasAValue() throws Exception {
        assertHasValue("up");
        List<String> rules = new ArrayList<>();
        ask("/api/v1/rules").get("groups").forEach(group -> group.get("rules").forEach(rule -> {
            assertTrue(!rule.get("health").textValue().equals("err"), rule.toString());
            rules.add(rule.get("query").textValue());
        }));
        assertTrue(rules.size() >= 15, rules.toString());
        for (String rule : rules) {
            // A rule itself has no value as long as all is well. AlertRulesTest checks its logic.
            String withoutArguments = rule.replaceAll(", \"[^\"]*\"", "");
            List<String> selectors = SELECTOR.matcher(withoutArguments.replaceAll("\\b(by|on|group_left) ?\\(.*?\\)|(?<![\\w:])(and|or|unless|sum|max) ", " "))
                    .results().map(MatchResult::group).toList();
            assertTrue(!selectors.isEmpty(), rule);
            for (String selector : selectors) {
                assertHasValue(selector);
            }
        }
    }

    @Test
    void everyPanelHasAValue() throws Exception {
        List<String> queries = new ArrayList<>();
        for (JsonNode query : JSON.readTree(CONF.resolve("grafana-dashboard.json").toFile()).findValues("expr")) {
            queries.add(query.textValue().replace("$__rate_interval", "20s").replace("$job", "zk").replace("$namespace", ""));
        }
        assertTrue(queries.size() > 30, queries.toString());
        for (String query : queries) {
            assertHasValue(query);
        }
    }

    @Test
    void zooKeepersOwnRulesHaveTheirFigures() throws Exception {
        for (String query : OF_ZOOKEEPERS_RULES) {
            assertHasValue(query);
        }
    }
}

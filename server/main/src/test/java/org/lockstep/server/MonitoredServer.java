package org.lockstep.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.lockstep.server.ensemble.EmbeddedEnsemble;
import org.lockstep.server.http.AdminServer;
import org.lockstep.server.http.Json;
import org.lockstep.wire.door.FreePorts;

/** An embedded server with the Prometheus provider and the admin server, read as monitoring agents read it. */
final class MonitoredServer {
    /** Telegraf discards the whole response if one line does not begin like this. */
    private static final Pattern MNTR_LINE = Pattern.compile("zk_(\\w+)\\t([\\w.-].*)");

    private final EmbeddedEnsemble ensemble;
    private final int id;
    private final int adminPort = FreePorts.next();
    private final int metricsPort = FreePorts.next();

    /** An HTTP response with a JSON object. */
    record Response(int status, Map<?, ?> fields) {}

    /** To be called before the server starts. */
    MonitoredServer(EmbeddedEnsemble ensemble, int id) throws Exception {
        this.ensemble = ensemble;
        this.id = id;
        ensemble.with(id, "admin.serverAddress", "127.0.0.1")
                .with(id, "admin.serverPort", String.valueOf(adminPort))
                .with(
                        id,
                        "metricsProvider.className",
                        "org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider")
                .with(id, "metricsProvider.httpHost", "127.0.0.1")
                .with(id, "metricsProvider.httpPort", String.valueOf(metricsPort));
        AdminServer.open(ensemble.config(id).admin(), new EmbeddedAdmin(ensemble, id), "");
    }

    String word(String word) {
        return ensemble.word(id, word);
    }

    /** Without the prefix {@code zk_}. */
    Map<String, String> mntr() {
        Map<String, String> values = new HashMap<>();
        for (String line : word("mntr").split("\n")) {
            Matcher parts = MNTR_LINE.matcher(line);
            assertTrue(parts.matches(), line);
            assertNull(values.put(parts.group(1), parts.group(2)), line);
        }
        return values;
    }

    long value(String name) {
        String value = mntr().get(name);
        assertNotNull(value, name);
        return Long.parseLong(value);
    }

    /** The samples by name and labels, as in {@code name{key="a"}}. */
    Map<String, Double> prometheus() throws IOException {
        Map<String, Double> samples = new HashMap<>();
        for (String line : scrape()) {
            int blank = line.lastIndexOf(' ');
            if (!line.startsWith("#")) {
                assertNull(samples.put(line.substring(0, blank), Double.valueOf(line.substring(blank + 1))), line);
            }
        }
        return samples;
    }

    /** The lines of the Prometheus page. */
    String[] scrape() throws IOException {
        HttpURLConnection http = open(metricsPort, "/metrics");
        assertEquals(200, http.getResponseCode());
        return new String(body(http), StandardCharsets.UTF_8).split("\n");
    }

    Map<?, ?> command(String name) throws IOException {
        return command(name, null, null).fields();
    }

    /** Sends a POST if there is a body. The user, as {@code name:password}, may be null too. */
    Response command(String name, String user, String body) throws IOException {
        HttpURLConnection http = open(adminPort, "/commands/" + name);
        if (user != null) {
            http.setRequestProperty("Authorization", "digest " + user);
        }
        if (body != null) {
            http.setDoOutput(true);
            http.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
        }
        return new Response(http.getResponseCode(), (Map<?, ?>) Json.parse(body(http)));
    }

    Response health(String name) throws IOException {
        HttpURLConnection http = open(adminPort, "/health/" + name);
        return new Response(http.getResponseCode(), (Map<?, ?>) Json.parse(body(http)));
    }

    private static HttpURLConnection open(int port, String path) throws IOException {
        HttpURLConnection http = (HttpURLConnection)
                URI.create("http://127.0.0.1:" + port + path).toURL().openConnection();
        http.setRequestProperty("Connection", "close");
        return http;
    }

    private static byte[] body(HttpURLConnection http) throws IOException {
        try (var in = http.getResponseCode() == 200 ? http.getInputStream() : http.getErrorStream()) {
            return in.readAllBytes();
        }
    }
}

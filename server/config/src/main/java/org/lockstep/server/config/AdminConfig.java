package org.lockstep.server.config;

import java.util.ArrayList;
import java.util.List;

/**
 * Where a server may be looked at over HTTP: ZooKeeper's {@code admin.*} and {@code metricsProvider.*}.
 *
 * @param enabled {@code admin.enableServer}; true unless told otherwise
 * @param tls how it speaks TLS; null when it does not
 * @param takesPlainText false with {@code admin.forceHttps}
 * @param address host or address to listen on
 * @param port 0 takes any free one
 * @param commandUrl path of the list of commands; each command is below it
 * @param idleTimeoutMillis a connection on which nothing moves is closed after so long
 * @param metricsEnabled whether {@code /metrics} is served over plain HTTP
 * @param metricsAddress as {@code address}, for {@code /metrics}
 * @param metricsPort as {@code port}
 * @param jvmMetrics whether figures of the JVM are shown there too
 * @param metricsHttps null when {@code /metrics} is not served over HTTPS
 */
public record AdminConfig(boolean enabled, TlsConfig tls, boolean takesPlainText, String address, int port, String commandUrl, int idleTimeoutMillis,
        boolean metricsEnabled, String metricsAddress, int metricsPort, boolean jvmMetrics, Https metricsHttps) {
    static final String PROMETHEUS = "org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider";
    private static final String ZOOKEEPERS_OWN = "org.apache.zookeeper.metrics.impl.";

    /** A port that speaks TLS. */
    public record Https(int port, TlsConfig tls) {}

    /** How {@code /metrics} speaks TLS; null when it does not. */
    public TlsConfig metricsTls() {
        return metricsHttps == null ? null : metricsHttps.tls();
    }

    /** What an operator may have meant otherwise. */
    static List<String> warnings(ConfigSource source) {
        List<String> lines = new ArrayList<>();
        String provider = source.text("metricsProvider.className");
        if (provider != null && !provider.equals(PROMETHEUS) && !provider.startsWith(ZOOKEEPERS_OWN)) {
            lines.add("metricsProvider.className=" + provider + " is not supported and is ignored; use " + PROMETHEUS
                + " to serve /metrics");
        }
        return lines;
    }
}

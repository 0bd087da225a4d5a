package org.lockstep.server.config;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Where a server may be looked at over HTTP: ZooKeeper's {@code admin.*} and {@code metricsProvider.*}.
 *
 * @param enabled {@code admin.enableServer}; true unless told otherwise
 * @param tls how it speaks TLS; null when it does not
 * @param takesPlainText false with {@code admin.forceHttps}
 * @param othersNeedHttps whether no plaintext client port reaches other hosts, so that only monitoring may do without TLS
 * @param addresses hosts or addresses to listen on; at least one
 * @param openToOtherHosts whether every caller counts as one on this host
 * @param port 0 takes any free one
 * @param commandUrl path of the list of commands; each command is below it
 * @param idleTimeoutMillis a connection on which nothing moves is closed after so long
 * @param metricsEnabled whether {@code /metrics} is served over plain HTTP
 * @param metricsAddress host or address to listen on for {@code /metrics}
 * @param metricsPort as {@code port}
 * @param jvmMetrics whether figures of the JVM are shown there too
 * @param metricsHttps null when {@code /metrics} is not served over HTTPS
 */
public record AdminConfig(boolean enabled, TlsConfig tls, boolean takesPlainText, boolean othersNeedHttps,
        List<String> addresses, boolean openToOtherHosts, int port, String commandUrl, int idleTimeoutMillis,
        boolean metricsEnabled, String metricsAddress, int metricsPort, boolean jvmMetrics, Https metricsHttps) {
    static final String PROMETHEUS = "org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider";
    private static final String ZOOKEEPERS_OWN = "org.apache.zookeeper.metrics.impl.";

    /** A port that speaks TLS. */
    public record Https(int port, TlsConfig tls) {}

    /** How {@code /metrics} speaks TLS; null when it does not. */
    public TlsConfig metricsTls() {
        return metricsHttps == null ? null : metricsHttps.tls();
    }

    /**
     * The addresses of the client ports, and loopback for probes and commands.
     *
     * @param given {@code admin.serverAddress}, which replaces them; null if it is not set
     * @param clientPorts null for one that is closed
     */
    static List<String> addresses(String given, InetSocketAddress... clientPorts) {
        if (given != null) {
            return List.of(given);
        }
        List<InetAddress> hosts = Stream.of(clientPorts).filter(Objects::nonNull).map(InetSocketAddress::getAddress).toList();
        return hosts.stream().anyMatch(InetAddress::isAnyLocalAddress) ? List.of("0.0.0.0")
            : Stream.concat(hosts.stream().map(InetAddress::getHostAddress), Stream.of("127.0.0.1")).distinct().toList();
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

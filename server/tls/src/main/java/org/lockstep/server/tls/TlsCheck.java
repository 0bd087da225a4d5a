package org.lockstep.server.tls;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.PeerTlsConfig;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.config.TlsConfig;

/** Checks the key and trust stores of a configuration without starting a server. */
@NullMarked
public final class TlsCheck {
    private TlsCheck() {}

    /** What keeps TLS from working on any port, each line with its file and remedy. */
    public static List<String> problems(ServerConfig config) {
        List<String> problems = new ArrayList<>();
        PeerTlsConfig peers = config.peerTls();
        for (TlsConfig each : ports(config)) {
            try {
                TlsMaterial material = TlsMaterial.load(each);
                problems.addAll(material.problems());
                if (peers != null && each.equals(peers.dialingKeys())) {
                    PeerTls.usageProblem(peers, material).ifPresent(problems::add);
                }
            } catch (ConfigException e) {
                problems.add(Objects.requireNonNull(e.getMessage()));
            }
        }
        return problems.stream().distinct().toList();
    }

    /** The certificates that the ports would depend on if they read their stores now. */
    public static List<CertificateExpiry> certificates(ServerConfig config) {
        List<CertificateExpiry> certificates = new ArrayList<>();
        for (TlsConfig each : ports(config)) {
            try {
                certificates.addAll(TlsMaterial.load(each).certificates());
            } catch (ConfigException unreadable) {
                // That is one of the problems.
            }
        }
        return certificates;
    }

    private static List<TlsConfig> ports(ServerConfig config) {
        PeerTlsConfig peers = config.peerTls();
        return Stream.of(
                        config.tls(),
                        peers == null ? null : peers.keys(),
                        peers == null ? null : peers.dialingKeys(),
                        config.admin().tls(),
                        config.admin().metricsTls())
                .filter(Objects::nonNull)
                .distinct()
                .toList();
    }
}

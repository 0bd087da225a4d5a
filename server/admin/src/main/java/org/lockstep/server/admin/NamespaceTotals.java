package org.lockstep.server.admin;

import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.stats.NamespaceBytes;
import org.lockstep.frontend.stats.NamespaceBytes.Total;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.config.TlsConfig.ClientAuth;
import org.lockstep.state.acl.Identities;
import org.lockstep.wire.ClientText;
import org.lockstep.wire.Perms;

/** The value of a metric that is split by top-level znode. */
@NullMarked
public record NamespaceTotals(Collection<Total> totals) {
    /** Anyone can read metrics, so the names appear only if anyone could list the root as a client. */
    static NamespaceTotals of(NamespaceBytes counted, ServerFacts server) {
        boolean showsNames = admitsAnonymousClients(server.config()) && server.rootAllows(Perms.READ, Identities.NONE);
        Map<String, Total> byName = new TreeMap<>();
        for (Total total : counted.totals()) {
            String name = showsNames ? ClientText.inOneLine(total.namespace()) : NamespaceBytes.OTHER;
            byName.merge(
                    name,
                    new Total(name, total.requests(), total.bytes()),
                    (a, b) -> new Total(name, a.requests() + b.requests(), a.bytes() + b.bytes()));
        }
        return new NamespaceTotals(byName.values());
    }

    private static boolean admitsAnonymousClients(ServerConfig config) {
        boolean needsCertificate =
                config.clientPort() == ServerConfig.NO_PORT && config.tls().clientAuth() == ClientAuth.NEED;
        return config.requiredAuthSchemes().isEmpty() && !needsCertificate;
    }

    long requests() {
        return totals.stream().mapToLong(Total::requests).sum();
    }

    long bytes() {
        return totals.stream().mapToLong(Total::bytes).sum();
    }
}

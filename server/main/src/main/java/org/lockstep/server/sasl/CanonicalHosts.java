package org.lockstep.server.sasl;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.NullMarked;

/**
 * The name that a server's host has in its Kerberos principal. With {@code kerberos.canonicalizeHostNames}, that is the
 * reverse DNS name of its address. Thread-safe.
 */
@NullMarked
final class CanonicalHosts {
    private final boolean enabled;
    private final Executor helpers;
    private final Map<String, String> names = new ConcurrentHashMap<>();
    private final Set<String> pending = ConcurrentHashMap.newKeySet();

    /** @param helpers may wait for DNS */
    CanonicalHosts(boolean enabled, Executor helpers) {
        this.enabled = enabled;
        this.helpers = helpers;
    }

    /** May wait for DNS. A host without a reverse name keeps its own, as in ZooKeeper. */
    String lookUp(String host) {
        if (!enabled) {
            return host;
        }
        try {
            InetAddress address = InetAddress.getByName(host);
            String name = address.getCanonicalHostName();
            names.put(host, name.equals(address.getHostAddress()) ? host : name);
        } catch (UnknownHostException e) {
            // The previous name stays. The connection to that host fails too, and is logged.
        }
        return names.getOrDefault(host, host);
    }

    /** Looks {@code host} up in the background. */
    void refresh(String host) {
        if (enabled && pending.add(host)) {
            helpers.execute(() -> {
                try {
                    lookUp(host);
                } finally {
                    pending.remove(host);
                }
            });
        }
    }

    /** Never waits. If the answer is no, it may be yes when the other server tries again. */
    boolean matches(String principalHost, String host) {
        if (principalHost.equalsIgnoreCase(host) || principalHost.equalsIgnoreCase(names.get(host))) {
            return true;
        }
        refresh(host);
        return false;
    }
}

package org.lockstep.server.desk;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.lockstep.wire.door.ClientLog;
import org.lockstep.wire.door.Refusal;
import org.lockstep.wire.door.Refusals;

/** How many connections there may be, from one address and in all. On the main event loop. */
final class ConnectionLimits {
    private static final ClientLog LOG = ClientLog.of(ConnectionLimits.class);

    private final Map<InetAddress, Integer> byAddress = new HashMap<>();
    private final Supplier<DeskOptions> options;
    private final Refusals refusals;

    ConnectionLimits(Supplier<DeskOptions> options, Refusals refusals) {
        this.refusals = refusals;
        this.options = options;
    }

    /** Counts a connection that comes while {@code open} are there; false: it is one too many, and is not counted. */
    boolean admit(InetSocketAddress remote, int open) {
        DeskOptions now = options.get();
        int ofAddress = byAddress.getOrDefault(remote.getAddress(), 0);
        if (now.maxClientCnxns() > 0 && ofAddress >= now.maxClientCnxns()) {
            return reject(remote, "maxClientCnxns=" + now.maxClientCnxns() + " connections from that address are open");
        }
        if (now.maxCnxns() > 0 && open >= now.maxCnxns()) {
            return reject(remote, "maxCnxns=" + now.maxCnxns() + " connections are open");
        }
        byAddress.put(remote.getAddress(), ofAddress + 1);
        return true;
    }

    private boolean reject(InetSocketAddress remote, String why) {
        LOG.warn(refusals.add(Refusal.CONNECTION_LIMIT), "Refusing {}: {}", remote, why);
        return false;
    }

    /** A connection that was admitted has ended. */
    void closed(InetAddress address) {
        byAddress.computeIfPresent(address, (key, count) -> count == 1 ? null : count - 1);
    }
}

package org.lockstep.frontend.admission;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.lockstep.frontend.config.FrontendOptions;
import org.lockstep.frontend.config.ThrottleConfig;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.wire.door.ClientLog;
import org.lockstep.wire.door.Refusal;
import org.lockstep.wire.door.Refusals;

/** How many connections there may be, from one address and in all, and how fast they may come. On the main event loop. */
public final class ConnectionLimits {
    private static final ClientLog LOG = ClientLog.of(ConnectionLimits.class);
    /** For so many of {@code maxCnxns} there is a spare place above it: only its handshake tells whether a client comes back. */
    private static final int PLACES_PER_SPARE = 10;

    private final Map<InetAddress, Integer> byAddress = new HashMap<>();
    private final Supplier<FrontendOptions> options;
    private final Refusals refusals;
    private final FrontendClock clock;
    /** One for each kind, so that neither can shut the other out. */
    private final TokenBucket newSessions;
    private final TokenBucket returningSessions;

    public ConnectionLimits(Supplier<FrontendOptions> options, Refusals refusals, FrontendClock clock) {
        this.refusals = refusals;
        this.options = options;
        this.clock = clock;
        ThrottleConfig.Bucket rules = options.get().throttles().handshakes();
        this.newSessions = new TokenBucket(rules, rules.newWeight(), clock.nowMillis());
        this.returningSessions = new TokenBucket(rules, rules.renewWeight(), clock.nowMillis());
    }

    /** Counts a connection that comes while {@code open} are there; false: it is one too many, and is not counted. */
    public boolean admit(InetSocketAddress remote, int open) {
        FrontendOptions now = options.get();
        int ofAddress = byAddress.getOrDefault(remote.getAddress(), 0);
        if (now.maxClientCnxns() > 0 && ofAddress >= now.maxClientCnxns()) {
            return reject(remote, "maxClientCnxns=" + now.maxClientCnxns() + " connections from that address are open");
        }
        if (isFull(open - now.maxCnxns() / PLACES_PER_SPARE)) {
            return reject(remote, "maxCnxns=" + now.maxCnxns() + " connections are open");
        }
        byAddress.put(remote.getAddress(), ofAddress + 1);
        return true;
    }

    /** Whether only spare places are left, if any, while {@code open} connections are there. */
    public boolean isFull(int open) {
        int max = options.get().maxCnxns();
        return max > 0 && open >= max;
    }

    /** Whether a connection may go on with its handshake; {@code returns}: to a session that is proven to be its own. */
    public boolean admitSession(Connection connection, boolean returns) {
        InetSocketAddress remote = connection.channel.remoteAddress();
        if (connection.isAboveLimit && !returns) {
            return reject(remote, "maxCnxns=" + options.get().maxCnxns() + " connections are open");
        }
        TokenBucket bucket = returns ? returningSessions : newSessions;
        if (!bucket.take(clock.nowMillis())) {
            return reject(remote, "the connection rate exceeds connection_throttle_tokens");
        }
        connection.pipelineStats().tokenDeficit.update(bucket.deficit());
        return true;
    }

    /** The probability that a handshake is refused although a token is available. */
    public double dropChance() {
        return Math.max(newSessions.dropChance(), returningSessions.dropChance());
    }

    private boolean reject(InetSocketAddress remote, String why) {
        LOG.warn(refusals.add(Refusal.CONNECTION_LIMIT), "Refusing {}: {}", remote, why);
        return false;
    }

    /** A connection that was admitted has ended. */
    public void closed(InetAddress address) {
        byAddress.computeIfPresent(address, (key, count) -> count == 1 ? null : count - 1);
    }
}

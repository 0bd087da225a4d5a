package org.lockstep.server.jmx;

import com.codahale.metrics.Gauge;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.server.config.ServerConfig;

/**
 * A copy of what the {@link PeerBeans} show.
 *
 * @param mode as {@link ServerFacts#shownMode}
 * @param leaderId the server with rank 0; -1 if this server knows none
 * @param leaderMillis how long this server has had rank 0
 */
@NullMarked
record PeerState(ServerConfig config, int clientPort, String mode, int leaderId, long leaderMillis) {
    private static final String NOT_SERVING = "not serving";
    private static final String ELECTION = "leaderelection";

    /** On the main event loop. */
    static PeerState of(ServerFacts self) {
        if (self.config().ensemble().standalone()) {
            return new PeerState(self.config(), self.clientPort(), self.isServing() ? self.mode() : NOT_SERVING, -1, 0);
        }
        List<Integer> members = self.isAvailable() ? self.ensemble().members() : List.of();
        long leaderMillis = self.metrics().getMetrics().get("view.leader.uptime") instanceof Gauge<?> gauge
                        && gauge.getValue() instanceof Long millis
                ? millis
                : 0;
        return new PeerState(
                self.config(),
                self.clientPort(),
                self.shownMode(),
                members.isEmpty() ? -1 : members.get(0),
                leaderMillis);
    }

    /** The state of a server that cannot be asked, as while it reopens its data. */
    PeerState withoutService() {
        return new PeerState(config, clientPort, NOT_SERVING, -1, 0);
    }

    boolean isServing() {
        return !mode.equals(NOT_SERVING);
    }

    boolean isLooking() {
        return state().equals(ELECTION);
    }

    /** ZooKeeper's word for the mode. Its read-only servers are in an election too. */
    String state() {
        return switch (mode) {
            case "leader" -> "leading";
            case "follower" -> "following";
            case "observer" -> "observing";
            default -> ELECTION;
        };
    }
}

package org.lockstep.frontend;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.config.ClientLimits;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.wire.MemoryShare;
import org.lockstep.wire.door.Refusal;

/** Applies and publishes the limits on the heap that watches and ephemerals take. */
@NullMarked
final class ClientMemory {
    private final StateMachine state;
    private final ClientLimits limits;
    private final Collection<Connection> open;
    private volatile long largestClientPercent;

    ClientMemory(StateMachine state, ClientLimits limits, Collection<Connection> open, MemoryGauges gauges) {
        this.state = state;
        this.limits = limits;
        this.open = open;
        state.limitWatches(limits.watches());
        state.lendCacheAbove(MemoryShare.WATCHES_AND_EPHEMERALS.ofHeap());
        gauges.add("watches.bytes", state::watchBytes)
                .add("watches.limit.bytes", () -> limits.watches().softLimit(state.ephemeralBytes()))
                .add("ephemerals.bytes", state::ephemeralBytes)
                .add("ephemerals.limit.bytes", () -> limits.keptPaths().softLimit(state.watchBytes()))
                .add("largest.client.percent", () -> largestClientPercent)
                .add("cache.bytes", state::cacheBytes);
    }

    /** Updates the gauge for the client that is closest to its own limit. */
    void measureClients() {
        long largest = 0;
        for (Connection connection : open) {
            long watches =
                    100 * state.watchBytesOf(connection) / limits.watches().ofOneBytesMax();
            long ephemerals = 100
                    * state.ephemeralBytesOf(connection.sessionId())
                    / limits.keptPaths().ofOneBytesMax();
            largest = Math.max(largest, Math.max(watches, ephemerals));
        }
        largestClientPercent = largest;
    }

    /**
     * Closes the connections with the most watches if ephemerals need their memory. A server with fewer watches can
     * admit ephemerals that this one would have refused, and every server must keep them.
     */
    void shedExcessWatches() {
        long excessBytes = state.excessWatchBytes();
        if (excessBytes == 0) {
            return;
        }
        List<Connection> connections = new ArrayList<>(open);
        connections.sort(Comparator.comparingLong(state::watchBytesOf).reversed());
        for (int i = 0; i < connections.size() && excessBytes > 0; i++) {
            excessBytes -= state.watchBytesOf(connections.get(i));
            connections.get(i).close(Refusal.WATCHES, ReadStage.NO_ROOM_FOR_WATCHES);
        }
    }
}

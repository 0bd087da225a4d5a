package org.lockstep.frontend.connection;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Tells the clients that have stopped reading from those on a slow network, by watching their unsent output. */
@NullMarked
final class StalledReaders {
    /** A client that takes less than this fraction of its output while it is watched has stalled. */
    private static final int PROGRESS_PARTS = 32;

    private static final class Progress {
        long unsentBytes;
        long sentBytes;

        boolean hasStalled(long unsentBytesMax) {
            return sentBytes < unsentBytes / PROGRESS_PARTS || unsentBytes > unsentBytesMax;
        }
    }

    private final Map<Connection, Progress> watched = new HashMap<>();

    /** Begins to watch those of the connections that have unsent output. */
    StalledReaders(Collection<Connection> connections) {
        for (Connection connection : connections) {
            if (connection.unreadBytes > 0) {
                watched.put(connection, new Progress());
            }
        }
    }

    /** To be called often, because new output hides what was sent. */
    void sample() {
        watched.forEach((connection, progress) -> {
            long unsentBytes = connection.channel.unsentBytes();
            progress.sentBytes += Math.max(0, progress.unsentBytes - unsentBytes);
            progress.unsentBytes = unsentBytes;
        });
    }

    /** @param unsentBytesMax a client that is further behind than this counts as stalled, even if it reads */
    List<Connection> stalled(long unsentBytesMax) {
        return watched.entrySet().stream()
                .filter(entry -> entry.getValue().hasStalled(unsentBytesMax))
                .map(Map.Entry::getKey)
                .toList();
    }
}

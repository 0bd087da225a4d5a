package org.lockstep.frontend;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.wire.door.ClientConnection.Pause;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A planned stop. No more requests are read, and each connection is closed as soon as the writes that it has in flight,
 * and so the reads before them, are answered.
 */
@NullMarked
final class Drain {
    private static final Logger LOG = LoggerFactory.getLogger(Drain.class);

    private final Collection<Connection> connections;
    private final Pipeline pipeline;
    private final EventPositions positions;
    private final Runnable done;
    private final Set<Connection> unanswered = new LinkedHashSet<>();
    private boolean over;

    /** @param connections the front end's open connections, which it keeps up to date */
    Drain(Collection<Connection> connections, Pipeline pipeline, EventPositions positions, Runnable done) {
        this.positions = positions;
        this.pipeline = pipeline;
        this.connections = connections;
        this.done = done;
    }

    /** Stops reading from a connection, and closes it once its writes are answered. */
    void add(Connection connection) {
        connection.channel.pauseReading(Pause.DRAIN);
        pipeline.dropUndispatched(connection);
        if (connection.queue.writesInFlight() == 0) {
            positions.closeGracefully(connection);
        } else {
            unanswered.add(connection);
        }
    }

    /** To be called when replies may have been sent. */
    void closeAnswered() {
        for (Connection connection : List.copyOf(unanswered)) {
            if (connection.queue.writesInFlight() == 0 && unanswered.remove(connection)) {
                positions.closeGracefully(connection);
            }
        }
    }

    void closed(Connection connection) {
        unanswered.remove(connection);
        endIfAllClosed();
    }

    void endIfAllClosed() {
        if (connections.isEmpty()) {
            positions.flush(this::end);
        }
    }

    /** This server can answer nothing more. The replies that were sent should still arrive. */
    void abort() {
        unanswered.clear();
        for (Connection connection : List.copyOf(connections)) {
            connection.channel.closeGracefully();
        }
    }

    void timeOut() {
        if (!over) {
            int writes = connections.stream()
                    .mapToInt(connection -> connection.queue.writesInFlight())
                    .sum();
            if (writes > 0) {
                LOG.warn("Stopping with {} requests unanswered, because they were not applied in time", writes);
            }
            List.copyOf(connections).forEach(connection -> connection.channel.close());
            end();
        }
    }

    private void end() {
        if (!over) {
            over = true;
            done.run();
        }
    }
}

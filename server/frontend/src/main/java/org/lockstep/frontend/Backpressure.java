package org.lockstep.frontend;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.QueueBudget;
import org.lockstep.frontend.connection.RequestQueue;
import org.lockstep.replica.intake.RequestOrder;
import org.lockstep.wire.door.ClientConnection.Pause;

/** Stops reading from a connection whose queue is too long, or whose writes the replica cannot take yet. */
@NullMarked
final class Backpressure {
    /** Reading stops at these limits, and goes on at half of them. */
    static final int QUEUED_REQUESTS_MAX = 1024;

    private static final long QUEUED_BYTES_MAX = 4 << 20;

    private final RequestOrder order;
    private final QueueBudget queueBudget;
    /** Paused connections that had writes in flight. They all stay paused while the replica is full. */
    private final Set<Connection> writers = new LinkedHashSet<>();

    private final Set<Connection> readers = new LinkedHashSet<>();

    Backpressure(RequestOrder order, QueueBudget queueBudget) {
        this.order = order;
        this.queueBudget = queueBudget;
    }

    /** To be called after each request that is taken in. */
    void pauseIfOverLimit(Connection connection) {
        RequestQueue queue = connection.queue;
        if (queue.size() == 0) {
            return;
        }
        boolean writes = queue.writesInFlight() > 0;
        if (queue.size() >= QUEUED_REQUESTS_MAX
                || queue.bytes() >= QUEUED_BYTES_MAX
                || queueBudget.isUsedUp()
                || writes && order.isFull()) {
            connection.channel.pauseReading(Pause.OUTSTANDING_LIMIT);
            (writes ? writers : readers).add(connection);
        }
    }

    /** Resumes all the connections that are back under their limits. */
    void resumeAll() {
        if (!writers.isEmpty() && !order.isFull()) {
            resumeAll(writers);
        }
        if (!readers.isEmpty()) {
            resumeAll(readers);
        }
    }

    private void resumeAll(Set<Connection> paused) {
        for (Connection connection : List.copyOf(paused)) {
            resumeIfUnderLimit(connection, paused);
        }
    }

    /** To be called when requests of the connection were answered without the replica's help. */
    void resumeIfUnderLimit(Connection connection) {
        if (connection.channel.isPaused(Pause.OUTSTANDING_LIMIT)) {
            resumeIfUnderLimit(connection, readers);
            if (!order.isFull()) {
                resumeIfUnderLimit(connection, writers);
            }
        }
    }

    private void resumeIfUnderLimit(Connection connection, Set<Connection> paused) {
        RequestQueue queue = connection.queue;
        boolean underLimit = queue.size() == 0
                || queue.size() <= QUEUED_REQUESTS_MAX / 2
                        && queue.bytes() <= QUEUED_BYTES_MAX / 2
                        && !queueBudget.isUsedUp();
        if (underLimit && paused.remove(connection)) {
            connection.resumeReading(Pause.OUTSTANDING_LIMIT);
            connection.channel.flush();
        }
    }

    void closed(Connection connection) {
        writers.remove(connection);
        readers.remove(connection);
    }
}

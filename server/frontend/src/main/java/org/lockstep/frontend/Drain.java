package org.lockstep.frontend;

import static java.util.Objects.requireNonNull;

import io.netty.channel.EventLoop;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.handover.ConnectionExport;
import org.lockstep.frontend.handover.KeptConnection;
import org.lockstep.frontend.session.Sessions;
import org.lockstep.replica.intake.RequestOrder;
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

    private final EventLoop loop;
    private final RequestOrder order;
    private final Sessions sessions;
    private final Collection<Connection> connections;
    private final Pipeline pipeline;
    private final EventPositions positions;
    private final Set<Connection> unanswered = new LinkedHashSet<>();
    /** Null until the stop begins. */
    private @Nullable Runnable done;

    private boolean over;

    /** @param connections the open connections, which {@link Connections} keeps up to date */
    Drain(
            EventLoop loop,
            RequestOrder order,
            Sessions sessions,
            Collection<Connection> connections,
            Pipeline pipeline,
            EventPositions positions) {
        this.loop = loop;
        this.order = order;
        this.sessions = sessions;
        this.connections = connections;
        this.pipeline = pipeline;
        this.positions = positions;
    }

    /** As {@link Frontend#drain}. */
    void closeAll(long timeoutMillis, Runnable whenDone) {
        begin(timeoutMillis, whenDone);
        List.copyOf(connections).forEach(this::add);
        endIfAllClosed();
    }

    /** As {@link Frontend#handOver}. */
    void handOver(long timeoutMillis, Consumer<KeptConnection> receiver, IntConsumer whenDone) {
        int sessionCount =
                (int) connections.stream().filter(Connection::hasSession).count();
        ConnectionExport export = new ConnectionExport(loop, order, sessions, this::add, receiver);
        begin(timeoutMillis, () -> export.finish(kept -> whenDone.accept(Math.max(0, sessionCount - kept))));
        export.begin(List.copyOf(connections));
        endIfAllClosed();
    }

    private void begin(long timeoutMillis, Runnable whenDone) {
        if (hasBegun()) {
            throw new IllegalStateException("the front end is already draining");
        }
        done = whenDone;
        sessions.stopExpiring();
        loop.schedule(this::timeOut, timeoutMillis, TimeUnit.MILLISECONDS);
    }

    boolean hasBegun() {
        return done != null;
    }

    /** Stops reading from a connection, and closes it once its writes are answered. */
    private void add(Connection connection) {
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
        if (hasBegun()) {
            unanswered.remove(connection);
            endIfAllClosed();
        }
    }

    private void endIfAllClosed() {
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
            requireNonNull(done).run();
        }
    }
}

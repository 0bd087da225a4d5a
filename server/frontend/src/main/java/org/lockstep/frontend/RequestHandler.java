package org.lockstep.frontend;

import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.Flushes;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.frontend.connection.QueueBudget;
import org.lockstep.frontend.connection.Request;
import org.lockstep.frontend.connection.UnreadOutput;
import org.lockstep.frontend.stats.ServerStats;
import org.lockstep.state.acl.AclQuestion;
import org.lockstep.state.requests.Reply;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.door.ClientConnection;

/**
 * Runs the {@link Pipeline}: when a request arrives, when one that waited may go on, and when the replica has applied a
 * write. It also flushes the replies, and pauses and resumes the sockets.
 */
@NullMarked
final class RequestHandler implements Connection.Host {
    private static final int SET_WATCHES_XID = -8;

    private final Pipeline pipeline;
    private final Bursts bursts;
    private final EventPositions positions;
    private final Backpressure backpressure;
    private final QueueBudget queueBudget;
    private final UnreadOutput unreadOutput;
    private final Flushes flushes;
    private final Set<Connection> open;
    private final ServerStats stats;
    private final FrontendClock clock;
    private final Executor afterSockets;

    /** @param open the open connections, which {@link Connections} keeps up to date */
    RequestHandler(
            Pipeline pipeline,
            Bursts bursts,
            EventPositions positions,
            Backpressure backpressure,
            QueueBudget queueBudget,
            UnreadOutput unreadOutput,
            Flushes flushes,
            Set<Connection> open,
            ServerStats stats,
            FrontendClock clock,
            Executor afterSockets) {
        this.pipeline = pipeline;
        this.bursts = bursts;
        this.positions = positions;
        this.backpressure = backpressure;
        this.queueBudget = queueBudget;
        this.unreadOutput = unreadOutput;
        this.flushes = flushes;
        this.open = open;
        this.stats = stats;
        this.clock = clock;
        this.afterSockets = afterSockets;
    }

    /** Creates a connection whose requests this handler serves. */
    Connection newConnection(ClientConnection channel, boolean isAboveLimit) {
        return new Connection(this, channel, queueBudget, unreadOutput, flushes, stats, clock, isAboveLimit);
    }

    /** Takes a request in. The frame is only valid during the call. */
    void onRequest(Connection connection, int xid, int opcode, byte[] frame, int offset, int length) {
        bursts.onRequest(connection, opcode, frame, offset, length);
        connection.session().requestArrived(clock);
        positions.onRequest(connection, opcode);
        pipeline.receive(connection, xid, opcode, frame, offset, length, clock.nanos());
        backpressure.pauseIfOverLimit(connection);
    }

    /** Sends the replies that a burst of requests has produced. */
    void endBurst(Connection connection) {
        bursts.end(connection);
        connection.channel.flush();
        if (open.contains(connection)) { // it may be closing, but still have replies to send
            unreadOutput.check(connection);
        }
    }

    @Override
    public void resume(Connection connection) {
        if (!connection.isOpen()) {
            return;
        }
        clock.refresh();
        try {
            pipeline.advance(connection);
        } catch (RuntimeException e) {
            connection.channel.closeAfterError(e); // as for a request that did not have to wait
        }
        backpressure.resumeIfUnderLimit(connection);
        endBurst(connection);
    }

    @Override
    public void runLater(Runnable task) {
        afterSockets.execute(task);
    }

    @Override
    public void applied(Request request, Reply reply) {
        pipeline.applied(request, reply);
    }

    @Override
    public void checkEvent(Connection connection, List<AclQuestion> questions, Consumer<Boolean> allowed) {
        pipeline.providers().decideEvent(connection, questions, allowed);
    }

    /** Sends the replies and events that applying a run of slots has produced. */
    void afterDelivery() {
        int answered = flushes.afterDelivery();
        if (answered > 0) {
            stats.pipeline().connectionsPerDelivery.update(answered);
        }
        roomMade();
    }

    /** The replica may be able to take more writes. */
    void roomMade() {
        backpressure.resumeAll();
        pipeline.roomMade();
    }

    /** Handles the setWatches2 that the client would have sent after reconnecting, without a reply. */
    void restoreWatches(Connection connection, byte[] watches) {
        if (watches.length == 0) {
            return;
        }
        connection.restoringWatches = true;
        try {
            onRequest(connection, SET_WATCHES_XID, OpCode.SET_WATCHES2, watches, 0, watches.length);
        } catch (RuntimeException e) {
            connection.channel.closeAfterError(e);
        }
        connection.restoringWatches = false;
        endBurst(connection);
    }

    void tick() {
        pipeline.tick();
        positions.tick();
        if (unreadOutput.usedBytes() > 0) {
            unreadOutput.refresh();
        }
    }

    void closed(Connection connection) {
        unreadOutput.closed(connection);
        backpressure.closed(connection);
        bursts.closed(connection);
        pipeline.closed(connection);
        positions.closed(connection);
    }
}

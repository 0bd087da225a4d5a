package org.lockstep.frontend.handover;

import io.netty.channel.EventLoop;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.Request;
import org.lockstep.frontend.session.Sessions;
import org.lockstep.replica.intake.RequestOrder;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MemoryShare;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.door.ClientConnection.Pause;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detaches connections for the server's next process. Reading stops, and each connection goes as soon as it is
 * <em>settled</em>: its writes are answered, and its other requests have had no effect yet. Those are put back into its
 * input, so every request is answered once. Runs on the main event loop.
 */
@NullMarked
public final class ConnectionExport {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionExport.class);
    private static final int CHECK_MILLIS = 1;
    /** All clients wait for the last one, so a client that is slow to read or to authenticate must reconnect. */
    private static final int SLOW_CHECKS = 300;
    /** How long a connection that is being closed may take to receive its last replies. */
    private static final int CLOSING_CHECKS = 200;

    /**
     * Each connection passes its watches with their whole paths, which can take far more memory than the tables that
     * share them. Beyond this total, clients must reconnect and set their watches themselves.
     */
    private static final long MAX_WATCH_BYTES = MemoryShare.WATCHES_AND_EPHEMERALS.ofHeap();
    /** One connection may take this part of what is left, so that those with few watches are still kept. */
    private static final int WATCH_PARTS = 4;

    private final EventLoop loop;
    private final RequestOrder order;
    private final Sessions sessions;
    private final Consumer<Connection> drain;
    private final Consumer<KeptConnection> receiver;
    private final Set<Connection> unsettled = new LinkedHashSet<>();
    /** The connections that cannot move, each with the check at which it is cut off. */
    private final Map<Connection, Integer> draining = new LinkedHashMap<>();

    private boolean sessionsConfirmed;
    private int checks;
    private int detaching;
    private int keptSessions;
    private @Nullable IntConsumer whenDetached;

    /** @param drain closes a connection as a planned stop does */
    public ConnectionExport(
            EventLoop loop,
            RequestOrder order,
            Sessions sessions,
            Consumer<Connection> drain,
            Consumer<KeptConnection> receiver) {
        this.loop = loop;
        this.order = order;
        this.sessions = sessions;
        this.drain = drain;
        this.receiver = receiver;
    }

    /** Detaches or drains each of the connections. */
    public void begin(List<Connection> connections) {
        int overLimit = 0;
        long freeBytes = MAX_WATCH_BYTES;
        for (Connection connection : connections) {
            long watchBytes = order.state().watchBytesOf(connection);
            if (connection.channel.canDetach() && watchBytes <= freeBytes / WATCH_PARTS) {
                freeBytes -= watchBytes;
                connection.channel.awaitDetach();
                unsettled.add(connection);
            } else {
                overLimit += connection.channel.canDetach() ? 1 : 0;
                giveUp(connection);
            }
        }
        if (overLimit > 0) {
            LOG.warn("{} clients must reconnect: passing their watches on would need a larger heap", overLimit);
        }
        sessions.handover().confirmConnected(() -> sessionsConfirmed = true);
        scheduleCheck();
    }

    /** Once no connection is left, tells {@code done} how many of those that the receiver has got have a session. */
    public void finish(IntConsumer done) {
        whenDetached = done;
        finishIfDetached();
    }

    private void finishIfDetached() {
        if (whenDetached != null && detaching == 0) {
            whenDetached.accept(keptSessions);
        }
    }

    private void scheduleCheck() {
        loop.schedule(() -> order.whenWhole(this::check), CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void check() {
        boolean isLate = ++checks > SLOW_CHECKS;
        if (sessionsConfirmed || isLate) {
            for (Connection connection : List.copyOf(unsettled)) {
                if (advance(connection, isLate)) {
                    unsettled.remove(connection);
                }
            }
        }
        closeStalled();
        if (!unsettled.isEmpty() || !draining.isEmpty()) {
            scheduleCheck();
        }
    }

    private void giveUp(Connection connection) {
        draining.put(connection, checks + CLOSING_CHECKS);
        drain.accept(connection);
    }

    private void closeStalled() {
        for (Connection connection : List.copyOf(draining.keySet())) {
            if (connection.isOpen() && awaitsReplica(connection)) {
                draining.put(connection, checks + CLOSING_CHECKS);
            } else if (checks >= draining.getOrDefault(connection, 0)) {
                draining.remove(connection);
                connection.channel.close();
            }
        }
    }

    /** Returns whether the connection has been dealt with. */
    private boolean advance(Connection connection, boolean isLate) {
        // A login may have been handled since the handover began.
        boolean canMove =
                connection.isOpen() && connection.saslExchange == null && KeptClient.canKeep(connection.identities());
        if (canMove && isSettled(connection)) {
            detach(connection);
            return true;
        }
        if (!canMove || isLate && !awaitsReplica(connection)) {
            giveUp(connection);
            return true;
        }
        connection.channel.awaitDetach();
        return false;
    }

    private static boolean awaitsReplica(Connection connection) {
        return connection.queue.writesInFlight() > 0
                || connection.awaitsBarrier()
                || connection.channel.isPaused(Pause.HANDSHAKE);
    }

    private boolean isSettled(Connection connection) {
        if (awaitsReplica(connection) || connection.holdsOutput()) {
            return false;
        }
        for (Request request = connection.queue.first(); request != null; request = request.next()) {
            if (!canBeRepeated(request)) {
                return false;
            }
        }
        return !connection.hasSession() || sessions.handover().canMove(connection);
    }

    private static boolean canBeRepeated(Request request) {
        return switch (request.opcode()) {
            case OpCode.AUTH, OpCode.SASL -> !request.isSuspended();
            case OpCode.SET_WATCHES, OpCode.SET_WATCHES2 -> false; // it may have sent some of its events
            default -> request.refusal() == ErrorCode.OK; // a refused request has dropped its body
        };
    }

    private void detach(Connection connection) {
        connection.channel.pauseReading(Pause.DRAIN);
        KeptClient client = connection.hasSession() ? describe(connection) : null;
        detaching++;
        connection.channel.detach(unanswered(connection), socket -> {
            if (socket != null) {
                keptSessions += client == null ? 0 : 1;
                receiver.accept(new KeptConnection(socket, client));
            }
            detaching--;
            finishIfDetached();
        });
    }

    private KeptClient describe(Connection connection) {
        return new KeptClient(
                sessions.handover().keep(connection),
                order.state().lastZxid(),
                connection.flags,
                connection.identities(),
                order.state().watchesOf(connection));
    }

    private static JuteWriter unanswered(Connection connection) {
        JuteWriter frames = new JuteWriter(0);
        for (Request request = connection.queue.first(); request != null; request = request.next()) {
            frames.writeInt(2 * Integer.BYTES + request.length())
                    .writeInt(request.xid())
                    .writeInt(request.opcode())
                    .writeRaw(request.buffer(), request.offset(), request.length());
        }
        return frames;
    }
}

package org.lockstep.frontend;

import io.netty.channel.Channel;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.EventReceipts;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.replica.intake.RequestOrder;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.door.ClientConnection;

/**
 * Advances the replicated event position of each session with persistent watches, as its client reads events. A
 * client's own zxid advances only with replies, so one that only listens would otherwise get its whole past at every
 * reconnect. {@link EventReceipts} judges the evidence.
 */
@NullMarked
final class EventPositions {
    /** How long a planned stop waits for a listener to read its last events and close. */
    private static final int LINGER_MILLIS = 2000;

    private final RequestOrder order;
    private final StateMachine state;
    private final FrontendClock clock;
    private final PositionReports reports;
    private final BooleanSupplier isReplayOn;
    /** The connections whose events are {@linkplain EventReceipts#isInDoubt in doubt}. */
    private final Set<Connection> inDoubt = new LinkedHashSet<>();

    private ToLongFunction<Channel> sendQueue = channel -> 0;

    /** @param isReplayOn whether {@code eventReplay} is set */
    EventPositions(RequestOrder order, FrontendClock clock, PositionReports reports, BooleanSupplier isReplayOn) {
        this.order = order;
        this.state = order.state();
        this.clock = clock;
        this.reports = reports;
        this.isReplayOn = isReplayOn;
    }

    void setSendQueue(ToLongFunction<Channel> value) {
        sendQueue = value;
    }

    private boolean isEnabled() {
        return state.journal().isEnabled() && isReplayOn.getAsBoolean();
    }

    /** To be called for every request, before it enters the pipeline. */
    void onRequest(Connection connection, int opcode) {
        EventReceipts receipts = connection.receipts;
        if (receipts == null) {
            if (opcode != OpCode.ADD_WATCH && opcode != OpCode.SET_WATCHES2) {
                return;
            }
            receipts =
                    new EventReceipts(connection.session().timeoutMillis(), state.lastZxid(), () -> track(connection));
            connection.receipts = receipts;
            sendQueue.applyAsLong(connection.channel.channel()); // the first query starts to load its binding
        }
        receipts.noteAlive(clock.burstMillis());
        if (opcode == OpCode.SET_WATCHES2) {
            receipts.beginRestore();
        } else if (opcode != OpCode.SET_WATCHES) {
            long deadlineMillis = receipts.deadlineMillis();
            report(connection, receipts.onRequest(clock.burstMillis()), deadlineMillis);
        }
        if (opcode == OpCode.PING && isEnabled()) {
            // Without this, the journal would pass a listener that gets no events, and that would look like a gap.
            if (receipts.lastMarkZxid() < state.journal().middleZxid()) {
                receipts.noteNews();
            }
            if (receipts.isInDoubt()) {
                track(connection); // positions may have been off until now
            }
        }
    }

    private void track(Connection connection) {
        if (connection.isOpen() && !connection.session().isReadOnly()) {
            inDoubt.add(connection);
            clock.requestTick();
        }
    }

    private void report(Connection connection, long readZxid, long deadlineMillis) {
        if (readZxid != EventReceipts.NONE && isEnabled()) {
            reports.add(connection.sessionId(), readZxid, deadlineMillis);
        }
    }

    /** Marks the output of the listeners, and reports what is due. */
    void tick() {
        if (!isEnabled()) {
            inDoubt.clear();
        }
        long nowMillis = clock.nowMillis();
        for (Iterator<Connection> each = inDoubt.iterator(); each.hasNext(); ) {
            Connection connection = each.next();
            EventReceipts receipts = connection.receipts;
            // A connection that is being closed drops its events.
            if (receipts == null || !receipts.isInDoubt() || !connection.isServed()) {
                each.remove();
            } else {
                sample(connection.channel, receipts, nowMillis);
                clock.requestTick();
            }
        }
        reports.tick();
    }

    private void sample(ClientConnection channel, EventReceipts receipts, long nowMillis) {
        if (!channel.isReading()) {
            receipts.restartWaits(nowMillis);
        }
        boolean wasWaiting = receipts.awaitsAcknowledgement();
        receipts.mark(state.lastZxid(), channel.totalOutputBytes(), nowMillis);
        if (receipts.awaitsAcknowledgement()) {
            long acknowledgedBytes = channel.writtenBytes() - sendQueue.applyAsLong(channel.channel());
            receipts.acknowledge(acknowledgedBytes, nowMillis);
            if (wasWaiting) {
                receipts.mark(state.lastZxid(), channel.totalOutputBytes(), nowMillis);
            }
        }
    }

    /** Closes a connection for a planned stop. A client that answers the half-close has read all its events. */
    void closeGracefully(Connection connection) {
        EventReceipts receipts = connection.receipts;
        if (receipts == null || !receipts.isInDoubt() || !isEnabled()) {
            connection.closeGracefully();
        } else {
            // The report must beat the client to its next server, and a position cannot divide a request's events.
            reports.whenPrompt(() -> order.whenWhole(() -> closeListener(connection, receipts)));
        }
    }

    private void closeListener(Connection connection, EventReceipts receipts) {
        if (receipts.isRestoring() || !connection.isServed()) {
            connection.closeGracefully();
            return;
        }
        long zxid = state.lastZxid();
        ClientConnection channel = connection.channel;
        connection.closeGracefully(LINGER_MILLIS, () -> {
            boolean hasAllWatches = receipts.isRestoreComplete() || !channel.hasDiscardedInput();
            boolean hasRead = hasAllWatches && !receipts.mayHaveTimedOut(clock.nowMillis());
            // A close that merely crossed ours leaves output unacknowledged.
            if (hasRead && sendQueue.applyAsLong(channel.channel()) == 0) {
                report(connection, zxid, clock.nowMillis());
            }
        });
    }

    /** Reports at once, because the client will soon ask another server for its events. */
    void closed(Connection connection) {
        inDoubt.remove(connection);
        if (connection.receipts != null) {
            if (connection.channel.wasDropped()) {
                report(connection, connection.receipts.onDrop(clock.nowMillis()), clock.nowMillis());
            }
            reports.submitSoon();
        }
    }

    /** As {@link PositionReports#flush}. */
    void flush(Runnable done) {
        reports.flush(done);
    }
}

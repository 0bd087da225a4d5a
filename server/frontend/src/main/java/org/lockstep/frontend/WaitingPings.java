package org.lockstep.frontend;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.frontend.connection.Request;
import org.lockstep.frontend.session.ExpiryGuard;
import org.lockstep.wire.OpCode;

/**
 * Answers the pings that are stuck behind a slow request. A view change on slow disks can outlast a client's patience,
 * and no other server would answer sooner. After a session timeout they wait again, so that a request which hangs
 * still ends with a lost connection.
 */
@NullMarked
final class WaitingPings {
    /** A request is slow after this fraction of the session timeout. Clients ping after a third. */
    private static final int SLOW_DIVISOR = 4;

    private final ExpiryGuard expiryGuard;
    private final ReadStage reads;
    private final FrontendClock clock;
    private final Set<Connection> connections = new LinkedHashSet<>();

    WaitingPings(ExpiryGuard expiryGuard, ReadStage reads, FrontendClock clock) {
        this.expiryGuard = expiryGuard;
        this.reads = reads;
        this.clock = clock;
    }

    void arrived(Request request) {
        if (request.opcode() == OpCode.PING && request.previous() != null) {
            connections.add(request.connection);
        }
    }

    void tick() {
        if (connections.isEmpty()) {
            return;
        }
        clock.refresh();
        for (Connection connection : List.copyOf(connections)) {
            if (!answer(connection)) {
                connections.remove(connection);
            }
        }
    }

    /** Returns whether a ping may still be worth answering. */
    private boolean answer(Connection connection) {
        if (!connection.isServed() || connection.queue.size() < 2) {
            return false;
        }
        Request first = requireNonNull(connection.queue.first());
        long waitedNanos = clock.nanos() - first.receivedNanos();
        long timeoutNanos = MILLISECONDS.toNanos(connection.session().timeoutMillis());
        if (waitedNanos > timeoutNanos
                || ReplayStage.isSetWatches(first)
                || !first.isSubmitted() && first.awaited == null) {
            return false;
        }
        if (waitedNanos < timeoutNanos / SLOW_DIVISOR || connection.isBackedUp()) {
            return true;
        }
        Request end = connection.queue.nextToDispatch();
        for (Request request = first.next(); request != null && request != end; request = request.next()) {
            if (request.opcode() == OpCode.PING && !request.isSuspended()) {
                if (expiryGuard.mayAnswer(connection) && reads.tryAnswer(request)) {
                    connection.channel.flush();
                    connection.resumeLater();
                }
                return true;
            }
        }
        return end != null;
    }
}

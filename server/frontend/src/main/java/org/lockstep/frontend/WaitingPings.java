package org.lockstep.frontend;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.frontend.connection.Request;
import org.lockstep.frontend.session.ExpiryGuard;
import org.lockstep.wire.OpCode;

/**
 * Keeps the clients of slow requests connected. A view change on slow disks can outlast a client's patience, and no
 * other server would answer sooner. So a ping passes such a request. A client that keeps sending requests never pings,
 * and gets a ping reply unasked. Both end after a session timeout, so that a request which hangs still ends with a lost
 * connection.
 */
@NullMarked
final class WaitingPings {
    private static final long SEARCH_INTERVAL_NANOS = MILLISECONDS.toNanos(250);

    private final ExpiryGuard expiryGuard;
    private final ReadStage reads;
    private final FrontendClock clock;
    /** When each connection that has a slow request last got a ping reply. */
    private final Map<Connection, Long> repliedNanos = new HashMap<>();

    private long searchedNanos;

    WaitingPings(ExpiryGuard expiryGuard, ReadStage reads, FrontendClock clock) {
        this.expiryGuard = expiryGuard;
        this.reads = reads;
        this.clock = clock;
        searchedNanos = clock.nanos();
    }

    /** To be called while any request is queued. */
    void tick(Collection<Connection> open) {
        clock.refresh();
        if (clock.nanos() - searchedNanos >= SEARCH_INTERVAL_NANOS) {
            searchedNanos = clock.nanos();
            List<Connection> waiting = open.stream()
                    .filter(connection -> connection.queue.size() > 1)
                    .toList();
            waiting.forEach(this::keepAlive);
        }
    }

    private void keepAlive(Connection connection) {
        Request first = connection.queue.first();
        if (first == null || !connection.isServed() || connection.isBackedUp() || !waitsForLog(first)) {
            return;
        }
        long timeoutNanos = MILLISECONDS.toNanos(connection.session().timeoutMillis());
        long waitedNanos = clock.nanos() - first.receivedNanos();
        long silentNanos =
                Math.min(waitedNanos, clock.nanos() - repliedNanos.getOrDefault(connection, first.receivedNanos()));
        if (waitedNanos < timeoutNanos / 4 || waitedNanos > timeoutNanos) {
            return;
        }
        Request ping = firstPing(connection);
        if (ping == null && silentNanos < timeoutNanos / 3 || !expiryGuard.mayAnswer(connection)) {
            return;
        }
        if (ping == null) {
            RestoreHeartbeats.send(connection, clock);
        } else if (reads.tryAnswer(ping)) {
            connection.channel.flush();
            connection.resumeLater();
        }
        if (connection.isOpen()) {
            repliedNanos.put(connection, clock.nanos());
        }
    }

    private static boolean waitsForLog(Request request) {
        return request.isSubmitted() || request.awaited != null && !ReplayStage.isSetWatches(request);
    }

    private static @Nullable Request firstPing(Connection connection) {
        Request end = connection.queue.nextToDispatch();
        for (Request request = connection.queue.first(); request != null && request != end; request = request.next()) {
            if (request.opcode() == OpCode.PING && !request.isSuspended()) {
                return request;
            }
        }
        return null;
    }

    void closed(Connection connection) {
        repliedNanos.remove(connection);
    }
}

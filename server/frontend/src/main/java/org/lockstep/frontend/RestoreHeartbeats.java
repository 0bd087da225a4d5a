package org.lockstep.frontend;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.frontend.connection.Request;
import org.lockstep.frontend.session.ExpiryGuard;
import org.lockstep.wire.door.ClientConnection.Pause;

/**
 * Keeps clients connected while they wait for watches to be restored. Their pings are in the socket, behind more
 * {@code setWatches} requests than the server has memory for, so it sends ping replies without having read them.
 * Otherwise the clients would time out, reconnect and start again, and a slow server would never finish.
 */
@NullMarked
final class RestoreHeartbeats {
    /** Of the timeout. Clients hang up after two thirds, but some also do when they get a reply too many. */
    private static final int SILENCE_PERCENT = 40;

    /** The connection's output has had this length since that time. */
    private record Silence(long outputBytes, long sinceNanos) {}

    private final ExpiryGuard expiryGuard;
    private final FrontendClock clock;
    private final Map<Connection, Silence> silences = new HashMap<>();
    private boolean active;

    RestoreHeartbeats(ExpiryGuard expiryGuard, FrontendClock clock) {
        this.expiryGuard = expiryGuard;
        this.clock = clock;
    }

    void arrived(Request request) {
        active |= ReplayStage.isSetWatches(request);
    }

    void tick(Collection<Connection> open) {
        if (!active) {
            return;
        }
        List<Connection> waiting =
                open.stream().filter(RestoreHeartbeats::waits).toList();
        active = !waiting.isEmpty();
        if (active) {
            clock.refresh();
            clock.requestTick();
            waiting.forEach(this::sendIfDue);
        } else {
            silences.clear();
        }
    }

    /** The type of a request that waits for memory is not known yet. */
    private static boolean waits(Connection connection) {
        Request first = connection.queue.first();
        return first == null
                ? connection.hasSession() && connection.channel.isPaused(Pause.MEMORY)
                : ReplayStage.isSetWatches(first);
    }

    private void sendIfDue(Connection connection) {
        long outputBytes = connection.channel.totalOutputBytes();
        long intervalNanos = MILLISECONDS.toNanos(connection.session().timeoutMillis()) * SILENCE_PERCENT / 100;
        Silence silence = silences.get(connection);
        if (silence == null || silence.outputBytes() != outputBytes) {
            silences.put(connection, new Silence(outputBytes, clock.nanos()));
        } else if (clock.nanos() - silence.sinceNanos() >= intervalNanos
                && needsHeartbeat(connection)
                && expiryGuard.mayAnswer(connection)) {
            send(connection, clock);
        }
    }

    static void send(Connection connection, FrontendClock clock) {
        connection.session().heard(clock.nowMillis()); // the client trusts its session after any reply
        connection.sendHeartbeat();
    }

    /** False if its own pings are answered, or if it does not read what it has been sent. */
    private static boolean needsHeartbeat(Connection connection) {
        Request first = connection.queue.first();
        boolean pingsPass = first != null && first.letsPingsPass && connection.channel.isReading();
        return !pingsPass && connection.isServed() && connection.channel.pendingOutputBytes() == 0;
    }

    void closed(Connection connection) {
        silences.remove(connection);
    }
}

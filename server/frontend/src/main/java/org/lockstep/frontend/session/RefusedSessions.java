package org.lockstep.frontend.session;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.replica.intake.RequestOrder;
import org.lockstep.wire.door.Refusal;

/**
 * Finds the sessions whose clients reconnect only to be refused again. Each handshake renews the session, so such a
 * client would keep its locks forever without being able to work.
 *
 * <p>After a whole timeout of refusals, the next handshake is answered with "expired". The session must not end at any
 * other moment, because a client that has just connected trusts it. The client may try a different server each time, so
 * the servers share what they know through the log.
 */
@NullMarked
public final class RefusedSessions {
    /** In place of a duration: the connection was served, which ends the series. */
    private static final int SERVED = -1;

    /** The times of the first and the last of a series of refusals. */
    private record Series(long firstMillis, long lastMillis) {}

    private final RequestOrder order;
    private final FrontendClock clock;
    private final Map<Long, Series> bySession = new HashMap<>();

    RefusedSessions(RequestOrder order, FrontendClock clock) {
        this.order = order;
        this.clock = clock;
    }

    /** To be called for each connection that closes while this server is serving. */
    public void closed(Connection connection) {
        Refusal refusal = connection.channel.lastRefusal();
        if (!connection.hasSession()
                || !(connection.session() instanceof LocalSession session)
                || session.isReadOnly()
                || !order.state().hasSession(session.id)) {
            return;
        }
        long now = clock.nowMillis();
        Series earlier = bySession.get(session.id);
        if (refusal != null && keptFromWorking(refusal, session, now)) {
            long refusedMillis = earlier != null && session.beganMillis - earlier.lastMillis() < session.timeoutMillis
                    ? now - earlier.firstMillis()
                    : 0;
            share(session, (int) Math.min(refusedMillis, session.timeoutMillis));
        } else if (earlier != null && session.firstAnswerMillis != LocalSession.NEVER) {
            share(session, SERVED);
        }
    }

    /** Has no default, so that each new kind of refusal must be classified. */
    private static boolean keptFromWorking(Refusal refusal, LocalSession session, long nowMillis) {
        boolean unanswered = session.firstAnswerMillis == LocalSession.NEVER;
        return switch (refusal) {
            // A cache gets some answers after each reconnection, until it reaches the same limit.
            case WATCHES -> unanswered || nowMillis - session.firstAnswerMillis < session.timeoutMillis;
            // These concern single requests, so a client that gets others through keeps its session.
            case MALFORMED, UNAUTHENTICATED, PROVIDER, UNFINISHED_INPUT, UNREAD_OUTPUT, INTERNAL_ERROR -> unanswered;
            // An application that repeats an oversized write keeps its session on ZooKeeper too.
            case FRAME_SIZE, LARGE_REQUEST -> false;
            // Sessions survive outages and overload.
            case DROPPED, NOT_SERVING, READ_TIMEOUT, STALE -> false;
            // A refused handshake renews nothing.
            case CONNECTION_LIMIT, OPEN_FILES, SILENT, TLS, CLIENT_AHEAD, LOST_WRITES, SESSION_PASSWORD, SESSION_GONE ->
                false;
            // The application gets an error, and keeps its connection.
            case THROTTLED, REQUEST_LIMIT, DISK_LOW, QUOTA, READ_ONLY, ANSWER_SIZE -> false;
        };
    }

    private void share(LocalSession session, int refusedMillis) {
        reported(session.id, refusedMillis);
        SilenceReports.submitRefusal(order, session, refusedMillis);
    }

    /** A connection of the session has just closed, after this long a series of refusals. */
    void reported(long sessionId, int refusedMillis) {
        if (refusedMillis == SERVED) {
            forget(sessionId);
        } else {
            long now = clock.nowMillis();
            bySession.put(sessionId, new Series(now - refusedMillis, now));
        }
    }

    /** Whether the session has been refused for a whole timeout, and until recently. */
    boolean isOverdue(long sessionId) {
        Series series = bySession.get(sessionId);
        if (series == null) {
            return false;
        }
        int timeoutMillis = order.state().sessionTimeoutMillis(sessionId);
        return series.lastMillis() - series.firstMillis() >= timeoutMillis
                && clock.nowMillis() - series.lastMillis() < timeoutMillis;
    }

    void forget(long sessionId) {
        bySession.remove(sessionId);
    }

    void clear() {
        bySession.clear();
    }
}

package org.lockstep.frontend.session;

import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.LongFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.stats.SessionDetails;
import org.lockstep.frontend.stats.SessionDetails.Client;
import org.lockstep.frontend.stats.SessionDetails.End;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.sessions.Session;
import org.lockstep.wire.Id;

/** Describes sessions for operators, and remembers those that have ended recently. On the main event loop. */
@NullMarked
public final class SessionDirectory {
    /** For closed and for expired sessions each, so that short-lived clients push out no expiry. */
    static final int ENDED_MAX = 10_000;

    private static final int USERS_CHARS_MAX = 200;

    private final StateMachine state;
    private final LongFunction<@Nullable LocalSession> localSessions;
    private final Deque<SessionDetails> closed = new ArrayDeque<>();
    private final Deque<SessionDetails> expired = new ArrayDeque<>();

    SessionDirectory(StateMachine state, LongFunction<@Nullable LocalSession> localSessions) {
        this.state = state;
        this.localSessions = localSessions;
    }

    /** The ids of the live sessions, in any order. */
    public long[] ids() {
        return state.sessionIds();
    }

    /** Null unless the session lives. */
    public @Nullable SessionDetails describe(long sessionId) {
        Session session = state.session(sessionId);
        return session == null ? null : describe(session, null);
    }

    /** In any order. */
    public List<SessionDetails> ended() {
        List<SessionDetails> all = new ArrayList<>(expired);
        all.addAll(closed);
        return all;
    }

    void onEnd(Session session, boolean isExpiry, long timeMillis) {
        Deque<SessionDetails> recent = isExpiry ? expired : closed;
        if (recent.size() == ENDED_MAX) {
            recent.remove();
        }
        recent.add(describe(session, new End(timeMillis, isExpiry, "")));
    }

    /** This server has asked for the expiry that was just applied. */
    void explainExpiry(long sessionId, String reason) {
        SessionDetails last = expired.peekLast();
        End end = last == null ? null : last.end();
        if (last != null && end != null && last.id() == sessionId) {
            expired.removeLast();
            expired.add(last.withEnd(new End(end.timeMillis(), true, reason)));
        }
    }

    private SessionDetails describe(Session session, @Nullable End end) {
        LocalSession local = localSessions.apply(session.id);
        InetSocketAddress address = local == null ? null : local.clientAddress;
        boolean isKnown = !session.isEnding(); // a session that ends in steps has lost its timeout and its owner
        return new SessionDetails(
                session.id,
                isKnown ? session.timeoutMillis : 0,
                isKnown ? session.owner.serverId() : 0,
                address == null ? session.clientHost : address.getAddress().getHostAddress(),
                session.ephemerals().size(),
                local == null || address == null ? null : client(local, address.getPort()),
                end);
    }

    private Client client(LocalSession local, int port) {
        Connection connection = local.connection;
        return new Client(
                port,
                users(connection == null ? local.lastIdentities : connection.identities()),
                local.lastContactMillis,
                connection != null,
                connection == null ? 0 : state.watchCountOf(connection));
    }

    /** The names that {@code whoAmI} reports. An id itself may be a secret. */
    private String users(Identities identities) {
        StringJoiner users = new StringJoiner(",");
        for (Id id : identities.ids()) {
            if (!id.scheme().equals("ip") && !id.scheme().equals("super")) {
                users.add(id.scheme() + ":" + state.userName(identities, id));
            }
        }
        String text = users.toString();
        return text.length() <= USERS_CHARS_MAX ? text : text.substring(0, USERS_CHARS_MAX) + "...";
    }
}

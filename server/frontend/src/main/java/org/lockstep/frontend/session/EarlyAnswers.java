package org.lockstep.frontend.session;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.frontend.session.Renewals.Attach;
import org.lockstep.replica.intake.RequestOrder;
import org.lockstep.replica.view.EnsembleView;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.sessions.SessionOwner;
import org.lockstep.wire.door.Refusal;

/**
 * Answers the handshake of a returning client whose attach is slow to commit. Otherwise slow disks would outlast each
 * of its attempts to connect. Its requests still wait for the attach, and so do its pings. They are not read
 * meanwhile, so its session is renewed as if they had been.
 *
 * <p>A client trusts its session after any reply. So this server first asks every server that could expire the
 * session to renew it: the members, and the one that had the client. See {@link Renewals}.
 */
@NullMarked
final class EarlyAnswers {
    private static final long WAIT_NANOS = MILLISECONDS.toNanos(250);
    private static final long RETRY_NANOS = MILLISECONDS.toNanos(500);
    /** A connection waits for its attach for at most this many session timeouts. */
    private static final int TIMEOUTS_MAX = 3;

    private static final class Handshake {
        final Connection connection;
        final long sessionId;
        final byte[] password;
        final int timeoutMillis;
        final long sinceNanos;
        long renewedNanos;
        boolean isAnnounced;

        Handshake(Connection connection, long sessionId, byte[] password, int timeoutMillis, long nowNanos) {
            this.connection = connection;
            this.sessionId = sessionId;
            this.password = password;
            this.timeoutMillis = timeoutMillis;
            sinceNanos = nowNanos;
            renewedNanos = nowNanos;
        }

        long timeoutNanos() {
            return MILLISECONDS.toNanos(timeoutMillis);
        }

        /** Whether its client needs an answer, or its session another renewal. */
        boolean isDue(long nowNanos) {
            long waitNanos = connection.channel.hasAnsweredHandshake() ? timeoutNanos() * 2 / 5 : WAIT_NANOS;
            return nowNanos - renewedNanos >= waitNanos && connection.isOpen() && !connection.hasSession();
        }
    }

    private final RequestOrder order;
    private final Sessions sessions;
    private final FrontendClock clock;
    /** The newest of each session. */
    private final Map<Long, Handshake> waiting = new LinkedHashMap<>();

    private long askedNanos = LocalSession.NEVER;

    EarlyAnswers(RequestOrder order, Sessions sessions, FrontendClock clock) {
        this.order = order;
        this.sessions = sessions;
        this.clock = clock;
    }

    /** The attach of this connection is being submitted. */
    void add(Connection connection, long sessionId, byte[] password, int timeoutMillis) {
        closeAbandoned(sessionId);
        waiting.put(sessionId, new Handshake(connection, sessionId, password, timeoutMillis, clock.exactNanos()));
        sessions.requestTick();
    }

    /**
     * The client of this session has a newer connection. The socket of an older one may be unread, so it seems open,
     * and its attach would be retried until it has taken the session.
     */
    void closeAbandoned(long sessionId) {
        Handshake older = waiting.get(sessionId);
        if (older != null && older.connection.channel.hasAnsweredHandshake() && !older.connection.hasSession()) {
            older.connection.channel.close();
        }
    }

    void tick() {
        long now = clock.exactNanos();
        waiting.values().removeIf(handshake -> isOver(handshake, now));
        if (waiting.isEmpty()) {
            return;
        }
        sessions.requestTick();
        EnsembleView view = sessions.view();
        if (view != null && order.role().servesClients() && now - askedNanos > RETRY_NANOS) {
            ask(view, now);
        }
    }

    private boolean isOver(Handshake handshake, long now) {
        Connection connection = handshake.connection;
        if (connection.hasSession() || !connection.isOpen()) {
            return true;
        }
        // A server that is cut off cannot renew the session, and would not notice its end.
        boolean isCutOff =
                connection.channel.hasAnsweredHandshake() && !order.role().servesClients();
        boolean isLate = isCutOff
                || now - handshake.renewedNanos > handshake.timeoutNanos()
                || now - handshake.sinceNanos > TIMEOUTS_MAX * handshake.timeoutNanos();
        if (isLate) {
            connection.close(Refusal.NOT_SERVING, "its session could not be resumed in time");
        }
        return isLate;
    }

    private void ask(EnsembleView view, long now) {
        StateMachine state = order.state();
        List<Handshake> asked = waiting.values().stream()
                .filter(handshake -> handshake.isDue(now))
                .filter(handshake -> state.hasSession(handshake.sessionId) && !state.isForeign(handshake.sessionId))
                .filter(handshake -> handshake.timeoutMillis <= state.sessionTimeoutMillis(handshake.sessionId))
                .limit(Renewals.MAX_SESSIONS)
                .toList();
        // A silent server must hold up only its own clients. The others share a question, because notes are limited.
        Map<SessionOwner, Set<Integer>> ofOwner = new HashMap<>();
        Map<Set<Integer>, List<Handshake>> groups = new LinkedHashMap<>();
        for (Handshake handshake : asked) {
            Set<Integer> keepers = ofOwner.computeIfAbsent(
                    state.sessionOwner(handshake.sessionId),
                    owner -> sessions.renewals().keepers(view, List.of(owner)));
            groups.computeIfAbsent(keepers, unused -> new ArrayList<>()).add(handshake);
        }
        groups.forEach((keepers, handshakes) -> ask(view, keepers, handshakes, now));
    }

    private void ask(EnsembleView view, Set<Integer> keepers, List<Handshake> asked, long now) {
        Renewals renewals = sessions.renewals();
        askedNanos = now;
        List<Handshake> fresh =
                asked.stream().filter(handshake -> !handshake.isAnnounced).toList();
        if (!fresh.isEmpty()) {
            fresh.forEach(handshake -> handshake.isAnnounced = true);
            renewals.announce(keepers, fresh.stream().map(this::attachOf).toList());
        }
        List<Attach> own = renewals.renew(asked.stream().map(this::attachOf).toList());
        renewals.ask(view, keepers, own, (renewed, sinceNanos) -> answer(asked, renewed, sinceNanos));
    }

    private Attach attachOf(Handshake handshake) {
        return new Attach(handshake.sessionId, order.state().attach(handshake.sessionId));
    }

    private void answer(List<Handshake> asked, Set<Attach> renewed, long sinceNanos) {
        long now = clock.exactNanos();
        for (Handshake handshake : asked) {
            if (handshake.isDue(now)
                    && now - sinceNanos < handshake.timeoutNanos() / 3
                    && renewed.contains(attachOf(handshake))) {
                reply(handshake, now);
            }
        }
    }

    private void reply(Handshake handshake, long now) {
        handshake.renewedNanos = now;
        Connection connection = handshake.connection;
        if (!connection.channel.hasAnsweredHandshake()) {
            connection.channel.answerHandshake(handshake.timeoutMillis, handshake.sessionId, handshake.password);
        }
    }
}

package org.lockstep.frontend.session;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.frontend.config.FrontendOptions;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.replica.intake.RequestOrder;
import org.lockstep.replica.view.EnsembleView;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.wire.door.Refusal;

/**
 * Answers the handshake of a returning client whose attach is slow to commit. Otherwise slow disks would outlast each
 * of its attempts to connect. Its requests still wait for the attach, and ping replies keep it connected meanwhile.
 *
 * <p>A client trusts its session after any reply. So this server first asks every server that could expire the
 * session to renew it: the members, and the one that had the client. It leaves out those that it does not hear, which
 * cannot get an expiry into the log ahead of the attach. Older releases do not answer.
 */
@NullMarked
final class EarlyAnswers {
    private static final long WAIT_NANOS = MILLISECONDS.toNanos(250);
    private static final long RETRY_NANOS = MILLISECONDS.toNanos(500);
    /** A connection waits for its attach for at most this many session timeouts. */
    private static final int TIMEOUTS_MAX = 3;
    /** A question must fit into one note. */
    private static final int MAX_SESSIONS = 4_000;

    // A session report begins with a count, so these cannot be mistaken for one.
    private static final int QUESTION = -1;
    private static final int ANSWER = -2;
    /** These sessions have a new connection at the sender. */
    private static final int MOVED = -3;

    /** The kind, the sender, the view and the round. */
    private static final int HEAD_BYTES = 2 * Integer.BYTES + 2 * Long.BYTES;
    /** A session's id and attach counter. */
    private static final int SESSION_BYTES = Long.BYTES + Integer.BYTES;

    private static final class Handshake {
        final Connection connection;
        final long sessionId;
        final int timeoutMillis;
        final long sinceNanos;
        long repliedNanos;
        boolean isAnnounced;

        Handshake(Connection connection, long sessionId, int timeoutMillis, long nowNanos) {
            this.connection = connection;
            this.sessionId = sessionId;
            this.timeoutMillis = timeoutMillis;
            sinceNanos = nowNanos;
            repliedNanos = nowNanos;
        }

        long timeoutNanos() {
            return MILLISECONDS.toNanos(timeoutMillis);
        }

        /** Whether its client needs an answer, or a sign of life since then. */
        boolean isDue(long nowNanos) {
            long waitNanos = connection.channel.hasAnsweredHandshake() ? timeoutNanos() * 2 / 5 : WAIT_NANOS;
            return nowNanos - repliedNanos >= waitNanos && connection.isOpen() && !connection.hasSession();
        }
    }

    private record Attach(long sessionId, int counter) {}

    /** @param renewed the sessions that every server has renewed so far */
    private record Round(long askedNanos, List<Handshake> asked, Set<Attach> renewed, Set<Integer> missingIds) {}

    private final RequestOrder order;
    private final Sessions sessions;
    private final Supplier<FrontendOptions> options;
    private final FrontendClock clock;
    /** The newest of each session. */
    private final Map<Long, Handshake> waiting = new LinkedHashMap<>();

    private @Nullable Round round;

    EarlyAnswers(RequestOrder order, Sessions sessions, Supplier<FrontendOptions> options, FrontendClock clock) {
        this.order = order;
        this.sessions = sessions;
        this.options = options;
        this.clock = clock;
    }

    /** The attach of this connection is being submitted. */
    void add(Connection connection, long sessionId, int timeoutMillis) {
        closeAbandoned(sessionId);
        waiting.put(sessionId, new Handshake(connection, sessionId, timeoutMillis, clock.exactNanos()));
        sessions.requestTick();
    }

    /**
     * The client of this session has a newer connection. The socket of an older one is not read, so it seems open, and
     * its attach would be retried until it has taken the session.
     */
    private void closeAbandoned(long sessionId) {
        Handshake older = waiting.get(sessionId);
        if (older != null && older.connection.channel.hasAnsweredHandshake() && !older.connection.hasSession()) {
            older.connection.channel.close();
        }
    }

    void tick() {
        long now = clock.exactNanos();
        waiting.values().removeIf(handshake -> isOver(handshake, now));
        if (waiting.isEmpty()) {
            round = null;
            return;
        }
        sessions.requestTick();
        EnsembleView view = sessions.view();
        if (view != null && (round == null || now - round.askedNanos() > RETRY_NANOS)) {
            ask(view, now);
        }
    }

    private static boolean isOver(Handshake handshake, long now) {
        Connection connection = handshake.connection;
        if (connection.hasSession() || !connection.isOpen()) {
            return true;
        }
        boolean isLate = now - handshake.repliedNanos > handshake.timeoutNanos()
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
                .limit(MAX_SESSIONS)
                .toList();
        if (asked.isEmpty() || !canVouch(view.viewId())) {
            return;
        }
        Set<Integer> serverIds = new TreeSet<>();
        view.members().forEach(member -> serverIds.add(member.serverId()));
        asked.forEach(handshake ->
                serverIds.add(state.sessionOwner(handshake.sessionId).serverId()));
        serverIds.removeIf(id -> id == options.get().serverId() || !sessions.hears(id));
        if (!view.isMember() && view.members().stream().noneMatch(member -> serverIds.contains(member.serverId()))) {
            return;
        }
        List<Attach> renewed = renew(asked.stream().map(this::attachOf).toList());
        Round begun = new Round(now, asked, new HashSet<>(renewed), new TreeSet<>(serverIds));
        round = begun;
        byte[] question = encode(QUESTION, view.viewId(), now, renewed);
        serverIds.forEach(id -> order.sendSessionReport(id, question));
        announce(asked, view.viewId(), serverIds);
        answerIfComplete(begun);
    }

    private void announce(List<Handshake> asked, long viewId, Set<Integer> serverIds) {
        List<Handshake> fresh = asked.stream().filter(handshake -> !handshake.isAnnounced).toList();
        if (!fresh.isEmpty()) {
            fresh.forEach(handshake -> handshake.isAnnounced = true);
            byte[] note = encode(MOVED, viewId, 0, fresh.stream().map(this::attachOf).toList());
            serverIds.forEach(id -> order.sendSessionReport(id, note));
        }
    }

    private Attach attachOf(Handshake handshake) {
        return new Attach(handshake.sessionId, order.state().attach(handshake.sessionId));
    }

    /** Another view could have members that were not asked. */
    private boolean canVouch(long viewId) {
        EnsembleView view = sessions.view();
        return view != null && view.viewId() == viewId && order.role().servesClients();
    }

    private List<Attach> renew(List<Attach> attaches) {
        return attaches.stream()
                .filter(attach -> sessions.renew(attach.sessionId(), attach.counter()))
                .toList();
    }

    /** Returns false if the note is of another kind. */
    boolean onNote(byte[] note) {
        ByteBuffer in = ByteBuffer.wrap(note);
        int kind = note.length >= HEAD_BYTES && (note.length - HEAD_BYTES) % SESSION_BYTES == 0 ? in.getInt() : 0;
        if (kind != QUESTION && kind != ANSWER && kind != MOVED) {
            return false;
        }
        int senderId = in.getInt();
        long viewId = in.getLong();
        long askedNanos = in.getLong();
        List<Attach> attaches = new ArrayList<>();
        while (in.hasRemaining()) {
            attaches.add(new Attach(in.getLong(), in.getInt()));
        }
        Round current = round;
        if (kind == MOVED) {
            attaches.forEach(attach -> closeAbandoned(attach.sessionId()));
        } else if (kind == QUESTION && canVouch(viewId)) {
            order.sendSessionReport(senderId, encode(ANSWER, viewId, askedNanos, renew(attaches)));
        } else if (kind == ANSWER && current != null && current.askedNanos() == askedNanos) {
            current.renewed().retainAll(new HashSet<>(attaches));
            current.missingIds().remove(senderId);
            answerIfComplete(current);
        }
        return true;
    }

    private void answerIfComplete(Round current) {
        if (!current.missingIds().isEmpty()) {
            return;
        }
        long now = clock.exactNanos();
        for (Handshake handshake : current.asked()) {
            if (handshake.isDue(now)
                    && now - current.askedNanos() < handshake.timeoutNanos() / 3
                    && current.renewed().contains(attachOf(handshake))) {
                reply(handshake, now);
            }
        }
    }

    private void reply(Handshake handshake, long now) {
        handshake.repliedNanos = now;
        Connection connection = handshake.connection;
        if (connection.channel.hasAnsweredHandshake()) {
            connection.sendHeartbeat();
        } else {
            byte[] password = options.get().passwords().of(handshake.sessionId);
            connection.channel.answerHandshake(handshake.timeoutMillis, handshake.sessionId, password);
        }
    }

    private byte[] encode(int kind, long viewId, long askedNanos, List<Attach> attaches) {
        ByteBuffer out = ByteBuffer.allocate(HEAD_BYTES + attaches.size() * SESSION_BYTES);
        out.putInt(kind).putInt(options.get().serverId()).putLong(viewId).putLong(askedNanos);
        attaches.forEach(attach -> out.putLong(attach.sessionId()).putInt(attach.counter()));
        return out.array();
    }
}

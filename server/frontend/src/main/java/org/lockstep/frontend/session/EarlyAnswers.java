package org.lockstep.frontend.session;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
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
 * of its attempts to connect. Its requests still wait for the attach.
 *
 * <p>A client trusts its session after that answer. So this server first asks every server that could expire the
 * session to renew it: the members, and the one that had the client. It leaves out those that it does not hear, which
 * cannot get an expiry into the log ahead of the attach. Older releases do not answer.
 */
@NullMarked
final class EarlyAnswers {
    private static final long WAIT_NANOS = MILLISECONDS.toNanos(250);
    private static final long RETRY_NANOS = MILLISECONDS.toNanos(500);
    /** A question must fit into one note. */
    private static final int MAX_SESSIONS = 4_000;

    // A session report begins with a count, so these cannot be mistaken for one.
    private static final int QUESTION = -1;
    private static final int ANSWER = -2;

    /** The kind, the sender, the view and the round. */
    private static final int HEAD_BYTES = 2 * Integer.BYTES + 2 * Long.BYTES;
    /** A session's id and attach counter. */
    private static final int SESSION_BYTES = Long.BYTES + Integer.BYTES;

    private record Handshake(Connection connection, long sessionId, int timeoutMillis, long sinceNanos) {}

    private record Attach(long sessionId, int counter) {}

    /** @param renewed the sessions that every server has renewed so far */
    private record Round(long askedNanos, List<Handshake> asked, Set<Attach> renewed, Set<Integer> missingIds) {}

    private final RequestOrder order;
    private final Sessions sessions;
    private final Supplier<FrontendOptions> options;
    private final FrontendClock clock;
    private final List<Handshake> waiting = new ArrayList<>();
    private @Nullable Round round;

    EarlyAnswers(RequestOrder order, Sessions sessions, Supplier<FrontendOptions> options, FrontendClock clock) {
        this.order = order;
        this.sessions = sessions;
        this.options = options;
        this.clock = clock;
    }

    /** The attach of this connection is being submitted. */
    void add(Connection connection, long sessionId, int timeoutMillis) {
        waiting.add(new Handshake(connection, sessionId, timeoutMillis, clock.exactNanos()));
        sessions.requestTick();
    }

    void tick() {
        long now = clock.exactNanos();
        waiting.removeIf(handshake -> isOver(handshake, now));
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

    /** The socket is not read meanwhile, so nothing else would close it once its client has given up. */
    private static boolean isOver(Handshake handshake, long now) {
        Connection connection = handshake.connection();
        if (connection.hasSession() || !connection.isOpen()) {
            return true;
        }
        boolean isLate = NANOSECONDS.toMillis(now - handshake.sinceNanos()) > handshake.timeoutMillis();
        if (isLate) {
            connection.close(Refusal.NOT_SERVING, "its session could not be resumed within the session timeout");
        }
        return isLate;
    }

    private void ask(EnsembleView view, long now) {
        StateMachine state = order.state();
        List<Handshake> asked = waiting.stream()
                .filter(handshake -> now - handshake.sinceNanos() >= WAIT_NANOS)
                .filter(handshake -> !handshake.connection().channel.hasAnsweredHandshake())
                .filter(handshake -> state.hasSession(handshake.sessionId()) && !state.isForeign(handshake.sessionId()))
                .filter(handshake -> handshake.timeoutMillis() <= state.sessionTimeoutMillis(handshake.sessionId()))
                .limit(MAX_SESSIONS)
                .toList();
        if (asked.isEmpty() || !canVouch(view.viewId())) {
            return;
        }
        Set<Integer> serverIds = new TreeSet<>();
        view.members().forEach(member -> serverIds.add(member.serverId()));
        asked.forEach(handshake ->
                serverIds.add(state.sessionOwner(handshake.sessionId()).serverId()));
        serverIds.removeIf(id -> id == options.get().serverId() || !sessions.hears(id));
        if (!view.isMember() && view.members().stream().noneMatch(member -> serverIds.contains(member.serverId()))) {
            return;
        }
        List<Attach> renewed = renew(asked.stream().map(this::attachOf).toList());
        Round begun = new Round(now, asked, new HashSet<>(renewed), serverIds);
        round = begun;
        byte[] question = encode(QUESTION, view.viewId(), now, renewed);
        List.copyOf(serverIds).forEach(id -> order.sendSessionReport(id, question));
        answerIfComplete(begun);
    }

    private Attach attachOf(Handshake handshake) {
        return new Attach(handshake.sessionId(), order.state().attach(handshake.sessionId()));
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
        if (kind != QUESTION && kind != ANSWER) {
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
        if (kind == QUESTION && canVouch(viewId)) {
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
        long ageMillis = NANOSECONDS.toMillis(clock.exactNanos() - current.askedNanos());
        for (Handshake handshake : current.asked()) {
            long id = handshake.sessionId();
            if (handshake.connection().isOpen()
                    && ageMillis < handshake.timeoutMillis() / 3
                    && current.renewed().contains(attachOf(handshake))) {
                byte[] password = options.get().passwords().of(id);
                handshake.connection().channel.answerHandshake(handshake.timeoutMillis(), id, password);
            }
        }
    }

    private byte[] encode(int kind, long viewId, long askedNanos, List<Attach> attaches) {
        ByteBuffer out = ByteBuffer.allocate(HEAD_BYTES + attaches.size() * SESSION_BYTES);
        out.putInt(kind).putInt(options.get().serverId()).putLong(viewId).putLong(askedNanos);
        attaches.forEach(attach -> out.putLong(attach.sessionId()).putInt(attach.counter()));
        return out.array();
    }
}

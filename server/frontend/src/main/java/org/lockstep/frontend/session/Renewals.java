package org.lockstep.frontend.session;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.replica.intake.RequestOrder;
import org.lockstep.replica.view.EnsembleView;
import org.lockstep.state.sessions.SessionOwner;

/**
 * Asks other servers directly to restart the timeouts of sessions. It takes the place of a commit while those are slow.
 * A server that confirms a session does not expire it within a timeout from the question.
 *
 * <p>Every server that could expire a session must confirm it, even one that seems to have exited, because a failed
 * proxy looks the same. Only {@link OwnerRenewals} needs fewer.
 */
@NullMarked
final class Renewals {
    /** A question must fit into one note. */
    static final int MAX_SESSIONS = 4_000;

    /** Enough to open two TLS connections to another continent, one for the question and one for the answer. */
    private static final long PATIENCE_NANOS = SECONDS.toNanos(4);

    // A session report begins with a count, so these cannot be mistaken for one.
    private static final int QUESTION = -1;
    private static final int ANSWER = -2;
    /** These sessions have a new connection at the sender. */
    private static final int MOVED = -3;

    /** The kind, the sender, the view, the round, and the number of servers left out. */
    private static final int HEAD_BYTES = 3 * Integer.BYTES + 2 * Long.BYTES;

    private static final int SESSION_BYTES = Long.BYTES + Integer.BYTES;

    record Attach(long sessionId, int counter) {}

    interface Listener {
        /** No other server expires these sessions within a timeout from that time. It may be called repeatedly. */
        void renewed(Set<Attach> sessions, long askedNanos);
    }

    private record Round(long askedNanos, Set<Attach> renewed, Set<Integer> missingIds, Listener listener) {}

    private final RequestOrder order;
    private final GuardedSessions guarded;
    private final OwnerRenewals asOwner;
    private final int ownId;
    private final FrontendClock clock;
    private final LongConsumer moved;
    private final Map<Long, Round> rounds = new HashMap<>();
    private long lastRound;

    /** @param moved is told of each session that has a new connection at another server */
    Renewals(
            RequestOrder order,
            GuardedSessions guarded,
            OwnerRenewals asOwner,
            int ownId,
            FrontendClock clock,
            LongConsumer moved) {
        this.order = order;
        this.guarded = guarded;
        this.asOwner = asOwner;
        this.ownId = ownId;
        this.clock = clock;
        this.moved = moved;
        lastRound = clock.exactNanos(); // so that no answer to an earlier process matches
    }

    /**
     * The other servers that could expire a session.
     *
     * @param owners the processes that had the clients
     */
    Set<Integer> keepers(EnsembleView view, Collection<SessionOwner> owners) {
        Set<Integer> serverIds = new TreeSet<>();
        view.members().forEach(member -> serverIds.add(member.serverId()));
        owners.stream()
                .filter(owner -> !owner.equals(SessionOwner.NOBODY))
                .forEach(owner -> serverIds.add(owner.serverId()));
        serverIds.remove(ownId);
        return serverIds;
    }

    /** The listener is not called unless the answers come soon. */
    void ask(EnsembleView view, Set<Integer> keeperIds, List<Attach> attaches, Listener listener) {
        long now = clock.exactNanos();
        rounds.values().removeIf(round -> now - round.askedNanos() > PATIENCE_NANOS);
        if (!keeperIds.isEmpty()) {
            long number = ++lastRound;
            rounds.put(number, new Round(now, new HashSet<>(attaches), new TreeSet<>(keeperIds), listener));
            byte[] question = encode(QUESTION, view.viewId(), number, Set.of(), attaches);
            keeperIds.forEach(id -> send(id, number, question));
            asOwner.confirm(attaches, own -> onOwnersAnswer(number, own));
        } else if (view.isMember()) {
            listener.renewed(new HashSet<>(attaches), now);
        }
    }

    /** The rounds take turns: the open connection is quicker over a distance, but may have a backlog of slots. */
    private void send(int serverId, long round, byte[] note) {
        if (round % 2 != 0 || !order.trySendSessionReportInline(serverId, note)) {
            order.sendSessionReport(serverId, note);
        }
    }

    /** Tells these servers that the sessions have a new connection here. */
    void announce(Set<Integer> serverIds, List<Attach> attaches) {
        byte[] note = encode(MOVED, 0, 0, Set.of(), attaches);
        serverIds.forEach(id -> order.sendSessionReport(id, note));
    }

    /** Renews those that this server can, and returns them. */
    List<Attach> renew(List<Attach> attaches) {
        return attaches.stream().filter(this::tryRenew).toList();
    }

    private boolean tryRenew(Attach attach) {
        long sessionId = attach.sessionId();
        LocalSession session = guarded.get(sessionId);
        if (!order.state().hasSession(sessionId)
                || order.state().attach(sessionId) != attach.counter()
                || order.freshReads().mayEnd(sessionId)
                || session != null && session.closing) {
            return false;
        }
        if (session != null) {
            session.apply(new TimerEvent.Heard(clock.nowMillis()));
        }
        return true;
    }

    /** Returns false if the note is of another kind. */
    boolean onNote(byte[] note) {
        ByteBuffer in = ByteBuffer.wrap(note);
        int kind = note.length >= HEAD_BYTES ? in.getInt() : 0;
        if (kind != QUESTION && kind != ANSWER && kind != MOVED) {
            return false;
        }
        int senderId = in.getInt();
        long viewId = in.getLong();
        long number = in.getLong();
        Set<Integer> leftOutIds = new TreeSet<>();
        for (int count = in.getInt(); count > 0 && in.remaining() >= Integer.BYTES; count--) {
            leftOutIds.add(in.getInt());
        }
        List<Attach> attaches = new ArrayList<>();
        while (in.remaining() >= SESSION_BYTES) {
            attaches.add(new Attach(in.getLong(), in.getInt()));
        }
        if (kind == MOVED) {
            attaches.forEach(attach -> moved.accept(attach.sessionId()));
        } else if (kind == ANSWER && leftOutIds.isEmpty()) {
            onAnswer(senderId, number, attaches);
        } else if (kind == ANSWER) {
            onOwnersAnswer(number, attaches);
        } else if (leftOutIds.isEmpty()) { // 0.9.0 leaves out servers that seem to have exited, and must not succeed
            answer(senderId, viewId, number, attaches);
        }
        return true;
    }

    private void answer(int askerId, long viewId, long number, List<Attach> attaches) {
        EnsembleView view = guarded.view();
        if (view == null || view.viewId() != viewId || !order.role().servesClients()) {
            return; // another view could have members that were not asked
        }
        List<Attach> renewed = renew(attaches);
        send(askerId, number, encode(ANSWER, viewId, number, Set.of(), renewed));
        // A second answer lists the servers that its sessions can do without. 0.9.0 takes it for an ordinary one.
        Set<Integer> otherIds = keepers(view, List.of());
        asOwner.confirm(renewed, own -> send(askerId, number, encode(ANSWER, viewId, number, otherIds, own)));
    }

    private void onOwnersAnswer(long number, List<Attach> attaches) {
        Round round = rounds.get(number);
        if (round != null) {
            Set<Attach> renewed = new HashSet<>(attaches);
            renewed.retainAll(round.renewed());
            round.listener().renewed(renewed, round.askedNanos());
        }
    }

    private void onAnswer(int senderId, long number, List<Attach> attaches) {
        Round round = rounds.get(number);
        if (round != null && round.missingIds().remove(senderId)) {
            round.renewed().retainAll(new HashSet<>(attaches));
            if (round.missingIds().isEmpty()) {
                rounds.remove(number);
                round.listener().renewed(round.renewed(), round.askedNanos());
            }
        }
    }

    private byte[] encode(int kind, long viewId, long number, Set<Integer> leftOutIds, List<Attach> attaches) {
        ByteBuffer out =
                ByteBuffer.allocate(HEAD_BYTES + leftOutIds.size() * Integer.BYTES + attaches.size() * SESSION_BYTES);
        out.putInt(kind).putInt(ownId).putLong(viewId).putLong(number).putInt(leftOutIds.size());
        leftOutIds.forEach(out::putInt);
        attaches.forEach(attach -> out.putLong(attach.sessionId()).putInt(attach.counter()));
        return out.array();
    }
}

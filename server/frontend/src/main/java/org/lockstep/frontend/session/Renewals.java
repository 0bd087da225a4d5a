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
import org.jspecify.annotations.Nullable;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.replica.intake.RequestOrder;
import org.lockstep.replica.view.EnsembleView;
import org.lockstep.state.sessions.SessionOwner;

/**
 * Asks other servers directly to restart the timeouts of sessions. It takes the place of a commit while those are slow.
 * A server that confirms a session does not expire it within a timeout from the question. Older releases do not answer.
 *
 * <p>Only a server that has exited is left out. A silent one may be behind a partition, and expire the sessions when
 * that shifts. A failed proxy can look like an exit, so a server that hears one that was left out renews nothing.
 */
@NullMarked
final class Renewals {
    /** A question must fit into one note. */
    static final int MAX_SESSIONS = 4_000;

    private static final long PATIENCE_NANOS = SECONDS.toNanos(1);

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
        /** Every server that was asked has renewed these sessions, at that time or later. */
        void renewed(Set<Attach> sessions, long askedNanos);
    }

    private record Round(long askedNanos, Set<Attach> renewed, Set<Integer> missingIds, Listener listener) {}

    private final RequestOrder order;
    private final Sessions sessions;
    private final int ownId;
    private final FrontendClock clock;
    private final LongConsumer moved;
    private final Map<Long, Round> rounds = new HashMap<>();
    private long lastRound;

    /** @param moved is told of each session that has a new connection at another server */
    Renewals(RequestOrder order, Sessions sessions, int ownId, FrontendClock clock, LongConsumer moved) {
        this.order = order;
        this.sessions = sessions;
        this.ownId = ownId;
        this.clock = clock;
        this.moved = moved;
        lastRound = clock.exactNanos(); // so that no answer to an earlier process matches
    }

    /** The other servers that could expire a session. */
    record Keepers(Set<Integer> askedIds, Set<Integer> exitedIds) {}

    /**
     * The members and these servers, or null if this server is outside the view and every member has exited.
     *
     * @param owners the processes that had the clients
     */
    @Nullable
    Keepers keepers(EnsembleView view, Collection<SessionOwner> owners) {
        List<SessionOwner> processes = new ArrayList<>(owners);
        view.members().forEach(member -> processes.add(new SessionOwner(member.serverId(), member.incarnation())));
        Set<Integer> askedIds = new TreeSet<>();
        Set<Integer> exitedIds = new TreeSet<>();
        for (SessionOwner process : processes) {
            if (process.serverId() != ownId && !process.equals(SessionOwner.NOBODY)) {
                (sessions.hasExited(process) ? exitedIds : askedIds).add(process.serverId());
            }
        }
        boolean hasMember =
                view.isMember() || view.members().stream().anyMatch(member -> askedIds.contains(member.serverId()));
        return hasMember ? new Keepers(askedIds, exitedIds) : null;
    }

    /** The listener is not called unless all answer soon. */
    void ask(EnsembleView view, Keepers keepers, List<Attach> attaches, Listener listener) {
        long now = clock.exactNanos();
        rounds.values().removeIf(round -> now - round.askedNanos() > PATIENCE_NANOS);
        Set<Integer> serverIds = keepers.askedIds();
        if (serverIds.isEmpty()) {
            listener.renewed(new HashSet<>(attaches), now);
        } else {
            rounds.put(++lastRound, new Round(now, new HashSet<>(attaches), new TreeSet<>(serverIds), listener));
            byte[] question = encode(QUESTION, view.viewId(), lastRound, keepers.exitedIds(), attaches);
            serverIds.forEach(id -> order.sendSessionReport(id, question));
        }
    }

    /** Tells these servers that the sessions have a new connection here. */
    void announce(Set<Integer> serverIds, List<Attach> attaches) {
        byte[] note = encode(MOVED, 0, 0, Set.of(), attaches);
        serverIds.forEach(id -> order.sendSessionReport(id, note));
    }

    /** Renews those that this server can, and returns them. */
    List<Attach> renew(List<Attach> attaches) {
        return attaches.stream()
                .filter(attach -> sessions.renew(attach.sessionId(), attach.counter()))
                .toList();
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
        Set<Integer> exitedIds = new TreeSet<>();
        for (int count = in.getInt(); count > 0 && in.remaining() >= Integer.BYTES; count--) {
            exitedIds.add(in.getInt());
        }
        List<Attach> attaches = new ArrayList<>();
        while (in.remaining() >= SESSION_BYTES) {
            attaches.add(new Attach(in.getLong(), in.getInt()));
        }
        if (kind == MOVED) {
            attaches.forEach(attach -> moved.accept(attach.sessionId()));
        } else if (kind == ANSWER) {
            onAnswer(senderId, number, attaches);
        } else if (servesIn(viewId) && exitedIds.stream().noneMatch(sessions::hears)) {
            order.sendSessionReport(senderId, encode(ANSWER, viewId, number, Set.of(), renew(attaches)));
        }
        return true;
    }

    /** Another view could have members that were not asked. */
    private boolean servesIn(long viewId) {
        EnsembleView view = sessions.view();
        return view != null && view.viewId() == viewId && order.role().servesClients();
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

    private byte[] encode(int kind, long viewId, long number, Set<Integer> exitedIds, List<Attach> attaches) {
        ByteBuffer out =
                ByteBuffer.allocate(HEAD_BYTES + exitedIds.size() * Integer.BYTES + attaches.size() * SESSION_BYTES);
        out.putInt(kind).putInt(ownId).putLong(viewId).putLong(number).putInt(exitedIds.size());
        exitedIds.forEach(out::putInt);
        attaches.forEach(attach -> out.putLong(attach.sessionId()).putInt(attach.counter()));
        return out.array();
    }
}

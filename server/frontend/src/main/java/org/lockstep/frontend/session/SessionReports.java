package org.lockstep.frontend.session;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.frontend.session.Renewals.Attach;
import org.lockstep.replica.apply.Pending;
import org.lockstep.replica.intake.RequestOrder;
import org.lockstep.replica.view.EnsembleView;
import org.lockstep.state.acl.Identities;
import org.lockstep.wire.OpCode;

/**
 * How a server outside the view tells the members which of its clients are alive. A report goes through the log, which
 * reaches every member even if a link is broken. But a server that has fallen behind cannot write to the log, so a
 * report that is overdue also goes to each member directly.
 */
@NullMarked
final class SessionReports {
    /** A report must fit into one note. */
    private static final int MAX_SESSIONS = Renewals.MAX_SESSIONS;

    private static final long STUCK_MILLIS = 500;
    /** A session's id and attach counter. */
    private static final int SESSION_BYTES = Long.BYTES + Integer.BYTES;

    private final RequestOrder order;
    private final FrontendClock clock;
    private final Consumer<Connection> closeIfInDoubt;
    /** Submitted, and neither applied here nor overdue; oldest first. */
    private final ArrayDeque<Report> inFlight = new ArrayDeque<>();

    /** Submitted and not applied here, overdue or not; oldest first. */
    private final ArrayDeque<Report> unapplied = new ArrayDeque<>();
    /** When a report last came back, or the first of those that are unapplied was submitted. */
    private long progressMillis;

    private long renewedMillis = LocalSession.NEVER;

    @SuppressWarnings("ArrayRecordComponent") // compared by identity
    private record Report(byte[] body, long dueMillis) {}

    SessionReports(RequestOrder order, FrontendClock clock, Consumer<Connection> closeIfInDoubt) {
        this.closeIfInDoubt = closeIfInDoubt;
        this.order = order;
        this.clock = clock;
    }

    /** Reports through the log. The report is overdue if it has not come back by {@code dueMillis}. */
    void submit(List<LocalSession> sessions, long dueMillis) {
        for (List<LocalSession> part : split(sessions)) {
            Report report = new Report(encode(part), dueMillis);
            inFlight.add(report);
            submit(report, part);
        }
    }

    /** Reports a session at once, because a request waits for that. The regular report has it too. */
    void confirm(LocalSession session) {
        if (!session.confirming) {
            session.confirming = true;
            submit(new Report(encode(List.of(session)), Long.MAX_VALUE), List.of(session));
        }
    }

    private void submit(Report report, List<LocalSession> sessions) {
        if (unapplied.isEmpty()) {
            progressMillis = clock.nowMillis();
        }
        unapplied.add(report);
        long submittedNanos = clock.exactNanos();
        Pending applied = reply -> applied(report, sessions, submittedNanos);
        byte[] body = report.body();
        order.submit(applied, OpCode.SESSIONS_HEARD, 0, 0, 0, Identities.NONE.encoded(), body, 0, body.length);
    }

    private void applied(Report report, List<LocalSession> sessions, long submittedNanos) {
        inFlight.remove(report);
        unapplied.remove(report);
        progressMillis = clock.nowMillis();
        for (LocalSession session : sessions) {
            if (session.connection != null) {
                closeIfInDoubt.accept(session.connection); // a late report can have an expiry right behind it
            }
            confirmed(session, submittedNanos);
            session.confirming = false;
        }
    }

    /** For how long no report has come back although one is awaited. */
    long stuckMillis(long nowMillis) {
        return unapplied.isEmpty() ? 0 : nowMillis - progressMillis;
    }

    /** While the log is slow, has the members confirm the live sessions directly. */
    void renewIfStuck(EnsembleView view, Collection<LocalSession> sessions, Renewals renewals) {
        long now = clock.nowMillis();
        if (stuckMillis(now) < STUCK_MILLIS || now - renewedMillis < STUCK_MILLIS) {
            return;
        }
        renewedMillis = now;
        long nowNanos = clock.exactNanos();
        List<LocalSession> due = sessions.stream()
                .filter(session -> session.connection != null)
                .filter(session -> session.confirming || ExpiryRules.hadPingedBy(session.timer(), now))
                .filter(session -> nowNanos - session.confirmedNanos > session.thirdOfTimeoutNanos() * 3 / 4)
                .toList();
        Set<Integer> members = renewals.keepers(view, List.of());
        for (List<LocalSession> part : split(due)) {
            renewals.ask(
                    view,
                    members,
                    part.stream().map(SessionReports::attachOf).toList(),
                    (renewed, askedNanos) -> part.stream()
                            .filter(session -> renewed.contains(attachOf(session)))
                            .forEach(session -> confirmed(session, askedNanos)));
        }
    }

    private static Attach attachOf(LocalSession session) {
        return new Attach(session.id, session.attach);
    }

    private void confirmed(LocalSession session, long sinceNanos) {
        session.confirmed(sinceNanos, clock.exactNanos());
        if (session.confirming && session.connection != null) {
            session.connection.resumeLater();
        }
    }

    /** Sends the overdue reports directly, once each. */
    void sendOverdue(EnsembleView view, long nowMillis) {
        while (!inFlight.isEmpty() && inFlight.getFirst().dueMillis() <= nowMillis) {
            send(view, inFlight.removeFirst().body());
        }
    }

    /** Sends the reports in flight and a last one directly, because this server no longer writes to the log. */
    void sendLast(EnsembleView view, List<LocalSession> sessions) {
        sendOverdue(view, Long.MAX_VALUE);
        unapplied.clear();
        split(sessions).forEach(part -> send(view, encode(part)));
    }

    /** Sends a report directly to one server. */
    void sendTo(int serverId, List<LocalSession> sessions) {
        split(sessions).forEach(part -> order.sendSessionReport(serverId, encode(part)));
    }

    private void send(EnsembleView view, byte[] body) {
        for (MemberId member : view.members()) {
            // The view may still list an earlier incarnation of this server.
            if (member.serverId() != view.self().serverId()) {
                order.sendSessionReport(member.serverId(), body);
            }
        }
    }

    private static List<List<LocalSession>> split(List<LocalSession> sessions) {
        List<List<LocalSession>> parts = new ArrayList<>();
        for (int from = 0; from < sessions.size(); from += MAX_SESSIONS) {
            parts.add(sessions.subList(from, Math.min(sessions.size(), from + MAX_SESSIONS)));
        }
        return parts;
    }

    private static byte[] encode(List<LocalSession> sessions) {
        ByteBuffer out = ByteBuffer.allocate(Integer.BYTES + sessions.size() * SESSION_BYTES);
        out.putInt(sessions.size());
        sessions.forEach(session -> out.putLong(session.id).putInt(session.attach));
        return out.array();
    }

    /** Passes on each session's id and attach counter. A report of the wrong length is ignored. */
    static void decode(byte[] body, ObjIntConsumer<Long> visitor) {
        ByteBuffer in = ByteBuffer.wrap(body);
        if (in.remaining() < Integer.BYTES || (long) in.getInt() * SESSION_BYTES != in.remaining()) {
            return;
        }
        while (in.hasRemaining()) {
            visitor.accept(in.getLong(), in.getInt());
        }
    }
}

package org.lockstep.frontend.session;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.replica.EnsembleView;
import org.lockstep.replica.RequestOrder;
import org.lockstep.state.Identities;
import org.lockstep.wire.OpCode;

/**
 * How a server outside the view tells the members which of its clients are alive. A report goes through the log, which
 * reaches every member even if a link is broken. But a server that has fallen behind cannot write to the log, so a
 * report that is overdue also goes to each member directly.
 */
@NullMarked
final class SessionReports {
    /** A report must fit into one note. */
    private static final int MAX_SESSIONS = 5_000;
    /** A session's id and attach counter. */
    private static final int SESSION_BYTES = Long.BYTES + Integer.BYTES;

    private final RequestOrder order;
    /** Submitted, and neither applied here nor overdue; oldest first. */
    private final ArrayDeque<Report> inFlight = new ArrayDeque<>();

    @SuppressWarnings("ArrayRecordComponent") // compared by identity
    private record Report(byte[] body, long dueMillis) {}

    SessionReports(RequestOrder order) {
        this.order = order;
    }

    /** Reports through the log. The report is overdue if it has not come back by {@code dueMillis}. */
    void submit(List<LocalSession> sessions, long dueMillis) {
        for (byte[] body : encode(sessions)) {
            Report report = new Report(body, dueMillis);
            inFlight.add(report);
            byte[] ids = Identities.NONE.encoded();
            order.submit(reply -> inFlight.remove(report), OpCode.SESSIONS_HEARD, 0, 0, 0, ids, body, 0, body.length);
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
        encode(sessions).forEach(body -> send(view, body));
    }

    private void send(EnsembleView view, byte[] body) {
        for (MemberId member : view.members()) {
            // The view may still list an earlier incarnation of this server.
            if (member.serverId() != view.self().serverId()) {
                order.sendSessionReport(member.serverId(), body);
            }
        }
    }

    private static List<byte[]> encode(List<LocalSession> sessions) {
        List<byte[]> bodies = new ArrayList<>();
        for (int from = 0; from < sessions.size(); from += MAX_SESSIONS) {
            List<LocalSession> part = sessions.subList(from, Math.min(sessions.size(), from + MAX_SESSIONS));
            ByteBuffer out = ByteBuffer.allocate(Integer.BYTES + part.size() * SESSION_BYTES);
            out.putInt(part.size());
            part.forEach(session -> out.putLong(session.id).putInt(session.attach));
            bodies.add(out.array());
        }
        return bodies;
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

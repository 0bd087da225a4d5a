package org.lockstep.frontend.session;

import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.replica.intake.RequestOrder;
import org.lockstep.state.acl.Identities;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

/**
 * Tells a view's new members how long the orphans have been silent. Otherwise a dead session would live for as long as
 * the members keep replacing each other. The report goes through the log, so its receivers have seen every sign of life
 * that its sender had not, and they ignore it for those sessions.
 */
@NullMarked
final class SilenceReports {
    /** In place of a view's id, marks a report for {@link RefusedSessions}. */
    static final long REFUSAL = -1;

    private static final int MAX_SESSIONS = 4000;

    private SilenceReports() {}

    static void submit(RequestOrder order, long viewId, Collection<LocalSession> sessions, long nowMillis) {
        List<LocalSession> silent = sessions.stream()
                .filter(session -> session.isOrphan && session.lastHeardMillis < nowMillis)
                .toList();
        for (int from = 0; from < silent.size(); from += MAX_SESSIONS) {
            List<LocalSession> part = silent.subList(from, Math.min(silent.size(), from + MAX_SESSIONS));
            JuteWriter body = new JuteWriter().writeLong(viewId).writeInt(part.size());
            for (LocalSession session : part) {
                int silentMillis = (int) Math.min(nowMillis - session.lastHeardMillis, session.timeoutMillis);
                body.writeLong(session.id).writeInt(session.attach).writeInt(silentMillis);
            }
            submit(order, body);
        }
    }

    private static void submit(RequestOrder order, JuteWriter body) {
        order.submit(
                reply -> {},
                OpCode.SESSIONS_SILENT,
                0,
                0,
                0,
                Identities.NONE.encoded(),
                body.array(),
                0,
                body.length());
    }

    static void submitRefusal(RequestOrder order, LocalSession session, int refusedMillis) {
        JuteWriter body = new JuteWriter().writeLong(REFUSAL).writeInt(1);
        submit(order, body.writeLong(session.id).writeInt(session.attach).writeInt(refusedMillis));
    }
}

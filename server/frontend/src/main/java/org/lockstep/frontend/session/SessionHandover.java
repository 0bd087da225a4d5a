package org.lockstep.frontend.session;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.replica.intake.RequestOrder;

/** Keeps sessions alive while their connections move to this server's next process. */
@NullMarked
public final class SessionHandover {
    private final RequestOrder order;
    private final GuardedSessions guarded;
    private final ReportSchedule schedule;
    private final SessionReports reports;
    private final ExpiryGuard guard;
    private final SessionTicks ticks;
    private final FrontendClock clock;

    SessionHandover(
            RequestOrder order,
            GuardedSessions guarded,
            ReportSchedule schedule,
            SessionReports reports,
            ExpiryGuard guard,
            SessionTicks ticks,
            FrontendClock clock) {
        this.order = order;
        this.guarded = guarded;
        this.schedule = schedule;
        this.reports = reports;
        this.guard = guard;
        this.ticks = ticks;
        this.clock = clock;
    }

    /** Restarts the timers that other servers keep for the clients here, and runs {@code done} once that is certain. */
    public void confirmConnected(Runnable done) {
        if (guarded.view() == null || !order.role().servesClients()) {
            done.run();
            return;
        }
        schedule.submitConnected(clock.nowMillis() + ticks.busyMillis);
        ticks.request();
        order.afterOwnWrites(reply -> done.run());
    }

    /** Whether the connection's session can go to the next process: it is neither ending nor elsewhere. */
    public boolean canMove(Connection connection) {
        LocalSession session = (LocalSession) connection.session();
        return !session.closing && !session.released;
    }

    /** Describes the connection's session for the next process. This one will not expire it any more. */
    public KeptSession keep(Connection connection) {
        LocalSession session = (LocalSession) connection.session();
        KeptSession.Kind kind;
        if (session.isReadOnly()) {
            kind = session.isLocalOnly() ? KeptSession.Kind.READ_ONLY_LOCAL : KeptSession.Kind.READ_ONLY;
        } else {
            kind = guarded.isAlone() ? KeptSession.Kind.SOLE : KeptSession.Kind.SHARED;
        }
        session.released = true;
        return new KeptSession(session.id, session.timeoutMillis, session.attach, kind, guard.confirmedNanos(session));
    }

    /** Tells a server that these clients are alive. It works before this server has a view, but confirms nothing. */
    public void reportTo(int serverId, List<KeptSession> kept) {
        reports.sendTo(
                serverId,
                kept.stream()
                        .map(each -> new LocalSession(each.id(), each.timeoutMillis(), each.attach(), 0))
                        .toList());
    }
}

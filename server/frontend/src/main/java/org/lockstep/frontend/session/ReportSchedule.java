package org.lockstep.frontend.session;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.config.FrontendOptions;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.replica.view.EnsembleView;

/** Decides when a server outside the view sends {@link SessionReports}, and which sessions they list. */
@NullMarked
final class ReportSchedule {
    /** So often within the shortest timeout that a client can have. */
    private static final int REPORTS_PER_TIMEOUT = 4;
    /** A report this soon after a ping is repeated. In a blip, it would not cover a next ping that is a little late. */
    private static final int PING_JITTER_MILLIS = 250;
    /** A report is overdue after this fraction of the time between two reports. */
    private static final int OVERDUE_DIVISOR = 4;

    private final GuardedSessions guarded;
    private final SessionReports reports;
    private final Supplier<FrontendOptions> options;
    private final FrontendClock clock;
    private long lastMillis;
    /** It never grows, because sessions that were granted a shorter timeout keep it. */
    private long shortestIntervalMillis = Long.MAX_VALUE;

    ReportSchedule(
            GuardedSessions guarded, SessionReports reports, Supplier<FrontendOptions> options, FrontendClock clock) {
        this.guarded = guarded;
        this.reports = reports;
        this.options = options;
        this.clock = clock;
        lastMillis = clock.nowMillis();
    }

    long intervalMillis() {
        return options.get().minSessionTimeoutMillis() / REPORTS_PER_TIMEOUT;
    }

    void tick(EnsembleView view, long now) {
        if (guarded.mustReport()) {
            shortestIntervalMillis = Math.min(shortestIntervalMillis, intervalMillis());
            if (now - lastMillis >= shortestIntervalMillis) {
                lastMillis = now;
                long overdueMillis = now + shortestIntervalMillis / OVERDUE_DIVISOR;
                reports.submit(takeUnreported(LocalSession::isKeptWaiting), overdueMillis);
            }
        }
        reports.sendOverdue(view, now);
    }

    /** The members may count a pause of this process against the clients that are connected here. */
    void pauseLeftOut(long millis) {
        lastMillis -= millis;
    }

    /** Reports every connected client at once. */
    void submitConnected(long overdueMillis) {
        reports.submit(takeUnreported(session -> session.connection != null), overdueMillis);
    }

    /** The connections may have to close. As after a failover, each client gets a full timeout to find a server. */
    void sendLast() {
        EnsembleView view = guarded.view();
        if (view != null) {
            reports.sendLast(view, takeUnreported(session -> session.connection != null));
        }
    }

    /** The sessions timed elsewhere whose clients were heard from since the last report, or are presumed alive. */
    private List<LocalSession> takeUnreported(Predicate<LocalSession> presumedAlive) {
        List<LocalSession> heard = new ArrayList<>();
        for (LocalSession session : guarded.all()) {
            if (!session.timedHere && (session.unreported || presumedAlive.test(session))) {
                session.unreported &= clock.nowMillis() - session.lastHeardMillis < PING_JITTER_MILLIS;
                heard.add(session);
            }
        }
        return heard;
    }
}

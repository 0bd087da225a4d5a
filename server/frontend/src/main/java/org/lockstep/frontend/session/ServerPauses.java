package org.lockstep.frontend.session;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.metrics.EventTag;
import org.lockstep.metrics.Events;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Detects pauses of this process by its late ticks, and takes each {@link ServerPause} through rule E8. */
@NullMarked
final class ServerPauses {
    private static final Logger LOG = LoggerFactory.getLogger(ServerPauses.class);
    private static final int WORTH_A_WARNING_MILLIS = 1_000;

    private final GuardedSessions guarded;
    private final ExpiryQueue queue;
    private final ReportSchedule reports;
    private final SessionTicks ticks;
    private final FrontendClock clock;
    /** Empty unless this process has just been paused; oldest first. */
    private final List<ServerPause> recent = new ArrayList<>();

    ServerPauses(
            GuardedSessions guarded,
            ExpiryQueue queue,
            ReportSchedule reports,
            SessionTicks ticks,
            FrontendClock clock) {
        this.guarded = guarded;
        this.queue = queue;
        this.reports = reports;
        this.ticks = ticks;
        this.clock = clock;
    }

    /** If the tick is overdue, this process was paused. That time is left out until it is known who has left. */
    void notice() {
        long lateMillis = ticks.lateMillis();
        if (lateMillis <= SessionTicks.LATE_MILLIS_MAX) {
            return;
        }
        if (lateMillis > WORTH_A_WARNING_MILLIS) {
            Events.warn(
                    LOG,
                    EventTag.PROCESS,
                    "This server was paused for {} ms. Clients that have disconnected meanwhile may lose their sessions",
                    lateMillis);
        }
        queue.disturb();
        long leftOutMillis = clock.advance(ticks.busyMillis); // the pause may have begun right after the last tick
        long now = clock.nowMillis();
        guarded.applyToAll(new TimerEvent.PauseLeftOut(now));
        reports.pauseLeftOut(leftOutMillis);
        long beganNanos = clock.exactNanos() - MILLISECONDS.toNanos(leftOutMillis);
        recent.add(new ServerPause(beganNanos, now, lateMillis, leftOutMillis));
    }

    /** @param keptClientsOut whether the servers may have kept clients out since a time of the monotonic clock */
    void tick(long now, LongPredicate keptClientsOut) {
        recent.removeIf(pause -> {
            ticks.request();
            return keptClientsOut.test(pause.beganNanos) || settle(pause, now);
        });
    }

    /** Returns whether the pause has been dealt with. */
    private boolean settle(ServerPause pause, long now) {
        if (pause.finishReading(now)) {
            queue.disturb();
            guarded.applyToAll(pause.counted(queue.tickMillis()));
            queue.refill(guarded.all());
            return false;
        }
        return !pause.isRecent(now) && !queue.hasDueBy(pause.endMillis) && !queue.hasSuspectDueBy(pause.endMillis);
    }

    /** The pauses so far count against nobody. */
    void forget() {
        recent.clear();
    }

    /** A handshake or a hang-up was read, so more may be left. Members of an ensemble must finish reading together. */
    void connectionChanged() {
        if (!recent.isEmpty() && guarded.isAlone()) {
            recent.forEach(pause -> pause.extendReading(clock.nowMillis()));
        }
    }

    boolean holdsNewSession(int timeoutMillis) {
        return recent.stream().anyMatch(pause -> pause.outlasts(timeoutMillis));
    }

    boolean holdsReturningClient(int timeoutMillis) {
        return recent.stream().anyMatch(pause -> pause.isReading() && pause.outlasts(timeoutMillis));
    }
}

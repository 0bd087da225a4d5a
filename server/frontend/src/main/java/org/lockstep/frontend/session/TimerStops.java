package org.lockstep.frontend.session;

import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.replica.intake.RequestOrder;
import org.lockstep.replica.view.EnsembleView;
import org.lockstep.replica.view.Outages;

/** Stops the session timers for an outage, and resumes them: rules E5 to E7. */
@NullMarked
final class TimerStops {
    private static final long RUNNING = Long.MAX_VALUE;

    private final RequestOrder order;
    private final GuardedSessions guarded;
    private final ServerPauses pauses;
    private final ReportSchedule reports;
    private final SessionTicks ticks;
    private final FrontendClock clock;
    private Outages outages = Outages.NONE;
    private long stoppedMillis = RUNNING;
    private long cutOffMillis;
    private boolean isStoppedForGood;

    TimerStops(
            RequestOrder order,
            GuardedSessions guarded,
            ServerPauses pauses,
            ReportSchedule reports,
            SessionTicks ticks,
            FrontendClock clock) {
        this.order = order;
        this.guarded = guarded;
        this.pauses = pauses;
        this.reports = reports;
        this.ticks = ticks;
        this.clock = clock;
    }

    void setOutages(Outages value) {
        outages = value;
    }

    /** The time up to which the timers have run. */
    long ranUntilMillis() {
        return Math.min(clock.nowMillis(), stoppedMillis);
    }

    /** When this server was last cut off. */
    long cutOffMillis() {
        return cutOffMillis;
    }

    /** Whether a client may have found no server since then, by the monotonic clock. */
    boolean mayHaveKeptClientsOut(long sinceNanos) {
        EnsembleView view = guarded.view();
        return view == null
                || !view.isMember()
                || stoppedMillis != RUNNING
                || outages.mayHaveKeptClientsOut(sinceNanos);
    }

    void stop() {
        if (stoppedMillis == RUNNING) {
            stoppedMillis = clock.nowMillis();
            pauses.forget(); // they may have kept clients out
            guarded.applyToAll(new TimerEvent.Checked(stoppedMillis));
        }
    }

    void stopForGood() {
        isStoppedForGood = true;
    }

    void cutOff() {
        pauses.notice();
        stop();
        cutOffMillis = clock.nowMillis();
        guarded.applyToAll(new TimerEvent.CutOff(stoppedMillis, cutOffMillis, reports.intervalMillis()));
        reports.sendLast();
    }

    /** Each timer that is kept remembers when it stopped. */
    void leaveView() {
        cutOff();
        guarded.leaveView(stoppedMillis);
        stoppedMillis = RUNNING;
    }

    void resume() {
        pauses.notice();
        long now = clock.nowMillis();
        long outageMillis = now - Math.min(now, stoppedMillis);
        stoppedMillis = RUNNING;
        ticks.request();
        guarded.applyToAll(new TimerEvent.Resumed(outageMillis, now));
    }

    /** Stops or resumes the timers if a stall has begun or ended, and returns whether they run. */
    boolean checkRunning() {
        if (isStoppedForGood || !order.role().servesClients()) {
            return false;
        }
        boolean stalled = outages.isStalled();
        if (stalled) {
            stop();
        } else if (stoppedMillis != RUNNING) {
            resume();
        }
        return !stalled;
    }
}

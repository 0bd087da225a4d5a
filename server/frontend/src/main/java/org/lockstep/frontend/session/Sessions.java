package org.lockstep.frontend.session;

import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.lockstep.frontend.config.FrontendOptions;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.metrics.EventTag;
import org.lockstep.replica.apply.Pending;
import org.lockstep.replica.intake.RequestOrder;
import org.lockstep.replica.view.EnsembleView;
import org.lockstep.replica.view.Outages;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.sessions.SessionOwner;

/**
 * Connects the parts that keep sessions alive and expire them, and passes views and ticks on to them. A session exists
 * in the replicated state; only its timers are local. docs/internals/sessions.md has the rules.
 */
public final class Sessions {
    private final RequestOrder order;
    private final StateMachine state;
    private final Supplier<FrontendOptions> options;
    private final FrontendClock clock;
    private final SessionTicks ticks;
    private final ExpiryQueue queue;
    private final GuardedSessions guarded;
    private final SessionReports reports;
    private final ReportSchedule schedule;
    private final ServerPauses pauses;
    private final TimerStops stops;
    private final Expiries expiries;
    private final ExpiryGuard guard;
    private final RefusedSessions refused;
    private final EarlyAnswers earlyAnswers;
    private final OwnerRenewals ownerRenewals;
    private final Renewals renewals;
    private final SessionDirectory directory;
    private final SessionHandover handover;
    private final Wave disconnections =
            new Wave(EventTag.CLIENTS, "{} clients lost their connection to this server within {} ms, without closing their sessions");

    public Sessions(RequestOrder order, Supplier<FrontendOptions> options, FrontendClock clock) {
        this.order = order;
        this.state = order.state();
        this.options = options;
        this.clock = clock;
        ticks = new SessionTicks(options.get(), clock);
        queue = new ExpiryQueue(options.get().tickTimeMillis());
        guarded = new GuardedSessions(state, clock, ticks, queue);
        directory = new SessionDirectory(state, guarded::get);
        reports = new SessionReports(order, clock, connection -> expiryGuard().closeIfInDoubt(connection));
        schedule = new ReportSchedule(guarded, reports, options, clock);
        pauses = new ServerPauses(guarded, queue, schedule, ticks, clock);
        stops = new TimerStops(order, guarded, pauses, schedule, ticks, clock);
        expiries = new Expiries(order, queue, stops, pauses, directory, clock);
        guard = new ExpiryGuard(order.freshReads(), reports, clock);
        refused = new RefusedSessions(order, clock);
        earlyAnswers = new EarlyAnswers(order, this, clock);
        ownerRenewals = new OwnerRenewals(guarded, order.freshReads(), ticks, clock);
        renewals = new Renewals(order, guarded, ownerRenewals, options.get().serverId(), clock, earlyAnswers::closeAbandoned);
        handover = new SessionHandover(order, guarded, schedule, reports, guard, ticks, clock);
        order.setSessionReportListener(this::onNote);
    }

    public void setOutages(Outages value) {
        stops.setOutages(value);
    }

    // ---- the parts

    /** The stage that holds back replies for sessions that other servers may expire. */
    public ExpiryGuard expiryGuard() {
        return guard;
    }

    public RefusedSessions refused() {
        return refused;
    }

    public SessionDirectory directory() {
        return directory;
    }

    public SessionHandover handover() {
        return handover;
    }

    GuardedSessions guarded() {
        return guarded;
    }

    EarlyAnswers earlyAnswers() {
        return earlyAnswers;
    }

    Renewals renewals() {
        return renewals;
    }

    // ---- views and outages

    public void viewBegan(EnsembleView next) {
        if (guarded.hasStoppedTimers()) {
            pauses.notice();
        }
        EnsembleView before = guarded.view();
        queue.disturb();
        ticks.request();
        guard.resumeAll();
        guarded.viewBegan(next);
        if (!order.role().servesClients()) {
            stops.stop();
        }
        if (before != null && before.isMember() && next.isMember() && !before.members().containsAll(next.members())) {
            SilenceReports.submit(order, next.viewId(), guarded.all(), stops.ranUntilMillis());
        }
    }

    /** This process is in no view any more, and times no session. */
    public void leaveView() {
        stops.leaveView();
        refused.clear();
    }

    /** This server is cut off or about to close its connections. Nobody expires until it serves again. */
    public void suspend() {
        stops.cutOff();
    }

    /** Clients can be served again. */
    public void resume() {
        stops.resume();
    }

    /** This server reads from no client any more, so it cannot tell who is silent. Whoever takes the sessions over expires them. */
    public void stopExpiring() {
        stops.stopForGood();
    }

    /** The view by which sessions are timed here; null if there is none. */
    public EnsembleView view() {
        return guarded.view();
    }

    /** Whether this server keeps the time of any session now. */
    boolean areKept() {
        return guarded.view() != null;
    }

    SessionOwner self() {
        return guarded.self();
    }

    boolean isAlone() {
        return guarded.isAlone();
    }

    // ---- clients

    /** A client has come: its session's time is kept here from now on. */
    void guard(LocalSession session) {
        session.wasTimedOnlyHere = true;
        guarded.add(session);
    }

    /** The connection that this session has here; null for none. */
    public Connection connectionOf(long sessionId) {
        return guarded.connectionOf(sessionId);
    }

    /** Closes the connection that this session has here, if any: a session has one at a time. */
    public void dismiss(long sessionId) {
        LocalSession session = guarded.get(sessionId);
        if (session != null) {
            session.dismiss();
        }
    }

    /** A connection with a session has closed, and its client had not asked for that. */
    public void connectionLost(long sessionId) {
        disconnections.add(sessionId, clock.nowMillis());
    }

    /** A handshake or a hang-up was read. */
    public void connectionChanged() {
        pauses.connectionChanged();
    }

    /** Whether a handshake for this session, or for a new one (0), must wait for a later tick. See {@link ServerPause}. */
    public boolean holdsHandshake(long sessionId, int requestedTimeoutMillis) {
        pauses.notice();
        if (sessionId == 0) {
            return pauses.holdsNewSession(options.get().negotiate(requestedTimeoutMillis));
        }
        return state.hasSession(sessionId) && pauses.holdsReturningClient(state.sessionTimeoutMillis(sessionId));
    }

    /** Orders the end of a session, unless its client comes again before that. */
    public void expire(long sessionId, int attach, String reason, Pending done) {
        expiries.expire(sessionId, attach, reason, done);
    }

    private void onNote(byte[] note) {
        if (!renewals.onNote(note)) {
            SessionReports.decode(note, (sessionId, attach) -> {
                LocalSession session = guarded.get(sessionId);
                if (session != null && session.attach == attach) {
                    guarded.reported(sessionId);
                }
            });
        }
    }

    // ---- ticks

    /** How often {@link #tick} is to be called without a request. */
    public long idleTickMillis() {
        return ticks.idleMillis;
    }

    /** How soon {@link #tick} is to be called after a {@linkplain FrontendClock#requestTick request}. */
    public long tickMillis() {
        return ticks.busyMillis;
    }

    /** Asks for a tick, and takes it as a pause of this process if that comes late. */
    public void requestTick() {
        ticks.request();
    }

    public void tick() {
        if (ticks.isTooSoon()) {
            clock.requestTick(); // the sockets are read before the next
            return;
        }
        queue.forgetDisturbance();
        pauses.notice();
        long now = ticks.begin();
        pauses.tick(now, stops::mayHaveKeptClientsOut);
        earlyAnswers.tick();
        ownerRenewals.tick();
        disconnections.tick(now);
        expiries.logWave(now);
        EnsembleView view = guarded.view();
        if (view != null && order.role().servesClients()) {
            serve(view, now);
        } else if (view != null) {
            holdClients(view, now);
        }
    }

    private void serve(EnsembleView view, long now) {
        schedule.tick(view, now);
        if (!view.isMember()) {
            reports.renewIfStuck(view, guarded.all(), renewals);
        }
        guard.tick(guarded.all(), view.isMember(), options.get().minSessionTimeoutMillis());
        expiries.tick(now);
        boolean expiresSoon = queue.hasSuspects() || queue.hasDueBy(now + ticks.idleMillis + SessionTicks.LATE_MILLIS_MAX);
        if (guarded.mustReport() || expiresSoon) {
            ticks.request();
        }
    }

    private void holdClients(EnsembleView view, long now) {
        boolean isOver = now - stops.cutOffMillis() >= options.get().syncLimitMillis();
        if (guard.closeHeld(guarded.all(), view.isMember(), isOver)) {
            ticks.request();
        }
    }

    // ---- for the admin surface, on the event loop

    /** The sessions whose time this server keeps; for an observer, those of its clients. */
    public int count() {
        return guarded.all().size();
    }

    /** Sessions that this server has expired since its start. */
    public long expiredCount() {
        return expiries.count();
    }

    /** Hands out every session whose time this server keeps, with the wall clock of its expiry. */
    public void forEachExpiry(BiConsumer<Long, Long> visitor) {
        for (LocalSession session : guarded.all()) {
            visitor.accept(session.id, clock.wallOf(queue.dueMillis(session)));
        }
    }
}

package org.lockstep.frontend.session;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.frontend.audit.AuditLog;
import org.lockstep.frontend.config.FrontendOptions;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.metrics.EventTag;
import org.lockstep.metrics.Events;
import org.lockstep.replica.apply.Pending;
import org.lockstep.replica.intake.RequestOrder;
import org.lockstep.replica.view.EnsembleView;
import org.lockstep.replica.view.Outages;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.sessions.DiskLevel;
import org.lockstep.state.sessions.Session;
import org.lockstep.state.sessions.SessionListener;
import org.lockstep.state.sessions.SessionOwner;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.OpCode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sessions whose time this server keeps: those of its own clients, and the orphans, whose server is not in the view. Every
 * member times every orphan, and tells new members how far it has come ({@link SilenceReports}), so no view change restarts a timer.
 *
 * <p>A session exists in the replicated state; here is only what its guardian needs to know. Touching is local and costs nothing.
 * An expiry is an ordered close that carries the attach counter it was decided under, so it is refused when the client has come
 * again meanwhile, at whichever server.
 *
 * <p>The members also guard the sessions of a server outside the view (an observer or a standby voter), as they do those of a server
 * that has left, and it reports periodically which ones it has heard from ({@link SessionReports}). Their timers start when it leaves
 * the view, so it keeps running its own too: otherwise each demotion would give a dead client a new timeout.
 *
 * <p><b>Session time</b> does not run against a client that is still connected, or that the servers may be keeping out. For one that
 * has left it is real time. So timers stop while this server is cut off or cannot commit ({@link #suspend}), and a pause of this
 * process counts only against sessions without a connection ({@link ServerPause}).
 *
 * <p>Before it expires anybody, this server sends a marker
 * through the order, and looks again when that has come through: a client that came to any server before is ordered before the
 * expiry that follows the marker. A marker that took long says that some server stood still, and that one has yet to read
 * what its clients sent meanwhile: then a second marker goes, a look later, and decides.
 */
public final class Sessions implements SessionListener {
    private static final Logger LOG = LoggerFactory.getLogger(Sessions.class);
    /** How often the expiry queue is looked at; expiry itself is rounded to ticks. */
    private static final int LOOK_MILLIS_MAX = 100;
    /** The longest time between ticks while no session is about to expire. */
    static final int IDLE_TICK_MILLIS_MAX = 1_000;
    /** A pause between two idle ticks may go unnoticed, so it must be too short for a client to hang up. */
    private static final int IDLE_TICKS_PER_TIMEOUT = 4;
    /** A look that comes later than this says that the process stood still. */
    private static final int LATE_MILLIS_MAX = 200;
    /** A marker that takes longer says that the order, or a server, stood still. */
    private static final int MARKER_MILLIS_MAX = 100;
    private static final int WORTH_A_WARNING_MILLIS = 1_000;
    /** So many are expired per look: a rack of clients that is gone must not hold up those that are there. */
    private static final int EXPIRIES_PER_LOOK_MAX = 1_000;
    /** An observer reports so often within the shortest timeout that a client can have. */
    private static final int REPORTS_PER_TIMEOUT = 4;
    /** A report this soon after a ping is repeated. It would not cover a next ping that comes a little late, during a blip. */
    private static final int PING_JITTER_MILLIS = 250;
    /** A report is overdue after this fraction of the time between two reports. */
    private static final int OVERDUE_DIVISOR = 4;
    private static final byte[] NOTHING = {};

    private AuditLog audit;
    private final RequestOrder order;
    private final BiConsumer<Integer, DiskLevel> diskReports;
    private final StateMachine state;
    private final Supplier<FrontendOptions> options;
    private final FrontendClock clock;
    private final ExpiryQueue expiry;
    private final Map<Long, LocalSession> guarded = new HashMap<>();
    private final List<LocalSession> suspects = new ArrayList<>();
    private final Map<Long, StoppedTimer> stopped = new HashMap<>();
    /** Empty unless this process has just been paused; oldest first. */
    private final List<ServerPause> pauses = new ArrayList<>();
    private final SessionReports reports;
    private final ExpiryGuard guard;
    private final RefusedSessions refused;
    private final EarlyAnswers earlyAnswers;
    private final Renewals renewals;
    private final SessionDirectory directory;
    private final Wave disconnections =
            new Wave(EventTag.CLIENTS, "{} clients lost their connection to this server within {} ms, without closing their sessions");
    private final Wave expiries = new Wave(EventTag.EXPIRIES, "This server expired {} sessions within {} ms");
    private final long tickMillis;
    private final long idleTickMillis;
    private Outages outages = Outages.NONE;
    private EnsembleView view;
    /** The view since which this server has been a member. */
    private long joinedViewId;
    /** When this server was cut off or stalled; {@code Long.MAX_VALUE} while the timers run. */
    private long suspendedMillis = Long.MAX_VALUE;
    private long cutOffMillis;
    private boolean isStopping;
    private boolean confirming;
    /** Whether this process or the order stood still since the last marker went, or right before. */
    private boolean stoodStill;
    /** Counts the views left behind: a marker that belongs to an earlier one says nothing. */
    private int viewsLeft;
    private long lastTickMillis;
    private long tickDueMillis;
    private boolean tickRequested;
    private long lastReportMillis;
    private long reportMillis = Long.MAX_VALUE;
    private long expiredCount;
    /** Whether any session here is timed by another server. */
    private boolean mustReport;

    /** @param diskReports receives a server's id and how full its disk is */
    public Sessions(RequestOrder order, Supplier<FrontendOptions> options, FrontendClock clock,
            BiConsumer<Integer, DiskLevel> diskReports) {
        this.diskReports = diskReports;
        this.order = order;
        this.state = order.state();
        this.clock = clock;
        this.expiry = new ExpiryQueue(options.get().tickTimeMillis());
        this.tickMillis = Math.min(LOOK_MILLIS_MAX, options.get().tickTimeMillis());
        int shortestMillis = options.get().minSessionTimeoutMillis();
        this.idleTickMillis = Math.max(tickMillis, Math.min(IDLE_TICK_MILLIS_MAX, shortestMillis / IDLE_TICKS_PER_TIMEOUT));
        this.options = options;
        this.lastTickMillis = clock.nowMillis();
        this.tickDueMillis = lastTickMillis + idleTickMillis;
        this.lastReportMillis = lastTickMillis;
        this.reports = new SessionReports(order, clock);
        this.guard = new ExpiryGuard(order.freshReads(), reports, clock);
        this.refused = new RefusedSessions(order, clock);
        this.earlyAnswers = new EarlyAnswers(order, this, clock);
        this.renewals = new Renewals(order, this, options.get().serverId(), clock, earlyAnswers::closeAbandoned);
        this.directory = new SessionDirectory(state, guarded::get);
        order.setSessionReportListener(this::onNote);
    }

    public void setOutages(Outages value) {
        outages = value;
    }

    /** How often {@link #tick} is to be called without a request. */
    public long idleTickMillis() {
        return idleTickMillis;
    }

    /** How soon {@link #tick} is to be called after a {@linkplain FrontendClock#requestTick request}. */
    public long tickMillis() {
        return tickMillis;
    }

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

    // ---- whose sessions

    /**
     * Takes over the time of every session that is this server's to guard and was not before: those get a full timeout from now,
     * so that a fail-over expires nobody whose client is still looking for a server.
     */
    public void viewBegan(EnsembleView newView) {
        if (!stopped.isEmpty()) {
            noticePause();
        }
        EnsembleView before = view;
        boolean joins = newView.isMember() && (before == null || !before.isMember());
        joinedViewId = joins ? newView.viewId() : joinedViewId;
        view = newView;
        stoodStill = true;
        requestTick();
        long now = clock.nowMillis();
        mustReport = false;
        guard.resumeAll();
        state.forEachSession(sessionId -> {
            SessionOwner owner = state.sessionOwner(sessionId);
            boolean mine = !state.isForeign(sessionId) && (owner.equals(self()) || isGuardian(owner));
            LocalSession known = guarded.get(sessionId);
            if (known == null) {
                takeOver(sessionId, mine, joins, now);
            } else if (mine || known.wasConnectedHere()) {
                timeOrReport(known);
            } else {
                guarded.remove(sessionId);
                known.released = true;
            }
        });
        stopped.clear();
        if (!order.role().servesClients()) {
            stopTimers();
        }
        if (newView.isMember() && !joins && !before.members().containsAll(newView.members())) {
            SilenceReports.submit(order, newView.viewId(), guarded.values(), Math.min(now, suspendedMillis));
        }
    }

    private void takeOver(long sessionId, boolean mine, boolean joins, long now) {
        StoppedTimer timer = stopped.get(sessionId);
        if (!mine && timer == null) {
            return;
        }
        LocalSession session = ofState(sessionId, now);
        session.takesSilence = joins && session.isOrphan;
        if (timer != null) {
            timer.resumeIn(session, state.sessionOwner(sessionId), now);
        }
        if (mine || session.wasConnectedHere()) {
            guard(session);
        }
    }

    /** A session that comes back from being reported keeps its deadline: nobody but this server has heard from its client. */
    private void timeOrReport(LocalSession session) {
        session.timedHere = isGuardian(state.sessionOwner(session.id));
        if (!session.timedHere) {
            mustReport = true;
            requestTick();
        }
        if (!session.scheduled) {
            expiry.add(session);
        }
    }

    /** A session is timed by its owner while that process is in the view, and otherwise by all members. */
    private boolean isGuardian(SessionOwner owner) {
        for (MemberId member : view.members()) {
            if (member.serverId() == owner.serverId() && member.incarnation() == owner.incarnation()) {
                return member.equals(view.self());
            }
        }
        return view.isMember();
    }

    private LocalSession ofState(long sessionId, long nowMillis) {
        LocalSession session = new LocalSession(sessionId, state.sessionTimeoutMillis(sessionId), state.attach(sessionId), nowMillis);
        session.isOrphan = !state.sessionOwner(sessionId).equals(self());
        session.heardSinceOutage = !session.isOrphan;
        return session;
    }

    /** This process is of no view any more: it keeps nobody's time. */
    public void leaveView() {
        suspend();
        for (LocalSession session : guarded.values()) {
            if (session.wasConnectedHere() && !session.released && state.hasSession(session.id)) {
                stopped.put(session.id, new StoppedTimer(session, state.sessionOwner(session.id), suspendedMillis));
            }
        }
        view = null;
        suspendedMillis = Long.MAX_VALUE;
        viewsLeft++;
        confirming = false;
        suspects.clear();
        guarded.values().forEach(session -> session.released = true);
        guarded.clear();
        refused.clear();
        expiry.clear();
    }

    /**
     * This server is cut off or about to close its connections, and nobody expires until it serves again. Clients that were on schedule then
     * have a whole timeout, as after ZooKeeper's election, because they may have backed off.
     */
    public void suspend() {
        noticePause();
        stopTimers();
        cutOffMillis = clock.nowMillis();
        for (LocalSession session : guarded.values()) {
            if (isOnSchedule(session)) {
                touch(session, Math.max(session.lastHeardMillis, suspendedMillis));
            }
        }
        reportLast();
    }

    /** Whether its client seems to be connected and pinging. For the client of another server, only the reports can show that. */
    private boolean isOnSchedule(LocalSession session) {
        if (session.connection != null) {
            return session.hadPingedBy(clock.nowMillis());
        }
        long reportDelayMillis = options.get().minSessionTimeoutMillis() / REPORTS_PER_TIMEOUT;
        return session.isOrphan && session.heardSinceOutage && session.hadPingedBy(suspendedMillis - reportDelayMillis);
    }

    private void stopTimers() {
        if (suspendedMillis != Long.MAX_VALUE) {
            return;
        }
        suspendedMillis = clock.nowMillis();
        pauses.clear(); // they may have kept clients out
        for (LocalSession session : guarded.values()) {
            if (session.isKeptWaiting()) {
                touch(session, suspendedMillis);
            }
        }
    }

    /** The connections may have to close. As after a fail-over, each client gets a full timeout to find another server. */
    private void reportLast() {
        if (view != null) {
            reports.sendLast(view, takeUnreported(session -> session.connection != null));
        }
    }

    /** Clients can be served again, and the timers continue where they stopped. */
    public void resume() {
        noticePause();
        long now = clock.nowMillis();
        long outageMillis = now - Math.min(now, suspendedMillis);
        suspendedMillis = Long.MAX_VALUE;
        requestTick();
        for (LocalSession session : guarded.values()) {
            session.resumeAfter(outageMillis, now);
        }
    }

    /** This server reads from no client any more, so it cannot tell who is silent. Whoever takes the sessions over expires them. */
    public void stopExpiring() {
        isStopping = true;
    }

    /** Stops or resumes the timers as needed, and returns whether they are stopped. */
    private boolean checkOutage() {
        if (isStopping || !order.role().servesClients()) {
            return true;
        }
        boolean stalled = outages.isStalled();
        if (stalled) {
            stopTimers();
        } else if (suspendedMillis != Long.MAX_VALUE) {
            resume();
        }
        return stalled;
    }

    /** The view by which sessions are timed here; null if there is none. */
    public EnsembleView view() {
        return view;
    }

    /** Whether this server keeps the time of any session now. */
    boolean areKept() {
        return view != null;
    }

    /** What this process puts down as the owner of its clients' sessions; only in a view. */
    SessionOwner self() {
        return new SessionOwner(view.self().serverId(), view.self().incarnation());
    }

    /** Whether this server is the only member of its view. */
    boolean isAlone() {
        return view.isMember() && view.members().size() == 1;
    }

    /** A client has come: its session's time is kept here from now on. */
    void guard(LocalSession session) {
        LocalSession before = guarded.put(session.id, session);
        if (before != null) {
            before.released = true;
        }
        timeOrReport(session);
    }

    /** The connection that this session has here; null for none. */
    public Connection connectionOf(long sessionId) {
        LocalSession session = guarded.get(sessionId);
        return session == null ? null : session.connection;
    }

    /** Closes the connection that this session has here, if any: a session has one at a time. */
    public void dismiss(long sessionId) {
        LocalSession session = guarded.get(sessionId);
        if (session != null) {
            session.dismiss();
        }
    }

    @Override
    public void sessionAttached(long sessionId, SessionOwner owner) {
        LocalSession before = guarded.remove(sessionId);
        if (before != null) {
            before.released = true;
            before.dismiss();
        }
        if (view != null && isGuardian(owner)) {
            // Also where the owner is this server, and a moment later its client may be welcomed: a request that was made before
            // this server came into the view is answered to nobody.
            LocalSession session = ofState(sessionId, clock.nowMillis());
            session.heardSinceOutage = true;
            guard(session);
        }
    }

    @Override
    public void sessionHeard(long sessionId) {
        LocalSession session = guarded.get(sessionId);
        if (session != null && session.timedHere) { // a server learns nothing from its own report
            session.heardSinceOutage = true;
            touch(session, clock.nowMillis());
        }
    }

    /** A report from before this server joined could be about an earlier absence of the session's owner. */
    @Override
    public void sessionSilent(long sessionId, long viewId, int silentMillis) {
        LocalSession session = guarded.get(sessionId);
        if (viewId == SilenceReports.REFUSAL) {
            if (view != null) { // an old report, replayed from the log, would pass for a recent one
                refused.reported(sessionId, silentMillis);
            }
        } else if (session != null && session.takesSilence && viewId >= joinedViewId) {
            long dueBefore = expiry.dueMillis(session);
            session.lastHeardMillis = Math.min(session.lastHeardMillis, clock.nowMillis() - silentMillis);
            if (expiry.dueMillis(session) < dueBefore) {
                expiry.add(session);
            }
        }
    }

    private void onNote(byte[] note) {
        if (!renewals.onNote(note)) {
            SessionReports.decode(note, this::heardDirectly);
        }
    }

    EarlyAnswers earlyAnswers() {
        return earlyAnswers;
    }

    Renewals renewals() {
        return renewals;
    }

    boolean hears(int serverId) {
        return outages.hears(serverId);
    }

    boolean hasExited(SessionOwner process) {
        return outages.hasExited(process.serverId(), process.incarnation()) && !hears(process.serverId());
    }

    /** The client of this session is alive at some server. Returns whether this server will not expire it within a timeout from now. */
    boolean renew(long sessionId, int attach) {
        LocalSession session = guarded.get(sessionId);
        if (!state.hasSession(sessionId) || state.attach(sessionId) != attach || order.freshReads().mayEnd(sessionId)
                || session != null && session.closing) {
            return false;
        }
        if (session != null) {
            session.heardSinceOutage = true;
            touch(session, clock.nowMillis());
        }
        return true;
    }

    private void heardDirectly(long sessionId, int attach) {
        LocalSession session = guarded.get(sessionId);
        if (session != null && session.attach == attach) {
            sessionHeard(sessionId);
        }
    }

    @Override
    public void diskRoomTold(int serverId, DiskLevel level) {
        diskReports.accept(serverId, level);
    }

    @Override
    public void ephemeralDeleted(long sessionId, String path) {
        if (audit != null) {
            audit.ephemeralDeleted(sessionId, path);
        }
    }

    /** From here on {@code log} hears of ephemerals that go with their sessions. */
    public void setAudit(AuditLog log) {
        audit = log;
    }

    @Override
    public void sessionEnding(long sessionId) {
        Connection connection = connectionOf(sessionId);
        if (connection != null && !connection.closesSession()) {
            connection.closeAfterOutput();
        }
    }

    @Override
    public void sessionEnded(Session session, boolean isExpiry, long timeMillis) {
        directory.onEnd(session, isExpiry, timeMillis);
    }

    /** A connection with a session has closed, and its client had not asked for that. */
    public void connectionLost() {
        disconnections.add(clock.nowMillis());
    }

    @Override
    public void sessionClosed(long sessionId) {
        refused.forget(sessionId);
        LocalSession session = guarded.remove(sessionId);
        if (session == null) {
            return;
        }
        session.released = true;
        Connection connection = session.connection;
        session.connection = null;
        if (connection != null && !connection.closesSession()) {
            connection.closeAfterOutput();
        }
    }

    // ---- moving to this server's next process

    /** Restarts the timeouts that other servers keep for the clients here, and runs {@code done} once that is certain. */
    public void confirmConnected(Runnable done) {
        if (view == null || !order.role().servesClients()) {
            done.run();
            return;
        }
        reports.submit(takeUnreported(session -> session.connection != null), clock.nowMillis() + tickMillis);
        requestTick();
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
            kind = isAlone() ? KeptSession.Kind.SOLE : KeptSession.Kind.SHARED;
        }
        session.released = true;
        return new KeptSession(session.id, session.timeoutMillis, session.attach, kind, guard.confirmedNanos(session));
    }

    /** Tells a server that these clients are alive. It works before this server has a view, but confirms nothing. */
    public void reportTo(int serverId, List<KeptSession> kept) {
        reports.sendTo(serverId, kept.stream().map(each -> new LocalSession(each.id(), each.timeoutMillis(), each.attach(), 0)).toList());
    }

    // ---- time

    private void touch(LocalSession session, long nowMillis) {
        session.lastHeardMillis = nowMillis;
        session.takesSilence = false;
    }

    /** Asks for a tick, and takes it as a pause of this process if that comes late. */
    public void requestTick() {
        if (!tickRequested) {
            tickRequested = true;
            tickDueMillis = Math.min(tickDueMillis, clock.nowMillis() + tickMillis);
        }
        clock.requestTick();
    }

    /** Finds who was silent too long. */
    public void tick() {
        long elapsedMillis = clock.nowMillis() - lastTickMillis;
        if (elapsedMillis < tickMillis / 2) {
            clock.requestTick();
            return; // one of several that were missed and come at once: sockets are read before the next
        }
        stoodStill &= confirming;
        noticePause();
        clock.advance(Long.MAX_VALUE);
        long now = clock.nowMillis();
        lastTickMillis = now;
        tickDueMillis = now + idleTickMillis;
        tickRequested = false;
        pauses.removeIf(pause -> settle(pause, now));
        earlyAnswers.tick();
        disconnections.tick(now);
        expiries.tick(now);
        if (view == null) {
            return;
        }
        if (!order.role().servesClients()) {
            holdClients(now);
            return;
        }
        if (mustReport) {
            report(now);
        }
        reports.sendOverdue(view, now);
        if (!view.isMember()) {
            reports.renewIfStuck(view, guarded.values(), renewals);
        }
        guard.tick(guarded.values(), view.isMember(), options.get().minSessionTimeoutMillis());
        if (!checkOutage() && !confirming) {
            findSilent(now);
        }
        boolean expiresSoon = confirming || expiry.hasDueBy(now + idleTickMillis + LATE_MILLIS_MAX);
        if (mustReport || expiresSoon) {
            requestTick();
        }
    }

    private void holdClients(long now) {
        boolean isOver = now - cutOffMillis >= options.get().syncLimitMillis();
        if (guard.closeHeld(guarded.values(), view.isMember(), isOver)) {
            requestTick();
        }
    }

    /** If the tick is overdue, this process was paused. That time is left out until it is known who has left. */
    private void noticePause() {
        long lateMillis = clock.nowMillis() - tickDueMillis;
        if (lateMillis <= LATE_MILLIS_MAX) {
            return;
        }
        if (lateMillis > WORTH_A_WARNING_MILLIS) {
            Events.warn(LOG, EventTag.PROCESS, "This server was paused for {} ms. Clients that have disconnected meanwhile may lose their sessions", lateMillis);
        }
        stoodStill = true;
        long leftOutMillis = clock.advance(tickMillis); // the pause may have begun right after the last tick
        long now = clock.nowMillis();
        for (LocalSession session : guarded.values()) {
            session.lastHeardMillis = Math.min(now, session.lastHeardMillis); // who was heard of since, too
        }
        lastReportMillis -= leftOutMillis; // the members may count the pause against the clients that are connected here
        pauses.add(new ServerPause(clock.exactNanos() - TimeUnit.MILLISECONDS.toNanos(leftOutMillis), now, lateMillis, leftOutMillis));
    }

    /** Returns whether the pause has been dealt with. */
    private boolean settle(ServerPause pause, long now) {
        requestTick();
        if (view == null || !view.isMember() || suspendedMillis != Long.MAX_VALUE || outages.mayHaveKeptClientsOut(pause.beganNanos)) {
            return true;
        }
        if (pause.finishReading(now)) {
            charge(pause);
            return false;
        }
        return !pause.isRecent(now) && !hasDueBy(pause.endMillis);
    }

    private boolean hasDueBy(long millis) {
        return expiry.hasDueBy(millis) || suspects.stream().anyMatch(session -> expiry.dueMillis(session) <= millis);
    }

    private void charge(ServerPause pause) {
        stoodStill = true; // the handshakes that have waited, here or elsewhere, go before the second marker
        Set<LocalSession> beingChecked = Set.copyOf(suspects);
        expiry.clear();
        for (LocalSession session : guarded.values()) {
            if (session.connection == null) {
                pause.charge(session, options.get().tickTimeMillis());
            }
            if (!beingChecked.contains(session)) {
                expiry.add(session);
            }
        }
    }

    /** A handshake or a hang-up was read, so more may be left from a pause. Members of an ensemble must finish reading together. */
    public void connectionChanged() {
        if (!pauses.isEmpty() && view != null && isAlone()) {
            pauses.forEach(pause -> pause.extendReading(clock.nowMillis()));
        }
    }

    /** Whether a handshake for this session, or for a new one (0), must wait for a later tick. See {@link ServerPause}. */
    public boolean holdsHandshake(long sessionId, int requestedTimeoutMillis) {
        noticePause();
        return pauses.stream().anyMatch(pause -> holdsHandshake(pause, sessionId, requestedTimeoutMillis));
    }

    private boolean holdsHandshake(ServerPause pause, long sessionId, int requestedTimeoutMillis) {
        if (sessionId == 0) {
            return pause.outlasts(options.get().negotiate(requestedTimeoutMillis));
        }
        return pause.isReading() && state.hasSession(sessionId) && pause.outlasts(state.sessionTimeoutMillis(sessionId));
    }

    private void findSilent(long now) {
        expiry.advance(now, EXPIRIES_PER_LOOK_MAX, suspects::add);
        if (!suspects.isEmpty()) {
            confirming = true;
            int asked = viewsLeft;
            order.submit(reply -> confirm(asked, now), OpCode.MARKER, 0, 0, 0, Identities.NONE.encoded(), NOTHING, 0, 0);
        }
    }

    private void report(long now) {
        // Never longer than before: sessions that were granted a shorter timeout keep it.
        reportMillis = Math.min(reportMillis, options.get().minSessionTimeoutMillis() / REPORTS_PER_TIMEOUT);
        if (now - lastReportMillis < reportMillis) {
            return;
        }
        lastReportMillis = now;
        reports.submit(takeUnreported(LocalSession::isKeptWaiting), now + reportMillis / OVERDUE_DIVISOR);
    }

    /** The sessions timed elsewhere whose clients were heard from since the last report, or are presumed alive. */
    private List<LocalSession> takeUnreported(Predicate<LocalSession> presumedAlive) {
        List<LocalSession> heard = new ArrayList<>();
        for (LocalSession session : guarded.values()) {
            if (!session.timedHere && (session.unreported || presumedAlive.test(session))) {
                session.unreported &= clock.nowMillis() - session.lastHeardMillis < PING_JITTER_MILLIS;
                heard.add(session);
            }
        }
        return heard;
    }

    /** The marker has come through: whoever is still silent expires. */
    private void confirm(int asked, long askedMillis) {
        if (asked != viewsLeft) {
            return;
        }
        confirming = false;
        noticePause();
        boolean keptOut = checkOutage();
        long now = clock.nowMillis();
        boolean late = stoodStill || now - askedMillis > MARKER_MILLIS_MAX;
        List<LocalSession> silent = List.copyOf(suspects);
        suspects.clear();
        for (LocalSession session : silent) {
            if (!session.canExpire()) {
                session.scheduled = false;
                continue;
            }
            if (session.isKeptWaiting()) {
                touch(session, now);
            }
            if (keptOut || expiry.dueMillis(session) > now) {
                expiry.add(session);
            } else if (late && session.doubtedMillis != session.lastHeardMillis) {
                session.doubtedMillis = session.lastHeardMillis;
                expiry.add(session); // at the next look
            } else {
                expireAsSilent(session);
            }
        }
    }

    private void expireAsSilent(LocalSession session) {
        session.closing = true;
        sessionEnding(session.id); // the expiry may have to queue, and no later reply may promise the client more time
        Object address = session.wasConnectedHere() ? session.clientAddress : state.clientHost(session.id);
        expire(session.id, session.attach, "the servers had no contact with its client for a whole timeout", reply -> {
            if (reply.err == ErrorCode.OK) { // several servers may ask, and only the first succeeds
                LOG.info("Expiring session 0x{}: no contact for {} ms; its last address was {}", Long.toHexString(session.id),
                        session.timeoutMillis, address == null ? "not recorded" : address);
            }
        });
    }

    /** Orders the end of a session, unless its client comes again before that. */
    public void expire(long sessionId, int attach, String reason, Pending done) {
        Pending applied = reply -> {
            if (reply.err == ErrorCode.OK) {
                expiredCount++;
                expiries.add(clock.nowMillis());
                directory.explainExpiry(sessionId, reason);
            }
            done.onPlace(reply);
        };
        order.submit(applied, OpCode.EXPIRE_SESSION, sessionId, attach, 0, Identities.NONE.encoded(), NOTHING, 0, 0);
    }

    // ---- for the admin surface, on the event loop

    /** The sessions whose time this server keeps; for an observer, those of its clients. */
    public int count() {
        return guarded.size();
    }

    /** Sessions that this server has expired since its start. */
    public long expiredCount() {
        return expiredCount;
    }

    /** Hands out every session whose time this server keeps, with the wall clock of its expiry. */
    public void forEachExpiry(BiConsumer<Long, Long> visitor) {
        for (LocalSession session : guarded.values()) {
            visitor.accept(session.id, clock.wallOf(expiry.dueMillis(session)));
        }
    }
}

package org.lockstep.frontend.session;

import static java.util.Objects.requireNonNull;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.replica.view.EnsembleView;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.sessions.SessionOwner;

/**
 * The sessions that have a timer at this server: those of its own clients and, at a member, the orphans, whose owner is
 * not in the view.
 */
@NullMarked
final class GuardedSessions {
    private final StateMachine state;
    private final FrontendClock clock;
    private final SessionTicks ticks;
    private final ExpiryQueue queue;
    private final Map<Long, LocalSession> byId = new HashMap<>();
    private final Map<Long, StoppedTimer> stopped = new HashMap<>();
    private @Nullable EnsembleView view;
    /** The view since which this server has been a member. */
    private long joinedViewId;

    private boolean mustReport;

    GuardedSessions(StateMachine state, FrontendClock clock, SessionTicks ticks, ExpiryQueue queue) {
        this.state = state;
        this.clock = clock;
        this.ticks = ticks;
        this.queue = queue;
    }

    @Nullable
    EnsembleView view() {
        return view;
    }

    /** What this process puts down as the owner of its clients' sessions; only in a view. */
    SessionOwner self() {
        EnsembleView current = requireNonNull(view);
        return new SessionOwner(current.self().serverId(), current.self().incarnation());
    }

    /** Whether this server is the only member of its view. */
    boolean isAlone() {
        return view != null && view.isMember() && view.members().size() == 1;
    }

    /** Whether the members time any session of this server's clients. */
    boolean mustReport() {
        return mustReport;
    }

    boolean hasStoppedTimers() {
        return !stopped.isEmpty();
    }

    @Nullable
    LocalSession get(long sessionId) {
        return byId.get(sessionId);
    }

    Collection<LocalSession> all() {
        return byId.values();
    }

    @Nullable
    Connection connectionOf(long sessionId) {
        LocalSession session = byId.get(sessionId);
        return session == null ? null : session.connection;
    }

    void applyToAll(TimerEvent event) {
        byId.values().forEach(session -> session.apply(event));
    }

    /** Takes over the sessions that this server has to time in the view, and releases the others. */
    void viewBegan(EnsembleView next) {
        boolean joins = next.isMember() && (view == null || !view.isMember());
        joinedViewId = joins ? next.viewId() : joinedViewId;
        view = next;
        mustReport = false;
        long now = clock.nowMillis();
        SessionOwner self = self();
        state.forEachSession(sessionId -> {
            SessionOwner owner = state.sessionOwner(sessionId);
            boolean mine = !state.isForeign(sessionId) && (owner.equals(self) || isGuardian(owner));
            LocalSession known = byId.get(sessionId);
            if (known == null) {
                takeOver(sessionId, mine, joins, now);
            } else if (mine || known.wasConnectedHere()) {
                timeOrReport(known);
            } else {
                release(sessionId);
            }
        });
        stopped.clear();
    }

    private boolean isGuardian(SessionOwner owner) {
        return view != null && ExpiryRules.isGuardian(view, owner);
    }

    private void takeOver(long sessionId, boolean mine, boolean joins, long now) {
        StoppedTimer timer = stopped.get(sessionId);
        if (!mine && timer == null) {
            return;
        }
        LocalSession session = ofState(sessionId, joins, now);
        if (timer != null) {
            timer.resumeIn(session, state.sessionOwner(sessionId), now);
        }
        if (mine || session.wasConnectedHere()) {
            add(session);
        }
    }

    private LocalSession ofState(long sessionId, boolean joins, long now) {
        int timeoutMillis = state.sessionTimeoutMillis(sessionId);
        LocalSession session = new LocalSession(sessionId, timeoutMillis, state.attach(sessionId), now);
        session.isOrphan = !state.sessionOwner(sessionId).equals(self());
        session.setTimer(ExpiryRules.takenOver(timeoutMillis, session.isOrphan, joins, now));
        return session;
    }

    void add(LocalSession session) {
        LocalSession before = byId.put(session.id, session);
        if (before != null) {
            before.released = true;
        }
        timeOrReport(session);
    }

    /** The timer goes on in either case, or each move to standby would give a dead client a new timeout. */
    private void timeOrReport(LocalSession session) {
        session.timedHere = isGuardian(state.sessionOwner(session.id));
        if (!session.timedHere) {
            session.wasTimedOnlyHere = false;
            mustReport = true;
            ticks.request();
        }
        if (!session.scheduled) {
            queue.add(session);
        }
    }

    /** Returns the session, if it had a timer here. */
    @Nullable
    LocalSession release(long sessionId) {
        LocalSession session = byId.remove(sessionId);
        if (session != null) {
            session.released = true;
        }
        return session;
    }

    /** Releases all sessions, and remembers the timers of this process's own clients, which stopped at that time. */
    void leaveView(long stoppedMillis) {
        for (LocalSession session : byId.values()) {
            if (session.wasConnectedHere() && !session.released && state.hasSession(session.id)) {
                stopped.put(session.id, new StoppedTimer(session, state.sessionOwner(session.id), stoppedMillis));
            }
            session.released = true;
        }
        view = null;
        byId.clear();
        queue.clear();
    }

    /** The session's client has connected to {@code owner}. */
    void attached(long sessionId, SessionOwner owner) {
        LocalSession before = release(sessionId);
        if (before != null) {
            before.dismiss();
        }
        // Also if the owner is this server, because nobody waits for a handshake from before it joined the view.
        if (isGuardian(owner)) {
            long now = clock.nowMillis();
            LocalSession session = ofState(sessionId, false, now);
            session.apply(new TimerEvent.Heard(now));
            add(session);
        }
    }

    /** The session's owner reports a sign of life. A server learns nothing from its own report. */
    void reported(long sessionId) {
        LocalSession session = byId.get(sessionId);
        if (session != null && session.timedHere) {
            session.apply(new TimerEvent.Heard(clock.nowMillis()));
        }
    }

    /** A report from before this server joined could be about an earlier absence of the session's owner. */
    void silenceReported(long sessionId, long viewId, int silentMillis) {
        LocalSession session = byId.get(sessionId);
        if (session != null && viewId >= joinedViewId) {
            long dueBefore = queue.dueMillis(session);
            session.apply(new TimerEvent.SilenceReported(clock.nowMillis() - silentMillis));
            if (queue.dueMillis(session) < dueBefore) {
                queue.add(session);
            }
        }
    }
}

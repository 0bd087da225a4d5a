package org.lockstep.frontend.session;

import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.frontend.audit.AuditLog;
import org.lockstep.state.sessions.DiskLevel;
import org.lockstep.state.sessions.Session;
import org.lockstep.state.sessions.SessionListener;
import org.lockstep.state.sessions.SessionOwner;

/** Passes each of the state machine's notifications to the part of the front end that it concerns. */
@NullMarked
public final class SessionUpdates implements SessionListener {
    private final GuardedSessions guarded;
    private final RefusedSessions refused;
    private final SessionDirectory directory;
    private final BiConsumer<Integer, DiskLevel> diskReports;
    private @Nullable AuditLog audit;

    /** @param diskReports receives a server's id and how full its disk is */
    public SessionUpdates(Sessions sessions, BiConsumer<Integer, DiskLevel> diskReports) {
        this.guarded = sessions.guarded();
        this.refused = sessions.refused();
        this.directory = sessions.directory();
        this.diskReports = diskReports;
    }

    /** From here on {@code log} records the ephemerals that go with their sessions. */
    public void setAudit(AuditLog log) {
        audit = log;
    }

    @Override
    public void sessionAttached(long sessionId, SessionOwner owner) {
        guarded.attached(sessionId, owner);
    }

    @Override
    public void sessionHeard(long sessionId) {
        guarded.reported(sessionId);
    }

    @Override
    public void sessionSilent(long sessionId, long viewId, int silentMillis) {
        if (viewId != SilenceReports.REFUSAL) {
            guarded.silenceReported(sessionId, viewId, silentMillis);
        } else if (guarded.view() != null) { // an old report, replayed from the log, would pass for a recent one
            refused.reported(sessionId, silentMillis);
        }
    }

    @Override
    public void sessionEnding(long sessionId) {
        LocalSession session = guarded.get(sessionId);
        if (session != null) {
            session.hangUp();
        }
    }

    @Override
    public void sessionEnded(Session session, boolean isExpiry, long timeMillis) {
        directory.onEnd(session, isExpiry, timeMillis);
    }

    @Override
    public void sessionClosed(long sessionId) {
        refused.forget(sessionId);
        LocalSession session = guarded.release(sessionId);
        if (session != null) {
            session.hangUp();
            session.connection = null;
        }
    }

    @Override
    public void ephemeralDeleted(long sessionId, String path) {
        if (audit != null) {
            audit.ephemeralDeleted(sessionId, path);
        }
    }

    @Override
    public void diskRoomTold(int serverId, DiskLevel level) {
        diskReports.accept(serverId, level);
    }
}

package org.lockstep.state.requests;

import java.util.HashSet;
import java.util.Set;
import org.lockstep.state.Owner;
import org.lockstep.state.SessionEndStep;
import org.lockstep.state.Turn;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.sessions.PasswordHash;
import org.lockstep.state.sessions.Session;
import org.lockstep.state.sessions.SessionListener;
import org.lockstep.state.sessions.SessionOwner;
import org.lockstep.state.tree.NodeStore;
import org.lockstep.state.tree.Tree;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.Id;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;

/** Sessions come, move and go. Each method returns an error code and has changed nothing when that is not OK. */
public final class SessionWrites {
    /** What a session takes in the list of those heard of: its id and its attach counter. */
    private static final int HEARD_BYTES = Long.BYTES + Integer.BYTES;
    private static final int SILENCE_BYTES = HEARD_BYTES + Integer.BYTES;
    private static final int POSITION_BYTES = 2 * Long.BYTES;
    private static final int PRESUMED_TIMEOUT_MILLIS = 30_000;
    private static final SessionListener NOBODY = sessionId -> { };

    private final Tree tree;
    private final NodeStore store;
    private SessionListener listener = NOBODY;
    private SessionEnd ending;
    /** The session of the latest close, and the time of that request. */
    private Session closing;
    private long closingMillis;

    SessionWrites(Tree tree) {
        this.tree = tree;
        this.store = tree.store;
    }

    public void setListener(SessionListener newListener) {
        listener = newListener;
    }

    SessionListener listener() {
        return listener;
    }

    /** OK when the session is alive and {@code attach} its current counter. */
    int check(long sessionId, int attach) {
        Session session = store.sessions.get(sessionId);
        return session != null && session.isEnding() ? ErrorCode.SESSION_EXPIRED : checkAttach(session, attach);
    }

    private static int checkAttach(Session session, int attach) {
        if (session == null) {
            return ErrorCode.SESSION_EXPIRED;
        }
        return session.attach == attach ? ErrorCode.OK : ErrorCode.SESSION_MOVED;
    }

    /** A new session. Ids are never given out twice; should one come again, it is refused rather than taken over. */
    int create(long sessionId, int timeoutMillis, SessionOwner owner, PasswordHash passwordHash, long eventPosition) {
        if (sessionId == 0 || timeoutMillis < 0 || !Owner.isSession(sessionId)) {
            return ErrorCode.BAD_ARGUMENTS;
        }
        if (store.sessions.get(sessionId) != null) {
            return ErrorCode.SYSTEM_ERROR;
        }
        Session session = new Session(sessionId, timeoutMillis, 0, owner);
        session.eventPosition = eventPosition;
        session.passwordHash = passwordHash;
        store.addSession(session);
        return ErrorCode.OK;
    }

    /**
     * The session goes on over another connection, maybe at another server: what still comes over the old one is refused from
     * here on.
     *
     * @param attach the counter that the new server knew when it asked. Where it is not the current one, another attach came
     *     first, and it is for the asking server to see whether its client is still there: an attach that was held up somewhere
     *     must not take the session from the connection that the client has made since
     */
    int attach(long sessionId, int attach, int timeoutMillis, SessionOwner owner, JuteWriter out) {
        int err = check(sessionId, attach);
        if (err != ErrorCode.OK) {
            return err;
        }
        if (timeoutMillis < 0) {
            return ErrorCode.BAD_ARGUMENTS;
        }
        Session session = store.sessions.get(sessionId);
        session.attach++;
        session.timeoutMillis = timeoutMillis;
        session.owner = owner;
        session.highestVisibleZxid = Long.MAX_VALUE;
        store.sessionChanged(session);
        out.writeInt(session.attach);
        return ErrorCode.OK;
    }

    /** See {@code StateMachine.presumeSession}. */
    public void presume(long sessionId, int attach) {
        create(sessionId, PRESUMED_TIMEOUT_MILLIS, SessionOwner.NOBODY, null, 0); // leaves an existing one alone
        Session session = store.sessions.get(sessionId);
        session.attach = attach;
        store.sessionChanged(session);
    }

    /** May come to {@link Turn#UNFINISHED}: then {@link #goOnClosing} is to follow. */
    int close(long sessionId, int attach, long zxid, long timeMillis, Turn turn) {
        Session session = store.sessions.get(sessionId);
        int err = checkAttach(session, attach);
        if (err != ErrorCode.OK) {
            return err;
        }
        closing = session;
        closingMillis = timeMillis;
        ending = new SessionEnd(tree, sessionId, session.takeEphemerals(), zxid, listener);
        return goOnClosing(sessionId, turn);
    }

    int goOnClosing(long sessionId, Turn turn) {
        int outcome = goOnDeleting(turn);
        if (outcome == ErrorCode.OK) {
            store.removeSession(sessionId);
        }
        return outcome;
    }

    /**
     * Deletes those of the listed paths that the session still owns. From the first such step on, the session can only be closed.
     * May come to {@link Turn#UNFINISHED}: then {@link #goOnDeleting} is to follow.
     */
    int deleteEphemerals(long sessionId, int attach, JuteReader in, long zxid, Turn turn) throws MalformedRecordException {
        Set<String> paths = new HashSet<>(SessionEndStep.readPaths(in));
        Session session = store.sessions.get(sessionId);
        int err = checkAttach(session, attach);
        if (err != ErrorCode.OK) {
            return err;
        }
        if (!session.isEnding()) {
            session.owner = SessionOwner.endingSince(zxid);
            session.timeoutMillis = Session.ENDING_TIMEOUT_MILLIS;
            store.sessionChanged(session);
            listener.sessionEnding(sessionId);
        }
        paths.retainAll(session.ephemerals());
        ending = new SessionEnd(tree, sessionId, paths, zxid, listener);
        return goOnDeleting(turn);
    }

    int goOnDeleting(Turn turn) {
        if (!ending.goOn(turn)) {
            return Turn.UNFINISHED;
        }
        ending = null;
        return ErrorCode.OK;
    }

    /** Passes on which sessions were heard of; those that have moved or ended since are left out. */
    int heard(JuteReader in) throws MalformedRecordException {
        int count = in.readCount(HEARD_BYTES);
        for (int i = 0; i < count; i++) {
            long sessionId = in.readLong();
            if (check(sessionId, in.readInt()) == ErrorCode.OK) {
                listener.sessionHeard(sessionId);
            }
        }
        return ErrorCode.OK;
    }

    /** Passes on how long sessions had been silent when a view began, except those that have moved or ended since. */
    int silent(JuteReader in) throws MalformedRecordException {
        long viewId = in.readLong();
        int count = in.readCount(SILENCE_BYTES);
        for (int i = 0; i < count; i++) {
            long sessionId = in.readLong();
            int attach = in.readInt();
            int silentMillis = in.readInt();
            if (check(sessionId, attach) == ErrorCode.OK) {
                listener.sessionSilent(sessionId, viewId, silentMillis);
            }
        }
        return ErrorCode.OK;
    }

    /** Advances event positions, also of sessions that have moved since: their clients have still read those events. */
    int eventsRead(JuteReader in, long lastZxid) throws MalformedRecordException {
        int count = in.readCount(POSITION_BYTES);
        for (int i = 0; i < count; i++) {
            Session session = store.sessions.get(in.readLong());
            long zxid = in.readLong();
            if (session != null) {
                store.advanceEventPosition(session, Math.min(zxid, lastZxid));
            }
        }
        return ErrorCode.OK;
    }

    void announceAttached(long sessionId, Identities client) {
        Session session = store.sessions.get(sessionId);
        session.clientHost = client.ids().stream().filter(id -> "ip".equals(id.scheme())).findFirst().map(Id::id).orElse(null);
        listener.sessionAttached(sessionId, session.owner);
    }

    void announceClosed(long sessionId, boolean isExpiry) {
        listener.sessionEnded(closing, isExpiry, closingMillis);
        listener.sessionClosed(sessionId);
    }
}

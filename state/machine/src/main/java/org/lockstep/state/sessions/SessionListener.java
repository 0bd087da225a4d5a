package org.lockstep.state.sessions;

/** Hears of sessions that move and end, and of what servers tell each other of their disks; on the state machine's thread, while the command that does it is applied. */
@FunctionalInterface
public interface SessionListener {
    /** The session and its ephemerals are gone; their watches have fired. */
    void sessionClosed(long sessionId);

    /** Comes right before {@link #sessionClosed}, with the ensemble's time. */
    default void sessionEnded(Session session, boolean isExpiry, long timeMillis) {}

    /** The session is about to lose its ephemerals in later requests, so its client must not be served any more. */
    default void sessionEnding(long sessionId) {}

    /** An ephemeral of a session that is being closed is gone. */
    default void ephemeralDeleted(long sessionId, String path) {}

    /** The session's client has come to {@code owner}: the first time, or again, maybe to the server it was at before. */
    default void sessionAttached(long sessionId, SessionOwner owner) {}

    /** The owner, an observer, has heard of the session's client lately. */
    default void sessionHeard(long sessionId) {}

    /** When the view began, one of its members had had no sign of the session's client for this long. */
    default void sessionSilent(long sessionId, long viewId, int silentMillis) {}

    /** The server {@code serverId} says how full its disk is. */
    default void diskRoomTold(int serverId, DiskLevel level) {}
}

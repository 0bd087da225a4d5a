package org.lockstep.frontend.connection;

import org.jspecify.annotations.NullMarked;

/** A session, as far as its connection's requests need it. */
@NullMarked
public interface ClientSession {
    long id();

    int timeoutMillis();

    /** The attach counter that ordered requests carry. It is stale once the client has reconnected anywhere. */
    int attach();

    /** Whether the session was granted by a server that has lost contact with the majority. */
    boolean isReadOnly();

    /** Whether it is a read-only session that only this server knows, and that ends with its connection. */
    boolean isLocalOnly();

    /** When it expires unless a request arrives: the end of the tick in which its timeout runs out. */
    long dueMillis(long tickMillis);

    /** Records that a request has arrived, or may have while the server was not reading. */
    void heard(long nowMillis);

    /** Records that a request has certainly arrived, in the current burst. */
    void requestArrived(FrontendClock clock);

    /** Records that a request was answered, apart from authentication and the restore of watches. */
    void answered(FrontendClock clock);

    /** Records that the client's request to close the session has been submitted. */
    void markClosing();

    /** Records that the connection has closed. */
    void disconnected(Connection closed);
}

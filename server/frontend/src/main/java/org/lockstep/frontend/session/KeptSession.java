package org.lockstep.frontend.session;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * A session whose connection moves to this server's next process.
 *
 * @param attach its attach counter, which changes if the client reconnects anywhere
 * @param confirmedNanos no server expires it within a timeout from this time; see {@link ExpiryGuard}. It is a value of
 *     {@link System#nanoTime}, which all processes of a Linux machine share.
 */
@NullMarked
public record KeptSession(long id, int timeoutMillis, int attach, Kind kind, long confirmedNanos) {
    /** Who can expire the session between the two processes. */
    public enum Kind {
        /** Other servers can. */
        SHARED,
        /** Nobody can, because this server is the only voter. */
        SOLE,
        /** It is a read-only session, whose replies promise nothing. */
        READ_ONLY,
        /** It is a read-only session that only this server knows. */
        READ_ONLY_LOCAL
    }

    public boolean isReadOnly() {
        return kind == Kind.READ_ONLY || kind == Kind.READ_ONLY_LOCAL;
    }

    /** Whether the session is certain to live for as long as a client trusts it after a ping's reply. */
    public boolean mayAnswerPing(long nowNanos) {
        return kind != Kind.SHARED || nowNanos - confirmedNanos < thirdOfTimeoutNanos();
    }

    /** How much longer its connection may wait. The client needs the last third of the timeout to find a server. */
    public long remainingWaitNanos(long nowNanos) {
        return kind == Kind.SHARED ? confirmedNanos + 2 * thirdOfTimeoutNanos() - nowNanos : Long.MAX_VALUE;
    }

    /** The same session, for a server that now has peers. */
    public KeptSession shared() {
        return kind == Kind.SOLE ? new KeptSession(id, timeoutMillis, attach, Kind.SHARED, confirmedNanos) : this;
    }

    private long thirdOfTimeoutNanos() {
        return TimeUnit.MILLISECONDS.toNanos(timeoutMillis) / 3;
    }
}

package org.lockstep.frontend.session;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.frontend.connection.Request;
import org.lockstep.frontend.connection.Stage;
import org.lockstep.wire.door.Refusal;

/**
 * Keeps this server from answering for a session that other servers may expire. A client trusts its session for two
 * thirds of the timeout after each reply, even a ping's.
 *
 * <p>A session cannot expire for a full timeout after it was last <em>confirmed</em>. A member's lease confirms all its
 * sessions, because others time them only from a later view on. Outside the view, a session is confirmed by its
 * handshake and by each report that comes back through the log. Pings and reads are answered for a third of the
 * timeout after that, and then wait for the next confirmation. After two thirds without contact the connection is
 * closed, which leaves the client a third to find another server.
 */
@NullMarked
public final class ExpiryGuard implements Stage {
    private static final String REASON = "this server has lost contact with the others, who may expire the session";

    private final BooleanSupplier lease;
    private final SessionReports reports;
    private final FrontendClock clock;
    /** The connections that wait for this member's lease. */
    private final Set<Connection> awaitingLease = new LinkedHashSet<>();

    private long leasedNanos = LocalSession.NEVER;
    /** The same moment by the clock that leaves out this process's pauses. */
    private long leasedMillis;

    ExpiryGuard(BooleanSupplier lease, SessionReports reports, FrontendClock clock) {
        this.lease = lease;
        this.reports = reports;
        this.clock = clock;
        this.leasedMillis = clock.nowMillis();
    }

    @Override
    public Outcome process(Request read) {
        if (!(read.connection.session() instanceof LocalSession session)
                || session.isReadOnly()
                || clock.nanos() < session.answerUntilNanos
                || clock.nanos() < leasedNanos + session.thirdOfTimeoutNanos()
                || checkLease()) {
            return Outcome.NEXT;
        }
        if (session.timedHere) {
            awaitingLease.add(read.connection);
        } else {
            reports.confirm(session);
        }
        return Outcome.NOT_YET;
    }

    /** Closes the connection if its session may have expired while a ping waited for its turn. Returns if it did. */
    public boolean closeIfInDoubt(Connection connection) {
        boolean inDoubt = connection.session() instanceof LocalSession session
                && !session.isReadOnly()
                && unconfirmedNanos(session) >= MILLISECONDS.toNanos(session.timeoutMillis)
                && !checkLease();
        if (inDoubt) {
            connection.close(Refusal.NOT_SERVING, REASON);
        }
        return inDoubt;
    }

    private long unconfirmedNanos(LocalSession session) {
        return clock.exactNanos() - Math.max(leasedNanos, session.confirmedNanos);
    }

    /** When the session was last confirmed. */
    long confirmedNanos(LocalSession session) {
        checkLease();
        return Math.max(leasedNanos, session.confirmedNanos);
    }

    private boolean checkLease() {
        long nanos = clock.exactNanos();
        if (!lease.getAsBoolean()) {
            return false;
        }
        leasedNanos = nanos;
        leasedMillis = clock.nowMillis();
        return true;
    }

    /** Lets the waiting requests go on if the lease is back. */
    public void retry() {
        if (!awaitingLease.isEmpty() && checkLease()) {
            resumeAll();
        }
    }

    /** Has the waiting requests ask again, because their sessions may now be confirmed in another way. */
    void resumeAll() {
        awaitingLease.forEach(Connection::resumeLater);
        awaitingLease.clear();
    }

    /** Closes the connections that have been without confirmation for too long. */
    void tick(Collection<LocalSession> sessions, boolean isMember, int minTimeoutMillis) {
        if (checkLease()) {
            resumeAll();
            return;
        }
        long now = clock.nowMillis();
        long waitedMillis = isMember ? now - leasedMillis : reports.stuckMillis(now);
        if (waitedMillis <= minTimeoutMillis / 3) {
            return;
        }
        for (LocalSession session : List.copyOf(sessions)) {
            Connection connection = session.connection;
            if (connection != null
                    && waitedMillis > session.timeoutMillis / 3
                    && unconfirmedNanos(session) >= 2 * session.thirdOfTimeoutNanos()) {
                awaitingLease.remove(connection);
                connection.close(Refusal.NOT_SERVING, REASON);
            }
        }
    }
}

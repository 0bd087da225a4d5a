package org.lockstep.frontend.session;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.frontend.connection.Request;
import org.lockstep.frontend.connection.Stage;
import org.lockstep.metrics.EventTag;
import org.lockstep.metrics.Events;
import org.lockstep.replica.view.FreshReads;
import org.lockstep.wire.door.Refusal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this server from answering for a session that other servers may expire. A client trusts its session for two
 * thirds of the timeout after each reply, even a ping's.
 *
 * <p>A session cannot expire for a full timeout after it was last <em>confirmed</em>. A member's lease confirms all its
 * sessions, because others time them only from a later view on. Those of no length, which come with the heartbeats,
 * usually do, so a real one is requested only if they are too old. Outside the view, a session is confirmed by its
 * handshake and by each report that comes back through the log. Pings and reads are answered for a third of the
 * timeout after that, and then wait for the next confirmation. Without contact, the connection is closed while the
 * client still has time to find another server.
 */
@NullMarked
public final class ExpiryGuard implements Stage {
    private static final Logger LOG = LoggerFactory.getLogger(ExpiryGuard.class);
    private static final String REASON = "this server has lost contact with the others, who may expire the session";
    /** ZooKeeper's clients wait up to a second before they reconnect, and again once they have tried every server. */
    private static final long MOVE_NANOS = SECONDS.toNanos(3);

    private final FreshReads lease;
    private final SessionReports reports;
    private final FrontendClock clock;
    /** The connections that wait for this member's lease. */
    private final Set<Connection> awaitingLease = new LinkedHashSet<>();

    private long leasedNanos = LocalSession.NEVER;
    /** When that was last recent enough, by the clock that leaves out this process's pauses. */
    private long leasedMillis;

    ExpiryGuard(FreshReads lease, SessionReports reports, FrontendClock clock) {
        this.lease = lease;
        this.reports = reports;
        this.clock = clock;
        this.leasedMillis = clock.nowMillis();
    }

    @Override
    public Outcome process(Request read) {
        return mayAnswer(read.connection) ? Outcome.NEXT : Outcome.NOT_YET;
    }

    /** Whether the session is confirmed. If not, asks for that, and resumes the connection when it is. */
    private boolean mayAnswer(Connection connection) {
        if (!(connection.session() instanceof LocalSession session)
                || session.isReadOnly()
                || clock.nanos() < session.answerUntilNanos
                || clock.nanos() < leasedNanos + session.thirdOfTimeoutNanos()
                || clock.nanos() < lastLeasedNanos() + session.thirdOfTimeoutNanos()
                || checkLease()) {
            return true;
        }
        if (session.timedHere) {
            awaitingLease.add(connection);
            lease.whenLeased(this::retry);
        } else {
            reports.confirm(session);
        }
        return false;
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
        return clock.exactNanos() - confirmedNanos(session);
    }

    /** When the session was last confirmed. */
    long confirmedNanos(LocalSession session) {
        return Math.max(lastLeasedNanos(), session.confirmedNanos);
    }

    private long lastLeasedNanos() {
        leasedNanos = Math.max(leasedNanos, clock.exactNanos() - lease.uncertainNanos());
        return leasedNanos;
    }

    private boolean checkLease() {
        long nanos = clock.exactNanos();
        if (!lease.isCertainlyMember()) {
            return false;
        }
        leasedNanos = nanos;
        leasedMillis = clock.nowMillis();
        return true;
    }

    /** A lease has arrived. */
    private void retry() {
        checkLease();
        resumeAll();
    }

    /** Has the waiting requests ask again, because their sessions may now be confirmed in another way. */
    void resumeAll() {
        awaitingLease.forEach(Connection::resumeLater);
        awaitingLease.clear();
    }

    /**
     * Closes the connections that this server has held for long enough while it is cut off. A member's clients keep
     * half of their timeout to find another server. Elsewhere an idle session's confirmation is older to begin with.
     *
     * @param isOver whether {@code syncLimit} has passed
     * @return whether any connection is still held
     */
    boolean closeHeld(Collection<LocalSession> sessions, boolean isMember, boolean isOver) {
        int held = 0;
        int closed = 0;
        for (LocalSession session : List.copyOf(sessions)) {
            Connection connection = session.connection;
            if (connection == null) {
                continue;
            }
            long limitNanos = isMember ? session.thirdOfTimeoutNanos() * 3 / 2 : latestCloseNanos(session);
            if (isOver || unconfirmedNanos(session) >= limitNanos) {
                awaitingLease.remove(connection);
                connection.close(Refusal.NOT_SERVING, REASON);
                closed++;
            } else {
                held++;
            }
        }
        if (closed > 0 && held == 0) {
            String reason = isMember
                    ? "Lost contact with a majority of the servers"
                    : "No longer following the log closely enough to serve";
            Events.warn(
                    LOG,
                    EventTag.CLIENTS,
                    "{}: closed the last {} connections, clients must reconnect to another server",
                    reason,
                    closed);
        }
        return held > 0;
    }

    /** The longest time from a confirmation after which the client can still move. */
    private static long latestCloseNanos(LocalSession session) {
        long thirdNanos = session.thirdOfTimeoutNanos();
        return 3 * thirdNanos - Math.min(thirdNanos, MOVE_NANOS);
    }

    /** Closes the connections that have been without confirmation for too long. */
    void tick(Collection<LocalSession> sessions, boolean isMember, int minTimeoutMillis) {
        long now = clock.nowMillis();
        boolean isRecent = clock.exactNanos() - lastLeasedNanos() < MILLISECONDS.toNanos(minTimeoutMillis) / 6;
        if (isRecent || sessions.isEmpty() || checkLease()) {
            leasedMillis = now;
            resumeAll();
            return;
        }
        long waitedMillis = isMember ? now - leasedMillis : reports.stuckMillis(now);
        if (waitedMillis <= minTimeoutMillis / 3) {
            return;
        }
        for (LocalSession session : List.copyOf(sessions)) {
            Connection connection = session.connection;
            if (connection != null
                    && waitedMillis > session.timeoutMillis / 3
                    && unconfirmedNanos(session) >= latestCloseNanos(session)) {
                awaitingLease.remove(connection);
                connection.close(Refusal.NOT_SERVING, REASON);
            }
        }
    }
}

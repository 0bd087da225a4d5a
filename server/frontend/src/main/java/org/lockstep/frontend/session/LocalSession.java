package org.lockstep.frontend.session;

import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.frontend.connection.ClientSession;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.frontend.session.ExpiryRules.Client;
import org.lockstep.frontend.session.ReadOnlySessions.Origin;
import org.lockstep.state.acl.Identities;

/**
 * What one server knows about a session, from one attach to the next. A client that reconnects, here or elsewhere, ends
 * this one and begins another.
 */
@NullMarked
final class LocalSession implements ClientSession {
    /** A time before any that the monotonic clock gives. */
    static final long NEVER = Long.MIN_VALUE / 2;

    final long id;
    final int timeoutMillis;
    final int attach;
    final long beganMillis;
    /** Null for an ordinary session. */
    private final @Nullable Origin readOnlyOrigin;
    /** The start of its {@link #timer}, whose parts are fields so that a request allocates nothing. */
    long lastHeardMillis;
    /** The wall clock at its client's last request, or 0. Unlike {@link #lastHeardMillis}, no outage moves it. */
    long lastContactMillis;
    /** Those of the connection that it has lost. */
    Identities lastIdentities = Identities.NONE;
    /** See {@link #answered}. */
    long firstAnswerMillis = NEVER;
    /** The value of {@link #lastHeardMillis} when the session was due, but a marker left its expiry in doubt. */
    long doubtedMillis = Long.MIN_VALUE;
    /** Null while no client is connected. */
    @Nullable
    Connection connection;
    /** Whether this server times it as a member. If not, it reports the signs of life to the members. */
    boolean timedHere = true;
    /** Whether this process has been its owner and a member ever since the attach. */
    boolean wasTimedOnlyHere;
    /** Whether its owner is another process, which is not in the view. */
    boolean isOrphan;
    /** Null unless its last handshake was with this process, which then knows best how long it has been silent. */
    @Nullable
    InetSocketAddress clientAddress;

    private boolean heardSinceOutage = true;
    private boolean takesSilence;
    /** Whether it is in the {@link ExpiryQueue}, or was taken from there and is being checked. */
    boolean scheduled;
    /** Whether a request has arrived since the last report. */
    boolean unreported;
    /** Whether a request to close it has been submitted. */
    boolean closing;
    /** Whether this server has let go of it: it is closed, has moved, or has another guardian. */
    boolean released;
    /** No other server expires it within a timeout from this time. See {@link ExpiryGuard}. */
    long confirmedNanos = NEVER;
    /** Until when that confirmation lets its pings and reads be answered. */
    long answerUntilNanos = NEVER;
    /** Whether a request waits for a report that was submitted for this session alone. */
    boolean confirming;

    LocalSession(long id, int timeoutMillis, int attach, long nowMillis) {
        this(id, timeoutMillis, attach, null, nowMillis);
    }

    LocalSession(long id, int timeoutMillis, int attach, @Nullable Origin readOnlyOrigin, long nowMillis) {
        this.id = id;
        this.timeoutMillis = timeoutMillis;
        this.attach = attach;
        this.readOnlyOrigin = readOnlyOrigin;
        this.beganMillis = nowMillis;
        this.lastHeardMillis = nowMillis;
    }

    @Override
    public long id() {
        return id;
    }

    @Override
    public int timeoutMillis() {
        return timeoutMillis;
    }

    @Override
    public int attach() {
        return attach;
    }

    @Override
    public boolean isReadOnly() {
        return readOnlyOrigin != null;
    }

    @Override
    public boolean isLocalOnly() {
        return readOnlyOrigin == Origin.LOCAL;
    }

    @Override
    public long dueMillis(long tickMillis) {
        return ExpiryRules.dueMillis(lastHeardMillis, timeoutMillis, tickMillis);
    }

    @Override
    public void heard(long nowMillis) {
        lastHeardMillis = nowMillis;
        heardSinceOutage = true;
        unreported = true;
    }

    @Override
    public void requestArrived(FrontendClock clock) {
        heard(clock.burstMillis());
        lastContactMillis = clock.wallMillis();
    }

    @Override
    public void answered(FrontendClock clock) {
        if (firstAnswerMillis == NEVER) {
            firstAnswerMillis = clock.burstMillis();
        }
        long startMillis = ExpiryRules.startAfterReply(timeoutMillis, clock.burstMillis());
        if (startMillis > lastHeardMillis) {
            heard(startMillis);
        }
    }

    @Override
    public void markClosing() {
        closing = true;
    }

    @Override
    public void disconnected(Connection closed) {
        lastIdentities = closed.identities();
        if (connection == closed) {
            connection = null;
        }
    }

    long thirdOfTimeoutNanos() {
        return TimeUnit.MILLISECONDS.toNanos(timeoutMillis) / 3;
    }

    /**
     * A request that restarts its timeout has come back through the log. The third counts from now, or a slow log would
     * let nothing be answered.
     */
    void confirmed(long submittedNanos, long nowNanos) {
        confirmedNanos = Math.max(confirmedNanos, submittedNanos);
        answerUntilNanos = Math.min(nowNanos, confirmedNanos + thirdOfTimeoutNanos()) + thirdOfTimeoutNanos();
    }

    SessionTimer timer() {
        return new SessionTimer(timeoutMillis, lastHeardMillis, heardSinceOutage, takesSilence);
    }

    void setTimer(SessionTimer timer) {
        lastHeardMillis = timer.startMillis();
        heardSinceOutage = timer.heardSinceOutage();
        takesSilence = timer.takesSilence();
    }

    void apply(TimerEvent event) {
        setTimer(ExpiryRules.next(timer(), client(), event));
    }

    private Client client() {
        if (connection == null) {
            return isOrphan ? Client.ELSEWHERE : Client.DISCONNECTED;
        }
        return isKeptWaiting() ? Client.KEPT_WAITING : Client.CONNECTED;
    }

    boolean wasConnectedHere() {
        return clientAddress != null;
    }

    /** Whether this server may still have to expire it. */
    boolean canExpire() {
        return (timedHere || wasConnectedHere()) && !closing && !released;
    }

    /** Whether its client may have sent something that this server has not read, because it cannot keep up. */
    boolean isKeptWaiting() {
        return connection != null && connection.isKeptWaiting();
    }

    /** Answers the handshake and lets requests in. If the connection has closed, the session waits for its client. */
    void welcome(Connection newConnection, byte[] password) {
        if (tryBind(newConnection)) {
            lastContactMillis = newConnection.channel.stats().establishedMillis;
            newConnection.channel.acceptSession(timeoutMillis, id, password, isReadOnly());
            newConnection.countSent();
        }
    }

    /** Makes this the session of the connection, unless that has closed. */
    boolean tryBind(Connection newConnection) {
        if (!newConnection.isOpen()) {
            return false;
        }
        connection = newConnection;
        clientAddress = newConnection.channel.remoteAddress();
        newConnection.setSession(this);
        return true;
    }

    /** It is ending. Closes its connection after the pending output, unless that waits for the reply to a close. */
    void hangUp() {
        if (connection != null && !connection.closesSession()) {
            connection.closeAfterOutput();
        }
    }

    /** Closes its connection, if it has one. */
    void dismiss() {
        Connection old = connection;
        connection = null;
        if (old != null) {
            old.channel.close();
        }
    }
}

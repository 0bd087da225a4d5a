package org.lockstep.frontend;

import io.netty.channel.EventLoop;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.frontend.admission.ConnectionLimits;
import org.lockstep.frontend.auth.Authenticator;
import org.lockstep.frontend.config.FrontendOptions;
import org.lockstep.frontend.connection.BackgroundTasks;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.frontend.handover.ConnectionImport;
import org.lockstep.frontend.handover.KeptClient;
import org.lockstep.frontend.session.HandshakeQueue;
import org.lockstep.frontend.session.Handshakes;
import org.lockstep.frontend.session.ReadOnlySessions;
import org.lockstep.frontend.session.SessionIds;
import org.lockstep.frontend.session.Sessions;
import org.lockstep.replica.disk.LostWrites;
import org.lockstep.replica.intake.RequestOrder;
import org.lockstep.wire.door.ConnectRequest;
import org.lockstep.wire.door.Refusal;

/**
 * Decides whether this server serves clients, and gives each connection its session accordingly. Before its first view,
 * and while it is cut off or excluded, a server grants at most {@link ReadOnlySessions}.
 */
@NullMarked
final class SessionService {
    /** As in ZooKeeper, or a tick if that is longer: an ensemble that is only starting grants no read-only sessions. */
    private static final int READ_ONLY_AFTER_MILLIS_MIN = 2_000;

    private final RequestOrder order;
    private final Sessions sessions;
    private final ConnectionLimits limits;
    private final Authenticator authenticator;
    private final Supplier<FrontendOptions> options;
    private final FrontendClock clock;
    private final HandshakeQueue handshakeQueue;
    private final Handshakes handshakes;
    private final ReadOnlySessions readOnlySessions;
    private final ConnectionImport imports;
    /** The handshakes that wait after a pause of this process. */
    private Map<Connection, ConnectRequest> held = new LinkedHashMap<>();

    private long unservedSinceMillis;
    private @Nullable String refusal;

    SessionService(
            RequestOrder order,
            Sessions sessions,
            ConnectionLimits limits,
            Authenticator authenticator,
            Supplier<FrontendOptions> options,
            FrontendClock clock,
            LostWrites lostWrites,
            BackgroundTasks tasks,
            EventLoop loop) {
        this.order = order;
        this.sessions = sessions;
        this.limits = limits;
        this.authenticator = authenticator;
        this.options = options;
        this.clock = clock;
        SessionIds ids = new SessionIds(options.get().serverId(), clock.wallMillis());
        handshakeQueue = new HandshakeQueue(tasks);
        handshakes = new Handshakes(order, options, clock, ids, sessions, lostWrites, handshakeQueue);
        readOnlySessions = new ReadOnlySessions(order.state(), options, clock, ids);
        imports = new ConnectionImport(
                loop,
                order.state(),
                clock,
                handshakes,
                readOnlySessions,
                this::isServing,
                options.get().digestEnabled());
        unservedSinceMillis = clock.nowMillis();
    }

    boolean isServing() {
        return sessions.view() != null && order.role().servesClients();
    }

    boolean isReadOnly() {
        int delayMillis = Math.max(READ_ONLY_AFTER_MILLIS_MIN, options.get().tickTimeMillis());
        return options.get().readOnlyMode()
                && refusal == null
                && !isServing()
                && clock.nowMillis() - unservedSinceMillis >= delayMillis;
    }

    /** Why this server's data must not be served, not even read-only; null if it may. */
    @Nullable
    String refusal() {
        return refusal;
    }

    void setRefusal(@Nullable String cause) {
        refusal = cause;
    }

    /** Starts the delay before read-only sessions are granted. */
    void stoppedServing() {
        unservedSinceMillis = clock.nowMillis();
    }

    /** Answers a handshake, or closes the connection. */
    void connect(Connection connection, ConnectRequest request) {
        sessions.connectionChanged();
        authenticator.checkCertificate(connection, () -> admit(connection, request));
    }

    private void admit(Connection connection, ConnectRequest request) {
        boolean resumes = handshakes.returns(request);
        if (!isServing() && !isReadOnly()) {
            connection.close(Refusal.NOT_SERVING, "this server is not currently serving");
        } else if (sessions.holdsHandshake(request.sessionId(), request.timeoutMillis())) {
            held.put(connection, request);
        } else if (!limits.admitSession(connection, resumes)) {
            connection.channel.close();
        } else if (isServing()) {
            handshakeQueue.enter(connection, resumes, () -> handshakes.connect(connection, request));
        } else {
            readOnlySessions.connect(connection, request);
        }
    }

    /** As {@link ConnectionImport#resume}. */
    void resume(Connection connection, KeptClient client, Runnable resumed) {
        imports.resume(connection, client, resumed);
    }

    void endSession(long sessionId, String reason) {
        if (isServing() && order.state().hasSession(sessionId)) {
            sessions.expire(sessionId, order.state().attach(sessionId), reason, reply -> {});
        }
    }

    void tick() {
        sessions.tick();
        readOnlySessions.tick();
        if (!held.isEmpty()) {
            Map<Connection, ConnectRequest> waited = held;
            held = new LinkedHashMap<>();
            waited.forEach(this::admit);
        }
    }

    void closed(Connection connection) {
        sessions.connectionChanged();
        if (connection.hasSession() && !connection.closesSession()) {
            sessions.connectionLost(connection.sessionId());
        }
        if (isServing()) {
            sessions.refused().closed(connection);
        }
        held.remove(connection);
        handshakeQueue.closed(connection);
    }

    /** All clients are dropped. */
    void reset() {
        held.clear();
        handshakeQueue.reset();
    }
}

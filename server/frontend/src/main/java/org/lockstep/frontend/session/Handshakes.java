package org.lockstep.frontend.session;

import java.util.function.Supplier;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.frontend.config.FrontendOptions;
import org.lockstep.frontend.config.SessionPasswords;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.replica.apply.Pending;
import org.lockstep.replica.disk.LostWrites;
import org.lockstep.replica.intake.RequestOrder;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.requests.Reply;
import org.lockstep.state.sessions.PasswordHash;
import org.lockstep.state.tables.MigrationStatus;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.door.ClientLog;
import org.lockstep.wire.door.ConnectRequest;
import org.lockstep.wire.door.Refusal;

/**
 * Gives sessions to clients that connect: new ones, or their own again, from whichever server they come.
 *
 * <p>Both are ordered requests. That is also why no client goes back in time: what it has seen was applied somewhere, so it
 * stands in the order before anything that is submitted now, and by the time its handshake is answered this server has applied
 * it too.
 */
public final class Handshakes {
    private static final ClientLog LOG = ClientLog.of(Handshakes.class);
    /** How often an attach that crossed another one is tried again, while its client waits. */
    private static final int ATTACH_ATTEMPTS_MAX = 3;

    private final RequestOrder order;
    private final StateMachine state;
    private final Supplier<FrontendOptions> options;
    private final FrontendClock clock;
    private final SessionIds ids;
    private final Sessions sessions;
    private final LostWrites lostWrites;
    private final HandshakeQueue line;
    private final JuteWriter body = new JuteWriter();

    public Handshakes(RequestOrder order, Supplier<FrontendOptions> options, FrontendClock clock, SessionIds ids, Sessions sessions,
            LostWrites lostWrites, HandshakeQueue line) {
        this.line = line;
        this.order = order;
        this.state = order.state();
        this.options = options;
        this.clock = clock;
        this.ids = ids;
        this.sessions = sessions;
        this.lostWrites = lostWrites;
    }

    /** Whether it asks for a session that is alive, with its password: a made-up id earns no precedence. */
    public boolean returns(ConnectRequest request) {
        return PasswordCheck.verify(request, state, options.get().passwords()) != null;
    }

    public void connect(Connection connection, ConnectRequest request) {
        boolean isAhead = request.lastZxidSeen() > state.lastZxid();
        // With other servers, only the log knows whether a session has ended or is new: even an observer can be ahead of this one.
        boolean knowsAllSessions = sessions.isAlone() && !order.freshReads().isFollowed();
        boolean canCheckPassword = request.sessionId() == 0 || state.hasSession(request.sessionId()) || knowsAllSessions;
        // An attach takes no zxid, so this server may have the client's zxid and still lack its last attach.
        if (!isAhead && canCheckPassword && request.lastZxidSeen() <= state.highestVisibleZxid(request.sessionId())) {
            admit(connection, request);
        } else if (isAhead && sessions.isAlone() && !mayExpire(request)) {
            refuseAsBehind(connection, request);
        } else {
            // Another server may be ahead: wait until what was ordered before now is applied here, then there is no doubt.
            body.reset();
            submit(reply -> connectBehindMarker(connection, request), OpCode.MARKER, 0, 0, Identities.NONE);
        }
    }

    private void connectBehindMarker(Connection connection, ConnectRequest request) {
        if (!connection.channel.isOpen()) {
            return;
        }
        if (request.lastZxidSeen() <= state.lastZxid()) {
            admit(connection, request);
        } else if (!mayExpire(request)) {
            refuseAsBehind(connection, request);
        } else if (returns(request)) {
            // The session is ours, and no server is ahead: the disks are older copies, and would give out that zxid again.
            expireAsLost(connection, request);
        } else {
            expireAsUnknown(connection, request);
        }
    }

    /**
     * Whether a client that is ahead of the whole ensemble has a session to lose here. During a live migration, and after a
     * cancelled one, its connect string may also list the ZooKeeper where that session is alive.
     */
    private boolean mayExpire(ConnectRequest request) {
        if (request.sessionId() == 0 || state.isFollower()) {
            return false;
        }
        MigrationStatus migration = state.migration();
        return migration.copyId() == 0 || migration.phase() == MigrationStatus.Phase.TAKEN_OVER || returns(request);
    }

    /** No server will ever accept this client's zxid, and it keeps trying until it hears that its session has expired. */
    private void expireAsUnknown(Connection connection, ConnectRequest request) {
        LOG.info(connection.channel.refused(Refusal.CLIENT_AHEAD),
                "Telling {} that session 0x{} has expired: it has seen zxid 0x{}, but the whole ensemble is at 0x{}. The data "
                + "was wiped or restored, or the client comes from another ensemble",
                connection.channel.remoteAddress(), Long.toHexString(request.sessionId()),
                Long.toHexString(request.lastZxidSeen()), Long.toHexString(state.lastZxid()));
        connection.channel.refuseSession();
    }

    private void refuseAsBehind(Connection connection, ConnectRequest request) {
        LOG.info(connection.channel.refused(Refusal.CLIENT_AHEAD),
                "Refusing {}: it has seen zxid 0x{}, this server is at 0x{}; it must try another server",
                connection.describe(), Long.toHexString(request.lastZxidSeen()),
                Long.toHexString(state.lastZxid()));
        connection.channel.close();
    }

    private void admit(Connection connection, ConnectRequest request) {
        int timeoutMillis = options.get().negotiate(request.timeoutMillis());
        if (request.sessionId() == 0 && state.isFollower() && !request.readOnly()) {
            // Its list of servers has those of both ensembles, and only the other one takes writes.
            LOG.info(connection.channel.refused(Refusal.NOT_SERVING),
                    "Closing {}: this ensemble follows a running ZooKeeper, and the client does not allow read-only mode",
                    connection.describe());
            connection.channel.close();
        } else if (request.sessionId() == 0) {
            create(connection, timeoutMillis);
        } else if (state.hasSession(request.sessionId())) {
            readmit(connection, request, timeoutMillis);
        } else if (state.isFollower()) {
            closeAsForeign(connection);
        } else {
            connection.refuseSession(Refusal.SESSION_GONE, "its session has ended");
        }
    }

    private void submit(Pending pending, int opcode, long sessionId, int attach, Identities identities) {
        order.submit(opcode == OpCode.ATTACH_SESSION ? pending : line.counted(pending), opcode, sessionId, attach, 0,
                identities.encoded(), body.array(), 0, body.length());
    }

    // ---- new sessions

    private void create(Connection connection, int timeoutMillis) {
        long drawn = ids.draw();
        while (state.hasSession(drawn)) {
            drawn = ids.draw();
        }
        long sessionId = drawn;
        sessions.self().writeTo(body.reset().writeInt(timeoutMillis));
        boolean isRandom = state.featureLevel() >= SharedSettings.LEVEL_RANDOM_PASSWORDS;
        byte[] password = isRandom ? options.get().passwords().draw() : options.get().passwords().of(sessionId);
        if (isRandom) {
            PasswordHash.of(password).writeTo(body);
        }
        long submittedNanos = clock.exactNanos();
        submit(reply -> created(connection, sessionId, password, timeoutMillis, submittedNanos, reply), OpCode.CREATE_SESSION,
                sessionId, 0, connection.identities());
    }

    private void created(Connection connection, long sessionId, byte[] password, int timeoutMillis, long submittedNanos, Reply reply) {
        if (reply.err != ErrorCode.OK) {
            LOG.warn(connection.channel.refused(Refusal.SESSION_GONE),
                    "Closing {}: its session 0x{} could not be created: error {}", connection.describe(),
                    Long.toHexString(sessionId), reply.err);
            connection.channel.close();
            return;
        }
        connection.pipelineStats().operations.addSession();
        begin(connection, new LocalSession(sessionId, timeoutMillis, 0, clock.nowMillis()), password, submittedNanos);
    }

    private void begin(Connection connection, LocalSession session, byte[] password, long submittedNanos) {
        if (!sessions.areKept()) {
            // Asked for from outside a view, and ordered when this server served there no more.
            connection.close(Refusal.NOT_SERVING, "this server has stopped serving");
            return;
        }
        session.confirmed(submittedNanos, clock.exactNanos());
        sessions.guard(session);
        session.welcome(connection, password);
    }

    // ---- sessions that come again

    private void readmit(Connection connection, ConnectRequest request, int timeoutMillis) {
        long sessionId = request.sessionId();
        SessionPasswords passwords = options.get().passwords();
        byte[] password = PasswordCheck.verify(request, state, passwords);
        if (password == null && passwords.haveSecret() && state.passwordHash(sessionId) == null) {
            LOG.warn(connection.channel.refused(Refusal.SESSION_PASSWORD),
                    "Refusing {}: wrong session password. If many clients are refused, sessionSecretFile differs "
                    + "between servers, or sessionSecretUse=required was set too early", connection.describe());
            connection.channel.refuseSession();
        } else if (password == null) {
            connection.refuseSession(Refusal.SESSION_PASSWORD, "wrong session password");
        } else if (isWelcome(connection, request)) {
            sessions.dismiss(sessionId);
            sessions.earlyAnswers().add(connection, sessionId, password, timeoutMillis);
            attach(connection, sessionId, password, timeoutMillis, 1);
        }
    }

    private boolean isWelcome(Connection connection, ConnectRequest request) {
        long sessionId = request.sessionId();
        if (isLost(sessionId, request.lastZxidSeen())) {
            expireAsLost(connection, request);
            return false;
        }
        if (sessions.refused().isOverdue(sessionId)) {
            expireAsRefused(connection, sessionId);
            return false;
        }
        if (state.wasEndingInSnapshot(sessionId) && !state.isFollower()) {
            connection.logClose(Refusal.SESSION_GONE, "its session was ending when the restored snapshot was taken");
            expire(connection, sessionId, "it was ending when the restored snapshot was taken");
            return false;
        }
        return true;
    }

    private void expireAsRefused(Connection connection, long sessionId) {
        LOG.warn(connection.channel.refused(Refusal.SESSION_GONE),
                "Expiring session 0x{} of {}: its connections have been refused for a whole session timeout. Earlier log lines "
                + "about this client give the reason", Long.toHexString(sessionId), connection.channel.remoteAddress());
        expire(connection, sessionId, "its connections had been refused for a whole timeout");
    }

    private void expireAsLost(Connection connection, ConnectRequest request) {
        long sessionId = request.sessionId();
        if (state.isCondemned(sessionId)) {
            LOG.warn(connection.channel.refused(Refusal.LOST_WRITES),
                    "Expiring session 0x{}: it began before a restore or a recovery, so its client may have seen writes that were lost",
                    Long.toHexString(sessionId));
            expire(connection, sessionId, "it began before a restore or a recovery");
            return;
        }
        LOG.warn(connection.channel.refused(Refusal.LOST_WRITES),
                "Expiring session 0x{}: its client has seen zxid 0x{}, which was lost in a power failure or a recovery, or because a volume "
                + "lost data or was restored from a snapshot", Long.toHexString(sessionId), Long.toHexString(request.lastZxidSeen()));
        // Sessions from before the loss are all known by now.
        expire(connection, sessionId, "its client had seen writes that were lost");
    }

    private void expire(Connection connection, long sessionId, String reason) {
        sessions.dismiss(sessionId);
        if (state.hasSession(sessionId)) {
            sessions.expire(sessionId, state.attach(sessionId), reason, reply -> reportExpiry(connection, sessionId));
        } else {
            connection.channel.refuseSession();
        }
    }

    /** A client that replaces its session expects the old ephemerals to be gone, so until then it has to try again. */
    private void reportExpiry(Connection connection, long sessionId) {
        if (state.hasSession(sessionId)) {
            connection.channel.close();
        } else if (connection.isOpen()) {
            connection.channel.refuseSession();
        }
    }

    /** What a client has seen of a ZooKeeper that is followed, or was taken over, this ensemble has never given out. */
    private boolean isLost(long sessionId, long zxid) {
        return !state.isFollower() && (state.isCondemned(sessionId)
                || zxid > state.baseOf(0) && (lostWrites.includes(zxid) || zxid > state.highestVisibleZxid(sessionId)));
    }

    /** The counter as it is known here; the session may have ended since an earlier attempt. */
    private int expectedAttach(long sessionId) {
        return Math.max(state.attach(sessionId), 0);
    }

    private void attach(Connection connection, long sessionId, byte[] password, int timeoutMillis, int attempt) {
        sessions.self().writeTo(body.reset().writeInt(timeoutMillis));
        long submittedNanos = clock.exactNanos();
        submit(reply -> attached(connection, sessionId, password, timeoutMillis, attempt, submittedNanos, reply),
                OpCode.ATTACH_SESSION, sessionId, expectedAttach(sessionId), connection.identities());
    }

    private void attached(Connection connection, long sessionId, byte[] password, int timeoutMillis, int attempt, long submittedNanos,
            Reply reply) {
        switch (reply.err) {
            case ErrorCode.OK -> begin(connection,
                    new LocalSession(sessionId, timeoutMillis, counterOf(reply), clock.nowMillis()), password, submittedNanos);
            case ErrorCode.SESSION_EXPIRED -> {
                connection.logClose(Refusal.SESSION_GONE, "its session has ended");
                reportExpiry(connection, sessionId);
            }
            case ErrorCode.SESSION_MOVED -> {
                // Another attach came first. If that client's latest connection is this one, it is still open.
                if (connection.channel.isOpen() && attempt < ATTACH_ATTEMPTS_MAX) {
                    attach(connection, sessionId, password, timeoutMillis, attempt + 1);
                } else {
                    connection.close(Refusal.SESSION_GONE, "its session has moved to another connection");
                }
            }
            case ErrorCode.NOT_READ_ONLY -> closeAsForeign(connection);
            default -> connection.close(Refusal.SESSION_GONE, "its session could not be resumed");
        }
    }

    private void closeAsForeign(Connection connection) {
        LOG.info(connection.channel.refused(Refusal.NOT_SERVING),
                "Closing {}: its session belongs to the ensemble that this one follows", connection.describe());
        connection.channel.close();
    }

    /**
     * Attaches the session of a connection that this server's earlier process has passed on, without a word to the client.
     * There is one attempt: if the counter has changed, the client has reconnected elsewhere.
     *
     * @param lastZxid the newest that the client may have seen
     * @param resumed runs once the connection has its session; if not, the connection is closed
     */
    public void resume(Connection connection, KeptSession kept, long lastZxid, Runnable resumed) {
        sessions.self().writeTo(body.reset().writeInt(kept.timeoutMillis()));
        long submittedNanos = clock.exactNanos();
        Pending attached = reply -> {
            if (reply.err != ErrorCode.OK || !sessions.areKept() || lastZxid > state.lastZxid() || isLost(kept.id(), lastZxid)) {
                connection.close(Refusal.SESSION_GONE, "its session could not be resumed after the restart");
                return;
            }
            LocalSession session = new LocalSession(kept.id(), kept.timeoutMillis(), counterOf(reply), clock.nowMillis());
            session.confirmed(submittedNanos, clock.exactNanos());
            sessions.guard(session);
            if (session.tryBind(connection)) {
                resumed.run();
            }
        };
        submit(attached, OpCode.ATTACH_SESSION, kept.id(), kept.attach(), connection.identities());
    }

    private static int counterOf(Reply reply) {
        try {
            return new JuteReader().wrap(reply.body.array(), 0, reply.body.length()).readInt();
        } catch (MalformedRecordException e) {
            throw new IllegalStateException("the reply to a session attach has no counter", e);
        }
    }
}

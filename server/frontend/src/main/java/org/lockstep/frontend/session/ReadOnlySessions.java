package org.lockstep.frontend.session;

import java.util.function.Supplier;
import org.lockstep.frontend.config.FrontendOptions;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.wire.door.ConnectRequest;
import org.lockstep.wire.door.Refusal;

/**
 * Sessions of clients that are content with reading while this server is cut off from the others ({@code readonlymode.enabled}).
 *
 * <p>Nothing of them is in the replicated state, and nothing is done for the session that a client may have there: it runs out
 * unless another server hears of the client in time. Where ZooKeeper turns such a client away, it may read here under
 * its session's own id; it is told that it can only read, goes on looking for a server that can write, and learns there
 * whether its session still exists.
 */
public final class ReadOnlySessions {
    /** Where the id of a read-only session comes from. */
    enum Origin {
        /** Drawn here, known nowhere else, gone with the connection. */
        LOCAL,
        /** The client's own, from before this server was cut off. */
        REPLICATED
    }

    private final StateMachine state;
    private final Supplier<FrontendOptions> options;
    private final FrontendClock clock;
    private final SessionIds ids;
    private final ExpiryQueue expiry;

    public ReadOnlySessions(StateMachine state, Supplier<FrontendOptions> options, FrontendClock clock, SessionIds ids) {
        this.state = state;
        this.options = options;
        this.clock = clock;
        this.ids = ids;
        this.expiry = new ExpiryQueue(options.get().tickTimeMillis());
    }

    public void connect(Connection connection, ConnectRequest request) {
        boolean returns = request.sessionId() != 0;
        byte[] password = returns ? PasswordCheck.verify(request, state, options.get().passwords()) : options.get().passwords().draw();
        if (!request.readOnly()) {
            connection.close(Refusal.NOT_SERVING, "this server is read-only");
        } else if (request.lastZxidSeen() > state.lastZxid()) {
            connection.close(Refusal.CLIENT_AHEAD, "it has seen a newer zxid than this server, which has lost "
                    + "contact with the majority");
        } else if (returns && !state.hasSession(request.sessionId())) {
            connection.close(Refusal.NOT_SERVING, "its session may have been created after this server lost "
                    + "contact with the majority");
        } else if (password == null) {
            connection.refuseSession(Refusal.SESSION_PASSWORD, "wrong session password");
        } else {
            LocalSession session = new LocalSession(returns ? request.sessionId() : ids.draw(),
                    options.get().negotiate(request.timeoutMillis()), 0, returns ? Origin.REPLICATED : Origin.LOCAL,
                    clock.nowMillis());
            expiry.add(session);
            session.welcome(connection, password);
        }
    }

    /** As {@link Handshakes#resume}, for a read-only session. */
    public void resume(Connection connection, KeptSession kept, long lastZxid, Runnable resumed) {
        if (!options.get().readOnlyMode() || lastZxid > state.lastZxid()) {
            connection.close(Refusal.NOT_SERVING, "its read-only session could not be resumed after the restart");
            return;
        }
        Origin origin = kept.kind() == KeptSession.Kind.READ_ONLY_LOCAL ? Origin.LOCAL : Origin.REPLICATED;
        LocalSession session = new LocalSession(kept.id(), kept.timeoutMillis(), 0, origin, clock.nowMillis());
        expiry.add(session);
        if (session.tryBind(connection)) {
            resumed.run();
        }
    }

    /** Closes connections that have been silent for their timeout. */
    public void tick() {
        expiry.advance(clock.nowMillis(), Integer.MAX_VALUE, LocalSession::dismiss);
        if (expiry.hasDueBy(clock.nowMillis() + SessionTicks.IDLE_MILLIS_MAX)) {
            clock.requestTick();
        }
    }
}

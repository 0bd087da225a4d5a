package org.lockstep.frontend.handover;

import io.netty.channel.EventLoop;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.frontend.session.Handshakes;
import org.lockstep.frontend.session.ReadOnlySessions;
import org.lockstep.state.acl.DigestAuth;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.watches.EventReplay;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.door.Refusal;

/** Gives a connection from the server's earlier process its session and identities again. */
@NullMarked
public final class ConnectionImport {
    private final EventLoop loop;
    private final StateMachine state;
    private final FrontendClock clock;
    private final Handshakes handshakes;
    private final ReadOnlySessions readOnlySessions;
    private final BooleanSupplier isServing;
    private final boolean digestEnabled;

    public ConnectionImport(
            EventLoop loop,
            StateMachine state,
            FrontendClock clock,
            Handshakes handshakes,
            ReadOnlySessions readOnlySessions,
            BooleanSupplier isServing,
            boolean digestEnabled) {
        this.loop = loop;
        this.state = state;
        this.clock = clock;
        this.handshakes = handshakes;
        this.readOnlySessions = readOnlySessions;
        this.isServing = isServing;
        this.digestEnabled = digestEnabled;
    }

    /** Runs {@code resumed} just before the client's requests are let in, or else closes the connection. */
    public void resume(Connection connection, KeptClient client, Runnable resumed) {
        connection.channel.setSessionId(client.session().id());
        if (!mayKeepIdentities(client.identities())) {
            connection.close(Refusal.NOT_SERVING, "it must authenticate again after the restart");
            return;
        }
        connection.channel.awaitSession();
        connection.setIdentities(client.identities());
        connection.flags = client.flags();
        Runnable open = () -> {
            if (mayHaveMissedEvents(connection, client)) {
                connection.close(
                        Refusal.NOT_SERVING,
                        "its persistent watches may have missed events during the restart, and the event journal"
                                + " does not have them; raise eventJournalBytes");
            } else {
                resumed.run();
                connection.channel.resumeSession();
            }
        };
        boolean readOnly = client.session().isReadOnly();
        if (readOnly == isServing.getAsBoolean()) {
            connection.close(Refusal.NOT_SERVING, "this server has lost or regained the majority during its restart");
        } else if (readOnly) {
            readOnlySessions.resume(connection, client.session(), client.lastZxid(), open);
        } else {
            handshakes.resume(connection, client.session(), client.lastZxid(), open);
            closeIfLate(connection, client.session().remainingWaitNanos(clock.exactNanos()));
        }
    }

    private boolean mayKeepIdentities(Identities identities) {
        boolean hasDigest = identities.ids().stream().anyMatch(id -> id.scheme().equals(DigestAuth.SCHEME));
        return KeptClient.canKeep(identities) && (digestEnabled || !hasDigest);
    }

    /** Such a client must see a disconnect, because that is what makes caches such as Curator's reload. */
    private boolean mayHaveMissedEvents(Connection connection, KeptClient client) {
        if (client.watches().length == 0 || client.lastZxid() >= state.lastZxid()) {
            return false;
        }
        try {
            EventReplay replay = state.replay(client.watches(), connection, EventReplay.Scope.WHOLE);
            return replay.hasWatches() && (!state.journal().isEnabled() || replay.hasGap());
        } catch (MalformedRecordException unreadable) {
            return true;
        }
    }

    private void closeIfLate(Connection connection, long waitNanos) {
        Runnable check = () -> {
            if (!connection.hasSession()) {
                connection.close(Refusal.NOT_SERVING, "its session could not be resumed in time after the restart");
            }
        };
        if (waitNanos != Long.MAX_VALUE) {
            loop.schedule(check, waitNanos, TimeUnit.NANOSECONDS);
        }
    }
}

package org.lockstep.frontend.auth;

import java.util.concurrent.Executor;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.Request;
import org.lockstep.frontend.stats.ServerStats;
import org.lockstep.wire.ClientText;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.door.ClientLog;

/**
 * Clients that prove by SASL who they are. Each token is looked at on a thread that may wait, as Kerberos keeps a file
 * of those it has seen; meanwhile the request is suspended.
 */
@NullMarked
final class SaslAuth {
    private static final ClientLog LOG = ClientLog.of(SaslAuth.class);
    private static final byte[] NOTHING = new byte[0];

    private final ServerStats stats;
    private final Credentials credentials;
    private final SaslServers servers;
    private final Executor helpers;
    private final Executor loop;
    private final JuteWriter out = new JuteWriter();

    /** What a token came to: a name when that is proven, else the reason why it never will be, or neither. */
    private record Result(
            byte @Nullable [] answer,
            @Nullable String name,
            @Nullable String failure) {}

    SaslAuth(ServerStats stats, Credentials credentials, SaslServers servers, Executor helpers, Executor loop) {
        this.stats = stats;
        this.credentials = credentials;
        this.servers = servers;
        this.helpers = helpers;
        this.loop = loop;
    }

    void receive(Request request, byte @Nullable [] token) {
        helpers.execute(() -> {
            Result result = evaluate(request.connection, token == null ? NOTHING : token);
            loop.execute(() -> answer(request, result));
        });
    }

    /** One at a time for each connection. */
    private Result evaluate(Connection connection, byte[] token) {
        try {
            SaslServer talk = connection.saslExchange == null ? servers.begin() : connection.saslExchange;
            connection.saslExchange = talk;
            byte[] answer = talk.evaluateResponse(token);
            if (!talk.isComplete()) {
                return new Result(answer, null, null);
            }
            connection.saslExchange = null;
            String name = talk.getAuthorizationID();
            talk.dispose();
            return new Result(answer, name, null);
        } catch (SaslException | RuntimeException e) { // the mechanisms of the JDK meet strange tokens with both
            connection.saslExchange = null;
            Throwable cause = e.getCause() == null ? e : e.getCause();
            return new Result(null, null, String.valueOf(cause.getMessage()));
        }
    }

    private void answer(Request request, Result result) {
        Connection connection = request.connection;
        if (!connection.channel.isOpen()) {
            return;
        }
        int err = ErrorCode.OK;
        if (result.failure() != null) {
            LOG.warn(
                    "Authentication of {} failed during SASL: {}",
                    connection.channel.describe("sasl"),
                    ClientText.shown(result.failure()));
            err = credentials.errorOfSasl();
        } else if (result.name() != null) {
            err = credentials.saslProven(connection, result.name());
        }
        if (result.failure() != null || err != ErrorCode.OK) {
            stats.authFailed();
        }
        out.reset();
        out.writeBuffer(result.answer());
        connection.channel.replyWhole(request.xid(), 0, err, out);
        connection.countSent();
        if (err != ErrorCode.OK) {
            connection.closeAfterOutput();
        }
        request.finish();
    }
}

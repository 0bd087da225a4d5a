package org.lockstep.frontend.auth;

import static java.util.Objects.requireNonNull;

import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.frontend.config.FrontendOptions;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.frontend.connection.Request;
import org.lockstep.frontend.connection.Stage;
import org.lockstep.frontend.stats.ServerStats;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.door.Refusal;

/**
 * The stage that handles {@code auth} and SASL requests, turns away clients that have yet to authenticate, and gives
 * every other request its sender's identities. As in ZooKeeper, the reply to {@code auth} may overtake earlier
 * requests.
 */
@NullMarked
public final class Authenticator implements Stage {
    private final Credentials credentials;
    private final ServerStats stats;
    private final JuteReader in = new JuteReader();
    private final JuteWriter out = new JuteWriter();
    private @Nullable SaslAuth sasl;
    private @Nullable ProviderAuth providers;

    public Authenticator(Supplier<FrontendOptions> options, ServerStats stats) {
        this.credentials = new Credentials(options);
        this.stats = stats;
    }

    /** @param helpers threads that may block */
    public void enableSasl(SaslServers servers, Executor helpers, Executor loop) {
        sasl = new SaslAuth(stats, credentials, servers, helpers, loop);
    }

    public void enableProviders(ProviderAuth value) {
        providers = value;
    }

    @Override
    public Outcome process(Request request) {
        Connection connection = request.connection;
        if (request.opcode() == OpCode.AUTH) {
            return auth(request);
        }
        if (request.opcode() == OpCode.SASL) {
            return sasl(request);
        }
        if (credentials.mustAuthenticate(connection)) {
            if (request.previous() != null) {
                return Outcome.NOT_YET; // it was let in before a reload, and its reply comes first
            }
            request.logRefusal(Refusal.UNAUTHENTICATED, "it has not authenticated, which this server requires");
            return replyAndClose(request, ErrorCode.SESSION_CLOSED_REQUIRE_SASL_AUTH);
        }
        request.identities = connection.identities();
        return Outcome.NEXT;
    }

    private Outcome auth(Request request) {
        if (providers != null) {
            try {
                JuteReader body = bodyOf(request);
                body.readInt(); // the type, which is always 0
                String scheme = body.readString();
                if (scheme != null && providers.offers(scheme)) {
                    return askProvider(providers, request, scheme, body.readBuffer());
                }
            } catch (MalformedRecordException e) {
                // The built-in schemes report it below.
            }
        }
        return reply(request, credentials.auth(request.connection, bodyOf(request)), out.reset());
    }

    private Outcome askProvider(ProviderAuth provider, Request request, String scheme, byte @Nullable [] proof) {
        if (request.previous() != null) {
            return Outcome.NOT_YET; // a provider may take identities away, and earlier requests may still need them
        }
        provider.authenticate(request.connection, scheme, proof, result -> {
            reply(request, credentials.acceptProof(request.connection, scheme, result), out.reset());
            request.finish();
        });
        return request.suspend();
    }

    private Outcome sasl(Request request) {
        if (sasl == null) {
            return reply(request, credentials.saslNotOffered(bodyOf(request), out.reset()), out);
        }
        try {
            sasl.receive(request, bodyOf(request).readBuffer());
            return request.suspend();
        } catch (MalformedRecordException e) {
            request.logClose(Refusal.MALFORMED, "its SASL request has no token");
            return replyAndClose(request, ErrorCode.AUTH_FAILED);
        }
    }

    /**
     * Runs {@code next} once the provider named by {@code ssl.authProvider}, if any, has accepted the client's
     * certificate.
     */
    public void checkCertificate(Connection connection, Runnable next) {
        String scheme = credentials.certificateScheme();
        if (scheme == null || connection.channel.certificates() == null) {
            next.run();
            return;
        }
        requireNonNull(providers).showCertificate(connection, scheme, result -> {
            if (credentials.acceptProof(connection, scheme, result) == ErrorCode.OK) {
                next.run();
            } else {
                stats.authFailed();
                connection.channel.close();
            }
        });
    }

    private JuteReader bodyOf(Request request) {
        return in.wrap(request.buffer(), request.offset(), request.length());
    }

    private Outcome reply(Request request, int error, JuteWriter body) {
        if (error != ErrorCode.OK) {
            stats.authFailed();
            return replyAndClose(request, error);
        }
        request.connection.channel.reply(request.xid(), 0, error, body);
        request.connection.countSent();
        return Outcome.DONE;
    }

    private static Outcome replyAndClose(Request request, int error) {
        request.connection.channel.reply(request.xid(), 0, error, null);
        request.connection.countSent();
        request.connection.closeAfterOutput();
        return Outcome.DONE;
    }
}

package org.lockstep.frontend.auth;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.lockstep.frontend.config.AuthRules;
import org.lockstep.frontend.config.ClientLimits;
import org.lockstep.frontend.config.FrontendOptions;
import org.lockstep.frontend.connection.Connection;
import org.lockstep.state.acl.DigestAuth;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.acl.NameAuth;
import org.lockstep.wire.ClientText;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.Id;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.door.ClientLog;

/**
 * Checks the credentials of the built-in schemes, and adds proven identities to a connection within the limits.
 */
final class Credentials {
    private static final ClientLog LOG = ClientLog.of(Credentials.class);

    private final Supplier<FrontendOptions> options;

    Credentials(Supplier<FrontendOptions> options) {
        this.options = options;
    }

    /** Handles an AuthPacket; on success the connection's identities have grown. Returns the error code for the reply. */
    int auth(Connection connection, JuteReader body) {
        String client = connection.channel.describe("auth");
        try {
            body.readInt(); // type: always 0
            String scheme = body.readString();
            byte[] proof = body.readBuffer();
            if ("ip".equals(scheme)) {
                return ErrorCode.OK; // every connection has proven its address by being there
            }
            if (NameAuth.X509.equals(scheme) && connection.channel.certificates() != null) {
                return ErrorCode.OK; // and its certificate by shaking hands
            }
            if ("ensemble".equals(scheme)) {
                return ensemble(connection, proof == null ? "" : new String(proof, StandardCharsets.UTF_8));
            }
            if (!DigestAuth.SCHEME.equals(scheme) || !options.get().digestEnabled()) {
                LOG.warn("Authentication of {} failed: scheme '{}' is not supported", client, ClientText.shown(scheme));
                return ErrorCode.AUTH_FAILED;
            }
            if (proof == null) {
                LOG.warn("Authentication of {} failed: it sent no user and password", client);
                return ErrorCode.AUTH_FAILED;
            }
            return digest(connection, proof);
        } catch (MalformedRecordException e) {
            LOG.warn("Authentication of {} failed: {}", client, e.getMessage());
            return ErrorCode.AUTH_FAILED;
        }
    }

    /** A client at the wrong ensemble gets no answer: told that it has failed, it would give up, and not try its next server. */
    private int ensemble(Connection connection, String wanted) {
        Set<String> names = options.get().rules().ensembleNames();
        if (wanted.isEmpty() || names.isEmpty()) {
            connection.pipelineStats().ensembleAuthSkips++;
            return ErrorCode.OK;
        }
        if (names.contains(wanted)) {
            connection.pipelineStats().ensembleAuthSuccesses++;
            return ErrorCode.OK;
        }
        connection.pipelineStats().ensembleAuthFailures++;
        LOG.warn("Closing {}: it expects the ensemble '{}', but this is {} (ensembleAuthName)", connection.channel.describe("auth"),
                ClientText.shown(wanted), names);
        connection.channel.close();
        return ErrorCode.AUTH_FAILED;
    }

    private int digest(Connection connection, byte[] proof) {
        ClientLimits limits = options.get().limits();
        if (proof.length > limits.identityBytesMax()) {
            return tooMany(connection, "a user and password of " + proof.length + " bytes");
        }
        String digestId = DigestAuth.idOf(proof, options.get().digestAlgorithm());
        return add(connection, new Id(DigestAuth.SCHEME, digestId));
    }

    /** By SASL {@code connection} has proven {@code name}. Returns the error code for the reply. */
    int saslProven(Connection connection, String name) {
        return add(connection, new Id(NameAuth.SASL, name));
    }

    private int add(Connection connection, Id proven) {
        Set<Id> ids = new LinkedHashSet<>(connection.identities().ids());
        if (SuperUsers.includes(options.get(), proven)) {
            ids.add(DigestAuth.SUPER);
        }
        if (!ids.add(proven)) {
            return ErrorCode.OK; // proven before: what travels with each request stays the same array
        }
        return hold(connection, connection.identities().with(List.copyOf(ids)));
    }

    private int hold(Connection connection, Identities grown) {
        ClientLimits limits = options.get().limits();
        if (grown.ids().size() > limits.maxIdentities() || grown.encoded().length > limits.identityBytesMax()) {
            return tooMany(connection, grown.ids().size() + " identities of " + grown.encoded().length + " bytes");
        }
        connection.setIdentities(grown);
        return ErrorCode.OK;
    }

    /** The plugged-in provider that says whose a certificate is; null for none. */
    String certificateScheme() {
        return options.get().rules().certificateScheme();
    }

    /** A plugged-in provider has looked at a proof. Returns the error code for the reply. */
    int acceptProof(Connection connection, String scheme, ProviderAuth.Proof proof) {
        if (proof.err() != ErrorCode.OK) {
            LOG.warn("Authentication of {} failed: the provider for {} rejected the credentials (error {})",
                    connection.channel.describe("auth"), scheme, proof.err());
            return ErrorCode.AUTH_FAILED;
        }
        return hold(connection, connection.identities().with(proof.ids()).withUserNames(proof.userNames()));
    }

    private int tooMany(Connection connection, String what) {
        ClientLimits limits = options.get().limits();
        LOG.warn("Authentication of {} failed: {} would exceed the limit for one connection ({} identities, {} bytes in "
                + "total); use fewer, or raise maxIdentities",
                connection.channel.describe("auth"), what, limits.maxIdentities(),
                limits.identityBytesMax());
        return ErrorCode.AUTH_FAILED;
    }

    /** What to answer a client that has failed to prove a name by SASL. */
    int errorOfSasl() {
        AuthRules rules = options.get().rules();
        if (rules.requiredSchemes().contains(NameAuth.SASL)) {
            return ErrorCode.SESSION_CLOSED_REQUIRE_SASL_AUTH;
        }
        return rules.keepsWhoFailed() ? ErrorCode.OK : ErrorCode.AUTH_FAILED;
    }

    /** Whether this client has to prove something before it may ask for anything. */
    boolean mustAuthenticate(Connection connection) {
        Set<String> required = options.get().rules().requiredSchemes();
        return !required.isEmpty() && connection.identities().ids().stream().noneMatch(id -> required.contains(id.scheme()));
    }

    /** Without a JAAS configuration ZooKeeper answers a SASL request with a null token and no error. */
    int saslNotOffered(JuteReader body, JuteWriter out) {
        try {
            body.readBuffer();
        } catch (MalformedRecordException e) {
            return ErrorCode.AUTH_FAILED;
        }
        out.writeBuffer(null);
        return ErrorCode.OK;
    }
}

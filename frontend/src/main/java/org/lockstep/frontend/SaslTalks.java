package org.lockstep.frontend;

import java.util.concurrent.Executor;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.lockstep.frontend.auth.SaslServers;
import org.lockstep.wire.ClientText;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.door.ClientConnection.Pause;
import org.lockstep.wire.door.ClientLog;

/**
 * Clients that prove by SASL who they are. Each token is looked at on a thread that may wait, as Kerberos keeps a file of those it
 * has seen; meanwhile nothing more is read from that client.
 */
final class SaslTalks {
    private static final ClientLog LOG = ClientLog.of(SaslTalks.class);
    private static final byte[] NOTHING = new byte[0];

    private final Frontend desk;
    private final Authentication authentication;
    private final SaslServers servers;
    private final Executor helpers;
    private final Executor loop;
    private final JuteWriter out = new JuteWriter();

    /** What a token came to: a name when that is proven, else the reason why it never will be, or neither. */
    private record Outcome(byte[] answer, String name, String failure) {}

    SaslTalks(Frontend desk, Authentication authentication, SaslServers servers, Executor helpers, Executor loop) {
        this.desk = desk;
        this.authentication = authentication;
        this.servers = servers;
        this.helpers = helpers;
        this.loop = loop;
    }

    /** @param token may be null */
    void receive(DeskConnection connection, int xid, byte[] token) {
        connection.channel.pauseReading(Pause.PROOF);
        helpers.execute(() -> {
            Outcome outcome = evaluate(connection, token == null ? NOTHING : token);
            loop.execute(() -> answer(connection, xid, outcome));
        });
    }

    /** One at a time for each connection. */
    private Outcome evaluate(DeskConnection connection, byte[] token) {
        try {
            SaslServer talk = connection.saslTalk == null ? servers.begin() : connection.saslTalk;
            connection.saslTalk = talk;
            byte[] answer = talk.evaluateResponse(token);
            if (!talk.isComplete()) {
                return new Outcome(answer, null, null);
            }
            connection.saslTalk = null;
            String name = talk.getAuthorizationID();
            talk.dispose();
            return new Outcome(answer, name, null);
        } catch (SaslException | RuntimeException e) { // the mechanisms of the JDK meet strange tokens with both
            connection.saslTalk = null;
            Throwable cause = e.getCause() == null ? e : e.getCause();
            return new Outcome(null, null, String.valueOf(cause.getMessage()));
        }
    }

    private void answer(DeskConnection connection, int xid, Outcome outcome) {
        if (!connection.channel.isOpen()) {
            return;
        }
        int err = ErrorCode.OK;
        if (outcome.failure() != null) {
            LOG.warn("Authentication of {} failed during SASL: {}", connection.channel.remoteAddress(),
                    ClientText.shown(outcome.failure()));
            err = authentication.errorOfSasl();
        } else if (outcome.name() != null) {
            err = authentication.saslProven(connection, outcome.name());
        }
        if (outcome.failure() != null || err != ErrorCode.OK) {
            desk.stats().authFailed();
        }
        out.reset();
        out.writeBuffer(outcome.answer());
        connection.channel.replyWhole(xid, 0, err, out);
        connection.countSent();
        if (err != ErrorCode.OK) {
            connection.closeBehindOutput();
        }
        connection.channel.resumeReading(Pause.PROOF);
        desk.onReadComplete(connection.channel);
    }
}

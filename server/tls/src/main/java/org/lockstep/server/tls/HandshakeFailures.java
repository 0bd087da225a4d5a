package org.lockstep.server.tls;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.NullMarked;
import org.lockstep.wire.ClientText;

/** Finds the real cause of a failed handshake, which Netty wraps in "General OpenSslEngine problem". */
@NullMarked
final class HandshakeFailures {
    private static final int CAUSES_MAX = 16;
    private static final int CHARS_MAX = 800;
    private static final String NETTY_WRAPPER = "General OpenSslEngine problem";

    // How BoringSSL and the JDK word common failures.
    private static final Pattern NO_CERTIFICATE =
            Pattern.compile("peer_did_not_return_a_certificate|empty client certificate chain");
    private static final Pattern GAVE_UP = Pattern.compile("alert.*internal_error");
    private static final Pattern REJECTED = Pattern.compile("alert.*(certificate|unknown_ca)");
    private static final Pattern NO_CIPHER = Pattern.compile("no_shared_cipher|no cipher suites in common");
    private static final Pattern NO_PROTOCOL =
            Pattern.compile("unsupported_protocol|protocol_version|protocol versions");
    private static final Pattern NO_KEY = Pattern.compile("find key material|no available authentication scheme");

    private HandshakeFailures() {}

    /** One line for the log. */
    static String describe(Throwable failure) {
        String text = ClientText.inOneLine(reason(failure));
        return text.length() > CHARS_MAX ? text.substring(0, CHARS_MAX) + "..." : text;
    }

    private static String reason(Throwable failure) {
        if (failure instanceof ClosedChannelException) {
            return "the other side closed the connection; its log may have the reason";
        }
        if (failure instanceof NotSslRecordException) {
            return "it does not speak TLS";
        }
        for (Throwable cause : causes(failure)) {
            if (cause instanceof CertificateException && cause.getMessage() != null) {
                return cause.getMessage();
            }
        }
        String root = rootMessage(failure);
        String outer = failure.getMessage();
        String message = outer == null || outer.contains(NETTY_WRAPPER)
                ? root
                : outer.contains(root) ? outer : outer + ": " + root;
        String meaning = meaningOf(message.toLowerCase(Locale.ROOT));
        return meaning.isEmpty() ? message : meaning + " (" + message + ")";
    }

    private static String meaningOf(String message) {
        if (NO_CERTIFICATE.matcher(message).find()) {
            return "it presented no certificate; it may have none from a CA in this server's trust store";
        } else if (REJECTED.matcher(message).find()) {
            return "the other side rejected this server's certificate";
        } else if (GAVE_UP.matcher(message).find()) {
            return "the other side gave up, perhaps because its key type is not accepted";
        } else if (NO_CIPHER.matcher(message).find()) {
            return "no cipher suite suits both sides and this server's key";
        } else if (NO_PROTOCOL.matcher(message).find()) {
            return "the two sides have no TLS version in common";
        }
        return NO_KEY.matcher(message).find() ? "the key store has no key that the other side accepts" : "";
    }

    /** Whether the client may have a key that it was not allowed to use. Java's then aborts if it is on P-521. */
    static boolean mayBeKeyType(Throwable failure) {
        String message = rootMessage(failure).toLowerCase(Locale.ROOT);
        return NO_CERTIFICATE.matcher(message).find()
                || GAVE_UP.matcher(message).find();
    }

    /** The message of the innermost cause that has one. */
    static String rootMessage(Throwable failure) {
        String message = failure.toString();
        for (Throwable cause : causes(failure)) {
            message = cause.getMessage() == null ? message : cause.getMessage();
        }
        return message;
    }

    private static List<Throwable> causes(Throwable failure) {
        List<Throwable> causes = new ArrayList<>();
        for (Throwable cause = failure; cause != null && causes.size() < CAUSES_MAX; cause = cause.getCause()) {
            causes.add(cause);
        }
        return causes;
    }

    /** Gives the handlers behind it failures whose own message is the real cause. */
    static final class Explainer extends ChannelInboundHandlerAdapter {
        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            context.fireUserEventTriggered(
                    event instanceof SslHandshakeCompletionEvent handshake
                                    && handshake.cause() instanceof SSLException failure
                            ? new SslHandshakeCompletionEvent(explained(failure))
                            : event);
        }

        /** Under TLS 1.3, a client learns that it was rejected only after its own handshake has succeeded. */
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable thrown) {
            context.fireExceptionCaught(
                    thrown instanceof DecoderException && thrown.getCause() instanceof SSLException failure
                            ? new DecoderException(explained(failure))
                            : thrown);
        }

        private static SSLException explained(SSLException failure) {
            return failure instanceof NotSslRecordException ? failure : new SSLException(describe(failure), failure);
        }
    }
}

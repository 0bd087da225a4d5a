package org.lockstep.cli.connect;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import javax.net.ssl.HttpsURLConnection;
import org.jspecify.annotations.NullMarked;
import org.lockstep.server.tls.ToolTls;
import org.lockstep.wire.Dialer;
import org.lockstep.wire.IoErrors;

/**
 * Opens a command's connections. It finds out whether a port speaks TLS, and decides whether a password may go to one
 * that does not. Thread-safe.
 */
@NullMarked
public final class Connector implements Dialer {
    private static final int TIMEOUT_MILLIS = 5_000;
    /** A four-letter word to a client port, and a complete but invalid request to HTTP. Both respond at once. */
    private static final String GREETING = "srvr\r\n\r\n";

    private static final int RESPONSE_BYTES = "HTTP".length();
    private static final char TLS_ALERT = 21;

    private final ToolTls tls;
    private final Consumer<String> warnings;
    private final Map<String, Port> ports = new ConcurrentHashMap<>();
    private final Set<String> warned = ConcurrentHashMap.newKeySet();

    /** What a port is for. */
    public enum Kind {
        CLIENT,
        ADMIN,
        UNKNOWN
    }

    /** How a port has responded. */
    public record Port(Kind kind, boolean tls) {}

    public Connector(ToolTls tls, Consumer<String> warnings) {
        this.tls = tls;
        this.warnings = warnings;
    }

    public ToolTls tls() {
        return tls;
    }

    /**
     * Greets the port with and without TLS, the likelier first.
     *
     * @throws ToolTls.Failure if it speaks only TLS, and the settings do not fit
     */
    public Port identify(InetSocketAddress address) throws IOException {
        Port known = ports.get(name(address));
        if (known != null) {
            return known;
        }
        IOException tlsFailure = new IOException("not tried");
        for (boolean withTls : new boolean[] {tls.isExpected(), !tls.isExpected()}) {
            try {
                Port port = withTls ? greetWithTls(address) : greetInPlaintext(address);
                ports.put(name(address), port);
                return port;
            } catch (IOException e) {
                if (isUnreachable(e)) {
                    throw e;
                }
                tlsFailure = withTls ? e : tlsFailure;
            }
        }
        throw tlsFailure instanceof ToolTls.Failure
                ? new ToolTls.Failure("it accepts only TLS, and " + tlsFailure.getMessage())
                : new IOException(
                        "it closed the connection both with and without TLS (" + IoErrors.reason(tlsFailure) + ")");
    }

    /** Makes the next {@link #identify} greet the port again. */
    public void forget(InetSocketAddress address) {
        ports.remove(name(address));
    }

    /** Whether the error is that of a server that is down or frozen, which says nothing about TLS. */
    public static boolean isUnreachable(IOException e) {
        return e instanceof ConnectException
                || e instanceof NoRouteToHostException
                || e instanceof SocketTimeoutException
                || e instanceof UnknownHostException;
    }

    private static Port greetInPlaintext(InetSocketAddress address) throws IOException {
        try (Socket socket = Dialer.PLAIN.connect(address, TIMEOUT_MILLIS)) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write(GREETING.getBytes(ISO_8859_1));
            String response = new String(socket.getInputStream().readNBytes(RESPONSE_BYTES), ISO_8859_1);
            if (response.isEmpty() || response.charAt(0) == TLS_ALERT) {
                throw new IOException("it does not accept plaintext");
            }
            return new Port(kindOf(response), false);
        }
    }

    /** The two kinds of port may need different stores, and the kind is not known yet. */
    private Port greetWithTls(InetSocketAddress address) throws IOException {
        try {
            return greetWithTls(address, false);
        } catch (ToolTls.Failure asClientPort) {
            if (!tls.isRequired()) {
                try {
                    Port port = greetWithTls(address, true);
                    if (port.kind() == Kind.ADMIN) {
                        return port;
                    }
                } catch (IOException asAdminPort) {
                    asClientPort.addSuppressed(asAdminPort);
                }
            }
            throw asClientPort;
        }
    }

    private Port greetWithTls(InetSocketAddress address, boolean https) throws IOException {
        return new Port(kindOf(tls.ask(address, https, GREETING, RESPONSE_BYTES, TIMEOUT_MILLIS)), true);
    }

    private static Kind kindOf(String response) {
        return switch (response) {
            case "HTTP" -> Kind.ADMIN;
            case "Zook", "This" -> Kind.CLIENT; // "Zookeeper version", or "This ZooKeeper instance is not ..."
            default -> Kind.UNKNOWN;
        };
    }

    @Override
    public Socket connect(InetSocketAddress address, int timeoutMillis) throws IOException {
        return connect(address, identify(address).tls(), timeoutMillis);
    }

    /** Connects to a client port that is known to speak TLS, or not to. */
    public Socket connect(InetSocketAddress address, boolean withTls, int timeoutMillis) throws IOException {
        return withTls
                ? tls.connect(address, false, Math.max(timeoutMillis, TIMEOUT_MILLIS))
                : Dialer.PLAIN.connect(address, timeoutMillis);
    }

    @Override
    public Dialer forPassword() {
        return (address, timeoutMillis) -> connect(address, usesTlsForPassword(address), timeoutMillis);
    }

    /**
     * Whether a password goes to that client port over TLS.
     *
     * @throws ToolTls.Failure if it must not go there at all
     */
    public boolean usesTlsForPassword(InetSocketAddress address) throws IOException {
        if (identify(address).tls()) {
            return true;
        }
        if (!tls.isRequired()) {
            warnOfPlaintext(address);
            return false;
        }
        requireTls(address, false, "give its secureClientPort, or unset " + ToolTls.VARIABLE);
        return true;
    }

    /** Throws the reason why the port cannot be used with TLS. {@code remedy} is for one that does not speak it. */
    public void requireTls(InetSocketAddress address, boolean https, String remedy) throws IOException {
        try {
            greetWithTls(address, https);
        } catch (IOException e) {
            if (e instanceof ToolTls.Failure || isUnreachable(e)) {
                throw e;
            }
            greetInPlaintext(address);
            throw new ToolTls.Failure("it does not speak TLS"
                    + (tls.isRequired() ? ", which " + ToolTls.VARIABLE + " requires" : "") + "; " + remedy);
        }
    }

    /** To be called before a password is sent without TLS. Warns a user who may count on TLS, once for each port. */
    public void warnOfPlaintext(InetSocketAddress address) {
        if (tls.isConfigured() && !isLoopback(address) && warned.add(name(address))) {
            warnings.accept("warning: sending the password to " + name(address) + " without TLS; use a port with TLS,"
                    + " and set " + ToolTls.VARIABLE + " to rule this out");
        }
    }

    /** Whether what is sent to that address stays on this host. */
    public static boolean isLoopback(InetSocketAddress address) {
        return !address.isUnresolved() && address.getAddress().isLoopbackAddress();
    }

    /** Prepares a request to an admin server. It follows no redirect, which could take a password elsewhere. */
    public HttpURLConnection request(URI url, int connectMillis, int readMillis) throws IOException {
        HttpURLConnection connection = (HttpURLConnection) url.toURL().openConnection();
        if (connection instanceof HttpsURLConnection https) {
            https.setSSLSocketFactory(tls.context(true).getSocketFactory());
        }
        connection.setConnectTimeout(connectMillis);
        connection.setReadTimeout(readMillis);
        connection.setInstanceFollowRedirects(false);
        return connection;
    }

    /** {@code HOST:PORT}, with the host as it was given. */
    public static String name(InetSocketAddress address) {
        return address.getHostString() + ":" + address.getPort();
    }
}

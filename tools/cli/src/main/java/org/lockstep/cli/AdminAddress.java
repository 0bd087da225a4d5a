package org.lockstep.cli;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.backup.SnapshotSource;
import org.lockstep.cli.connect.Connector;
import org.lockstep.cli.status.Ports;
import org.lockstep.server.http.Admission;
import org.lockstep.server.tls.ToolTls;

/**
 * An admin server, named by its own port or by its server's client port. It is looked up on use, because a server may
 * be down when a long-running command starts. Thread-safe.
 */
@NullMarked
final class AdminAddress implements SnapshotSource.Locator {
    static final String OPTION_HELP = "Client ports or admin ports, with or without TLS.";
    private static final String HTTP = "http://";
    private static final String HTTPS = "https://";
    private static final int PROBE_MILLIS = 10_000;

    private final String given;
    private final boolean typed;
    private final Connector connector;
    private final boolean sendsPassword;
    private volatile @Nullable String found;
    private volatile boolean isOutdated;

    /**
     * Does not connect yet.
     *
     * @param given a valid {@code HOST:PORT}, or the admin server's {@code http[s]://HOST:PORT}
     * @param typed whether the user gave it. Only then does {@code http://} allow a password without TLS
     */
    AdminAddress(String given, boolean typed, Connector connector, boolean sendsPassword) {
        this.given = given.replaceFirst("/$", "");
        this.typed = typed;
        this.connector = connector;
        this.sendsPassword = sendsPassword;
    }

    /** Returns {@code http[s]://HOST:PORT}. A port that does not respond is tried as an admin port. */
    @Override
    public String url() throws IOException {
        String url = found;
        if (url != null && !isOutdated) {
            return url;
        }
        if (given.matches("https?://.*")) {
            url = typed ? given : protect(given);
        } else {
            Connector.Port port;
            try {
                port = connector.identify(socketAddress(HTTP + given));
            } catch (IOException e) {
                if (url != null && Connector.isUnreachable(e)) {
                    return upgrade(url);
                }
                if (e instanceof ToolTls.Failure
                        || sendsPassword && connector.tls().isConfigured()) {
                    throw e;
                }
                return upgrade(HTTP + given);
            }
            url = protect(
                    port.kind() == Connector.Kind.CLIENT
                            ? new Ports(connector).adminUrlOf(given, port.tls())
                            : (port.tls() ? HTTPS : HTTP) + given);
        }
        url = upgrade(url);
        if (sendsPassword && url.startsWith(HTTP) && !(typed && given.startsWith(HTTP))) {
            connector.warnOfPlaintext(socketAddress(url));
        }
        found = url;
        isOutdated = false;
        return url;
    }

    /** The server may require HTTPS by now. An HTTPS address stays, so that no failure leads back to plaintext. */
    @Override
    public void failed() {
        String url = found;
        if (url != null && url.startsWith(HTTP)) {
            connector.forget(socketAddress(url));
            isOutdated = true;
        }
    }

    @Override
    public SSLContext tls() throws IOException {
        return connector.tls().context(true);
    }

    /** The URL to which the password may go. With {@code admin.portUnification}, an HTTP port takes HTTPS too. */
    private String protect(String url) {
        return sendsPassword && connector.tls().isRequired() ? withHttps(url) : url;
    }

    /** Asks the server whether it requires HTTPS, before a password would cross the network in the clear. */
    private String upgrade(String url) throws IOException {
        if (!sendsPassword || url.startsWith(HTTPS) || Connector.isLoopback(socketAddress(url))) {
            return url;
        }
        HttpURLConnection probe =
                connector.request(URI.create(url + Admission.TRANSPORT_URL), PROBE_MILLIS, PROBE_MILLIS);
        try {
            return probe.getResponseCode() == Admission.HTTPS_REQUIRED ? withHttps(url) : url;
        } finally {
            probe.disconnect();
        }
    }

    private static String withHttps(String url) {
        return url.replaceFirst("^" + HTTP, HTTPS);
    }

    /** The cause and the remedy for a failed request. HTTP clients obscure TLS errors, so it checks the port again. */
    String explain(IOException e) {
        String reason = CommandFailure.reason(e);
        if (e instanceof ToolTls.Failure || e instanceof Ports.WrongPortException) {
            return reason;
        }
        String url = found;
        try {
            if (url != null && !Connector.isUnreachable(e) && !(e instanceof HttpTimeoutException)) {
                InetSocketAddress address = socketAddress(url);
                String name = Connector.name(address);
                if (url.startsWith(HTTPS)) {
                    connector.requireTls(
                            address,
                            true,
                            "set admin.forceHttps=true, or give http://" + name
                                    + " if the server accepts plaintext clients from this host");
                } else if (connector.identify(address).tls()) {
                    return reason + "; the port speaks TLS, so give https://" + name;
                }
            }
        } catch (ToolTls.Failure failure) {
            return CommandFailure.reason(failure);
        } catch (IOException nothingLearned) {
            e.addSuppressed(nothingLearned);
        }
        return reason + "; check that the server is running, and that this is its client port or its admin port";
    }

    private static InetSocketAddress socketAddress(String url) {
        URI parsed = URI.create(url);
        int usualPort = url.startsWith(HTTPS) ? 443 : 80;
        return new InetSocketAddress(parsed.getHost(), parsed.getPort() < 0 ? usualPort : parsed.getPort());
    }

    @Override
    public String toString() {
        return given;
    }
}

package org.lockstep.cli.status;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Socket;
import java.net.URI;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.NullMarked;
import org.lockstep.server.admin.ProcessToken;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.http.Json;
import org.lockstep.wire.IoErrors;

/**
 * Tells a client port from an admin port, and finds each from the other. Two ports count as one server's only if both
 * give the same token: on a shared host or behind a tunnel, the number may lead to another ensemble.
 */
@NullMarked
public final class Ports {
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final int BODY_BYTES_MAX = 64 << 10;
    /** A four-letter word to a client port, and a complete but invalid request to HTTP. Both respond at once. */
    private static final String GREETING = "srvr\r\n\r\n";

    /** {@code UNKNOWN} includes ports that are down, and those that accept only TLS. */
    public enum Kind {
        CLIENT,
        ADMIN,
        UNKNOWN
    }

    /** The server's other port cannot be found. The message names the cause and the remedy. */
    public static final class WrongPortException extends IOException {
        WrongPortException(String message) {
            super(message);
        }
    }

    /** What a server says about its other port. */
    private record OtherPort(Endpoint endpoint, String token) {}

    private Ports() {}

    /** Whether anything accepts connections at {@code HOST:PORT}. */
    public static boolean isOpen(String address) {
        try {
            parse(address).connect().close();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** What responds at {@code HOST:PORT}. */
    public static Kind kindOf(String address) {
        try (Socket socket = parse(address).connect()) {
            socket.getOutputStream().write(GREETING.getBytes(US_ASCII));
            return switch (new String(socket.getInputStream().readNBytes("HTTP".length()), US_ASCII)) {
                case "HTTP" -> Kind.ADMIN;
                case "Zook", "This" -> Kind.CLIENT; // "Zookeeper version", or "This ZooKeeper instance is not ..."
                default -> Kind.UNKNOWN;
            };
        } catch (IOException e) {
            return Kind.UNKNOWN;
        }
    }

    /** The admin server that belongs to a client port, as {@code http[s]://HOST:PORT}. */
    public static String adminUrlOf(String clientAddress) throws IOException {
        Endpoint client = parse(clientAddress);
        String problem = clientAddress + " is a client port, and ";
        OtherPort fromClient = namedAdminPort(client)
                .orElseThrow(() -> new WrongPortException(problem
                        + "its server names no admin port; check admin.enableServer, and give HOST:PORT of"
                        + " admin.serverPort"));
        Endpoint admin = fromClient.endpoint();
        OtherPort fromAdmin;
        try {
            fromAdmin = namedClientPort(admin);
        } catch (IOException e) {
            String remedy = e instanceof SSLException
                    ? "set CLIENT_JVMFLAGS=-Djavax.net.ssl.trustStore=FILE, and use a HOST that the certificate names"
                    : "check that the server is serving, and that admin.serverAddress and the firewall let you reach it";
            throw new WrongPortException(problem + "its admin server at " + admin.address() + " cannot be used ("
                    + IoErrors.reason(e) + "); " + remedy);
        }
        if (!fromAdmin.token().equals(fromClient.token())) {
            throw new WrongPortException(problem + "the admin server at " + admin.address()
                    + " may be another server's; give the admin server's address");
        }
        return url(admin);
    }

    /** The client port that belongs to an admin port. */
    static Endpoint clientPortOf(Endpoint admin) throws WrongPortException {
        try {
            OtherPort client = namedClientPort(admin);
            if (namedAdminPort(client.endpoint()).map(OtherPort::token).equals(Optional.of(client.token()))) {
                return client.endpoint();
            }
        } catch (IOException e) {
            // The remedy is the same.
        }
        throw new WrongPortException(notAClientPort(admin.address()));
    }

    /** The message for an admin port that was given in place of a client port. */
    public static String notAClientPort(String address) {
        return address + " is an admin port; give the client port (clientPort in zoo.cfg, usually 2181)";
    }

    /** Empty if the admin server is off, and for ZooKeeper and older releases, which do not know the word. */
    private static Optional<OtherPort> namedAdminPort(Endpoint client) throws IOException {
        String response = client.send("admn").strip();
        if (!response.matches("https? [1-9][0-9]{0,4} [0-9a-f]+")) {
            return Optional.empty();
        }
        String[] words = response.split(" ");
        Endpoint admin = parse(client.host() + ":" + words[1]);
        return Optional.of(new OtherPort(words[0].equals("https") ? admin.withTls() : admin, words[2]));
    }

    private static OtherPort namedClientPort(Endpoint admin) throws IOException {
        HttpURLConnection connection = (HttpURLConnection)
                URI.create(url(admin) + "/commands/configuration").toURL().openConnection();
        connection.setConnectTimeout(TIMEOUT_MILLIS);
        connection.setReadTimeout(TIMEOUT_MILLIS);
        connection.setInstanceFollowRedirects(false);
        try (InputStream in = connection.getInputStream()) {
            if (Json.parse(in.readNBytes(BODY_BYTES_MAX)) instanceof Map<?, ?> fields
                    && fields.get("client_port") instanceof Number port) {
                String token = Objects.toString(connection.getHeaderField(ProcessToken.HEADER), "");
                return new OtherPort(parse(admin.host() + ":" + port.intValue()), token);
            }
            throw new IOException("it does not report its configuration");
        } finally {
            connection.disconnect();
        }
    }

    private static String url(Endpoint admin) {
        return (admin.tls() ? "https://" : "http://") + admin.address();
    }

    private static Endpoint parse(String address) throws IOException {
        try {
            return Endpoint.parse(address);
        } catch (ConfigException e) {
            throw new IOException("invalid address " + address, e);
        }
    }
}

package org.lockstep.cli.status;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.URI;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.lockstep.cli.connect.Connector;
import org.lockstep.server.admin.ProcessToken;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.http.Json;
import org.lockstep.wire.Dialer;
import org.lockstep.wire.IoErrors;

/**
 * Tells a client port from an admin port, and finds each from the other. Two ports count as one server's only if both
 * give the same token: on a shared host or behind a tunnel, the number may lead to another ensemble.
 */
@NullMarked
public final class Ports {
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final int BODY_BYTES_MAX = 64 << 10;

    private final Connector connector;

    /** The server's other port cannot be found. The message names the cause and the remedy. */
    public static final class WrongPortException extends IOException {
        WrongPortException(String message) {
            super(message);
        }
    }

    /** What a server says about its other port. */
    private record OtherPort(Endpoint endpoint, String token) {}

    public Ports(Connector connector) {
        this.connector = connector;
    }

    /** Whether anything accepts connections at {@code HOST:PORT}. */
    public static boolean isOpen(String address) {
        try {
            Dialer.PLAIN.connect(parse(address).socketAddress(), TIMEOUT_MILLIS).close();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** {@code HOST:PORT} for a port of this machine, whose configured host may be a wildcard. */
    public static String reachable(String host, int port) {
        String bare = host.replaceAll("[\\[\\]]", "");
        return new Endpoint(Endpoint.isWildcard(bare) ? "localhost" : bare, port, false).address();
    }

    /** Whether an admin server responds at {@code HOST:PORT}. */
    public boolean isAdminPort(String address) {
        try {
            return connector.identify(parse(address).socketAddress()).kind() == Connector.Kind.ADMIN;
        } catch (IOException e) {
            return false;
        }
    }

    /** The admin server that belongs to a client port, as {@code http[s]://HOST:PORT}. */
    public String adminUrlOf(String clientAddress, boolean tls) throws IOException {
        Endpoint client = parse(clientAddress).withTls(tls);
        String problem = clientAddress + " is a client port, and ";
        OtherPort fromClient = namedAdminPort(client)
                .orElseThrow(() -> new WrongPortException(problem
                        + "its server names no admin port; check admin.enableServer and its log, or give HOST:PORT of"
                        + " admin.serverPort"));
        Endpoint admin = fromClient.endpoint();
        OtherPort fromAdmin;
        try {
            fromAdmin = namedClientPort(admin);
        } catch (IOException e) {
            throw new WrongPortException(
                    problem + "its admin server at " + admin.address() + " cannot be used: " + explain(admin, e));
        }
        if (!fromAdmin.token().equals(fromClient.token())) {
            throw new WrongPortException(problem + "the admin server at " + admin.address()
                    + " may be another server's; give the admin server's address");
        }
        return url(preferLoopback(admin, fromAdmin.token()));
    }

    /** A server knows a caller on its own host by loopback. With TLS, the certificate must fit the name. */
    private Endpoint preferLoopback(Endpoint admin, String token) {
        Endpoint loopback = new Endpoint("127.0.0.1", admin.port(), false);
        InetAddress address = admin.socketAddress().getAddress();
        if (admin.tls() || connector.tls().isRequired() || address.isLoopbackAddress()) {
            return admin;
        }
        try {
            boolean isLocal = NetworkInterface.getByInetAddress(address) != null;
            return isLocal && namedClientPort(loopback).token().equals(token) ? loopback : admin;
        } catch (IOException notOnLoopback) {
            return admin;
        }
    }

    private String explain(Endpoint admin, IOException e) {
        try {
            if (admin.tls() && !Connector.isUnreachable(e)) {
                connector.requireTls(admin.socketAddress(), true, "give the admin server's address");
            }
        } catch (IOException cause) {
            return IoErrors.reason(cause);
        }
        return IoErrors.reason(e)
                + "; check that the server is serving, and that admin.serverAddress and the firewall let you reach it";
    }

    /** The client port that belongs to an admin port. */
    Endpoint clientPortOf(Endpoint admin) throws WrongPortException {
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
        return address + " is an admin port; give the client port (clientPort or secureClientPort in zoo.cfg)";
    }

    /** Empty if the admin server is off, and for ZooKeeper, which does not know the word. */
    private Optional<OtherPort> namedAdminPort(Endpoint client) throws IOException {
        String response = client.send(connector, "admn").strip();
        if (!response.matches("https? [1-9][0-9]{0,4} [0-9a-f]+")) {
            return Optional.empty();
        }
        String[] words = response.split(" ");
        Endpoint admin = parse(client.host() + ":" + words[1]);
        return Optional.of(new OtherPort(admin.withTls(words[0].equals("https")), words[2]));
    }

    private OtherPort namedClientPort(Endpoint admin) throws IOException {
        HttpURLConnection connection =
                connector.request(URI.create(url(admin) + "/commands/configuration"), TIMEOUT_MILLIS, TIMEOUT_MILLIS);
        try (InputStream in = connection.getInputStream()) {
            if (Json.parse(in.readNBytes(BODY_BYTES_MAX)) instanceof Map<?, ?> fields
                    && fields.get("client_port") instanceof Number port) {
                String token = Objects.toString(connection.getHeaderField(ProcessToken.HEADER), "");
                boolean tls = port.intValue() < 0;
                Object usable = tls ? fields.get("secure_client_port") : port;
                int number = usable instanceof Number named ? named.intValue() : 0;
                return new OtherPort(new Endpoint(admin.host(), number, tls), token);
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

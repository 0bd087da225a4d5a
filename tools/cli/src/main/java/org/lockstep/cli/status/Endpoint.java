package org.lockstep.cli.status;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.lockstep.cli.connect.Connector;
import org.lockstep.server.config.ConfigException;
import org.lockstep.wire.Dialer;

/**
 * A port of a server: its client port, unless the name says otherwise.
 *
 * @param host without the brackets of an IPv6 address
 */
@NullMarked
record Endpoint(String host, int port, boolean tls) {
    private static final int TIMEOUT_MILLIS = 3_000;
    private static final int HALF_CLOSE_MILLIS = 1_000;
    private static final int RECONNECT_MILLIS = 1_000;
    private static final int RESPONSE_BYTES_MAX = 1 << 20;
    private static final int PORT_MAX = 65_535;
    private static final Set<String> WILDCARDS = Set.of("0.0.0.0", "::", "0:0:0:0:0:0:0:0");

    static Endpoint of(String host, String port, boolean tls) throws ConfigException {
        if (!port.matches("[0-9]{1,5}") || Integer.parseInt(port) > PORT_MAX) {
            throw new ConfigException(
                    host + ":" + port + " has no client port; set clientPort in the configuration, or give HOST:PORT");
        }
        return new Endpoint(host.replaceAll("[\\[\\]]", ""), Integer.parseInt(port), tls);
    }

    static Endpoint parse(String address) throws ConfigException {
        int colon = address.lastIndexOf(':');
        return colon < 0
                ? of(address, "", false)
                : of(address.substring(0, colon), address.substring(colon + 1), false);
    }

    static boolean isWildcard(String host) {
        return WILDCARDS.contains(host);
    }

    String address() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    /** Equal for spellings that are plainly the same port. It needs no name lookup, which could block. */
    String key() {
        boolean local = isWildcard(host) || host.equalsIgnoreCase("localhost");
        return (local ? "127.0.0.1" : host.toLowerCase(Locale.ROOT)) + ":" + port;
    }

    Endpoint withTls(boolean speaksTls) {
        return new Endpoint(host, port, speaksTls);
    }

    /** Looks the host up. */
    InetSocketAddress socketAddress() {
        return isWildcard(host)
                ? new InetSocketAddress(InetAddress.getLoopbackAddress(), port)
                : new InetSocketAddress(host, port);
    }

    Socket connect(Connector connector) throws IOException {
        Socket socket = connector.connect(socketAddress(), tls, TIMEOUT_MILLIS);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        return socket;
    }

    /** The kernel accepts connections even for a frozen process, until the port's backlog is full. */
    boolean acceptsConnections() {
        try {
            Dialer.PLAIN.connect(socketAddress(), RECONNECT_MILLIS).close();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Sends a four-letter word and returns the response. */
    String send(Connector connector, String word) throws IOException {
        try (Socket socket = connect(connector)) {
            socket.getOutputStream().write(word.getBytes(StandardCharsets.US_ASCII));
            InputStream in = socket.getInputStream();
            int first = tls ? in.read() : readFirstByte(socket);
            return first < 0
                    ? ""
                    : (char) first + new String(in.readNBytes(RESPONSE_BYTES_MAX), StandardCharsets.UTF_8);
        }
    }

    /**
     * A TLS port waits for a fifth byte, and so looks like a frozen server until the input ends. The input does not end
     * at once, because some proxies then drop the response.
     */
    private static int readFirstByte(Socket socket) throws IOException {
        socket.setSoTimeout(HALF_CLOSE_MILLIS);
        try {
            return socket.getInputStream().read();
        } catch (SocketTimeoutException e) {
            socket.shutdownOutput();
        } finally {
            socket.setSoTimeout(TIMEOUT_MILLIS);
        }
        return socket.getInputStream().read();
    }
}

package org.lockstep.cli.local;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import org.apache.zookeeper.client.FourLetterWordMain;
import org.apache.zookeeper.common.X509Exception;
import org.jspecify.annotations.NullMarked;
import org.lockstep.server.config.ConfigOutline.ClientAddress;

/** Sends {@code srvr} to the server of this machine. */
@NullMarked
final class ClientPort {
    private static final int TIMEOUT_MILLIS = 5_000;
    private static final int REPLY_BYTES_MAX = 1 << 16;
    private static final Set<String> WILDCARDS = Set.of("0.0.0.0", "::", "0:0:0:0:0:0:0:0");

    private ClientPort() {}

    /** The lines of the reply. Empty if there is none. */
    static List<String> srvr(ClientAddress address) {
        String bare = address.host().replace("[", "").replace("]", "");
        String host = WILDCARDS.contains(bare) ? "localhost" : bare;
        try {
            return (address.tls() ? Tls.srvr(host, address.port()) : plain(host, address.port()))
                    .lines()
                    .toList();
        } catch (IOException noReply) {
            return List.of();
        }
    }

    static boolean isServing(List<String> reply) {
        return reply.stream().anyMatch(line -> line.startsWith("Mode: "));
    }

    static boolean isWaiting(List<String> reply) {
        return reply.stream().anyMatch(line -> line.contains("not currently serving"));
    }

    private static String plain(String host, int port) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getByName(host), port), TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write("srvr".getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readNBytes(REPLY_BYTES_MAX), StandardCharsets.UTF_8);
        }
    }

    /** A class of its own, so that only TLS pays for loading ZooKeeper's client. */
    private static final class Tls {
        static String srvr(String host, int port) throws IOException {
            try {
                return FourLetterWordMain.send4LetterWord(host, port, "srvr", true, TIMEOUT_MILLIS);
            } catch (X509Exception | IllegalArgumentException e) {
                throw new IOException(e);
            }
        }
    }
}

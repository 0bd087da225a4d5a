package org.lockstep.cli.local;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import org.apache.zookeeper.client.FourLetterWordMain;
import org.apache.zookeeper.common.X509Exception;
import org.jspecify.annotations.NullMarked;
import org.lockstep.server.config.ConfigOutline.ClientAddress;
import org.lockstep.wire.WordClient;

/** Sends {@code srvr} to the server of this machine. */
@NullMarked
final class ClientPort {
    private static final int TIMEOUT_MILLIS = 5_000;
    private static final Set<String> WILDCARDS = Set.of("0.0.0.0", "::", "0:0:0:0:0:0:0:0");

    private ClientPort() {}

    /** The lines of the reply. Empty if there is none. */
    static List<String> srvr(ClientAddress address) {
        String bare = address.host().replace("[", "").replace("]", "");
        String host = WILDCARDS.contains(bare) ? "localhost" : bare;
        String reply = address.tls()
                ? Tls.srvr(host, address.port())
                : WordClient.ask(new InetSocketAddress(host, address.port()), "srvr", TIMEOUT_MILLIS);
        return reply.lines().toList();
    }

    static boolean isServing(List<String> reply) {
        return reply.stream().anyMatch(line -> line.startsWith("Mode: "));
    }

    static boolean isWaiting(List<String> reply) {
        return reply.stream().anyMatch(line -> line.contains("not currently serving"));
    }

    /** A class of its own, so that only TLS pays for loading ZooKeeper's client. */
    private static final class Tls {
        static String srvr(String host, int port) {
            try {
                return FourLetterWordMain.send4LetterWord(host, port, "srvr", true, TIMEOUT_MILLIS);
            } catch (IOException | X509Exception | IllegalArgumentException noReply) {
                return "";
            }
        }
    }
}

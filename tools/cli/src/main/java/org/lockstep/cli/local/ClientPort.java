package org.lockstep.cli.local;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.lockstep.server.config.ConfigOutline.ClientAddress;
import org.lockstep.server.tls.ToolTls;
import org.lockstep.wire.WordClient;

/** Sends {@code srvr} to the server of this machine. */
@NullMarked
final class ClientPort {
    private static final int TIMEOUT_MILLIS = 5_000;
    private static final int RESPONSE_BYTES_MAX = 64 << 10;
    private static final Set<String> WILDCARDS = Set.of("0.0.0.0", "::", "0:0:0:0:0:0:0:0");

    private ClientPort() {}

    /** The lines of the reply from a plaintext port. Empty if there is none. */
    static List<String> srvr(ClientAddress address) {
        return WordClient.ask(reachable(address), "srvr", TIMEOUT_MILLIS)
                .lines()
                .toList();
    }

    /** The lines of the reply from a port for TLS. */
    static List<String> srvr(ClientAddress address, ToolTls tls) throws IOException {
        return tls.withoutNameCheck()
                .ask(reachable(address), false, "srvr", RESPONSE_BYTES_MAX, TIMEOUT_MILLIS)
                .lines()
                .toList();
    }

    private static InetSocketAddress reachable(ClientAddress address) {
        String bare = address.host().replace("[", "").replace("]", "");
        return new InetSocketAddress(WILDCARDS.contains(bare) ? "localhost" : bare, address.port());
    }

    static boolean isServing(List<String> reply) {
        return reply.stream().anyMatch(line -> line.startsWith("Mode: "));
    }

    static boolean isWarmingUp(List<String> reply) {
        return reply.stream().anyMatch(line -> line.contains("is warming up"));
    }

    static boolean isWaiting(List<String> reply) {
        return reply.stream().anyMatch(line -> line.contains("not currently serving"));
    }
}

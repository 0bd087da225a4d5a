package org.lockstep.migration;

import java.net.InetSocketAddress;
import java.util.List;
import org.lockstep.wire.Dialer;
import org.lockstep.wire.WordClient;

/**
 * What one of the old servers says of itself, by the word {@code srvr}, which ZooKeeper answers unless it was forbidden.
 *
 * @param isLeader whether it leads
 * @param zxid its last transaction
 * @param nodeCount its nodes, the root counted once
 */
record ServerReport(boolean isLeader, long zxid, long nodeCount) {
    private static final int ANSWER_MILLIS = 2_000;

    /** The leader's; null when none of {@code servers} says that it leads. */
    static ServerReport ofLeader(Dialer dialer, List<InetSocketAddress> servers) {
        return servers.stream().map(server -> read(ask(dialer, server, "srvr")))
                .filter(ServerReport::isLeader).findFirst().orElse(null);
    }

    /** The answer to a four-letter word; empty from a server that is down. */
    static String ask(Dialer dialer, InetSocketAddress server, String word) {
        return WordClient.ask(dialer, server, word, ANSWER_MILLIS);
    }

    private static ServerReport read(String text) {
        boolean leads = false;
        long zxid = 0;
        long nodeCount = 0;
        for (String line : text.split("\n")) {
            if (line.equals("Mode: leader")) {
                leads = true;
            } else if (line.matches("Zxid: 0x[0-9a-f]{1,16}")) {
                zxid = Long.parseUnsignedLong(line.substring("Zxid: 0x".length()), 16);
            } else if (line.matches("Node count: [0-9]{1,18}")) {
                nodeCount = Long.parseLong(line.substring("Node count: ".length())) - 1;
            }
        }
        return new ServerReport(leads, zxid, nodeCount);
    }
}

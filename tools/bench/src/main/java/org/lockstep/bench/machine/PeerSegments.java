package org.lockstep.bench.machine;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.lockstep.compat.servers.Command;

/**
 * Counts the TCP segments that local processes send each other, from this object's creation on. It leaves out bare
 * acknowledgements, which wake nobody, and connections that have closed.
 */
@NullMarked
public final class PeerSegments {
    private static final Pattern SOCKET = Pattern.compile(
            ":(?<port>\\d+) +\\S+:(?<peerPort>\\d+) +users:.*?pid=(?<pid>\\d+).*\\n(?:.*data_segs_out:(?<sent>\\d+))?");

    private final List<Long> pids;
    private final Map<Direction, Long> start;

    private record Direction(String fromPort, String toPort) {}

    public PeerSegments(List<Long> pids) throws IOException {
        this.pids = pids;
        start = sample();
    }

    public long sent() throws IOException {
        Map<Direction, Long> now = sample();
        long sent = 0;
        for (Map.Entry<Direction, Long> socket : now.entrySet()) {
            Direction direction = socket.getKey();
            if (now.containsKey(new Direction(direction.toPort(), direction.fromPort()))) {
                sent += socket.getValue() - start.getOrDefault(direction, 0L);
            }
        }
        return sent;
    }

    private Map<Direction, Long> sample() throws IOException {
        Map<Direction, Long> sockets = new HashMap<>();
        Matcher socket = SOCKET.matcher(Command.output("ss", "--tcp", "--info", "--numeric", "--processes"));
        while (socket.find()) {
            if (pids.contains(Long.valueOf(socket.group("pid")))) {
                String sent = socket.group("sent");
                sockets.put(
                        new Direction(socket.group("port"), socket.group("peerPort")),
                        sent == null ? 0 : Long.parseLong(sent));
            }
        }
        return sockets;
    }
}

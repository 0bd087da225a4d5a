package org.lockstep.frontend.stats;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.lockstep.frontend.stats.TrafficCounts.Count;
import org.lockstep.wire.ClientText;
import org.lockstep.wire.RequestType;

/**
 * Where most requests go to and come from; the busiest first. Whatever clients have chosen is fit to be shown as text.
 *
 * @param requestsPerSecond all requests but pings
 * @param paths nodes, each with what is below it but for what has a line of its own: a request counts in one line only
 * @param sessions by their ids, in hexadecimal
 * @param addresses of clients
 */
public record HotSpots(double requestsPerSecond, List<Spot> paths, List<Spot> sessions, List<Spot> addresses,
        List<Spot> operations) {
    private static final int LINES_MAX = 20;
    /** A node has a line of its own from this part of all requests on. */
    private static final int PATH_PART = 50;

    /** One of them. */
    public record Spot(String name, double requestsPerSecond) {}

    public static HotSpots of(TrafficCounts counts) {
        return new HotSpots(counts.requests() / counts.seconds(),
                lines(ownCounts(merged(counts.paths(), HotSpots::text), counts.requests()), counts.seconds()),
                lines(merged(counts.sessions(), HotSpots::session), counts.seconds()),
                lines(merged(counts.addresses(), HotSpots::address), counts.seconds()),
                lines(merged(counts.operations(), key -> RequestType.of(ByteBuffer.wrap(key).getInt()).label()), counts.seconds()));
    }

    private static String text(byte[] path) {
        return ClientText.shown(new String(path, StandardCharsets.UTF_8));
    }

    private static String session(byte[] id) {
        return "0x" + Long.toHexString(ByteBuffer.wrap(id).getLong());
    }

    private static String address(byte[] bytes) {
        try {
            return InetAddress.getByAddress(bytes).getHostAddress();
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("invalid IP address length: " + bytes.length + " bytes", e);
        }
    }

    private static Map<String, Long> merged(List<Count> counts, Function<byte[], String> name) {
        Map<String, Long> merged = new HashMap<>();
        counts.forEach(count -> merged.merge(name.apply(count.key()), count.count(), Long::sum));
        return merged;
    }

    /** Of the nodes that are worth a line, how often each or something below it was meant that has none. */
    private static Map<String, Long> ownCounts(Map<String, Long> counts, long requests) {
        List<String> deepestFirst = new ArrayList<>(counts.keySet());
        deepestFirst.sort(Comparator.comparingInt(HotSpots::depth).reversed());
        Map<String, Long> shownBelow = new HashMap<>();
        Map<String, Long> own = new HashMap<>();
        for (String path : deepestFirst) {
            long shown = shownBelow.getOrDefault(path, 0L);
            long rest = counts.get(path) - shown;
            if (rest > 0 && rest >= requests / PATH_PART) {
                own.put(path, rest);
                shown += rest;
            }
            if (path.length() > 1) {
                shownBelow.merge(path.substring(0, Math.max(1, path.lastIndexOf('/'))), shown, Long::sum);
            }
        }
        return own;
    }

    private static int depth(String path) {
        return path.length() == 1 ? 0 : (int) path.chars().filter(letter -> letter == '/').count();
    }

    private static List<Spot> lines(Map<String, Long> counts, double seconds) {
        return counts.entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed().thenComparing(Map.Entry.comparingByKey()))
                .limit(LINES_MAX).map(entry -> new Spot(entry.getKey(), entry.getValue() / seconds)).toList();
    }
}

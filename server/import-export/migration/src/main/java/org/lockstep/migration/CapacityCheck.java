package org.lockstep.migration;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.lockstep.wire.Dialer;

/** Estimates from both sides' {@code mntr} whether the new servers' limits hold the old ensemble's clients. */
@NullMarked
final class CapacityCheck {
    /** A watch on a path that many clients share. */
    private static final int WATCH_BYTES = 25;
    /** A watched path of 80 characters. ZooKeeper does not report their lengths. */
    private static final int PATH_BYTES = 135;

    private static final int WARNING_PERCENT = 80;
    private static final String WATCH_COUNT = "zk_watch_count";
    private static final String WATCH_LIMIT = "zk_memory_watches_limit_bytes";
    private static final String REMEDY = "raise the heap, watchBytes or ephemeralBytes";

    private final List<String> lines = new ArrayList<>();
    private boolean isExceeded;

    /** Takes the numbers of each server that has answered, and the numbers of servers in all. */
    CapacityCheck(List<Map<String, Long>> old, int oldCount, List<Map<String, Long>> young, int youngCount) {
        if (old.isEmpty() || young.isEmpty()) {
            lines.add("Could not check the limits for watches, ephemerals and connections: add mntr to the"
                    + " 4lw.commands.whitelist of both ensembles");
            return;
        }
        long servers = Math.max(youngCount, values(young, "zk_quorum_size").getMax());
        long survivors = Math.max(1, servers - 1);
        long watches = Math.round(values(old, WATCH_COUNT).getAverage() * oldCount);
        long znodes = values(old, "zk_znode_count").getMax();
        compare(
                watches + " watches",
                watchBytes(watches / servers, znodes),
                watchBytes(watches / survivors, znodes),
                values(young, WATCH_LIMIT).getMin(),
                REMEDY);

        long ephemeralBytes = values(young, "zk_memory_ephemerals_bytes").getMax();
        compare(
                "Ephemerals",
                ephemeralBytes,
                ephemeralBytes,
                values(young, "zk_memory_ephemerals_limit_bytes").getMin(),
                REMEDY);

        long connections = Math.round(values(old, "zk_num_alive_connections").getAverage() * oldCount);
        compare(
                connections + " connections",
                connections / servers,
                connections / survivors,
                values(young, "zk_max_file_descriptor_count").getMin(),
                "raise the limit of open files (ulimit -n)");
    }

    static CapacityCheck of(Dialer dialer, OldEnsemble old, List<InetSocketAddress> newServers) {
        return new CapacityCheck(
                ask(dialer, old.clients(), WATCH_COUNT),
                old.servers().size(),
                ask(dialer, newServers, WATCH_LIMIT),
                newServers.size());
    }

    /** For the operator. */
    List<String> lines() {
        return lines;
    }

    /** Whether clients would probably be refused even with all servers up. */
    boolean isExceeded() {
        return isExceeded;
    }

    private void compare(String what, long withAllUp, long afterFailure, long limit, String remedy) {
        isExceeded |= withAllUp > limit;
        long percent = 100 * afterFailure / Math.max(1, limit);
        String line =
                what + " would take about " + percent + "% of a new server's limit, allowing for one failed server";
        lines.add(percent > WARNING_PERCENT ? "WARNING: " + line + "; " + remedy : line);
    }

    private static long watchBytes(long watches, long znodes) {
        long paths = Math.min(watches, 2 * znodes); // data and children
        return watches * WATCH_BYTES + paths * PATH_BYTES;
    }

    private static LongSummaryStatistics values(List<Map<String, Long>> servers, String key) {
        return servers.stream()
                .filter(server -> server.containsKey(key))
                .mapToLong(server -> server.getOrDefault(key, 0L))
                .summaryStatistics();
    }

    private static List<Map<String, Long>> ask(Dialer dialer, List<InetSocketAddress> servers, String requiredKey) {
        return servers.stream()
                .map(server -> parse(ServerReport.ask(dialer, server, "mntr")))
                .filter(numbers -> numbers.containsKey(requiredKey))
                .toList();
    }

    static Map<String, Long> parse(String mntr) {
        return mntr.lines()
                .filter(line -> line.matches("\\w+\t\\d{1,18}"))
                .map(line -> line.split("\t"))
                .collect(Collectors.toMap(cells -> cells[0], cells -> Long.valueOf(cells[1]), Math::max));
    }
}

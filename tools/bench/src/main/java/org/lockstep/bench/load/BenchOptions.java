package org.lockstep.bench.load;

import java.net.InetSocketAddress;
import java.util.List;

/**
 * What one run of the generator does.
 *
 * @param servers where to connect; connection i goes to server i modulo their number
 * @param op what is asked
 * @param connections open at a time, each with a session of its own
 * @param depth requests in flight on each connection
 * @param sizeBytes of the data of a node
 * @param keys nodes that are read or set, or children that are listed
 * @param seconds of measurement
 * @param warmupSeconds of the same load before, not measured
 * @param count stop after so many requests in all, 0 for no such end; with it, the time is only a limit
 * @param readPercent share of gets in {@link Op#MIX}
 * @param batch sets in one {@link Op#MULTI}
 * @param prefix path under which everything is put
 * @param json print the result as JSON instead of a table
 * @param heap print the live heap of the first server's JVM before and after
 * @param heapPid its process id, 0 to find it by the port it listens on
 * @param quiet no progress lines
 * @param tls the ports of {@code servers} take TLS; certificates are not looked at
 * @param rate requests per second over all connections, sent by the clock; 0 for a closed loop
 */
public record BenchOptions(
        List<InetSocketAddress> servers, Op op, int connections, int depth, int sizeBytes, int keys, double seconds,
        double warmupSeconds, long count, int readPercent, int batch, String prefix, boolean json, boolean heap, int heapPid,
        boolean quiet, boolean tls, double rate) {
    public static final int VALUE_BYTES = 100;
    public static final int KEYS = 1000;

    /** The options that most runs start from: 16 connections, 16 deep, 100 bytes, 1000 keys, 10 s after 3 s of warm-up. */
    public static BenchOptions of(List<InetSocketAddress> servers, Op op) {
        return new BenchOptions(
                List.copyOf(servers), op, 16, 16, VALUE_BYTES, KEYS, 10, 3, 0, 80, 10, "/zkbench", false, false, 0, false, false, 0);
    }

    public BenchOptions withShape(int newConnections, int newDepth) {
        return new BenchOptions(servers, op, newConnections, newDepth, sizeBytes, keys, seconds, warmupSeconds, count,
                readPercent, batch, prefix, json, heap, heapPid, quiet, tls, rate);
    }

    public BenchOptions withTimes(double newSeconds, double newWarmupSeconds) {
        return new BenchOptions(servers, op, connections, depth, sizeBytes, keys, newSeconds, newWarmupSeconds, count,
                readPercent, batch, prefix, json, heap, heapPid, quiet, tls, rate);
    }

    public BenchOptions withKeys(int newKeys, int newSizeBytes) {
        return new BenchOptions(servers, op, connections, depth, newSizeBytes, newKeys, seconds, warmupSeconds, count,
                readPercent, batch, prefix, json, heap, heapPid, quiet, tls, rate);
    }

    public BenchOptions withCount(long newCount) {
        return new BenchOptions(servers, op, connections, depth, sizeBytes, keys, seconds, warmupSeconds, newCount,
                readPercent, batch, prefix, json, heap, heapPid, quiet, tls, rate);
    }

    public BenchOptions withReadPercent(int newReadPercent) {
        return new BenchOptions(servers, op, connections, depth, sizeBytes, keys, seconds, warmupSeconds, count,
                newReadPercent, batch, prefix, json, heap, heapPid, quiet, tls, rate);
    }

    public BenchOptions withPrefix(String newPrefix) {
        return new BenchOptions(servers, op, connections, depth, sizeBytes, keys, seconds, warmupSeconds, count,
                readPercent, batch, newPrefix, json, heap, heapPid, quiet, tls, rate);
    }

    public BenchOptions withQuiet(boolean newQuiet) {
        return new BenchOptions(servers, op, connections, depth, sizeBytes, keys, seconds, warmupSeconds, count,
                readPercent, batch, prefix, json, heap, heapPid, newQuiet, tls, rate);
    }

    public BenchOptions withTls(boolean newTls) {
        return new BenchOptions(servers, op, connections, depth, sizeBytes, keys, seconds, warmupSeconds, count,
                readPercent, batch, prefix, json, heap, heapPid, quiet, newTls, rate);
    }

    public BenchOptions withRate(double newRate) {
        return new BenchOptions(servers, op, connections, depth, sizeBytes, keys, seconds, warmupSeconds, count,
                readPercent, batch, prefix, json, heap, heapPid, quiet, tls, newRate);
    }
}

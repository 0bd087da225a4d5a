package org.lockstep.bench.scenarios;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.load.Bench;
import org.lockstep.bench.load.BenchOptions;
import org.lockstep.bench.load.BenchResult;
import org.lockstep.bench.load.Meter;
import org.lockstep.bench.load.Op;
import org.lockstep.bench.load.Workload;
import org.lockstep.bench.support.Background;

/**
 * The latencies of one client that writes a znode and another that reads it, both by the clock.
 *
 * @param longestMillis the highest latency of either client, including the warm-up
 */
@NullMarked
public record HotZnode(BenchResult writes, BenchResult reads, double longestMillis) {
    public static final int WRITE_RATE = 500;

    private static final String PREFIX = "/zkbench-hot";
    private static final int DEPTH = 8192;

    /** Creates the znode. */
    public static void prepare(InetSocketAddress server) throws IOException {
        Workload.prepare(load(server, Op.SET), "");
    }

    /** Needs {@link #prepare}. */
    public static HotZnode measure(
            InetSocketAddress writeAt, InetSocketAddress readAt, int readRate, double seconds, double warmupSeconds)
            throws IOException {
        BenchOptions writer = load(writeAt, Op.SET).withRate(WRITE_RATE).withTimes(seconds, warmupSeconds);
        BenchOptions reader = load(readAt, Op.GET).withRate(readRate).withTimes(seconds, warmupSeconds);
        Meter writeMeter = new Meter(writer);
        Meter readMeter = new Meter(reader);
        Background<BenchResult> reading = new Background<>("hot-reader", () -> Bench.runPrepared(reader, readMeter));
        BenchResult writes = Bench.runPrepared(writer, writeMeter);
        BenchResult reads = reading.join();
        return new HotZnode(writes, reads, Math.max(writeMeter.longestNanos(), readMeter.longestNanos()) / 1e6);
    }

    public double writeMillis(double percent) {
        return writes.percentileMicros(percent) / 1000;
    }

    public double readMillis(double percent) {
        return reads.percentileMicros(percent) / 1000;
    }

    public String describe() {
        return String.format(
                Locale.ROOT,
                "writes p50 %.2f p99 %.1f, reads p50 %.2f p99 %.1f, longest wait %.0f ms",
                writeMillis(50),
                writeMillis(99),
                readMillis(50),
                readMillis(99),
                longestMillis);
    }

    private static BenchOptions load(InetSocketAddress server, Op op) {
        return BenchOptions.of(List.of(server), op)
                .withPrefix(PREFIX)
                .withShape(1, DEPTH)
                .withKeys(1, BenchOptions.VALUE_BYTES);
    }
}

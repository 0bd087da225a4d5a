package org.lockstep.bench.client;

import java.util.EnumMap;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What {@link Bystanders} saw in one measurement. A request lasts from its planned time to its reply or failure. */
@NullMarked
public final class Experience {
    private static final int SLOW_MILLIS = 20;

    private final Histogram reads = new Histogram(3);
    private final Histogram writes = new Histogram(3);
    private final Map<Code, Integer> errors = new EnumMap<>(Code.class);
    private final LongSummaryStatistics epochs = new LongSummaryStatistics();
    private int lostSessions;

    synchronized void addRead(int code, long dueNanos) {
        add(reads, code, dueNanos);
    }

    synchronized void addWrite(int code, long dueNanos, @Nullable Stat stat) {
        add(writes, code, dueNanos);
        if (stat != null) {
            epochs.accept(stat.getMzxid() >>> Integer.SIZE);
        }
    }

    private void add(Histogram latencies, int code, long dueNanos) {
        latencies.recordValue(System.nanoTime() - dueNanos);
        if (code != Code.OK.intValue()) {
            errors.merge(Code.get(code), 1, Integer::sum);
        }
    }

    synchronized void addLostSession() {
        lostSessions++;
    }

    public synchronized long requests() {
        return reads.getTotalCount() + writes.getTotalCount();
    }

    public synchronized double readMillis(double percentile) {
        return reads.getValueAtPercentile(percentile) / 1e6;
    }

    public synchronized double writeMillis(double percentile) {
        return writes.getValueAtPercentile(percentile) / 1e6;
    }

    public synchronized int failedRequests() {
        return errors.values().stream().mapToInt(Integer::intValue).sum();
    }

    public synchronized int lostSessions() {
        return lostSessions;
    }

    /** The views or ZooKeeper epochs that began after this one, up to the last successful write. */
    public synchronized long viewsAfter(long view) {
        return Math.max(view, epochs.getMax()) - view;
    }

    @Override
    public synchronized String toString() {
        return String.format(
                Locale.ROOT,
                "%d requests, errors %s; writes: p50 %.1f, p90 %.1f, p99 %.1f ms, %d above %d ms;"
                        + " reads: p99 %.1f, longest %.0f ms",
                requests(),
                errors,
                writeMillis(50),
                writeMillis(90),
                writeMillis(99),
                writes.getCountBetweenValues(TimeUnit.MILLISECONDS.toNanos(SLOW_MILLIS), Long.MAX_VALUE),
                SLOW_MILLIS,
                readMillis(99),
                readMillis(100));
    }
}

package org.lockstep.metrics;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Limits how often each kind of log line is written, and counts the lines that it suppresses. Thread-safe. */
@NullMarked
public final class LogLimiter {
    public static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);
    public static final int SUPPRESSED = -1;

    private final int linesMax;
    private final int kindsMax;
    /** The current interval of each kind, oldest first. */
    private final Map<String, Interval> intervals = new LinkedHashMap<>();

    private static final class Interval {
        long beganNanos;
        int lines;
        long suppressed;
    }

    /**
     * @param linesMax how many lines of one kind may be written per interval
     * @param kindsMax how many kinds are remembered. Beyond that the oldest is forgotten, so it may log early.
     */
    public LogLimiter(int linesMax, int kindsMax) {
        this.linesMax = linesMax;
        this.kindsMax = kindsMax;
    }

    /** Returns {@link #SUPPRESSED}, or else how many lines of this kind were suppressed since the last one written. */
    public synchronized long admit(String kind, long nowNanos) {
        Interval interval = intervals.get(kind);
        long suppressed = 0;
        if (interval == null || nowNanos - interval.beganNanos >= INTERVAL_NANOS) {
            suppressed = interval == null ? 0 : interval.suppressed;
            interval = begin(kind, nowNanos);
        }
        if (interval.lines == linesMax) {
            interval.suppressed++;
            return SUPPRESSED;
        }
        interval.lines++;
        return suppressed;
    }

    private Interval begin(String kind, long nowNanos) {
        intervals.remove(kind);
        if (intervals.size() == kindsMax) {
            intervals.remove(intervals.keySet().iterator().next());
        }
        Interval interval = new Interval();
        interval.beganNanos = nowNanos;
        intervals.put(kind, interval);
        return interval;
    }
}

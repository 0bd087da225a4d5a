package org.lockstep.server.admin;

import com.codahale.metrics.Counting;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.Metric;
import com.codahale.metrics.Sampling;
import java.util.function.Function;

/**
 * One thing that a server can tell of itself: {@code mntr}, HTTP, Prometheus and JMX all show it from here.
 *
 * @param name as {@code mntr} has it behind {@code zk_}; parts of a summary stand before it, as in {@code avg_NAME}
 * @param kind what the value is
 * @param unit of the value as shown: {@code ms}, {@code bytes}; empty for a plain number
 * @param perUnit how many of what is measured make one unit: 1e6 where nanoseconds are shown as {@code ms}
 * @param meaning for operators: one line, without a full stop
 * @param metric the name of the meter that the value comes from; null for what the server is asked for
 * @param source asks the server, on the thread that owns it; null as an answer: does not apply. Null where {@code metric} is set
 * @param isAlias whether it shows a meter under ZooKeeper's name
 */
public record Figure(String name, Kind kind, String unit, double perUnit, String meaning, String metric,
        Function<ServerFacts, Object> source, boolean isAlias) {
    /** What a value is, and which of its parts are shown. */
    public enum Kind {
        /** One of a few words. */
        WORD,
        /** A number that goes up and down. */
        GAUGE,
        /** A number that grows until the server restarts. */
        COUNTER,
        /** As ZooKeeper's summaries: number, sum, average and extremes of all values since the start. */
        SUMMARY,
        /** The same, with percentiles of the last 1024 values. */
        DETAILED_SUMMARY,
        /** Lockstep's own: number and sum since the start; average, extremes and percentiles of the last 1024 values. */
        DISTRIBUTION,
        /** Number and sum of the values for each top-level znode: {@link NamespaceTotals}. */
        PER_NAMESPACE
    }

    static Figure asked(String name, Kind kind, String unit, String meaning, Function<ServerFacts, Object> source) {
        return new Figure(name, kind, unit, 1, meaning, null, source, false);
    }

    /** A summary of nanoseconds; shown in milliseconds. */
    static Figure askedNanos(String name, Kind kind, String meaning, Function<ServerFacts, Object> source) {
        return new Figure(name, kind, "ms", 1e6, meaning, null, source, false);
    }

    /** What ZooKeeper times as well, under its name and in its form. */
    static Figure alias(String name, Kind kind, String metric, String meaning) {
        return new Figure(name, kind, "ms", 1e6, meaning, metric, null, true);
    }

    /** A meter that is no timer, under ZooKeeper's name. */
    static Figure alias(String name, Kind kind, String unit, String metric, String meaning) {
        return new Figure(name, kind, unit, 1, meaning, metric, null, true);
    }

    /** A timer; shown in microseconds. */
    static Figure timer(String metric, String meaning) {
        return new Figure(plain(metric) + "_us", Kind.DISTRIBUTION, "µs", 1e3, meaning, metric, null, false);
    }

    static Figure metric(String metric, Kind kind, String unit, String meaning) {
        return new Figure(plain(metric), kind, unit, 1, meaning, metric, null, false);
    }

    /** For a meter that the catalogue does not know. */
    static Figure unknown(String name, Metric metric) {
        if (metric instanceof com.codahale.metrics.Timer) {
            return timer(name, "");
        }
        return metric(name, metric instanceof Sampling ? Kind.DISTRIBUTION : metric instanceof Counting ? Kind.COUNTER : Kind.GAUGE,
                "", "");
    }

    /** What Prometheus calls it: ZooKeeper's name, or one that begins with {@code lockstep_}; times are seconds there. */
    public String prometheusName() {
        if (metric == null || isAlias) {
            return name;
        }
        String own = plain(metric) + (isTimer() ? "_seconds" : "");
        if (kind == Kind.COUNTER) {
            own = own.replaceFirst("_count$", "") + "_total";
        }
        return own.startsWith("lockstep_") ? own : "lockstep_" + own;
    }

    /** Whether nanoseconds are measured. */
    public boolean isTimer() {
        return perUnit != 1;
    }

    /** What {@code meter} says: a number, or a snapshot; null when it says neither. */
    static Object valueOf(Metric meter) {
        if (meter instanceof Sampling sampling) {
            return sampling.getSnapshot();
        }
        if (meter instanceof Counting counting) {
            return counting.getCount();
        }
        return meter instanceof Gauge<?> gauge && gauge.getValue() instanceof Number number ? number : null;
    }

    private static String plain(String metric) {
        StringBuilder name = new StringBuilder(metric.length());
        for (int i = 0; i < metric.length(); i++) {
            char c = metric.charAt(i);
            name.append(Character.isLetterOrDigit(c) ? c : '_');
        }
        return name.toString();
    }
}

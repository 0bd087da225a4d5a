package org.lockstep.server.admin;

import com.codahale.metrics.Snapshot;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.lockstep.metrics.SummarySnapshot;
import org.lockstep.server.admin.Figures.Reading;
import org.lockstep.server.config.AdminConfig;

/**
 * {@code mntr}: ZooKeeper's names for what ZooKeeper has too, then every meter of the server under its own. A summary becomes
 * several lines, its parts before its name.
 *
 * <p>With its Prometheus provider, ZooKeeper uses that provider's names here too, and Datadog's check expects them. They are added
 * in that case, but without labels: Telegraf rejects the whole response if a line has any.
 */
public final class MntrText {
    private final Map<String, Object> lines = new LinkedHashMap<>();

    private final boolean prometheusNames;

    private MntrText(boolean prometheusNames) {
        this.prometheusNames = prometheusNames;
    }

    static String mntr(ServerFacts server) {
        List<Reading> readings = new ArrayList<>(Figures.asked(server));
        readings.addAll(Figures.metered(server.metrics()));
        StringBuilder text = new StringBuilder(32 << 10);
        lines(readings, server.config().admin()).forEach((key, value) -> text.append("zk_").append(key).append('\t').append(value).append('\n'));
        return text.toString();
    }

    /** The names without {@code zk_}, in order, each with its number or word. */
    public static Map<String, Object> lines(List<Reading> readings, AdminConfig config) {
        MntrText mntr = new MntrText(config.metricsEnabled());
        readings.forEach(mntr::add);
        if (config.metricsEnabled() && config.jvmMetrics()) {
            JvmMetrics.collect(mntr.new JvmTotals());
        }
        return mntr.lines;
    }

    /** Adds up the samples of each metric over their labels. */
    private final class JvmTotals implements JvmMetrics.Sink {
        @Override
        public void metric(String name, String type, String help) {
            // mntr has neither types nor descriptions
        }

        @Override
        public void sample(String name, String labels, Number value) {
            Number before = (Number) lines.getOrDefault(name, 0L);
            if (value instanceof Double) {
                lines.put(name, before.doubleValue() + value.doubleValue());
            } else {
                lines.put(name, before.longValue() + Math.max(0, value.longValue())); // -1 stands for an unknown limit
            }
        }
    }

    private void add(Reading reading) {
        Figure figure = reading.figure();
        String name = figure.name();
        if (reading.value() instanceof NamespaceTotals totals) {
            lines.put("cnt_" + name, totals.requests());
            lines.put("sum_" + name, totals.bytes());
        } else if (!(reading.value() instanceof Snapshot snapshot)) {
            lines.put(name, reading.value());
        } else if (figure.kind() == Figure.Kind.DISTRIBUTION) {
            distribution(name, snapshot, figure.perUnit());
        } else if (snapshot instanceof SummarySnapshot summary) {
            summary(name, summary, figure.perUnit());
            if (figure.kind() == Figure.Kind.DETAILED_SUMMARY) {
                percentiles(name, summary, figure.perUnit());
            }
        }
    }

    private void summary(String name, SummarySnapshot summary, double unit) {
        lines.put("avg_" + name, Math.round(summary.average() / unit * 10_000) / 10_000.0);
        lines.put("min_" + name, Math.round(summary.lowest() / unit));
        lines.put("max_" + name, Math.round(summary.highest() / unit));
        lines.put("cnt_" + name, summary.count());
        lines.put("sum_" + name, Math.round(summary.sum() / unit));
        if (prometheusNames) {
            lines.put(name, Math.round(summary.getMedian() / unit));
            lines.put(name + "_count", summary.count());
            lines.put(name + "_sum", Math.round(summary.sum() / unit));
        }
    }

    private void distribution(String name, Snapshot snapshot, double unit) {
        lines.put("avg_" + name, BigDecimal.valueOf(snapshot.getMean() / unit).setScale(4, RoundingMode.HALF_UP));
        lines.put("min_" + name, Math.round(snapshot.getMin() / unit));
        lines.put("max_" + name, Math.round(snapshot.getMax() / unit));
        if (snapshot instanceof SummarySnapshot totals) {
            lines.put("cnt_" + name, totals.count());
            lines.put("sum_" + name, Math.round(totals.sum() / unit));
        } else {
            lines.put("cnt_" + name, snapshot.size());
        }
        percentiles(name, snapshot, unit);
    }

    private void percentiles(String name, Snapshot snapshot, double unit) {
        lines.put("p50_" + name, Math.round(snapshot.getMedian() / unit));
        lines.put("p95_" + name, Math.round(snapshot.get95thPercentile() / unit));
        lines.put("p99_" + name, Math.round(snapshot.get99thPercentile() / unit));
        lines.put("p999_" + name, Math.round(snapshot.get999thPercentile() / unit));
    }
}

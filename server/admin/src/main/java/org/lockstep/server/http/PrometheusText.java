package org.lockstep.server.http;

import com.codahale.metrics.Snapshot;
import java.util.List;
import org.lockstep.metrics.SummarySnapshot;
import org.lockstep.server.admin.Figure;
import org.lockstep.server.admin.Figures.Reading;
import org.lockstep.server.admin.JvmMetrics;
import org.lockstep.server.admin.NamespaceTotals;

/**
 * The text that Prometheus scrapes. ZooKeeper's figures have the names and types of both 3.9 and 3.10; Lockstep's own distributions are
 * histograms, which can be added up over servers, with a bucket for each power of two.
 */
final class PrometheusText implements JvmMetrics.Sink {
    static final String TYPE = "text/plain; version=0.0.4; charset=utf-8";

    /** Of nanoseconds: from 16 µs to 17 s. Of anything else: from 1 to 16 million. */
    private static final int TIMER_BITS_MIN = 14;
    private static final int TIMER_BITS_MAX = 34;
    private static final int SIZE_BITS_MAX = 24;
    private static final double NANOS_PER_SECOND = 1e9;

    private final StringBuilder text = new StringBuilder(32 << 10);
    private final boolean showsNamespaces;

    PrometheusText(boolean showsNamespaces) {
        this.showsNamespaces = showsNamespaces;
    }

    PrometheusText add(List<Reading> readings) {
        readings.forEach(this::add);
        return this;
    }

    private void add(Reading reading) {
        Figure figure = reading.figure();
        String name = figure.prometheusName();
        if (reading.value() instanceof SummarySnapshot summary) {
            if (figure.kind() == Figure.Kind.DISTRIBUTION) {
                histogram(name, figure, summary);
            } else {
                summary(name, figure, summary);
            }
        } else if (reading.value() instanceof NamespaceTotals namespaces) {
            metric(name, "summary", help(figure));
            (showsNamespaces ? namespaces : namespaces.withoutNames()).totals().forEach(total -> {
                String key = JvmMetrics.label("key", total.namespace());
                sample(name + "_count", key, total.requests());
                sample(name + "_sum", key, total.bytes());
            });
        } else if (reading.value() instanceof Number number) {
            metric(name, figure.kind() == Figure.Kind.COUNTER ? "counter" : "gauge", help(figure));
            sample(name, "", number.doubleValue());
            if (figure.kind() == Figure.Kind.COUNTER && !name.endsWith("_total")) {
                metric(name + "_total", "counter", "The name of " + name + " from ZooKeeper 3.10 on");
                sample(name + "_total", "", number.doubleValue());
            }
        }
    }

    private void summary(String name, Figure figure, SummarySnapshot summary) {
        metric(name, "summary", help(figure));
        quantile(name, "0.5", summary, figure.perUnit());
        if (figure.kind() == Figure.Kind.DETAILED_SUMMARY) {
            quantile(name, "0.9", summary, figure.perUnit());
            quantile(name, "0.95", summary, figure.perUnit());
            quantile(name, "0.99", summary, figure.perUnit());
        }
        sample(name + "_count", "", summary.count());
        sample(name + "_sum", "", summary.sum() / figure.perUnit());
    }

    private void quantile(String name, String quantile, Snapshot values, double unit) {
        sample(name, "quantile=\"" + quantile + "\"",
                values.size() == 0 ? Double.NaN : values.getValue(Double.parseDouble(quantile)) / unit);
    }

    private void histogram(String name, Figure figure, SummarySnapshot values) {
        boolean timer = figure.isTimer();
        double unit = timer ? NANOS_PER_SECOND : 1;
        metric(name, "histogram", help(figure));
        for (int bits = timer ? TIMER_BITS_MIN : 0; bits <= (timer ? TIMER_BITS_MAX : SIZE_BITS_MAX); bits++) {
            // Values are whole: below 2^bits is at most one less.
            sample(name + "_bucket", "le=\"" + ((1L << bits) - (timer ? 0 : 1)) / unit + "\"", values.countBelowPowerOfTwo(bits));
        }
        sample(name + "_bucket", "le=\"+Inf\"", values.count());
        sample(name + "_sum", "", values.sum() / unit);
        sample(name + "_count", "", values.count());
    }

    private static String help(Figure figure) {
        String unit = figure.isTimer() && figure.kind() == Figure.Kind.DISTRIBUTION ? "s" : figure.unit();
        return figure.meaning().replace('\n', ' ').replace("\\", "\\\\") + (unit.isEmpty() ? "" : " (" + unit + ")");
    }

    @Override
    public void metric(String name, String type, String help) {
        text.append("# HELP ").append(name).append(' ').append(help).append("\n# TYPE ").append(name).append(' ').append(type)
                .append('\n');
    }

    @Override
    public void sample(String name, String labels, Number value) {
        text.append(name);
        if (!labels.isEmpty()) {
            text.append('{').append(labels).append('}');
        }
        text.append(' ').append(value.doubleValue()).append('\n');
    }

    @Override
    public String toString() {
        return text.toString();
    }
}

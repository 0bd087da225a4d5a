package org.lockstep.server.http;

import org.lockstep.server.admin.JvmMetrics;

/** Adds the JVM's metrics to the text that Prometheus scrapes. */
final class JvmFigures {
    private JvmFigures() {}

    static void add(PrometheusText text) {
        JvmMetrics.collect(new JvmMetrics.Sink() {
            @Override
            public void metric(String name, String type, String help) {
                text.head(name, type, help);
            }

            @Override
            public void sample(String name, String labels, Number value) {
                text.line(name, labels, value.doubleValue());
            }
        });
    }
}

package org.lockstep.frontend;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import org.jspecify.annotations.NullMarked;

/** Publishes how much of the memory budget clients use. Other threads read the values, which may be slightly stale. */
@NullMarked
final class MemoryGauges {
    private final MetricRegistry metrics;

    MemoryGauges(MetricRegistry metrics) {
        this.metrics = metrics;
    }

    /** Replaces the gauge of an earlier front end, if there was one. */
    MemoryGauges add(String name, Gauge<Number> gauge) {
        metrics.remove("memory." + name);
        metrics.register("memory." + name, gauge);
        return this;
    }
}

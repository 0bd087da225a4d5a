package org.lockstep.server.http;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import java.util.LinkedHashMap;
import java.util.Map;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.ServerFacts;

/** How much room this server has. */
final class Disk {
    private Disk() {}

    /** Null values while there is no server to be asked. */
    static Map<String, Object> figures(Facts facts) {
        MetricRegistry meters = facts.ask(ServerFacts::metrics);
        Map<String, Object> data = new LinkedHashMap<>();
        data.put("disk_free_bytes", gauge(meters, "disk.free.bytes"));
        data.put("disk_low", gauge(meters, "disk.low"));
        return data;
    }

    private static Object gauge(MetricRegistry meters, String name) {
        return meters != null && meters.getMetrics().get(name) instanceof Gauge<?> gauge ? gauge.getValue() : null;
    }
}

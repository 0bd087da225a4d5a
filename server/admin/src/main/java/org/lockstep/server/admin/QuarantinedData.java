package org.lockstep.server.admin;

import com.codahale.metrics.Gauge;
import org.jspecify.annotations.NullMarked;

/** The {@code damaged-*} and {@code other-history-*} directories in a server's {@code dataDir}. */
@NullMarked
public final class QuarantinedData {
    /** The name of the gauge that counts them. */
    public static final String GAUGE = "storage.set.aside";
    /** The name of the line of {@code srvr} that counts them. It is absent if there are none. */
    public static final String FIELD = "Quarantined directories";

    private QuarantinedData() {}

    static String line(ServerFacts server) {
        return server.metrics().getMetrics().get(GAUGE) instanceof Gauge<?> gauge
                        && gauge.getValue() instanceof Number count
                        && count.longValue() > 0
                ? FIELD + ": " + count + "\n"
                : "";
    }
}

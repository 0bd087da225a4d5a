package org.lockstep.server.admin;

import com.codahale.metrics.Gauge;
import org.jspecify.annotations.NullMarked;

/** For how long a server has failed to bring the snapshot in its {@code version-2} up to date. */
@NullMarked
public final class LateSnapshot {
    public static final String GAUGE = "snapshot.overdue.seconds";
    /** The name of the line of {@code srvr} with these seconds. It is absent while the snapshot is on time. */
    public static final String FIELD = "Snapshot overdue seconds";

    private LateSnapshot() {}

    static String line(ServerFacts server) {
        return server.metrics().getMetrics().get(GAUGE) instanceof Gauge<?> gauge
                        && gauge.getValue() instanceof Number seconds
                        && seconds.longValue() > 0
                ? FIELD + ": " + seconds + "\n"
                : "";
    }

    public static String warning(String serverName) {
        return serverName + " cannot keep its snapshot in version-2 current, so archives of it lack the latest writes."
                + " Its log has the cause.";
    }
}

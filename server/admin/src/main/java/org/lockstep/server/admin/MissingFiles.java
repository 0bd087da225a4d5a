package org.lockstep.server.admin;

import com.codahale.metrics.Gauge;
import org.jspecify.annotations.NullMarked;

/** The deleted files that a server has not restored yet. Only its running process has their content. */
@NullMarked
public final class MissingFiles {
    /** The name of the gauge that counts them. */
    public static final String GAUGE = "storage.files.missing";

    /** The name of the line of {@code srvr} that counts them. It is absent if there are none. */
    public static final String FIELD = "Missing files";

    private MissingFiles() {}

    public static long count(ServerFacts server) {
        return server.metrics().getMetrics().get(GAUGE) instanceof Gauge<?> gauge
                        && gauge.getValue() instanceof Number count
                ? count.longValue()
                : 0;
    }

    /** Why a restart must wait, in whole sentences. */
    public static String warning(String serverName) {
        return serverName + " has not restored its deleted files yet, and a restart could lose their content. See its"
                + " log. If myid is missing, write it again.";
    }
}
